/**
 * The signing interface, which hides where a key is kept. A software key signs at once; a key in a PKCS#11 token can answer later through
 * the same callback.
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

/** A signer whose caller may wait: the key is in this process, or the caller is a command. */
export interface SynchronousSigner extends Signer {
  signNow(message: Uint8Array): Uint8Array;
}

/** The last 32 octets of an Ed25519 SubjectPublicKeyInfo: the raw public key. */
export function rawEd25519(spki: Uint8Array): Uint8Array {
  if (keyAlgorithm(spki) !== 'ed25519') throw new TypeError('the log key must be an Ed25519 key');
  return spki.slice(-32);
}
