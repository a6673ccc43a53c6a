/**
 * Encodes and verifies the proof that a published checkpoint contains one record. A TSA needs such proofs because it cannot read the log
 * (docs/reference/formats.md, "Distrusted roots").
 */

import { encode, type CborLimits, type CborMap } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { orNull } from '#base/cbor-reader.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { BundleTrust } from '../certificate/bundle.js';
import { readSteps, stepBody, type MembershipStep } from '../members/membership-chain.js';
import { recordOf } from './audit-records.js';
import { MAX_NOTE_BYTES } from './note.js';
import { provenLeafBody, readProvenLeaf, verifyLeaves, type ProvenLeaf } from './receipt.js';

const PROOF_VERSION = 1;
const LIMITS: CborLimits = { maxBytes: 1 << 20, maxDepth: 6 };

export interface RecordProof {
  readonly checkpoint: Uint8Array;
  /** The membership changes up to the checkpoint. */
  readonly members: readonly MembershipStep[];
  readonly record: ProvenLeaf;
}

export type RecordTrust = Pick<BundleTrust, 'policy' | 'membership'>;

export const encodeRecordProof = ({ checkpoint, members, record }: RecordProof): Uint8Array =>
  encode({ v: PROOF_VERSION, checkpoint, members: members.map(stepBody), record: provenLeafBody(record) });

/** @returns the record; null if the bytes do not prove that it is in the log. Never throws. */
export function verifyRecordProof(
  bytes: Uint8Array,
  { policy, membership }: RecordTrust,
  verifier: SignatureVerifier,
): CborMap | null {
  const proof = orNull(() => decodeProof(bytes));
  if (proof === null) return null;
  const trust = { policy, verifier, ...(membership === undefined ? {} : { membership }) };
  return verifyLeaves(proof, [proof.record], trust).ok ? recordOf(proof.record.leaf) : null;
}

const decodeProof = (bytes: Uint8Array): RecordProof =>
  decodeFile(
    bytes,
    'proof',
    (reader) => {
      reader.version(PROOF_VERSION);
      return {
        checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
        members: readSteps(reader, 'members'),
        record: readProvenLeaf(reader.value('record'), 'proof.record'),
      };
    },
    LIMITS,
  );
