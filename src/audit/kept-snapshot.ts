/**
 * The snapshot that a node keeps for lagging peers: the state before the entry that recorded its digest, together with that record. The
 * newest one that a published checkpoint proves is stored in the ledger's database, so that it survives a restart: the log does not reach
 * back further, and publishing another checkpoint may need the very node that lags.
 */

import { asBytes, decodeMap, orNull, type CborReader } from '#base/cbor-reader.js';
import { encode, type CborObject } from '#base/cbor.js';
import { readSteps, stepBody, type MembershipStep } from '#evidence/members/membership-chain.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { MAX_NOTE_BYTES } from '#evidence/log/note.js';
import { decodeSnapshot, encodeSnapshot, MAX_SNAPSHOT_BYTES, type SnapshotBody } from './snapshot.js';

/**
 * Proof that a published checkpoint covers the record with the digest of a state, and that its tree continues the
 * state's tree.
 */
export interface PublicationProof {
  readonly note: Uint8Array;
  /** Audit path from the record to the checkpoint's root. */
  readonly path: readonly Uint8Array[];
  readonly consistency: readonly Uint8Array[];
  /** The changes of the members from the genesis to the checkpoint; absent if there were none. */
  readonly members?: readonly MembershipStep[];
}

/** The state before an entry that recorded its digest. */
export interface RecordedState extends SnapshotBody {
  /** The last entry that the state includes, and its term. */
  readonly index: number;
  readonly term: number;
  /** The record with the digest, and its position. */
  readonly leaf: Uint8Array;
  readonly leafIndex: number;
  /**
   * The proof that came with the snapshot, if this node installed it. The node cannot make one itself while its own
   * tree ends before that checkpoint, and the tree cannot grow while too few nodes are left to commit anything.
   */
  readonly proof?: PublicationProof;
}

const VERSION = 1;
/** The size limit for everything except the snapshot: the record, its proof and the other fields. */
const MAX_OVERHEAD_BYTES = 8 << 20;

export function encodeKeptSnapshot(kept: RecordedState): Uint8Array {
  const { index, term, leaf, leafIndex } = kept;
  const proof = kept.proof && publicationBody(kept.proof);
  return encode({ v: VERSION, index, term, leaf, leafIndex, proof, snapshot: encodeSnapshot(kept) });
}

/** Returns null for malformed bytes. They can be ignored, because the next proven snapshot replaces them. */
export const decodeKeptSnapshot = (bytes: Uint8Array): RecordedState | null =>
  orNull(() =>
    decodeMap(bytes, 'kept', read, { maxBytes: MAX_SNAPSHOT_BYTES + MAX_OVERHEAD_BYTES, maxDepth: 6 }),
  );

function read(reader: CborReader): RecordedState {
  reader.version(VERSION);
  return {
    index: reader.uint('index'),
    term: reader.uint('term'),
    leaf: reader.bytes('leaf'),
    leafIndex: reader.uint('leafIndex'),
    ...(reader.has('proof') ? { proof: reader.map('proof', readPublication) } : {}),
    ...decodeSnapshot(reader.bytes('snapshot')),
  };
}

export const publicationBody = ({ note, path, consistency, members }: PublicationProof): CborObject => ({
  note,
  path,
  consistency,
  members: members?.map(stepBody),
});

/** @throws CborError */
export const readPublication = (reader: CborReader): PublicationProof => ({
  note: reader.bytes('note', { max: MAX_NOTE_BYTES }),
  path: hashes(reader, 'path'),
  consistency: hashes(reader, 'consistency'),
  ...(reader.has('members') ? { members: readSteps(reader, 'members') } : {}),
});

/** @throws CborError */
export const hashes = (reader: CborReader, key: string): Uint8Array[] =>
  reader.array(key, (value, path) => asBytes(value, { length: HASH_BYTES }, path));
