/**
 * Reads and writes a *key reference*: a file that takes the place of a key file, and holds the URI of a key on a PKCS#11 token and the
 * public key. All code that works on a key directory therefore works with tokens too, and a node knows its public keys while the token is
 * unreachable. The file holds no secret, but it names a library to load, so it must be as private as a key file.
 */

import { dirname } from 'node:path';
import { textOf } from '#base/unicode.js';
import { readSecretFile } from '../../key-store.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '../../pem.js';
import { TokenError } from './errors.js';
import { formatTokenUri, isTokenUri, parseTokenUri, type TokenUri } from './uri.js';

export interface TokenKeyName {
  readonly uri: TokenUri;
  /** The public key that the token's key must have; null accepts whichever the URI selects. */
  readonly spki: Uint8Array | null;
}

export const encodeKeyReference = (uri: TokenUri, spki: Uint8Array): string =>
  `${formatTokenUri(uri)}\n${encodePem('PUBLIC KEY', spki)}`;

/** Null if the file is not a reference. @throws KeyFileError, TokenError */
export function readKeyReference(file: string): TokenKeyName | null {
  const text = textOf(readSecretFile(file)).trimStart();
  if (!isTokenUri(text)) return null;
  const [line = ''] = text.split(/[\r\n]/);
  try {
    return { uri: parseTokenUri(line, dirname(file)), spki: pemContents(text, 'PUBLIC KEY')[0] ?? null };
  } catch (cause) {
    throw cause instanceof TokenError ? new TokenError(cause.code, `${file}: ${cause.message}`) : cause;
  }
}
