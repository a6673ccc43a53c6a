/** Generates new keys for tests, in a file or on a PKCS#11 token. */

import { protectKey } from '#platform/pki/key-protection.js';
import { writeSecretFile } from '#platform/pki/key-store.js';
import { generateKey, type KeyKind } from '#platform/pki/signer.js';
import { isTokenUri, openSigner, type StoredKey } from '#platform/pki/signers/index.js';
import { generateTokenKey } from '#platform/pki/signers/pkcs11/index.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';

/** @param location a PKCS#11 URI, or the path of a file, which is not encrypted */
export function generateSigner(location: string, kind: KeyKind): StoredKey {
  if (isTokenUri(location)) return generateTokenKey(parseTokenUri(location), kind);
  writeSecretFile(location, protectKey(generateKey(kind), null));
  return openSigner(location, null);
}
