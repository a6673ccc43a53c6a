/**
 * Roots of the genesis that an order has distrusted, and the proof of that for a TSA, which cannot read the log. A root is named by the
 * SHA-256 of its public key, so that an order covers every certificate over that key.
 *
 * Distrust concerns new connections and certificates only. Evidence from before it still verifies against the whole genesis: a root alone
 * cannot forge it, because a receipt needs the log keys of a quorum.
 */

import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { CertificateError, checkChain, parseCertificate, parseCertificateCached } from '#base/x509.js';
import { verifyRecordProof, type RecordTrust } from './log/record-proof.js';

/** @param root a DER certificate of the genesis */
export const rootKeyHash = (root: Uint8Array): Uint8Array => sha256(parseCertificateCached(root).spki);

/** The roots that remain. @param distrusted hashes of keys */
export const trustedRoots = (
  roots: readonly Uint8Array[],
  distrusted: readonly Uint8Array[],
): readonly Uint8Array[] =>
  roots.filter((root) => !distrusted.some((key) => equalBytes(key, rootKeyHash(root))));

/**
 * Whether a chain leads to one of these roots. Never throws.
 * @param chain DER certificates, the holder's first
 * @param now an expired certificate is judged at its last second, so that only its issuer decides
 */
export function isIssuedUnder(
  chain: readonly Uint8Array[],
  roots: readonly Uint8Array[],
  now: PosixSeconds,
  verifier: SignatureVerifier,
): boolean {
  try {
    const [leaf, ...intermediates] = chain.map(parseCertificate);
    if (leaf === undefined) return false;
    const trustAnchors = roots.map(parseCertificateCached);
    const at = Math.max(leaf.notBefore, Math.min(now, leaf.notAfter));
    checkChain({ leaf, intermediates, trustAnchors, at, keyUsage: 'digitalSignature' }, verifier);
    return true;
  } catch (error) {
    if (error instanceof CertificateError) return false;
    throw error;
  }
}

/** @returns the hash of the key that the cluster has distrusted; null if the bytes do not prove that. Never throws. */
export function verifyDistrustProof(
  bytes: Uint8Array,
  trust: RecordTrust,
  verifier: SignatureVerifier,
): Uint8Array | null {
  const record = verifyRecordProof(bytes, trust, verifier);
  const key = record?.get('type') === 'rootDistrusted' ? record.get('key') : undefined;
  return key instanceof Uint8Array ? key : null;
}
