/**
 * The receipt bundle: one file that proves, without a server, that a certificate's record is in the log. The file holds the leaf with its
 * Merkle inclusion proof, the checkpoint, the certificate with its chain, and the policy version. The record of the measurement is there as
 * well, because the certificate's serial number is the position of that record.
 *
 * `verifyReceipt` checks only that both leaves are at their positions in a published checkpoint.
 * ../certificate/bundle.ts checks what the leaves and the certificate say.
 */

import { decodeFile } from '#base/cbor/budget.js';
import { asBytes, orNull, readMap, type CborReader } from '#base/cbor-reader.js';
import { CborError, encode, type CborInput, type CborLimits, type CborValue } from '#base/cbor.js';
import type { CheckpointPolicy } from './checkpoint-policy.js';
import {
  verifyCheckpoint,
  type Checkpoint,
  type CheckpointLines,
  type CheckpointReason,
} from './checkpoint.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { HASH_BYTES, leafHash, verifyInclusion } from './merkle.js';
import {
  followMembership,
  readSteps,
  stepBody,
  type MembershipStep,
  type MembershipTrust,
  type RecoveredBoundary,
} from '../members/membership-chain.js';
import { MAX_NOTE_BYTES } from './note.js';
import { MAX_PATH_HASHES } from './tlog-proof.js';

/** The format version of a receipt. */
export const RECEIPT_VERSION = 1;

/** A leaf with its inclusion proof. */
export interface ProvenLeaf {
  /** The record, CBOR. */
  readonly leaf: Uint8Array;
  /** Position in the log, from 0. */
  readonly index: number;
  /** Audit path from the leaf's sibling upwards. */
  readonly path: readonly Uint8Array[];
}

/** The content of a receipt: a certificate, its records with their inclusion proofs, and the checkpoint that they lead to. */
export interface ReceiptBundle {
  /** The record that issued the certificate. */
  readonly issuance: ProvenLeaf;
  /** The record of the measurement that it certifies. */
  readonly measurement: ProvenLeaf;
  /** Signed note. */
  readonly checkpoint: Uint8Array;
  /** DER of the CMS SignedData that holds the time-audit statement. */
  readonly certificate: Uint8Array;
  /** DER certificates from the issuing one upwards, without the trust anchor. */
  readonly chain: readonly Uint8Array[];
  /** Version of the replicated policy in force. */
  readonly policyVersion: number;
  /** The changes of the members from the genesis to the checkpoint; absent if there were none. */
  readonly members?: readonly MembershipStep[];
}

/** Why a receipt was refused. */
export type ReceiptReason =
  /** There is no receipt. */
  | 'missing'
  /** Not a receipt bundle of a version that this program reads. */
  | 'unreadable'
  /** A leaf is not at its position in the checkpoint's tree. */
  | 'badProof'
  /** The changes of the members do not verify. */
  | 'badMembers'
  | CheckpointReason;

interface VerifiedLeaves {
  readonly ok: true;
  readonly checkpoint: Checkpoint;
  readonly lines: CheckpointLines;
  /** Recoveries after the loss of a majority that lie before the checkpoint, oldest first. */
  readonly recoveries: readonly RecoveredBoundary[];
}

interface RefusedLeaves {
  readonly ok: false;
  readonly reasons: readonly ReceiptReason[];
  /** What is wrong, in words for people. */
  readonly detail: string;
}

export type LeavesVerdict = VerifiedLeaves | RefusedLeaves;

/** The result of `verifyReceipt`; `ok` tells the two cases apart. */
export type ReceiptVerdict =
  | (VerifiedLeaves & { readonly bundle: ReceiptBundle })
  | (RefusedLeaves & { readonly bundle?: ReceiptBundle });

/** What `verifyReceipt` trusts: whose signatures make a checkpoint valid, and how signatures are verified. */
export interface ReceiptTrust {
  /** Policy of the membership that the verifier starts from: the first one, or one that it knows from another source. */
  readonly policy: CheckpointPolicy;
  readonly verifier: SignatureVerifier;
  /** Needed to follow changes of the members; without it, only checkpoints signed under `policy` are accepted. */
  readonly membership?: MembershipTrust;
}

const LIMITS: CborLimits = { maxBytes: 1 << 20, maxDepth: 6 };
const MAX_DER_BYTES = 1 << 16;
const MAX_LEAF_BYTES = 0xffff;
const MAX_CHAIN = 8;

/** The file that `taactl cert` and the SDK store (docs/reference/formats.md, "Receipt bundle"). Inverse of `decodeReceipt`. */
export function encodeReceipt(bundle: ReceiptBundle): Uint8Array {
  return encode({
    v: RECEIPT_VERSION,
    issuance: provenLeafBody(bundle.issuance),
    measurement: provenLeafBody(bundle.measurement),
    checkpoint: bundle.checkpoint,
    certificate: bundle.certificate,
    chain: bundle.chain,
    policyVersion: bundle.policyVersion,
    ...(bundle.members === undefined ? {} : { members: bundle.members.map(stepBody) }),
  });
}

/** Decodes a receipt of at most 1 MiB without verifying it. @throws CborError */
export function decodeReceipt(bytes: Uint8Array): ReceiptBundle {
  return decodeFile(bytes, 'receipt', readReceipt, LIMITS);
}

/**
 * Verifies that both leaves of the receipt are in the log. Never throws, whatever the bytes. For a certificate use
 * `verifyCertificateBundle`, which also checks that the leaves belong to it.
 * @param receipt null when the holder has none
 * @param measurer the node that measured, once it is known from the certificate: its own time-stamp does not count
 */
export function verifyReceipt(
  receipt: Uint8Array | null,
  trust: ReceiptTrust,
  measurer?: string,
): ReceiptVerdict {
  if (receipt === null || receipt.length === 0) return refused(['missing']);
  const bundle = orNull(() => decodeReceipt(receipt));
  if (bundle === null) return refused(['unreadable']);
  const verdict = verifyLeaves(bundle, [bundle.issuance, bundle.measurement], trust, measurer);
  return verdict.ok ? { ...verdict, bundle } : { ...verdict, bundle };
}

/** Verifies that leaves are in the tree of a published checkpoint. */
export function verifyLeaves(
  { checkpoint: note, members }: Pick<ReceiptBundle, 'checkpoint' | 'members'>,
  leaves: readonly ProvenLeaf[],
  trust: ReceiptTrust,
  measurer?: string,
): LeavesVerdict {
  const followed = policyFor(members, trust);
  if (!followed.ok) return { ok: false, reasons: ['badMembers'], detail: followed.detail };
  const measurers = measurer === undefined ? [] : [measurer];
  const verdict = verifyCheckpoint(note, followed.policy, trust.verifier, measurers);
  const reasons: ReceiptReason[] = verdict.ok ? [] : [...verdict.reasons];
  const { checkpoint } = verdict;
  if (checkpoint !== undefined && !leaves.every((leaf) => isProven(leaf, checkpoint)))
    reasons.push('badProof');
  if (!verdict.ok || reasons.length > 0) return refused(reasons);
  const { recoveries } = followed;
  return { ok: true, checkpoint: verdict.checkpoint, lines: verdict.lines, recoveries };
}

type Followed =
  | {
      readonly ok: true;
      readonly policy: CheckpointPolicy;
      readonly recoveries: readonly RecoveredBoundary[];
    }
  | { readonly ok: false; readonly detail: string };

function policyFor(members: ReceiptBundle['members'], trust: ReceiptTrust): Followed {
  if (members === undefined || trust.membership === undefined)
    return { ok: true, policy: trust.policy, recoveries: [] };
  return followMembership(members, trust.membership, trust.verifier);
}

export function isProven({ leaf, index, path }: ProvenLeaf, checkpoint: Checkpoint): boolean {
  return verifyInclusion(index, checkpoint.size, leafHash(leaf), path, checkpoint.root);
}

function readReceipt(reader: CborReader): ReceiptBundle {
  reader.version(RECEIPT_VERSION);
  const members = reader.has('members') ? readSteps(reader, 'members') : null;
  if (members?.length === 0)
    throw new CborError('outOfRange', 'receipt.members', 'an empty list is left out');
  return {
    issuance: readProvenLeaf(reader.value('issuance'), 'receipt.issuance'),
    measurement: readProvenLeaf(reader.value('measurement'), 'receipt.measurement'),
    checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
    certificate: reader.bytes('certificate', { min: 1, max: MAX_DER_BYTES }),
    chain: reader.array(
      'chain',
      (value, path) => asBytes(value, { min: 1, max: MAX_DER_BYTES }, path),
      MAX_CHAIN,
    ),
    policyVersion: reader.uint('policyVersion'),
    ...(members === null ? {} : { members }),
  };
}

export function readProvenLeaf(value: CborValue, name: string): ProvenLeaf {
  return readMap(value, name, (reader) => ({
    leaf: reader.bytes('leaf', { max: MAX_LEAF_BYTES }),
    index: reader.uint('index'),
    path: reader.array('path', (item, path) => asBytes(item, { length: HASH_BYTES }, path), MAX_PATH_HASHES),
  }));
}

export function provenLeafBody({ leaf, index, path }: ProvenLeaf): CborInput {
  return { leaf, index, path };
}

const explanations: Record<ReceiptReason, string> = {
  missing: 'there is no receipt: ask a node for it, a certificate without one proves nothing',
  unreadable: 'this is not a receipt bundle, or one of a newer version: use a newer program',
  badProof: 'a record is not in the log at the position that the receipt claims',
  malformed: 'the checkpoint is not a signed note of a tree',
  badMembers: 'the changes of the members since the genesis do not hold',
  otherLog: 'the checkpoint is of another log than the one that is trusted',
  otherMembership:
    'the checkpoint was signed under another membership than the receipt accounts for: ask a node for a new receipt',
  badSignature:
    'a checkpoint line claims a trusted node but was not signed by it: the receipt was tampered with',
  belowQuorum: 'too few trusted nodes have signed the checkpoint',
  belowSites: 'the nodes that signed the checkpoint are at too few sites',
  noIndependentTime: 'no node other than the measuring one has time-stamped the checkpoint',
};

const refused = (reasons: readonly ReceiptReason[]): RefusedLeaves => ({
  ok: false,
  reasons,
  detail: reasons.map((reason) => explanations[reason]).join('; '),
});
