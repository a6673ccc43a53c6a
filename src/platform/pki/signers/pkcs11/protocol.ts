/**
 * The messages between a program and its signer process (./signer-process.ts): one line of JSON each, bytes in base64. Requests go to
 * the standard input of the process. Responses come in the same order on descriptor 3, because vendors' libraries print to standard output.
 */

import type { webcrypto } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { bytesOf } from '#base/bytes.js';
import type { SignatureAlgorithm } from '#base/crypto.js';
import type { KeyKind } from '../../signer.js';
import type { TokenCustody } from '../stored-key.js';
import { TokenError, type TokenErrorCode } from './errors.js';
import type { TokenUri } from './uri.js';

export const ANSWER_DESCRIPTOR = 3;

/** Signed only to show that a key works. No format of ours begins like this. */
export const PROBE = bytesOf('taa signer probe v1\0');

export const signerProcessFile = (): string => fileURLToPath(new URL('./signer-process.js', import.meta.url));

export type Operation =
  | { readonly kind: 'describe' }
  | { readonly kind: 'sign'; readonly message: string }
  | { readonly kind: 'generate'; readonly keyKind: KeyKind }
  | { readonly kind: 'import'; readonly key: webcrypto.JsonWebKey }
  | { readonly kind: 'destroy' };

export interface TokenRequest {
  readonly operation: Operation;
  readonly uri: TokenUri;
  /** The key is refused unless it has this public key, and this algorithm. */
  readonly spki?: string | undefined;
  readonly algorithm?: SignatureAlgorithm | undefined;
  /** A PIN that a person has just typed. Otherwise the signer process reads the URI's pin-source. */
  readonly pin?: string | undefined;
  /** Set by a service: the file in which PINs that a token rejected are remembered across restarts. */
  readonly rejectedPinsFile?: string | undefined;
  /** When the service sent its first request that succeeded, in POSIX milliseconds. A PIN file that is older has worked. */
  readonly pinWorkedAt?: number | undefined;
}

export interface TokenResult {
  readonly spki: string;
  readonly custody: TokenCustody;
  /** Empty unless the operation was `sign`. */
  readonly signature: string;
}

export type TokenAnswer = TokenResult | { readonly error: TokenErrorCode; readonly message: string };

export const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
export const fromBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'base64'));

export function decodeAnswer(line: string): TokenResult | TokenError {
  try {
    const answer = JSON.parse(line) as TokenAnswer;
    return 'error' in answer ? new TokenError(answer.error, answer.message) : answer;
  } catch {
    return new TokenError(
      'PKCS11_FAILED',
      "the signer process gave a garbled answer; check the token's library",
    );
  }
}
