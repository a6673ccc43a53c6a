/** The algorithms whose signatures are judged in foreign time-stamp tokens, and display names for the others. */

import { berReader, intoBer } from '#base/ber.js';
import { equalBytes } from '#base/bytes.js';
import { isTokenSigned, type ForeignHash, type TokenHash } from '#base/crypto.js';
import { bitString, context, DerError, derNull, DerReader, oid, sequence, Tag } from '#base/der.js';
import { isMlDsaKey, isMlDsaSigned, type MlDsaName } from '#base/ml-dsa.js';
import { oids } from '#base/oids.js';

/** How a signature is verified. */
export interface SignatureScheme {
  /** Usually one hash. There are two if digest and signature algorithm name different ones, because verifiers disagree on which counts. None for ML-DSA. */
  readonly hashes: readonly TokenHash[];
  /** Set for RSASSA-PSS. */
  readonly pssSaltBytes?: number;
  /** Set for ML-DSA, which signs the message itself. */
  readonly mlDsa?: MlDsaName;
}

/** The signature may be sound, but nothing here relies on this algorithm. */
export interface NotJudged {
  /** Its name for people, e.g. SHA-1. */
  readonly notJudged: string;
}

export const SHA_1 = '1.3.14.3.2.26';
export const SHAKE_256 = '2.16.840.1.101.3.4.2.12';
const RSA_PSS = '1.2.840.113549.1.1.10';
const MGF_1 = '1.2.840.113549.1.1.8';
const P_521 = '1.3.132.0.35';
const RSA_BITS = { least: 2_048, most: 16_384 } as const;

/** For messages that say what to use instead of an algorithm that is not judged. */
export const JUDGED_KEYS = 'RSA from 2,048 bits, ECDSA on P-256, P-384 or P-521, or ML-DSA';

/** Each identifies both the key and the signature (RFC 9881 §2). HashML-DSA and composite signatures have other identifiers. */
const mlDsaNames: Readonly<Record<string, MlDsaName>> = {
  '2.16.840.1.101.3.4.3.17': 'ML-DSA-44',
  '2.16.840.1.101.3.4.3.18': 'ML-DSA-65',
  '2.16.840.1.101.3.4.3.19': 'ML-DSA-87',
};
const mlDsaIdentifiers = Object.entries(mlDsaNames).map(([id, name]) => [oid(id), name] as const);

/** @param identifier the contents of an AlgorithmIdentifier, which for ML-DSA has no parameters */
export const mlDsaNamedBy = (identifier: Uint8Array): MlDsaName | undefined =>
  mlDsaIdentifiers.find(([encoded]) => equalBytes(encoded, identifier))?.[1];

const signatureHashes: Readonly<Record<string, TokenHash>> = {
  [oids.rsaSha256]: 'sha256',
  [oids.rsaSha384]: 'sha384',
  [oids.rsaSha512]: 'sha512',
  [oids.ecdsaSha256]: 'sha256',
  [oids.ecdsaSha384]: 'sha384',
  [oids.ecdsaSha512]: 'sha512',
};

/** Some signers name the signature algorithm where the hash belongs; OpenSSL accepts that. */
export const tokenHashes: Readonly<Record<string, TokenHash>> = {
  [oids.sha256]: 'sha256',
  [oids.sha384]: 'sha384',
  [oids.sha512]: 'sha512',
  ...signatureHashes,
};

export const foreignHashIds: Readonly<Record<ForeignHash, string>> = {
  sha1: SHA_1,
  sha224: '2.16.840.1.101.3.4.2.4',
  ripemd160: '1.3.36.3.2.1',
  'sha3-256': '2.16.840.1.101.3.4.2.8',
  'sha3-384': '2.16.840.1.101.3.4.2.9',
  'sha3-512': '2.16.840.1.101.3.4.2.10',
};

/** Any hash function that can be computed here, whether it is judged or not. */
export const hashNameOf = (id: string): TokenHash | ForeignHash | undefined =>
  tokenHashes[id] ??
  (Object.keys(foreignHashIds) as ForeignHash[]).find((name) => foreignHashIds[name] === id);

const names: Readonly<Record<string, string>> = {
  [SHA_1]: 'SHA-1',
  '1.2.840.113549.1.1.5': 'SHA-1',
  '1.2.840.10045.4.1': 'SHA-1',
  '1.2.840.113549.2.5': 'MD5',
  '1.3.36.3.2.1': 'RIPEMD-160',
  '2.16.840.1.101.3.4.2.4': 'SHA-224',
  '2.16.840.1.101.3.4.2.8': 'SHA3-256',
  '2.16.840.1.101.3.4.2.9': 'SHA3-384',
  '2.16.840.1.101.3.4.2.10': 'SHA3-512',
  '2.16.840.1.101.3.4.2.11': 'SHAKE128',
  [SHAKE_256]: 'SHAKE256',
  '1.2.840.10040.4.1': 'DSA',
  '2.16.840.1.101.3.4.3.2': 'DSA',
  [oids.ed25519]: 'Ed25519',
  '1.3.101.113': 'Ed448',
  '1.3.132.0.10': 'secp256k1',
  '1.3.36.3.3.2.8.1.1.7': 'brainpoolP256r1',
  '1.3.36.3.3.2.8.1.1.9': 'brainpoolP320r1',
  '1.3.36.3.3.2.8.1.1.11': 'brainpoolP384r1',
  '1.3.36.3.3.2.8.1.1.13': 'brainpoolP512r1',
  ...Object.fromEntries(Object.entries(mlDsaNames).map(([id, name]) => [id, `${name} (not as in RFC 9881)`])),
};

export const notJudged = (id: string): NotJudged => ({ notJudged: names[id] ?? `OID ${id}` });

/**
 * @param digestId plays no part in an ML-DSA signature, so whoever compares the signed digest must judge it
 * @param identifier the contents of the signature's AlgorithmIdentifier @throws DerError
 */
export function schemeOf(digestId: string, identifier: Uint8Array): SignatureScheme | NotJudged {
  const mlDsa = mlDsaNamedBy(identifier);
  if (mlDsa !== undefined) return { hashes: [], mlDsa };
  const algorithm = berReader(identifier);
  const digest = tokenHashes[digestId];
  if (digest === undefined) return notJudged(digestId);
  const id = algorithm.oid();
  if (id === RSA_PSS) return pssScheme(intoBer(algorithm));
  if (id === oids.rsaEncryption || id === oids.ecPublicKey) return { hashes: [digest] };
  const named = signatureHashes[id];
  return named === undefined ? notJudged(id) : { hashes: [...new Set([named, digest])] };
}

/** RSASSA-PSS-params of RFC 4055 §3.1. Its defaults are SHA-1 and a salt of 20 bytes. */
function pssScheme(parameters: DerReader): SignatureScheme | NotJudged {
  const field = (number: number): DerReader | undefined =>
    parameters.nextTag === context(number, true) ? intoBer(parameters, context(number, true)) : undefined;
  const [hashField, maskField, saltField, trailerField] = [0, 1, 2, 3].map(field);
  const hashId = hashField === undefined ? SHA_1 : intoBer(hashField).oid();
  const hash = tokenHashes[hashId];
  if (hash === undefined) return notJudged(hashId);
  const mask = maskField === undefined ? undefined : intoBer(maskField);
  if (mask?.oid() !== MGF_1 || intoBer(mask).oid() !== hashId || (trailerField?.count() ?? 1) !== 1)
    return { notJudged: 'RSASSA-PSS (MGF/trailer)' };
  return { hashes: [hash], pssSaltBytes: saltField?.count() ?? 20 };
}

/** The name of the key's algorithm if tokens that it signs are not judged, e.g. RSA-1024; otherwise null. Never throws. */
export function unjudgedKey(spki: Uint8Array): string | null {
  try {
    const { id, parameters, bits } = partsOf(spki);
    const mlDsa = mlDsaNames[id];
    if (mlDsa !== undefined && parameters.done && isMlDsaKey(mlDsa, bits)) return null;
    if (id === oids.ecPublicKey) {
      if (parameters.nextTag !== Tag.oid) return 'ECDSA (specifiedCurve)';
      const curve = parameters.oid();
      return [oids.p256, oids.p384, P_521].includes(curve) ? null : notJudged(curve).notJudged;
    }
    if (id !== oids.rsaEncryption && id !== RSA_PSS) return notJudged(id).notJudged;
    const size = bitLength(DerReader.whole(bits, Tag.sequence).element(Tag.integer).content);
    return size >= RSA_BITS.least && size <= RSA_BITS.most ? null : `RSA-${size}`;
  } catch (error) {
    if (error instanceof DerError) return 'SubjectPublicKeyInfo (not DER)';
    throw error;
  }
}

/** @throws DerError */
export function partsOf(spki: Uint8Array): { id: string; parameters: DerReader; bits: Uint8Array } {
  const info = DerReader.whole(spki, Tag.sequence);
  const parameters = info.into(Tag.sequence);
  return { id: parameters.oid(), parameters, bits: info.bits() };
}

function bitLength(unsigned: Uint8Array): number {
  const top = unsigned.findIndex((byte) => byte !== 0);
  return top === -1 ? 0 : (unsigned.length - top) * 8 + 24 - Math.clz32(unsigned[top] ?? 0);
}

/** Verifies a signature. Also returns false if the key's algorithm is not judged, or is another than that of the signature. */
export function isSignedWith(
  { hashes, pssSaltBytes, mlDsa }: SignatureScheme,
  spki: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
): boolean {
  if (unjudgedKey(spki) !== null) return false;
  const { id, bits } = partsOf(spki);
  if (mlDsa !== mlDsaNames[id]) return false;
  if (mlDsa !== undefined) return isMlDsaSigned(mlDsa, bits, message, signature);
  // A key that is certified for RSASSA-PSS only (RFC 4055 §1.2) has the same numbers as any RSA key.
  const isPssKey = id === RSA_PSS && pssSaltBytes !== undefined;
  const key = isPssKey ? sequence(sequence(oid(oids.rsaEncryption), derNull()), bitString(bits)) : spki;
  return hashes.some((hash) => isTokenSigned(hash, key, message, signature, pssSaltBytes));
}
