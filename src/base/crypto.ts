/**
 * The only place where the pure parts use node:crypto: hashing, signature verification and the decryption of PDFs. All are deterministic
 * functions of their arguments; nothing else of node:crypto may be used here. In a browser src/verifier/pages/crypto.ts takes its place.
 */

import {
  constants,
  createCipheriv,
  createDecipheriv,
  createHash,
  createPublicKey,
  hash,
  publicDecrypt,
  verify,
  type KeyObject,
} from 'node:crypto';
import { concat, latin1Of } from './bytes.js';

/** Signature algorithms of the allow-list (CRYPTREC LS-0001-2022; Ed25519 only for log checkpoints). */
export type SignatureAlgorithm = 'ecdsa-p256-sha256' | 'ecdsa-p384-sha384' | 'rsa-pkcs1-sha256' | 'ed25519';

/** Verifies signatures. Use `nodeVerifier`; only the simulator has another one, which is cheap and proves nothing. */
export interface SignatureVerifier {
  /**
   * @param spki DER SubjectPublicKeyInfo of the signer
   * @param signature DER ECDSA-Sig-Value for ECDSA, raw otherwise
   * @returns false for a wrong signature and for a key that does not fit the algorithm; never throws
   */
  verify(
    algorithm: SignatureAlgorithm,
    spki: Uint8Array,
    message: Uint8Array,
    signature: Uint8Array,
  ): boolean;
}

/** Hash functions accepted in the time-stamp tokens of audited TSAs. */
export type TokenHash = 'sha256' | 'sha384' | 'sha512';

export const tokenDigest = (name: TokenHash, data: Uint8Array): Uint8Array =>
  new Uint8Array(Buffer.from(hash(name, data, 'hex'), 'hex'));

/** Hash functions in the evidence records of other programs. They are computed to find damage, and nothing is proven with them. */
export type ForeignHash = 'sha1' | 'sha224' | 'ripemd160' | 'sha3-256' | 'sha3-384' | 'sha3-512';

export const recordDigest = (name: TokenHash | ForeignHash, data: Uint8Array): Uint8Array =>
  new Uint8Array(hash(name, data, 'buffer'));

export type HashName = TokenHash | ForeignHash | 'shake256';

export interface Hasher {
  update(data: Uint8Array): unknown;
  digest(): Uint8Array;
  /** For the digest of the bytes so far, while this hasher goes on. */
  copy(): Pick<Hasher, 'digest'>;
}

const SHAKE_OUTPUT = { outputLength: 64 };

/** Hashes a document that is read in chunks. */
export function createHasher(name: HashName): Hasher {
  if (name !== 'shake256') return createHash(name);
  const hasher = createHash(name, SHAKE_OUTPUT);
  // A copy does not inherit the length.
  return {
    update: (data) => hasher.update(data),
    digest: () => hasher.digest(),
    copy: () => hasher.copy(SHAKE_OUTPUT),
  };
}

/** With 64 bytes of output. Only for content that is signed with ML-DSA (RFC 9882 §3.3). */
export const shake256 = (data: Uint8Array): Uint8Array =>
  new Uint8Array(createHash('shake256', SHAKE_OUTPUT).update(data).digest());

/** Only for the keys of protected PDFs (`allowListExceptions`). */
export const md5 = (data: Uint8Array): Uint8Array => new Uint8Array(hash('md5', data, 'buffer'));

/** AES-128 or AES-256, by the length of the key, on whole blocks and without padding. Only for protected PDFs (`allowListExceptions`). */
export function aesCbc(
  direction: 'encrypt' | 'decrypt',
  key: Uint8Array,
  iv: Uint8Array,
  blocks: Uint8Array,
): Uint8Array {
  const create = direction === 'encrypt' ? createCipheriv : createDecipheriv;
  const cipher = create(`aes-${8 * key.length}-cbc`, key, iv).setAutoPadding(false);
  return concat([cipher.update(blocks), cipher.final()]);
}

const tokenCurves: readonly (string | undefined)[] = ['prime256v1', 'secp384r1', 'secp521r1'];

/**
 * Verifies the signature of a time-stamp token: RSA from 2,048 bits, or ECDSA. The TSA chose the algorithm, under its own
 * accreditation (`allowListExceptions`).
 * @param pssSaltBytes given for RSASSA-PSS, whose mask is MGF1 with the same hash; otherwise RSA is PKCS #1 v1.5
 * @returns false for a wrong signature and for any other key; never throws
 */
export function isTokenSigned(
  name: TokenHash,
  spki: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
  pssSaltBytes?: number,
): boolean {
  try {
    const { key, type, modulusLength, namedCurve } = keyOf(spki);
    const isKnown =
      type === 'rsa' ? modulusLength >= 2048 : type === 'ec' && tokenCurves.includes(namedCurve);
    if (!isKnown || pssSaltBytes === undefined) return isKnown && verify(name, message, key, signature);
    const pss = { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: pssSaltBytes };
    // OpenSSL accepts a signature without its leading zeros, which RFC 8017 §8.1.2 forbids.
    return (
      type === 'rsa' &&
      signature.length === Math.ceil(modulusLength / 8) &&
      verify(name, message, pss, signature)
    );
  } catch {
    return false;
  }
}

/** Whether a PKCS #1 v1.5 signature, by RSA from 2,048 bits, holds exactly this DigestInfo. Never throws. */
export function holdsDigestInfo(spki: Uint8Array, digestInfo: Uint8Array, signature: Uint8Array): boolean {
  try {
    const { key, type, modulusLength } = keyOf(spki);
    const isKnown =
      type === 'rsa' && modulusLength >= 2048 && signature.length === Math.ceil(modulusLength / 8);
    return isKnown && publicDecrypt(key, signature).equals(digestInfo);
  } catch {
    return false;
  }
}

const DIGEST_BYTES = 32;

/** SHA-256 of `data`, 32 bytes. */
export function sha256(data: Uint8Array): Uint8Array {
  // 'binary' gives one character per byte: four times as fast as a Buffer, and the result owns its 32 bytes.
  const digest = hash('sha256', data, 'binary');
  const bytes = new Uint8Array(DIGEST_BYTES);
  for (let i = 0; i < DIGEST_BYTES; i++) bytes[i] = digest.charCodeAt(i);
  return bytes;
}

const curves: Partial<Record<SignatureAlgorithm, string>> = {
  'ecdsa-p256-sha256': 'prime256v1',
  'ecdsa-p384-sha384': 'secp384r1',
};

interface ParsedKey {
  readonly key: KeyObject;
  readonly type: KeyObject['asymmetricKeyType'];
  /** 0 for a key that is not RSA. */
  readonly modulusLength: number;
  readonly namedCurve: string | undefined;
}

/**
 * Cache of parsed keys by their DER, because parsing costs as much as a verification. It fits the nodes and several thousand devices; a key
 * takes a few kilobytes.
 */
const keys = new Map<string, ParsedKey>();
const MAX_KEYS = 4096;

function keyOf(spki: Uint8Array): ParsedKey {
  const name = latin1Of(spki);
  const known = keys.get(name);
  if (known !== undefined) return known;
  const key = createPublicKey({ key: spki as never, format: 'der', type: 'spki' });
  const { modulusLength = 0, namedCurve } = key.asymmetricKeyDetails ?? {};
  const parsed = { key, type: key.asymmetricKeyType, modulusLength, namedCurve };
  if (keys.size >= MAX_KEYS) keys.clear();
  keys.set(name, parsed);
  return parsed;
}

export const MIN_RSA_BITS = 3072;

/** Verifies with node:crypto. RSA keys of less than 3,072 bits never verify. */
export const nodeVerifier: SignatureVerifier = {
  verify(algorithm, spki, message, signature) {
    try {
      const { key, type, modulusLength, namedCurve } = keyOf(spki);
      switch (algorithm) {
        case 'ed25519':
          return type === 'ed25519' && verify(null, message, key, signature);
        case 'rsa-pkcs1-sha256':
          return type === 'rsa' && modulusLength >= MIN_RSA_BITS && verify('sha256', message, key, signature);
        case 'ecdsa-p256-sha256':
        case 'ecdsa-p384-sha384':
          return (
            type === 'ec' &&
            namedCurve === curves[algorithm] &&
            verify(algorithm === 'ecdsa-p256-sha256' ? 'sha256' : 'sha384', message, key, signature)
          );
      }
    } catch {
      return false;
    }
  },
};
