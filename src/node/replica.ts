/**
 * Apply: committed entries through the state machine into the tree. Everything here is a function of the log, so a
 * crash costs nothing but the replay from the last image that reached the disk.
 *
 * Only this file appends to the ledger and writes the ledger's database.
 */

import type { Applied, Authority, AuthorityEvent } from '../authority/api.js';
import type { Ledger } from '../audit/ledger.js';
import type { LedgerStore, LedgerWrites } from '../audit/storage.js';
import type { DetachedBody, TreeHead } from '../audit/types.js';
import { applicable } from '../raft/configuration.js';
import type { Entry } from '../raft/types.js';
import { readStateDigestRecord } from '../verify/log/audit-records.js';
import { encodeKept, type RecordedState } from '../audit/kept-snapshot.js';
import type { DurNs, MonoNs, Timers } from '../time/types.js';
import { NS_PER_S, clamp, durNs } from '../time/types.js';

/** An image is due after this many entries, or after a second, whichever comes first … */
const ENTRIES_PER_IMAGE = 4096;
const IMAGE_INTERVAL = NS_PER_S;
/** … but writing images may not take more than a twentieth of the time, nor more than a megabyte a second of the disk's life. */
const IMAGE_COST_FACTOR = 20n;
const IMAGE_NS_PER_BYTE = 1_000n;
/** One moment of a slow disk must not put off the next image, and with it the trimming of the log, for long. */
const LONGEST_IMAGE_INTERVAL = 60n * NS_PER_S;

/** The ledger is made durable this often: a log is trimmed no further than a majority of ledgers is synced. */
export const LEDGER_SYNC_INTERVAL = durNs(10n * NS_PER_S);

export interface ReplicaListener {
  /** The tree ends at a checkpoint boundary with this head. */
  readonly boundary: (head: TreeHead) => void;
  readonly event: (event: AuthorityEvent, entry: Entry) => void;
  /** An entry recorded the digest of the state before it. */
  readonly recorded: (state: RecordedState) => void;
  /** Leaves were appended. */
  readonly grown: (size: number) => void;
  /** `durableIndex` may have changed. */
  readonly synced: () => void;
  readonly fatal: (error: Error) => void;
}

export class Replica {
  readonly #authority: Authority;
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
  /** Term of the last applied entry; null until one was applied in this life. */
  #appliedTerm: number | null = null;
  #bodies: DetachedBody[] = [];
  #checkpoints: { size: number; note: Uint8Array }[] = [];
  #imageAt: number;
  /** When the next image may be written; null while one is. */
  #imageDue: bigint | null;
  readonly #syncInterval: DurNs;
  #syncing = false;
  /** The last entry of the snapshot for others that was written last, and a newer one that is to be written. */
  #keptIndex: number;
  #toKeep: { readonly index: number; readonly encoded: Uint8Array } | null = null;
  #keptSynced: number;
  /** What a crash of the machine may have left unsynced is synced by the first tick. */
  #syncedIndex = 0;
  #syncDue = 0n;

  constructor(
    authority: Authority,
    ledger: Ledger,
    store: LedgerStore,
    mono: () => MonoNs,
    timers: Timers,
    from: { readonly appliedIndex: number; readonly appliedTime: bigint; readonly keptIndex: number },
    syncInterval: DurNs,
    listener: ReplicaListener,
  ) {
    this.#authority = authority;
    this.#ledger = ledger;
    this.#store = store;
    this.#mono = mono;
    this.#timers = timers;
    this.#appliedIndex = from.appliedIndex;
    this.#appliedTime = from.appliedTime;
    this.#imageAt = from.appliedIndex;
    this.#imageDue = mono() + IMAGE_INTERVAL;
    this.#keptIndex = from.keptIndex;
    this.#keptSynced = from.keptIndex;
    this.#syncInterval = syncInterval;
    this.#listener = listener;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /**
   * Up to this entry the log may be trimmed: its records are
   * durable, and so is a snapshot for nodes that were left behind.
   */
  get durableIndex(): number {
    return Math.min(this.#syncedIndex, this.#keptSynced);
  }

  /** Payload bytes of the entries applied in this life. */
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

  /** A checkpoint was published: kept beside the tree, so that a restart has something to prove against. */
  keepCheckpoint(size: number, note: Uint8Array): void {
    this.#checkpoints.push({ size, note });
    this.#write(false);
  }

  /**
   * A published checkpoint proves this snapshot: kept, so that a restart still has something for those left behind. It is
   * written with the next image, whose tree holds the leaves of that checkpoint: a node that can commit nothing alone
   * proves it from what it has on disk.
   */
  keepSnapshot(snapshot: RecordedState): void {
    const { index } = snapshot;
    // Encoded now: a large one together with the image would keep others waiting for the sum of both.
    if (index > (this.#toKeep?.index ?? this.#keptIndex))
      this.#toKeep = { index, encoded: encodeKept(snapshot) };
  }

  /** With an image, so that the ledger has the record that says why they are missing. */
  erase(erased: readonly Uint8Array[]): void {
    this.#write(true);
    this.#store.write({ bundles: [], tiles: [], bodies: [], checkpoints: [], erased }, (error) => {
      if (error !== null) this.#listener.fatal(error);
    });
  }

  /** Called now and then: an image for a log that went quiet. */
  tick(): void {
    const news = this.#appliedIndex > this.#imageAt || this.#toKeep !== null;
    if (news && this.#mayWriteImage()) this.#write(true);
    this.#sync();
  }

  /** The last write, with its image, synced: a clean stop starts without a replay, and what a snapshot builds on is there. */
  close(done: (error: Error | null) => void): void {
    this.#cancelWrite?.();
    this.#write(true);
    this.#store.sync(done);
  }

  /** Images are written in order: once synced, everything up to the last one is durable. */
  #sync(): void {
    const covered = this.#imageAt;
    const kept = this.#keptIndex;
    const news = covered > this.#syncedIndex || kept > this.#keptSynced;
    if (this.#syncing || !news || this.#mono() < this.#syncDue) return;
    this.#syncing = true;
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
    const given = applicable(entry);
    if (given === null) return;
    const applied: Applied = this.#authority.apply(given, this.#ledger.size);
    if (applied.before !== undefined) this.#keep(before, applied.before, applied.leaves);
    for (const leaf of applied.leaves) this.#ledger.append(leaf);
    if (applied.bodies.length > 0) this.#bodies.push(...applied.bodies);
    if (applied.boundary) this.#listener.boundary(this.#ledger.head());
    for (const event of applied.events) this.#listener.event(event, entry);
  }

  /** Called before the entry's records are appended: the tree is still the one of the state. */
  #keep(
    last: { readonly index: number; readonly term: number | null },
    state: Uint8Array,
    leaves: readonly Uint8Array[],
  ): void {
    const leaf = leaves.at(-1);
    if (last.term === null || leaf === undefined || readStateDigestRecord(leaf) === null) return;
    const { size, edge, tail } = this.#ledger.image(last.index, 0n, state);
    const leafIndex = size + leaves.length - 1;
    this.#listener.recorded({ index: last.index, term: last.term, size, edge, tail, state, leaf, leafIndex });
  }

  #imageIsDue(): boolean {
    return this.#appliedIndex - this.#imageAt >= ENTRIES_PER_IMAGE && this.#mayWriteImage();
  }

  #mayWriteImage(): boolean {
    return this.#imageDue !== null && this.#mono() >= this.#imageDue;
  }

  /** After the answers have left: hashing what was applied and handing it to the disk takes as long as applying it. */
  #writeSoon(): void {
    this.#cancelWrite ??= this.#timers.after(durNs(0n), () => {
      this.#cancelWrite = null;
      this.#write(this.#imageIsDue());
    });
  }

  #write(withImage: boolean): void {
    const parts = this.#ledger.takeWrites();
    const bodies = this.#bodies;
    const checkpoints = this.#checkpoints;
    const pieces = parts.bundles.length + parts.tiles.length + bodies.length + checkpoints.length;
    if (!withImage && pieces === 0) return;
    this.#bodies = [];
    this.#checkpoints = [];
    const writes = { ...parts, bodies, checkpoints };
    const done = (error: Error | null): void => {
      if (error === null) this.#ledger.written(parts);
      else this.#listener.fatal(error);
    };
    if (withImage) this.#writeImage(writes, done);
    else this.#store.write(writes, done);
  }

  #writeImage(writes: LedgerWrites, done: (error: Error | null) => void): void {
    const begun = this.#mono();
    this.#imageDue = null;
    this.#imageAt = this.#appliedIndex;
    const image = this.#ledger.image(this.#appliedIndex, this.#appliedTime, this.#authority.snapshot());
    this.#store.write({ ...writes, ...this.#takeKept(), image }, (error) => {
      const now = this.#mono();
      const byCost = (now - begun) * IMAGE_COST_FACTOR;
      const byBytes = BigInt(image.state.length) * IMAGE_NS_PER_BYTE;
      const rest = byCost > byBytes ? byCost : byBytes;
      this.#imageDue = now + clamp(rest, IMAGE_INTERVAL, LONGEST_IMAGE_INTERVAL);
      done(error);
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
