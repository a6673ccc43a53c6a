/**
 * The doubts file: all doubts that concern one device as of a date, with the proof that none is left out. Like a certificate revocation
 * list, the file is fetched separately from other evidence and can be fetched again, so it can be used with any receipt or bracket of the
 * device.
 */

import { min } from '#base/time/arithmetic.js';
import { encode, type CborLimits } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { asBytes, orNull, type CborReader } from '#base/cbor-reader.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { toBundleRefusal, type BundleRefusalCode, type BundleTrust } from '../certificate/bundle.js';
import type { CheckpointLines } from '../log/checkpoint.js';
import {
  decodeMembershipSteps,
  readSteps,
  stepBody,
  type MembershipStep,
  type RecoveredBoundary,
} from '../members/membership-chain.js';
import { HASH_BYTES, leafHash, verifyInclusion } from '../log/merkle.js';
import { MAX_NOTE_BYTES } from '../log/note.js';
import { provenLeafBody, readProvenLeaf, verifyLeaves, type ProvenLeaf } from '../log/receipt.js';
import { MAX_PATH_HASHES } from '../log/tlog-proof.js';
import type { Closing } from './closing.js';
import type { Doubt } from './doubt.js';
import { decodeDoubtList, readDoubtRootRecord, type DoubtRootRecord, type DoubtTree } from './lists.js';

export const DOUBTS_FILE_VERSION = 1;
export const MAX_DOUBTS_FILE_BYTES = 1 << 22;
const LIMITS: CborLimits = { maxBytes: MAX_DOUBTS_FILE_BYTES, maxDepth: 6 };

export interface DoubtsFile {
  /** Signed note. */
  readonly checkpoint: Uint8Array;
  /** The membership changes up to the checkpoint; absent if there were none. */
  readonly members?: readonly MembershipStep[] | undefined;
  /** A `doubtRoot` record, proven under the checkpoint. */
  readonly record: ProvenLeaf;
  /** The list that concerns everybody and the list of the device, proven under the root in that record. */
  readonly common: ProvenLeaf;
  readonly own: ProvenLeaf;
}

export const encodeDoubtsFile = ({ checkpoint, members, record, common, own }: DoubtsFile): Uint8Array =>
  encode({
    v: DOUBTS_FILE_VERSION,
    type: 'doubts',
    checkpoint,
    members: members?.map(stepBody),
    record: provenLeafBody(record),
    common: provenLeafBody(common),
    own: provenLeafBody(own),
  });

/**
 * The doubts file of a device; null if the tree has no list for it.
 * @param checkpoint as nodes serve it: `members` are the encoded changes of the members, or empty
 * @param record the `doubtRoot` record with the root of `tree`, proven under that checkpoint
 */
export function doubtsFileOf(
  { note, members }: { readonly note: Uint8Array; readonly members: Uint8Array },
  record: ProvenLeaf,
  tree: DoubtTree,
  device: string,
): Uint8Array | null {
  const own = tree.of(device);
  if (own === null) return null;
  const steps = members.length === 0 ? undefined : decodeMembershipSteps(members);
  return encodeDoubtsFile({ checkpoint: note, members: steps, record, common: tree.common(), own });
}

/** Decodes a doubts file of at most 4 MiB without verifying it. @throws CborError */
export const decodeDoubtsFile = (bytes: Uint8Array): DoubtsFile =>
  decodeFile(
    bytes,
    'doubts',
    (reader) => {
      reader.version(DOUBTS_FILE_VERSION);
      reader.oneOf('type', ['doubts']);
      return {
        checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
        members: reader.has('members') ? readSteps(reader, 'members') : undefined,
        record: readProvenLeaf(reader.value('record'), 'doubts.record'),
        common: reader.map('common', readProvenList),
        own: reader.map('own', readProvenList),
      };
    },
    LIMITS,
  );

/** As `readProven`, but a list may be longer than a record. */
const readProvenList = (reader: CborReader): ProvenLeaf => ({
  leaf: reader.bytes('leaf'),
  index: reader.uint('index'),
  path: reader.array('path', (item, path) => asBytes(item, { length: HASH_BYTES }, path), MAX_PATH_HASHES),
});

/** The content of a verified doubts file: the doubts of one device as of a date. */
export interface VerifiedDoubts {
  readonly ok: true;
  /** The file says nothing about any other device: compare this with the device of the evidence. */
  readonly device: string;
  /** Sorted by id, including proposed, corrected and withdrawn doubts. `doubtsAbout` selects those that apply. */
  readonly doubts: readonly Doubt[];
  /** "As known on": the time of the record, or the earliest time-stamp of a cosigner if that is earlier. */
  readonly asOf: TaiNs;
  /** False: earlier doubts are unknown. Those in the file hold, but an empty result of `doubtsAbout` shows nothing. */
  readonly complete: boolean;
  /** Present if the file is incomplete because a recovery may have lost doubts, and its review is not confirmed yet. */
  readonly awaitsReview?: true;
  /** Present if the file is final, because the TAA has closed. Such a file does not grow old. */
  readonly closed?: Closing | undefined;
  /** Leaf index of the record. */
  readonly leaf: number;
  /** The recoveries before its checkpoint, oldest first. Leaf indexes can be compared only between files with the same ones. */
  readonly recoveries: readonly RecoveredBoundary[];
}

export type DoubtsRefusalCode =
  | BundleRefusalCode
  /** Not a doubts file of a version that this program reads. */
  | 'DOUBTS_UNREADABLE'
  /** A list is not the one that the cluster recorded. */
  | 'DOUBTS_ALTERED';

/** Why a doubts file did not verify. */
export interface DoubtsRefusal {
  readonly ok: false;
  readonly codes: readonly DoubtsRefusalCode[];
  readonly message: string;
}

/**
 * Verifies a doubts file against the genesis. Never throws, whatever the bytes.
 * @param trust from `trustOfGenesis`
 */
export function verifyDoubts(
  file: Uint8Array,
  { policy, membership }: Pick<BundleTrust, 'policy' | 'membership'>,
  verifier: SignatureVerifier,
): VerifiedDoubts | DoubtsRefusal {
  const read = orNull(() => decodeDoubtsFile(file));
  if (read === null)
    return refuse('DOUBTS_UNREADABLE', 'this is not a doubts file, or it is one of a newer version');
  const { checkpoint, members, record } = read;
  const trust = { policy, verifier, ...(membership ? { membership } : {}) };
  const proven = verifyLeaves({ checkpoint, ...(members ? { members } : {}) }, [record], trust);
  if (!proven.ok) return toBundleRefusal(proven.reasons, proven.detail);
  const root = readDoubtRootRecord(record.leaf);
  if (root === null || !isProvenUnder(root, read.common) || !isProvenUnder(root, read.own))
    return refuse('DOUBTS_ALTERED', 'the lists in the doubts file are not those that the cluster recorded');
  const common = orNull(() => decodeDoubtList(read.common.leaf));
  const own = orNull(() => decodeDoubtList(read.own.leaf));
  if (common === null || own === null)
    return refuse(
      'DOUBTS_UNREADABLE',
      'the doubts file has an entry of a newer version; use a newer program',
    );
  if (common.device !== null || own.device === null)
    return refuse('DOUBTS_ALTERED', 'the doubts file lacks the common list or the list of a device');
  return {
    ok: true,
    device: own.device,
    doubts: [...common.doubts, ...own.doubts].sort((a, b) => a.id - b.id),
    asOf: dateOf(root, proven.lines),
    complete: root.complete,
    ...(root.awaitsReview && { awaitsReview: true }),
    ...(root.closed && { closed: root.closed }),
    leaf: record.index,
    recoveries: proven.recoveries,
  };
}

const isProvenUnder = ({ root, size }: DoubtRootRecord, { leaf, index, path }: ProvenLeaf): boolean =>
  verifyInclusion(index, size, leafHash(leaf), path, root);

/**
 * The earliest of the record's time and the cosigners' time-stamps. A false reference may once have moved cluster time years ahead, and the
 * file would then seem to know the future.
 */
function dateOf({ time }: DoubtRootRecord, { timestamped }: CheckpointLines): TaiNs {
  const stamps = timestamped.map(({ seconds }) =>
    taiFromPosixNs(BigInt(seconds) * NS_PER_S, builtinLeapTable),
  );
  return stamps.reduce(min, time);
}

const refuse = (code: DoubtsRefusalCode, message: string): DoubtsRefusal => ({
  ok: false,
  codes: [code],
  message,
});
