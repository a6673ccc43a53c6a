/**
 * Gives access to signing keys, whether they are in files or on PKCS#11 tokens. A key's *location* is an RFC 7512 URI (`pkcs11:…`) or the
 * path of a file. The file holds a private key (./file), or a reference to a key on a token (./pkcs11). All calls are synchronous, for
 * commands; a running node must never wait for a token, and uses ./pkcs11/connection.ts.
 *
 * Every function throws KeyFileError, KeyProtectionError or TokenError, each with a remedy.
 */

import { existsSync } from 'node:fs';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { KeyFileError, readKeyFile, readSecretFile } from '../key-store.js';
import { destroyFileKey, openFileKey, replaceFileKey } from './file/index.js';
import { TokenError } from './pkcs11/errors.js';
import { destroyTokenKey, importTokenKey, openTokenKey, proveKey } from './pkcs11/index.js';
import { encodeKeyReference, readKeyReference, type TokenKeyName } from './pkcs11/reference.js';
import { isTokenUri, parseTokenUri } from './pkcs11/uri.js';
import type { KeyCustody, StoredKey, TokenCustody } from './stored-key.js';

export { isTokenUri };
export type { StoredKey } from './stored-key.js';

/** The token key that a location names; null for a file that holds a private key. It does not touch the token. */
export const tokenKeyAt = (location: string): TokenKeyName | null =>
  isTokenUri(location) ? { uri: parseTokenUri(location), spki: null } : readKeyReference(location);

/** @param passphrase of a key file. It is never tried as a PIN, which comes from the URI's pin-source or from the terminal. */
export function openSigner(location: string, passphrase: Uint8Array | null): StoredKey {
  const name = tokenKeyAt(location);
  return name === null ? openFileKey(location, passphrase) : openTokenKey(name);
}

/** The contents of a key file that stands for a key on a token. It holds no secret. */
export const keyReference = (uri: string, spki: Uint8Array): string =>
  encodeKeyReference(parseTokenUri(uri), spki);

/** Null if the token has no key of that name. */
function tokenKeyIfPresent(name: TokenKeyName): StoredKey<TokenCustody> | null {
  try {
    return openTokenKey(name);
  } catch (error) {
    if (error instanceof TokenError && error.code === 'PKCS11_KEY_MISSING') return null;
    throw error;
  }
}

/** Copies the key of a file to a token, and proves that it signs there. It can be repeated, also after the file has become a reference. */
export function importSigner(
  file: string,
  passphrase: Uint8Array | null,
  uri: string,
): StoredKey<TokenCustody> {
  const target = parseTokenUri(uri);
  const spki = tokenKeyAt(file)?.spki ?? null;
  if (spki === null) return importTokenKey(target, readKeyFile(file, passphrase));
  const present = tokenKeyIfPresent({ uri: target, spki });
  if (present !== null) return proveKey(present);
  throw new KeyFileError(
    'KEY_NAME',
    `${file} refers to a key on a token, which cannot be copied from there; import another copy of the key file, or use the vendor's cloning`,
  );
}

/** Like `importSigner`; then the file is destroyed, and a reference to the token takes its place. */
export function moveToToken(
  file: string,
  passphrase: Uint8Array | null,
  uri: string,
): StoredKey<TokenCustody> {
  const key = importSigner(file, passphrase, uri);
  replaceFileKey(file, keyReference(uri, key.spki));
  return key;
}

/**
 * Destroys a key for good, and the file that held it or referred to it. It can be repeated, and then completes what a crash has left.
 * @param digest SHA-256 of the public key; any other key is refused
 */
export function destroySigner(location: string, passphrase: Uint8Array | null, digest: Uint8Array): void {
  const isFile = !isTokenUri(location);
  if (isFile && !existsSync(location)) return;
  if (!isFile || readSecretFile(location).some((byte) => byte !== 0)) {
    const name = tokenKeyAt(location);
    const key = name === null ? openFileKey(location, passphrase) : tokenKeyIfPresent(name);
    if (key !== null && !equalBytes(sha256(key.spki), digest))
      throw new KeyFileError(
        'KEY_NAME',
        `the key ${custodyText(key.custody)} is not the one that was confirmed; begin again with another --out`,
      );
    if (key !== null && name !== null) destroyTokenKey({ uri: name.uri, spki: key.spki });
  }
  if (isFile) destroyFileKey(location);
}

/** Where a key is kept, for people. */
export function custodyText(custody: KeyCustody): string {
  if (custody.kind === 'file')
    return `in the file ${custody.path}, ${custody.encrypted ? 'encrypted' : 'NOT encrypted'}`;
  const { uri, token, imported, extractable } = custody;
  const origin = imported ? 'imported' : 'generated there';
  return `${uri} (${token.model}, serial ${token.serial}), ${origin}, ${extractable ? 'EXTRACTABLE' : 'not extractable'}`;
}
