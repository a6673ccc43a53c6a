/**
 * The `Signer` interface, through which nodes and commands sign without knowing where the private key is
 * kept. This file also generates keys, and makes signers for keys in the memory of this process.
 *
 * `sign` returns its result through a callback. A key in memory calls back at once. A key in a PKCS#11 token,
 * such as an HSM, may call back later.
 */

import { createPublicKey, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import type { SignatureAlgorithm } from '#base/crypto.js';
import { asError } from '#base/thrown.js';
import { keyAlgorithm } from '#base/x509.js';

export type SignDone = (error: Error | null, signature?: Uint8Array) => void;

export interface Signer {
  readonly algorithm: SignatureAlgorithm;
  /** DER SubjectPublicKeyInfo. */
  readonly spki: Uint8Array;
  /** Signs `message` (not its hash). ECDSA gives a DER Ecdsa-Sig-Value. `done` runs exactly once. */
  sign(message: Uint8Array, done: SignDone): void;
}

/** The kinds of key that are generated here. */
export type KeyKind = 'ecdsa-p256' | 'ecdsa-p384' | 'ed25519';

export function generateKey(kind: KeyKind): KeyObject {
  switch (kind) {
    case 'ecdsa-p256':
      return generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
    case 'ecdsa-p384':
      return generateKeyPairSync('ec', { namedCurve: 'P-384' }).privateKey;
    case 'ed25519':
      return generateKeyPairSync('ed25519').privateKey;
  }
}

/** DER SubjectPublicKeyInfo of a private or public key. */
export const spkiOf = (key: KeyObject): Uint8Array =>
  new Uint8Array(
    (key.type === 'private' ? createPublicKey(key) : key).export({ type: 'spki', format: 'der' }),
  );

const digests: Readonly<Record<SignatureAlgorithm, string | null>> = {
  'ecdsa-p256-sha256': 'sha256',
  'ecdsa-p384-sha384': 'sha384',
  'rsa-pkcs1-sha256': 'sha256',
  ed25519: null,
};

/** @throws CertificateError when the key's algorithm is not on the allow-list */
export function softwareSigner(key: KeyObject): SynchronousSigner {
  const spki = spkiOf(key);
  const digest = digests[keyAlgorithm(spki)];
  return synchronousSigner(spki, (message) => new Uint8Array(sign(digest, message, key)));
}

export function synchronousSigner(
  spki: Uint8Array,
  signNow: SynchronousSigner['signNow'],
): SynchronousSigner {
  return {
    algorithm: keyAlgorithm(spki),
    spki,
    signNow,
    sign(message, done) {
      let signature: Uint8Array;
      try {
        signature = signNow(message);
      } catch (error) {
        done(asError(error));
        return;
      }
      done(null, signature);
    },
  };
}

/**
 * A signer that can also sign while the caller blocks. That suits a key in the memory of this process, and a
 * command-line program, which has nothing else to do while a PKCS#11 token signs.
 */
export interface SynchronousSigner extends Signer {
  signNow(message: Uint8Array): Uint8Array;
}

/** The last 32 octets of an Ed25519 SubjectPublicKeyInfo: the raw public key. */
export function rawEd25519(spki: Uint8Array): Uint8Array {
  if (keyAlgorithm(spki) !== 'ed25519') throw new TypeError('the log key must be an Ed25519 key');
  return spki.slice(-32);
}
