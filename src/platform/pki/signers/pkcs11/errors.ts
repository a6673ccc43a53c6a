import { CodedError } from '#base/errors.js';

export type TokenErrorCode =
  | 'PKCS11_URI_INVALID'
  | 'PKCS11_LIBRARY_UNUSABLE'
  | 'PKCS11_TOKEN_ABSENT'
  | 'PKCS11_AMBIGUOUS'
  | 'PKCS11_PIN_MISSING'
  | 'PKCS11_PIN_WRONG'
  | 'PKCS11_PIN_LOCKED'
  | 'PKCS11_KEY_MISSING'
  | 'PKCS11_KEY_EXISTS'
  | 'PKCS11_KEY_TYPE'
  | 'PKCS11_KEY_DIFFERS'
  | 'PKCS11_FAILED';

/** A key on a PKCS#11 token cannot be used. The message names the cause and the remedy, and never a PIN. */
export class TokenError extends CodedError<TokenErrorCode> {
  override readonly name = 'TokenError';
}
