/**
 * The browser's replacement for src/base/crypto.ts, substituted by scripts/bundle.js. Both must give the same results, so this file follows
 * OpenSSL wherever the standards leave a choice. It handles public values only.
 */

import { cbc } from '@noble/ciphers/aes.js';
import { ed25519 } from '@noble/curves/ed25519.js';
import { pow } from '@noble/curves/abstract/modular.js';
import { p256, p384, p521 } from '@noble/curves/nist.js';
import { bytesToNumberBE, bytesToNumberLE, numberToBytesBE } from '@noble/curves/utils.js';
import { md5 as legacyMd5, ripemd160, sha1 } from '@noble/hashes/legacy.js';
import * as sha2 from '@noble/hashes/sha2.js';
import { sha3_256, sha3_384, sha3_512, shake256 as nobleShake256 } from '@noble/hashes/sha3.js';
import { concat, equalBytes } from '#base/bytes.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import type * as OfNode from '#base/crypto.js';
import { DerReader, derNull, octetString, oid, sequence, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';

type Signed = readonly [message: Uint8Array, signature: Uint8Array];

const curves = new Map<string, typeof p256>([
  [oids.p256, p256],
  [oids.p384, p384],
  ['1.3.132.0.35', p521],
]);

/** Besides `least`, the limits of OpenSSL: a larger modulus, or a large one with a long exponent, would keep a verifier busy. */
const RSA_BITS = { least: 2_048, most: 16_384, small: 3_072, exponent: 64 } as const;

export const sha256: typeof OfNode.sha256 = (data) => sha2.sha256(data);

export const tokenDigest: typeof OfNode.tokenDigest = (name, data) => sha2[name](data);

const hashes = { ...sha2, sha1, ripemd160, 'sha3-256': sha3_256, 'sha3-384': sha3_384, 'sha3-512': sha3_512 };

export const createHasher: typeof OfNode.createHasher = (name) => {
  const hasher = name === 'shake256' ? nobleShake256.create({ dkLen: 64 }) : hashes[name].create();
  return Object.assign(hasher, { copy: () => hasher.clone() as typeof hasher });
};

export const shake256: typeof OfNode.shake256 = (data) => nobleShake256(data, { dkLen: 64 });

export const md5: typeof OfNode.md5 = (data) => legacyMd5(data);

export const aesCbc: typeof OfNode.aesCbc = (direction, key, iv, blocks) =>
  cbc(key, iv, { disablePadding: true })[direction](blocks);

/** Each new answer of the page verifies the same tokens and evidence again, and a signature costs a script milliseconds. */
const MAX_REMEMBERED_SIGNATURES = 100_000;

/** @param scheme names everything besides the three byte strings on which the result depends */
const isSignedOnce = remembering(
  (_scheme: string, spki: Uint8Array, _signed: Signed, holds: (key: Key) => boolean) => withKey(spki, holds),
  (scheme, spki, signed) => [spki, ...signed].map(contentKey).join('') + scheme,
  MAX_REMEMBERED_SIGNATURES,
);

export const isTokenSigned: typeof OfNode.isTokenSigned = (name, spki, message, signature, pssSaltBytes) =>
  isSignedOnce(`token ${name} ${pssSaltBytes}`, spki, [message, signature], (key) => {
    const signed = [message, signature] as const;
    if (pssSaltBytes !== undefined) return key.type === 'rsa' && isPssSigned(key, name, pssSaltBytes, signed);
    return key.type === 'rsa'
      ? isRsaSigned(key, name, signed)
      : key.type === 'ec' && isEcdsaSigned(key, name, signed);
  });

export const holdsDigestInfo: typeof OfNode.holdsDigestInfo = (spki, digestInfo, signature) =>
  withKey(spki, (key) => key.type === 'rsa' && isPaddingOf(digestInfo, rsaBlock(key, signature)));

/**
 * A check asks about a token's signature both here and by `isTokenSigned`. So this only looks at the kind of
 * the key, and leaves the costly part to `isTokenSigned`, which remembers the result.
 */
export const nodeVerifier: OfNode.SignatureVerifier = {
  verify: (algorithm, spki, ...signed) =>
    withKey(spki, (key) => {
      switch (algorithm) {
        case 'ed25519':
          return (
            key.type === 'ed25519' &&
            isSignedOnce(algorithm, spki, signed, () => isEd25519Signed(key.point, signed))
          );
        case 'rsa-pkcs1-sha256':
          return key.type === 'rsa' && bitsOf(key) >= 3072 && isTokenSigned('sha256', spki, ...signed);
        case 'ecdsa-p256-sha256':
          return key.type === 'ec' && key.curve === p256 && isTokenSigned('sha256', spki, ...signed);
        case 'ecdsa-p384-sha384':
          return key.type === 'ec' && key.curve === p384 && isTokenSigned('sha384', spki, ...signed);
      }
    }),
};

interface RsaKey {
  readonly type: 'rsa';
  readonly modulus: bigint;
  readonly exponent: bigint;
}

interface EcKey {
  readonly type: 'ec';
  readonly curve: typeof p256;
  readonly point: Uint8Array;
}

type Key = RsaKey | EcKey | { readonly type: 'ed25519'; readonly point: Uint8Array };

/** Parses the key and runs the check. Returns false if the key or the signature is malformed. */
function withKey(spki: Uint8Array, holds: (key: Key) => boolean): boolean {
  try {
    const key = keyOf(spki);
    return key !== null && holds(key);
  } catch {
    return false;
  }
}

function keyOf(spki: Uint8Array): Key | null {
  const info = DerReader.whole(spki, Tag.sequence);
  const algorithm = info.into(Tag.sequence);
  const bits = info.bits();
  info.end();
  switch (algorithm.oid()) {
    case oids.ed25519:
      return algorithm.done ? { type: 'ed25519', point: bits } : null;
    case oids.ecPublicKey: {
      const curve = curves.get(algorithm.oid());
      return curve !== undefined && algorithm.done ? { type: 'ec', curve, point: bits } : null;
    }
    case oids.rsaEncryption: {
      if (!algorithm.done && algorithm.element(Tag.null).content.length > 0) return null;
      const numbers = DerReader.whole(bits, Tag.sequence);
      const next = (): bigint => bytesToNumberBE(numbers.element(Tag.integer).content);
      const key = { type: 'rsa', modulus: next(), exponent: next() } as const;
      return algorithm.done && numbers.done && key.modulus % 2n === 1n ? key : null;
    }
    default:
      return null;
  }
}

/** Accepts both the low and the high value of s. */
const isEcdsaSigned = (
  { curve, point }: EcKey,
  hash: OfNode.TokenHash,
  [message, signature]: Signed,
): boolean =>
  curve.verify(signature, tokenDigest(hash, message), point, { format: 'der', prehash: false, lowS: false });

const bitsOf = ({ modulus }: RsaKey): number => modulus.toString(2).length;

/** RFC 8017, 5.2.2: the block that was signed, as long as the modulus. Null if the key or the signature is out of range. */
function rsaBlock(key: RsaKey, signature: Uint8Array): Uint8Array | null {
  const { modulus, exponent } = key;
  const bits = bitsOf(key);
  const length = Math.ceil(bits / 8);
  const exponentBelow = bits > RSA_BITS.small ? 1n << BigInt(RSA_BITS.exponent) : modulus;
  if (bits < RSA_BITS.least || bits > RSA_BITS.most || exponent >= exponentBelow) return null;
  if (signature.length !== length || bytesToNumberBE(signature) >= modulus) return null;
  return numberToBytesBE(pow(bytesToNumberBE(signature), exponent, modulus), length);
}

function isRsaSigned(key: RsaKey, hash: OfNode.TokenHash, [message, signature]: Signed): boolean {
  const digestInfo = sequence(sequence(oid(oids[hash]), derNull()), octetString(tokenDigest(hash, message)));
  return isPaddingOf(digestInfo, rsaBlock(key, signature));
}

/** RFC 8017, 8.2.2: the expected block is made and compared whole. Nothing of the signature is parsed, so nothing can hide in it. */
function isPaddingOf(digestInfo: Uint8Array, block: Uint8Array | null): boolean {
  if (block === null) return false;
  const padding = new Uint8Array(block.length - digestInfo.length - 3).fill(0xff);
  return equalBytes(block, concat([Uint8Array.of(0, 1), padding, Uint8Array.of(0), digestInfo]));
}

/** RFC 8017, 9.1: only the salt is taken from the signature. The block is encoded again with it (9.1.1), and compared whole. */
function isPssSigned(
  key: RsaKey,
  hash: OfNode.TokenHash,
  saltBytes: number,
  [message, signature]: Signed,
): boolean {
  const block = rsaBlock(key, signature);
  if (block === null) return false;
  const digest = tokenDigest(hash, message);
  const bits = bitsOf(key) - 1;
  const dataBytes = Math.ceil(bits / 8) - digest.length - 1;
  if (saltBytes >= dataBytes) return false;
  const mask = mgf1(hash, block.subarray(-digest.length - 1, -1), dataBytes);
  const masked = (data: Uint8Array): Uint8Array => data.map((byte, i) => byte ^ (mask[i] ?? 0));
  const salt = masked(block.subarray(-dataBytes - digest.length - 1, -digest.length - 1)).subarray(
    dataBytes - saltBytes,
  );
  const data = concat([Uint8Array.of(1), salt], dataBytes - saltBytes - 1);
  const seed = tokenDigest(hash, concat([digest, salt], 8));
  const expected = bytesToNumberBE(concat([masked(data), seed, Uint8Array.of(0xbc)]));
  return BigInt.asUintN(bits, expected) === bytesToNumberBE(block);
}

/** RFC 8017, B.2.1. @returns at least `length` bytes */
const mgf1 = (hash: OfNode.TokenHash, seed: Uint8Array, length: number): Uint8Array =>
  concat(
    Array.from({ length: Math.ceil(length / seed.length) }, (_, counter) =>
      tokenDigest(hash, concat([seed, numberToBytesBE(counter, 4)])),
    ),
  );

/**
 * RFC 8032, 5.1.7, without the cofactor. The library's own verification multiplies by it, and so would accept cosignatures that a dishonest
 * node can craft and that every node refuses.
 */
function isEd25519Signed(key: Uint8Array, [message, signature]: Signed): boolean {
  const { Point } = ed25519;
  const r = signature.subarray(0, 32);
  const s = bytesToNumberLE(signature.subarray(32));
  if (signature.length !== 64 || s >= Point.Fn.ORDER) return false;
  const k = bytesToNumberLE(sha2.sha512(concat([r, key, message]))) % Point.Fn.ORDER;
  const found = Point.BASE.multiplyUnsafe(s).subtract(Point.fromBytes(key, true).multiplyUnsafe(k));
  return equalBytes(found.toBytes(), r);
}
