/**
 * The storage that the ledger needs, implemented by src/node/store and by the simulator. Writes are ordered but not synced: the ledger is a
 * function of the Raft log and is rebuilt from it after a crash. So the log must never be compacted beyond what the ledger has synced.
 *
 * Geometry is C2SP tlog-tiles: 256 hashes per tile, 256 leaves per entry bundle. Only full tiles and bundles are written on their own; the
 * growing right edge is part of the ledger snapshot.
 */

import type { DetachedBody, TreeSize, TreeHead } from './types.js';

/**
 * The right edge of the tree and the replicated state after one applied Raft entry. Stored as one value, so that they
 * always match.
 */
export interface LedgerSnapshot {
  /** Raft index of the last applied entry. */
  readonly appliedIndex: number;
  /** Cluster time of that entry. */
  readonly appliedTime: bigint;
  readonly size: TreeSize;
  /** Per level, from 0: the hashes of the partial tile at the right edge. */
  readonly edge: readonly (readonly Uint8Array[])[];
  /** Leaves of the partial entry bundle. */
  readonly tail: readonly Uint8Array[];
  /** Snapshot of the replicated state machine, opaque to the ledger. */
  readonly state: Uint8Array;
  /** Set by `loadSnapshot` if later entries were applied too. It is stored on its own (`LedgerWrites.lastApplied`). */
  readonly lastApplied?: AppliedPosition;
}

/** Identifies an applied, and therefore committed, Raft entry. */
export interface AppliedPosition {
  readonly index: number;
  readonly term: number;
}

export interface FullBundle {
  readonly index: number;
  /** 256 leaves. */
  readonly leaves: readonly Uint8Array[];
  /** Bytes that `BundleCompression.decompress` has turned into exactly these leaves, so that the store need not compress them again. */
  readonly compressed?: Uint8Array | undefined;
}

export interface LedgerWrites {
  readonly bundles: readonly FullBundle[];
  /** Full tiles: 256 × 32 bytes. */
  readonly tiles: readonly { readonly level: number; readonly index: number; readonly hashes: Uint8Array }[];
  readonly bodies: readonly DetachedBody[];
  /** Hashes of bodies to delete after everything else is written. Some of them may not be stored. */
  readonly erased?: readonly Uint8Array[];
  /** Published checkpoints, as signed notes. */
  readonly checkpoints: readonly { readonly size: TreeSize; readonly note: Uint8Array }[];
  /** The checkpoints were published long ago: none of them is redundant, however quickly they are written. */
  readonly oldCheckpoints?: true;
  readonly snapshot?: LedgerSnapshot;
  /** How far a start may replay the log without asking a leader. */
  readonly lastApplied?: AppliedPosition;
  readonly origin?: LedgerOrigin;
  /** The newest snapshot that this node can prove to a node that was left behind (./kept-snapshot.ts). */
  readonly kept?: Uint8Array;
}

export const NO_WRITES: LedgerWrites = { bundles: [], tiles: [], bodies: [], checkpoints: [] };

/** The snapshot that a ledger started from, and how far the older records have been fetched since. */
export interface LedgerOrigin {
  /** The last log entry that the snapshot holds. */
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  /** Cluster time of the next entry, whose record proves the snapshot. */
  readonly time: bigint;
  /** Leaves in the snapshot's tree. */
  readonly size: TreeSize;
  /** Leaves that this ledger held before the snapshot: complete, and proven to be a prefix of that tree. */
  readonly present: TreeSize;
  /** What is to be fetched next; null once every tile, bundle and body is there and verified. */
  readonly next: FillPosition | null;
  /** Every body is there. Without this mark, which exists from state machine version 11 on, each start fetches the bodies again. */
  readonly hasBodies?: true;
}

/**
 * Tiles are fetched from the highest level down, so that each can be checked, and then bundles. The position `body` means that only bodies
 * are missing, which are fetched in the order of their hashes. Although bodies are fetched first, that position is never
 * stored while a tile or a bundle is missing, because every stored `body` has this meaning.
 */
export type FillPosition =
  | { readonly kind: 'tile'; readonly level: number; readonly index: number }
  | { readonly kind: 'bundle'; readonly index: number }
  | { readonly kind: 'body'; readonly after: Uint8Array };

/**
 * A previous ledger whose database this program can no longer open. It stays on disk until the new ledger is complete, because no other
 * node may have its records.
 */
export interface FormerLedger {
  /** The number of records that this node has cosigned. The new ledger must hold them all. */
  readonly size: TreeSize;
  /**
   * Switches to the new ledger, so another node must be known to have the records. Until then the disk is unchanged, and writes to this
   * store are lost with the process. Null after the switch.
   */
  readonly leave: ((done: (error: Error | null) => void) => void) | null;
  /** Why the ledger cannot be read here, and where it could be. Shown to the operator while no peer has the records. */
  readonly remedy: string;
  /** Deletes the former ledger. Call it only when the new one is complete and durable. */
  remove(done: (error: Error | null) => void): void;
}

/** Lets bundles travel from one ledger to another as they are stored. */
export interface BundleCompression {
  /** Yields null if the bundle is missing, damaged or stored uncompressed. */
  readBundle(index: number, done: (error: Error | null, compressed?: Uint8Array | null) => void): void;
  /** The encoded bundle. The bytes may be anybody's: null unless they are one whole stream that expands to at most a bundle's size. */
  decompress(compressed: Uint8Array): Uint8Array | null;
}

export interface LedgerStore {
  /** Absent if the store knows no compression. */
  readonly compression?: BundleCompression | undefined;
  /** Absent or null if there is no former ledger. */
  readonly former?: FormerLedger | null;
  /** Whether the ledger is a copy of a damaged one. The host then fetches exactly what it lacks, also after a snapshot. */
  isSalvaged?(): boolean;
  loadSnapshot(done: (error: Error | null, snapshot?: LedgerSnapshot | null) => void): void;
  /** Null when the ledger never began with a snapshot. */
  loadOrigin(done: (error: Error | null, origin?: LedgerOrigin | null) => void): void;
  /** Loads the snapshot kept for lagging peers; null if there is none yet. */
  loadKept(done: (error: Error | null, kept?: Uint8Array | null) => void): void;
  /**
   * Writes are ordered, but not synced. A power failure loses the end of what was written since the last sync, and it may lose more bundles
   * and tiles than other values, so a ledger snapshot that refers to them can survive without them. The next start replaces such a snapshot
   * by the last synced one. An origin is trusted as it is, so whatever it counts as present must be synced before it is written.
   */
  write(writes: LedgerWrites, done: (error: Error | null) => void): void;
  /** Makes everything written so far durable. */
  sync(done: (error: Error | null) => void): void;
  readBundle(index: number, done: (error: Error | null, leaves?: readonly Uint8Array[] | null) => void): void;
  readTile(
    level: number,
    index: number,
    done: (error: Error | null, hashes?: Uint8Array | null) => void,
  ): void;
  readBody(hash: Uint8Array, done: (error: Error | null, body?: DetachedBody | null) => void): void;
  /** The next bodies after `after`, in order of their hashes: up to `maxBytes` in total but at least one; empty at the end. */
  readBodies(
    after: Uint8Array,
    maxBytes: number,
    done: (error: Error | null, bodies?: readonly DetachedBody[]) => void,
  ): void;
  /** The published checkpoint of the smallest tree that holds at least `size` leaves; null when none does. */
  readCheckpoint(size: TreeSize, done: (error: Error | null, note?: Uint8Array | null) => void): void;
  /** The published checkpoint of the largest tree; null when there is none. */
  newestCheckpoint(done: (error: Error | null, note?: Uint8Array | null) => void): void;
}

/** The last tree head that this node has cosigned. Synced, outside the database, before every cosignature. */
export type WitnessState = TreeHead;

export interface WitnessStore {
  load(done: (error: Error | null, state?: WitnessState | null) => void): void;
  /** `done` runs after fsync of the file and its directory. At most one call is outstanding. */
  save(state: WitnessState, done: (error: Error | null) => void): void;
}
