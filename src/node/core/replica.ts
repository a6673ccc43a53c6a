/**
 * Keeps one node's copy of the replicated data. The replica applies each committed Raft entry to the state
 * machine, appends the resulting records to the ledger (the Merkle tree), and decides when all this is
 * written to disk.
 *
 * Everything here can be computed again from the Raft log. So a crash only costs a replay of the entries after the last *ledger snapshot*
 * that reached the disk (./replay.ts). A snapshot rewrites the whole state, so it is written only when that replay would take long, and on
 * four occasions: after a digest of the state is recorded, before an erasure, after a change of the state machine version, and when the node
 * stops.
 *
 * While the node runs, only this file appends to the ledger and writes the ledger's database.
 */

import type { Applied, StateMachine, StateMachineEvent } from '#state-machine/api.js';
import { hexOf } from '#base/bytes.js';
import type { Ledger } from '#audit/ledger.js';
import { NO_WRITES, type LedgerStore, type LedgerWrites } from '#audit/storage.js';
import type { DetachedBody, TreeHead } from '#audit/types.js';
import { toApplicableEntry } from '#raft/configuration.js';
import type { Entry } from '#raft/types.js';
import { readStateDigestRecord } from '#evidence/log/audit-records.js';
import { encodeKeptSnapshot, type RecordedState } from '#audit/kept-snapshot.js';
import { type DurNs, type MonoNs, type Timers, NS_PER_S, clamp, durNs } from '#base/time/types.js';

/**
 * A ledger snapshot is due after this many entries or records. Records of audits are the slowest to replay:
 * this many take up to four seconds.
 */
export const MAX_REPLAY = 6144;
const MIN_SNAPSHOT_INTERVAL = NS_PER_S;
/** Writing snapshots may take at most a twentieth of the time and, to limit disk wear, a megabyte a second. */
const SNAPSHOT_COST_FACTOR = 20n;
const SNAPSHOT_NS_PER_BYTE = 1_000n;
/** One slow write must not delay the next snapshot, and with it the trimming of the log, for long. */
const MAX_SNAPSHOT_INTERVAL = 60n * NS_PER_S;

/** How often the position of the last applied entry is stored. */
const POSITION_INTERVAL = NS_PER_S;

/**
 * How often the ledger is synced to disk. The Raft log can be trimmed only as far as the ledgers of a
 * majority are synced.
 */
export const LEDGER_SYNC_INTERVAL = durNs(10n * NS_PER_S);

export interface ReplicaListener {
  /** The tree ends at a checkpoint boundary with this head. */
  readonly boundary: (head: TreeHead) => void;
  readonly event: (event: StateMachineEvent, entry: Entry) => void;
  /**
   * An entry has recorded the digest of the state before that entry. Once a checkpoint covers the record,
   * that state can be proved to a peer that lags behind.
   */
  readonly recorded: (state: RecordedState) => void;
  /** Leaves were appended. */
  readonly grown: (size: number) => void;
  /** `durableIndex` may have changed. */
  readonly synced: () => void;
  readonly fatal: (error: Error) => void;
}

export class Replica {
  readonly #stateMachine: StateMachine;
  readonly #ledger: Ledger;
  readonly #store: LedgerStore;
  readonly #mono: () => MonoNs;
  readonly #timers: Timers;
  /** Not null while a write is scheduled. */
  #cancelWrite: (() => void) | null = null;
  readonly #listener: ReplicaListener;
  #appliedIndex: number;
  #appliedTime: bigint;
  #appliedBytes = 0;
  /** The term of the last applied entry; null until this replica has applied one. */
  #appliedTerm: number | null = null;
  #bodies: DetachedBody[] = [];
  /** The bodies that are applied, but perhaps not in the store yet, by their hash. */
  readonly #unwrittenBodies = new Map<string, DetachedBody>();
  #checkpoints: { size: number; note: Uint8Array }[] = [];
  /** The entry, tree size and state machine version of the last ledger snapshot. */
  #snapshot: { readonly index: number; readonly size: number; readonly version: number };
  #positionIndex = 0;
  #positionDue = 0n;
  /** When the next snapshot may be written; null while one is being written. */
  #snapshotDue: bigint | null;
  readonly #syncInterval: DurNs;
  #syncing = false;
  /**
   * The last entry in the *kept snapshot*, the stored snapshot for peers that lag behind. `#toKeep` is a
   * newer one that waits to be written, and `#keptSynced` is the last entry in the newest one that is synced.
   */
  #keptIndex: number;
  #toKeep: { readonly index: number; readonly encoded: Uint8Array } | null = null;
  #keptSynced: number;
  /** Initially true, so that the first tick syncs whatever a crash may have left unsynced. */
  #hasUnsyncedWrites = true;
  #syncedIndex = 0;
  #syncDue = 0n;

  constructor(
    stateMachine: StateMachine,
    ledger: Ledger,
    store: LedgerStore,
    mono: () => MonoNs,
    timers: Timers,
    from: { readonly appliedIndex: number; readonly appliedTime: bigint; readonly keptIndex: number },
    syncInterval: DurNs,
    listener: ReplicaListener,
  ) {
    this.#stateMachine = stateMachine;
    this.#ledger = ledger;
    this.#store = store;
    this.#mono = mono;
    this.#timers = timers;
    this.#appliedIndex = from.appliedIndex;
    this.#appliedTime = from.appliedTime;
    this.#snapshot = {
      index: from.appliedIndex,
      size: ledger.size,
      version: stateMachine.stateMachineVersion(),
    };
    this.#snapshotDue = mono() + MIN_SNAPSHOT_INTERVAL;
    this.#keptIndex = from.keptIndex;
    this.#keptSynced = from.keptIndex;
    this.#syncInterval = syncInterval;
    this.#listener = listener;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /**
   * The entry up to which the Raft log may be trimmed. The records up to this entry are synced to disk, and
   * so is a snapshot for peers that would have needed the trimmed entries.
   */
  get durableIndex(): number {
    return Math.min(this.#syncedIndex, this.#keptSynced);
  }

  /** Payload bytes of the entries that this replica has applied. */
  get appliedBytes(): number {
    return this.#appliedBytes;
  }

  /** Cluster time of the last applied entry; 0n before the first stamp. */
  get appliedTime(): bigint {
    return this.#appliedTime;
  }

  apply(entries: readonly Entry[]): void {
    const before = this.#ledger.size;
    for (const entry of entries) this.#applyOne(entry);
    if (this.#ledger.size > before) this.#listener.grown(this.#ledger.size);
    this.#writeSoon();
  }

  /** Stores a published checkpoint beside the tree, so that proofs can be made right after a restart. */
  keepCheckpoint(size: number, note: Uint8Array): void {
    this.#checkpoints.push({ size, note });
    this.#write(false);
  }

  /**
   * Stores a snapshot that a published checkpoint proves, so that the node can serve lagging peers also after
   * a restart. The snapshot is written together with the next ledger snapshot, whose tree holds the leaves of
   * that checkpoint. A node without a quorum can then prove the snapshot from its own disk alone.
   */
  keepSnapshot(snapshot: RecordedState): void {
    const { index } = snapshot;
    // Encode the snapshot now. Encoding a large one together with the ledger snapshot would block the thread
    // for the sum of both times.
    if (index > (this.#toKeep?.index ?? this.#keptIndex))
      this.#toKeep = { index, encoded: encodeKeptSnapshot(snapshot) };
  }

  /** An order is answered before its body is written, and the person may ask for that body at once. */
  readonly readBody: LedgerStore['readBody'] = (hash, done) => {
    const unwritten = this.#unwrittenBodies.get(hexOf(hash));
    if (unwritten === undefined) this.#store.readBody(hash, done);
    else done(null, unwritten);
  };

  /**
   * Deletes detached bodies, the erasable data that is stored beside the log. A snapshot is written first, so
   * that the stored ledger holds the record that says why the bodies are missing.
   */
  erase(erased: readonly Uint8Array[]): void {
    this.#write(true);
    this.#submit({ ...NO_WRITES, erased });
  }

  /** Called periodically: writes what is due even if no more entries arrive, and syncs. */
  tick(): void {
    if ((this.#isSnapshotDue() || this.#toKeep !== null) && this.#mayWriteSnapshot()) this.#write(true);
    this.#writePosition();
    this.#sync();
  }

  /**
   * Writes and syncs a last snapshot, so that the next start needs no replay. The node also calls this before
   * it installs a peer's snapshot, which relies on the local records being on disk.
   */
  close(done: (error: Error | null) => void): void {
    this.#cancelWrite?.();
    this.#write(true);
    this.#store.sync(done);
  }

  /**
   * Syncs the store if that is due. Writes are ordered, so after the sync everything up to the last snapshot
   * is durable.
   */
  #sync(): void {
    const covered = this.#snapshot.index;
    const kept = this.#keptIndex;
    if (this.#syncing || !this.#hasUnsyncedWrites || this.#mono() < this.#syncDue) return;
    this.#syncing = true;
    this.#hasUnsyncedWrites = false;
    this.#store.sync((error) => {
      this.#syncing = false;
      this.#syncDue = this.#mono() + this.#syncInterval;
      if (error !== null) {
        this.#listener.fatal(error);
        return;
      }
      this.#syncedIndex = covered;
      this.#keptSynced = kept;
      this.#listener.synced();
    });
  }

  #applyOne(entry: Entry): void {
    if (entry.index !== this.#appliedIndex + 1) {
      throw new Error(`apply out of order: entry ${entry.index} after ${this.#appliedIndex}`);
    }
    const before = { index: this.#appliedIndex, term: this.#appliedTerm };
    this.#appliedIndex = entry.index;
    this.#appliedTime = entry.time;
    this.#appliedTerm = entry.term;
    this.#appliedBytes += entry.payload.length;
    const given = toApplicableEntry(entry);
    if (given === null) return;
    const applied: Applied = this.#stateMachine.apply(given, this.#ledger.size);
    if (applied.before !== undefined) this.#keep(before, applied.before, applied.leaves);
    for (const leaf of applied.leaves) this.#ledger.append(leaf);
    for (const body of applied.bodies) {
      this.#bodies.push(body);
      this.#unwrittenBodies.set(hexOf(body.hash), body);
    }
    if (applied.boundary) this.#listener.boundary(this.#ledger.head());
    for (const event of applied.events) this.#listener.event(event, entry);
  }

  /**
   * Hands the listener the state whose digest an entry has just recorded. Call this before the entry's
   * records are appended, while the tree still matches that state.
   */
  #keep(
    last: { readonly index: number; readonly term: number | null },
    state: Uint8Array,
    leaves: readonly Uint8Array[],
  ): void {
    const leaf = leaves.at(-1);
    if (last.term === null || leaf === undefined || readStateDigestRecord(leaf) === null) return;
    const { size, edge, tail } = this.#ledger.snapshot(last.index, 0n, state);
    const leafIndex = size + leaves.length - 1;
    this.#listener.recorded({ index: last.index, term: last.term, size, edge, tail, state, leaf, leafIndex });
  }

  #isSnapshotDue(): boolean {
    const { index, size, version } = this.#snapshot;
    const replay = Math.max(this.#appliedIndex - index, this.#ledger.size - size);
    // The first snapshot is due at once, because programs that read the data directory need one. A new state
    // machine version also needs a snapshot, because the store and older programs take the version from
    // there.
    return replay >= (index === 0 ? 1 : MAX_REPLAY) || version !== this.#stateMachine.stateMachineVersion();
  }

  #mayWriteSnapshot(): boolean {
    return this.#snapshotDue !== null && this.#mono() >= this.#snapshotDue;
  }

  /**
   * Schedules the write for after the replies have been sent. Hashing the new leaves and handing them to the
   * disk takes as long as applying them, and would delay those replies.
   */
  #writeSoon(): void {
    this.#cancelWrite ??= this.#timers.after(durNs(0n), () => {
      this.#cancelWrite = null;
      this.#write(this.#isSnapshotDue() && this.#mayWriteSnapshot());
    });
  }

  #write(withSnapshot: boolean): void {
    const parts = this.#ledger.takeWrites();
    const bodies = this.#bodies;
    const checkpoints = this.#checkpoints;
    const pieces = parts.bundles.length + parts.tiles.length + bodies.length + checkpoints.length;
    if (!withSnapshot && pieces === 0) return;
    this.#bodies = [];
    this.#checkpoints = [];
    const writes = { ...parts, bodies, checkpoints };
    const done = (): void => {
      this.#ledger.written(parts);
      for (const { hash } of bodies) this.#unwrittenBodies.delete(hexOf(hash));
    };
    if (withSnapshot) this.#writeSnapshot(writes, done);
    else this.#submit(writes, done);
  }

  /** Stores how far this node has applied the log, so that a restart can replay that far without a leader. */
  #writePosition(): void {
    const index = this.#appliedIndex;
    const term = this.#appliedTerm;
    const isStored = index <= Math.max(this.#positionIndex, this.#snapshot.index);
    if (term === null || isStored || this.#mono() < this.#positionDue) return;
    this.#positionIndex = index;
    this.#positionDue = this.#mono() + POSITION_INTERVAL;
    this.#submit({ ...NO_WRITES, lastApplied: { index, term } });
  }

  #submit(writes: LedgerWrites, done?: () => void): void {
    this.#hasUnsyncedWrites = true;
    this.#store.write(writes, (error) => {
      if (error === null) done?.();
      else this.#listener.fatal(error);
    });
  }

  #writeSnapshot(writes: LedgerWrites, done: () => void): void {
    const begun = this.#mono();
    this.#snapshotDue = null;
    this.#snapshot = {
      index: this.#appliedIndex,
      size: this.#ledger.size,
      version: this.#stateMachine.stateMachineVersion(),
    };
    const snapshot = this.#ledger.snapshot(
      this.#appliedIndex,
      this.#appliedTime,
      this.#stateMachine.snapshot(),
    );
    this.#submit({ ...writes, ...this.#takeKept(), snapshot }, () => {
      const now = this.#mono();
      const byCost = (now - begun) * SNAPSHOT_COST_FACTOR;
      const byBytes = BigInt(snapshot.state.length) * SNAPSHOT_NS_PER_BYTE;
      const rest = byCost > byBytes ? byCost : byBytes;
      this.#snapshotDue = now + clamp(rest, MIN_SNAPSHOT_INTERVAL, MAX_SNAPSHOT_INTERVAL);
      done();
    });
  }

  #takeKept(): { readonly kept?: Uint8Array } {
    if (this.#toKeep === null) return {};
    const { index, encoded } = this.#toKeep;
    this.#toKeep = null;
    this.#keptIndex = index;
    return { kept: encoded };
  }
}
