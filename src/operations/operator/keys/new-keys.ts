/** Generates the keys for the certificate authority's commands: each key in a file, or on a PKCS#11 token with a file that refers to the key. */

import { generateKey, softwareSigner, type KeyKind, type SynchronousSigner } from '#platform/pki/signer.js';
import { keyReference } from '#platform/pki/signers/index.js';
import { destroyTokenKey, generateTokenKey, openTokenKey } from '#platform/pki/signers/pkcs11/index.js';
import type { TokenKeyName } from '#platform/pki/signers/pkcs11/reference.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import type { NewFile } from '../new-files.js';

export interface TokenChoice {
  readonly uri: string;
  /** The key is on the token already, for instance from a key ceremony. Otherwise it is generated, and its name must be free. */
  readonly exists: boolean;
}

export interface NewKey {
  readonly signer: SynchronousSigner;
  /** Not written yet. */
  readonly file: NewFile;
}

const algorithms = {
  'ecdsa-p256': 'ecdsa-p256-sha256',
  'ecdsa-p384': 'ecdsa-p384-sha384',
  ed25519: 'ed25519',
} as const;

/**
 * If `work` fails, the keys that it has generated on tokens are destroyed again: nothing refers to them, and their names would block the
 * next attempt.
 * @param passphrase protects the keys that go into files
 */
export function withNewKeys<T>(
  passphrase: Uint8Array | null,
  work: (newKey: (file: string, kind: KeyKind, token?: TokenChoice) => NewKey) => T,
): T {
  const generated: TokenKeyName[] = [];
  try {
    return work((file, kind, token) => {
      if (token === undefined) {
        const key = generateKey(kind);
        return { signer: softwareSigner(key), file: { file, key, passphrase } };
      }
      const uri = parseTokenUri(token.uri);
      const signer = token.exists
        ? openTokenKey({ uri, spki: null }, { algorithm: algorithms[kind] })
        : generateTokenKey(uri, kind);
      if (!token.exists) generated.push({ uri, spki: signer.spki });
      return { signer, file: { file, reference: keyReference(token.uri, signer.spki) } };
    });
  } catch (error) {
    for (const key of generated) destroyIfPossible(key);
    throw error;
  }
}

function destroyIfPossible(key: TokenKeyName): void {
  try {
    destroyTokenKey(key);
  } catch {
    // The first error is the one to report. The next attempt names the key that is left.
  }
}
