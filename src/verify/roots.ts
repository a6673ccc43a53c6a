/**
 * Roots of the genesis that an order has distrusted, and the proof of that for a TSA, which cannot read the log. A root is named by the
 * SHA-256 of its public key, so that an order covers every certificate over that key.
 *
 * Distrust concerns new connections and certificates only. Evidence from before it still verifies against the whole genesis: a root alone
 * cannot forge it, because a receipt needs the log keys of a quorum.
 */

import { equalBytes } from '../base/bytes.js';
import { encode, type CborLimits } from '../base/cbor.js';
import { decodeMap, orNull } from '../base/cbor-reader.js';
import type { PosixSeconds } from '../base/calendar.js';
import { sha256, type SignatureVerifier } from '../base/crypto.js';
import { CertificateError, checkChain, parseCertificate, parseCertificateCached } from '../base/x509.js';
import type { BundleTrust } from './certificate/bundle.js';
import { recordOf } from './log/audit-records.js';
import { MAX_NOTE_BYTES } from './log/note.js';
import { provenLeafBody, readProvenLeaf, verifyLeaves, type ProvenLeaf } from './log/receipt.js';
import { readSteps, stepBody, type MembershipStep } from './members/membership-chain.js';

const PROOF_VERSION = 1;
const LIMITS: CborLimits = { maxBytes: 1 << 20, maxDepth: 6 };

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

/** One `rootDistrusted` record under a published checkpoint (docs/reference/formats.md, "Distrusted roots"). */
export interface DistrustProof {
  readonly checkpoint: Uint8Array;
  /** The membership changes up to the checkpoint. */
  readonly members: readonly MembershipStep[];
  readonly record: ProvenLeaf;
}

export const encodeDistrustProof = ({ checkpoint, members, record }: DistrustProof): Uint8Array =>
  encode({ v: PROOF_VERSION, checkpoint, members: members.map(stepBody), record: provenLeafBody(record) });

/** @returns the hash of the key that the cluster has distrusted; null if the bytes do not prove that. Never throws. */
export function verifyDistrustProof(
  bytes: Uint8Array,
  { policy, membership }: Pick<BundleTrust, 'policy' | 'membership'>,
  verifier: SignatureVerifier,
): Uint8Array | null {
  const proof = orNull(() => decodeProof(bytes));
  if (proof === null) return null;
  const trust = { policy, verifier, ...(membership === undefined ? {} : { membership }) };
  if (!verifyLeaves(proof, [proof.record], trust).ok) return null;
  const record = recordOf(proof.record.leaf);
  const key = record?.get('type') === 'rootDistrusted' ? record.get('key') : undefined;
  return key instanceof Uint8Array ? key : null;
}

const decodeProof = (bytes: Uint8Array): DistrustProof =>
  decodeMap(
    bytes,
    'distrust',
    (reader) => {
      reader.version(PROOF_VERSION);
      return {
        checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
        members: readSteps(reader, 'members'),
        record: readProvenLeaf(reader.value('record'), 'distrust.record'),
      };
    },
    LIMITS,
  );
