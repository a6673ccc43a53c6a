/**
 * A simulated disk. Synced writes survive a crash. Unsynced writes are kept in order up to a random point, which is drawn separately for
 * each of the ledger's two databases. A synced write that was under way is kept whole or not at all, and is never acknowledged. Syncs of
 * the Raft log, the ledger and the witness file can be slow, fail or find no space, and the stored data of each can be corrupted.
 */
import type {
  LedgerSnapshot,
  LedgerOrigin,
  LedgerStore,
  LedgerWrites,
  WitnessState,
  WitnessStore,
} from '#audit/storage.js';
import {
  applyWrites,
  bodiesAbove,
  copyOfLedger,
  emptyLedger,
  type LedgerContents,
} from '../../audit/memory-ledger-store.js';
import { simulatedCompression } from '../../audit/compression.js';
import { fullTiles, MAX_TILE_LEVEL } from '#audit/tiles.js';
import type { SpoolStore } from '#node/core/environment.js';
import {
  NO_BASE,
  requireBelowLast,
  requireContiguous,
  type LogBase,
  type LogBatch,
  type StoredLog,
  type RaftLogStore,
} from '#raft/storage.js';
import type { Entry, HardState, Term } from '#raft/types.js';
import { logIndex, term } from '#raft/types.js';
import { hexOf } from '#base/bytes.js';
import type { Prng } from '../prng.js';
import type { Life, Scheduler } from '../scheduler.js';
import { MS, US } from '../units.js';
import { demand } from '../violation.js';

export const diskFiles = ['log', 'ledger', 'witness'] as const;
export type DiskFile = (typeof diskFiles)[number];

/** What a write or a read came back with because of a fault of the world. */
export class DiskFault extends Error {
  override readonly name = 'DiskFault';
}

/** Faults that a world may switch on while it runs. */
export interface DiskFaults {
  /** Extra time for a sync, ns. */
  stall: number;
  /** The next write of this file fails. */
  fails: DiskFile | null;
  /** A sync of the ledger fails, though what was written before it did not. */
  ledgerSyncFails: boolean;
  /** No space: every write fails. */
  full: boolean;
  /** Acknowledges a sync before it is done. The negative control: none of our real disks does this. */
  lies: boolean;
}

export interface DiskListener {
  /** A synced log write begins. */
  readonly persistBegun: (batch: LogBatch) => void;
  /** The batch is durable; `entries` is the whole log from now on. */
  readonly logDurable: (batch: LogBatch, hardState: HardState, entries: readonly Entry[]) => void;
  readonly persisted: () => void;
  readonly witnessBegun?: () => void;
  readonly witnessSaved: (state: WitnessState) => void;
  readonly snapshotWritten: (snapshot: LedgerSnapshot) => void;
  /** A snapshot takes the place of what the ledger said up to the entry `before`: written, not yet synced. */
  readonly installed?: (origin: LedgerOrigin, before: number) => void;
  readonly ledgerSynced?: () => void;
  /** The front of the log goes; the ledger on this disk reaches to that entry. */
  readonly trimmed?: (to: number, ledger: number) => void;
  /** A process went on writing after a write had failed. */
  readonly wroteAfterFailure: () => void;
}

export class SimulatedDisk {
  readonly faults: DiskFaults = { stall: 0, fails: null, ledgerSyncFails: false, full: false, lies: false };
  readonly #scheduler: Scheduler;
  readonly #prng: Prng;
  readonly #listener: DiskListener;
  #life = 0;
  #hardState: HardState = { term: term(0), vote: null, commit: logIndex(0) };
  #base: LogBase = NO_BASE;
  /** `#entries[i − 1]` is entry i, also of those that were trimmed; holes where a snapshot took their place. */
  #entries: Entry[] = [];
  /** What reads see: durable entries and, while a write is under way, its own. */
  #view: Entry[] = [];
  /** Index of a damaged record. */
  #rotten: number | null = null;
  #ledgerRotten = false;
  #witnessRotten = false;
  /** What was taken from this disk by a fault: until then it was held, and was counted on. */
  readonly taken: (readonly Entry[])[] = [];
  /** The last entry that a snapshot of the ledger on this disk ever held. */
  ledgerReached = 0;
  /** The life in which the process heard of a failed write. */
  #failedIn = -1;
  /** The life in which a write of the ledger failed: as in src/node/store/engines/kv.ts, nothing after it is acknowledged. */
  #ledgerFailedIn = -1;
  /** What reads see of the ledger: the durable part and everything written since. */
  #ledger: LedgerContents = emptyLedger();
  #durable: LedgerContents = emptyLedger();
  /** The snapshot with which the ledger was synced last. */
  #syncedSnapshot: LedgerSnapshot | null = null;
  /** Synced writes that have begun and not completed. */
  readonly #underWay = new Set<() => void>();
  /** Ends each sync that has begun, of any file: at its time, or when the disk is well again. */
  readonly #syncs = new Set<() => void>();
  #unsynced: LedgerWrites[] = [];
  #witness: WitnessState | null = null;
  #spool: Uint8Array[] = [];

  constructor(scheduler: Scheduler, prng: Prng, listener: DiskListener) {
    this.#scheduler = scheduler;
    this.#prng = prng;
    this.#listener = listener;
  }

  get durableEntries(): readonly Entry[] {
    return this.#entries;
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  /** No write fails or waits any more, nor does one under way: a leader that still waited for it would rightly step down. */
  heal(): void {
    this.faults.stall = 0;
    this.faults.fails = null;
    this.faults.ledgerSyncFails = false;
    this.faults.full = false;
    for (const end of [...this.#syncs]) end();
  }

  /** A record is damaged: whoever reads it is told so, and the log does not load any more. */
  get isRotten(): boolean {
    return this.#rotten !== null;
  }

  /** Damages one stored record. @param where in [0, 1): which */
  rot(where: number): void {
    const stored = this.#entries.length - this.#base.index;
    if (stored > 0) this.#rotten = this.#base.index + 1 + Math.floor(where * stored);
  }

  /** The snapshot of the ledger is damaged: found at the next start. */
  rotLedger(): void {
    this.#ledgerRotten = true;
  }

  get isLedgerRotten(): boolean {
    return this.#ledgerRotten;
  }

  /** The ledger was lost, and the log no longer reaches back to what is left: only a snapshot of a peer can continue it. */
  get needsSnapshot(): boolean {
    return (this.#durable.snapshot?.appliedIndex ?? 0) < this.#base.index;
  }

  /** Nothing is missing below the snapshot, also of what an installed snapshot left out. */
  get isLedgerWhole(): boolean {
    const { snapshot, origin } = this.#ledger;
    return (
      (origin === null || origin.next === null) && (snapshot === null || hasTree(this.#ledger, snapshot.size))
    );
  }

  hasBody(hash: Uint8Array): boolean {
    return this.#ledger.bodies.has(hexOf(hash));
  }

  /** Found at the next start; nothing can replace it. */
  rotWitness(): void {
    this.#witnessRotten = true;
  }

  get isWitnessRotten(): boolean {
    return this.#witnessRotten;
  }

  /** Another, empty disk. */
  wipe(): void {
    this.#life += 1;
    this.taken.push([...this.#entries]);
    this.#hardState = { term: term(0), vote: null, commit: logIndex(0) };
    this.#base = NO_BASE;
    this.#entries = [];
    this.#view = [];
    this.#rotten = null;
    this.#witnessRotten = false;
    this.#underWay.clear();
    this.#unsynced = [];
    this.loseLedger();
    this.#witness = null;
    this.#spool = [];
  }

  /**
   * The process dies: callbacks of this life never come. A synced write under way reaches the disk or does not;
   * unsynced ledger writes survive up to a random point, in order: the tree up to one, all else up to another.
   */
  crash(): void {
    this.#life += 1;
    for (const commit of this.#underWay) if (this.#prng.chance(0.5)) commit();
    this.#underWay.clear();
    this.#view = [...this.#entries];
    const cut = (): number => this.#prng.between(0, this.#unsynced.length);
    const index = cut();
    const tree = this.#unsynced.some(({ bundles, tiles }) => bundles.length + tiles.length > 0)
      ? cut()
      : index;
    for (const { bundles, tiles } of this.#unsynced.slice(0, tree))
      this.#settle({ bundles, tiles, bodies: [], checkpoints: [] });
    for (const writes of this.#unsynced.slice(0, index)) this.#settle({ ...writes, bundles: [], tiles: [] });
    this.#unsynced = [];
    this.#durable.snapshot = usableSnapshot(this.#durable, this.#syncedSnapshot);
    this.#ledger = copyOfLedger(this.#durable);
  }

  /** The damaged record and all after it are removed, as the store does at a start. @returns the last entry before that */
  loseRotten(): number {
    const index = this.#rotten ?? this.#entries.length + 1;
    this.#rotten = null;
    return this.loseLogFrom(index);
  }

  /** What is left of a log whose entries from here on were found damaged and removed. @returns its last entry before */
  loseLogFrom(index: number): number {
    const last = this.#entries.length;
    this.taken.push([...this.#entries]);
    this.#entries.length = index - 1;
    this.#view = [...this.#entries];
    return last;
  }

  /** The ledger's directory is gone; the log stays. */
  loseLedger(): void {
    this.#ledgerRotten = false;
    this.#ledger = emptyLedger();
    this.#durable = emptyLedger();
    this.#syncedSnapshot = null;
  }

  /** The ledger's directory stands somewhere else, until the returned function puts it back. */
  putLedgerAside(): () => void {
    const aside = { ledger: this.#ledger, durable: this.#durable, snapshot: this.#syncedSnapshot };
    this.loseLedger();
    return () => {
      this.#ledger = aside.ledger;
      this.#durable = aside.durable;
      this.#syncedSnapshot = aside.snapshot;
    };
  }

  log(life: Life): RaftLogStore {
    const number = this.#life;
    return {
      load: (done) =>
        this.#later(number, life, 0, () => {
          if (this.#rotten === null) done(null, this.#snapshot());
          else done(new DiskFault(`record ${this.#rotten} is damaged`));
        }),
      persist: (batch, done) => {
        if (batch.restartAfter === undefined)
          requireContiguous(batch, this.#base.index + 1, this.#entries.length);
        this.#persist(number, life, batch, done);
      },
      compact: (to, done) => {
        if (this.#life !== number) return;
        requireBelowLast(to, this.#entries.length);
        this.#synced(number, life, done, () => {
          const last = this.#entries[to - 1];
          if (last === undefined || to <= this.#base.index) return;
          this.#listener.trimmed?.(to, this.#durable.snapshot?.appliedIndex ?? 0);
          this.#begin({ index: to, term: last.term, time: last.time });
        });
      },
      read: (from, to, maxBytes, done) => {
        if (from <= this.#base.index) throw new Error(`entry ${from} was trimmed`);
        this.#later(number, life, 20 * US, () => this.#read(from, to, maxBytes, done));
      },
    };
  }

  ledger(life: Life): LedgerStore {
    const number = this.#life;
    const answer = (task: () => void): void => this.#later(number, life, 20 * US, task);
    const readBundle: LedgerStore['readBundle'] = (index, done) =>
      answer(() => done(null, this.#ledger.bundles.get(index) ?? null));
    return {
      loadSnapshot: (done) =>
        this.#later(number, life, 0, () => {
          if (this.#ledgerRotten) done(new DiskFault('the image of the ledger is damaged'));
          else done(null, this.#ledger.snapshot);
        }),
      loadOrigin: (done) => this.#later(number, life, 0, () => done(null, this.#ledger.origin)),
      loadKept: (done) => this.#later(number, life, 0, () => done(null, this.#ledger.kept)),
      readBodies: (after, maxBytes, done) =>
        answer(() => done(null, bodiesAbove(this.#ledger.bodies.values(), after, maxBytes))),
      write: (writes, done) => {
        // In order at once: what a later read sees; durable only after a sync.
        if (this.#life !== number || this.#refuses('ledger', number, life, done)) return;
        if (writes.snapshot !== undefined) {
          this.#listener.snapshotWritten(writes.snapshot);
          if (writes.origin !== undefined)
            this.#listener.installed?.(writes.origin, this.#ledger.snapshot?.appliedIndex ?? 0);
        }
        if (writes.origin !== undefined) this.#demandDurable(writes.origin);
        applyWrites(this.#ledger, writes);
        this.#unsynced.push(writes);
        this.#later(number, life, 10 * US, () => done(null));
      },
      sync: (done) => {
        if (this.faults.ledgerSyncFails) this.faults.fails = 'ledger';
        if (this.#life !== number || this.#refuses('ledger', number, life, done)) return;
        const count = this.#unsynced.length;
        const settle = (): void => {
          if (this.#ledgerFailedIn === number) return;
          for (const writes of this.#unsynced.splice(0, count)) this.#settle(writes);
          this.#syncedSnapshot = this.#durable.snapshot;
          done(null);
          this.#listener.ledgerSynced?.();
        };
        this.#afterSync(() => this.#later(number, life, 0, settle));
      },
      readBundle,
      compression: simulatedCompression(readBundle),
      readTile: (level, index, done) =>
        answer(() => done(null, this.#ledger.tiles.get(`${level}/${index}`) ?? null)),
      readBody: (hash, done) => answer(() => done(null, this.#ledger.bodies.get(hexOf(hash)) ?? null)),
      readCheckpoint: (size, done) =>
        answer(() => {
          const sizes = [...this.#ledger.checkpoints.keys()].filter((s) => s >= size).sort((a, b) => a - b);
          done(null, sizes[0] === undefined ? null : (this.#ledger.checkpoints.get(sizes[0]) ?? null));
        }),
      newestCheckpoint: (done) =>
        answer(() => {
          const newest = Math.max(0, ...this.#ledger.checkpoints.keys());
          done(null, this.#ledger.checkpoints.get(newest) ?? null);
        }),
    };
  }

  /** PresentIsDurable: of what an origin counts as there, nothing is ever fetched again. */
  #demandDurable({ size }: LedgerOrigin): void {
    const isThere = (index: number, level = 0): boolean => index < fullTiles(size, level);
    const isEarly = this.#unsynced.some(
      ({ bundles, tiles }) =>
        bundles.some(({ index }) => isThere(index)) ||
        tiles.some(({ index, level }) => isThere(index, level)),
    );
    demand(!isEarly, 'PresentIsDurable', () => 'what an origin counts as there is not synced');
  }

  #settle(writes: LedgerWrites): void {
    applyWrites(this.#durable, writes);
    if (writes.snapshot === undefined) return;
    // A new snapshot takes the place of a damaged one.
    this.#ledgerRotten = false;
    this.ledgerReached = Math.max(this.ledgerReached, writes.snapshot.appliedIndex);
  }

  witnessStore(life: Life): WitnessStore {
    const number = this.#life;
    return {
      load: (done) =>
        this.#later(number, life, 0, () => {
          if (this.#witnessRotten) done(new DiskFault('the witness file is damaged'));
          else done(null, this.#witness);
        }),
      save: (state, done) => {
        if (this.#life !== number || this.#refuses('witness', number, life, done)) return;
        this.#synced(number, life, done, () => {
          this.#witness = state;
          this.#listener.witnessSaved(state);
        });
        this.#listener.witnessBegun?.();
      },
    };
  }

  spoolStore(life: Life): SpoolStore {
    const number = this.#life;
    const write = (done: (error: Error | null) => void, commit: () => void): void => {
      if (this.#life === number) this.#synced(number, life, done, commit);
    };
    return {
      load: (done) => this.#later(number, life, 0, () => done(null, [...this.#spool])),
      append: (item, done) => write(done, () => void this.#spool.push(item)),
      clear: (done) =>
        write(done, () => {
          this.#spool = [];
        }),
    };
  }

  #read(
    from: number,
    to: number,
    maxBytes: number,
    done: (error: Error | null, entries?: readonly Entry[]) => void,
  ): void {
    if (this.#rotten !== null && this.#rotten >= from && this.#rotten <= to) {
      done(new DiskFault(`record ${this.#rotten} is damaged`));
      return;
    }
    const out: Entry[] = [];
    let bytes = 0;
    for (let i = from; i <= to; i += 1) {
      const entry = this.#view[i - 1];
      if (entry === undefined) break;
      bytes += entry.payload.length;
      if (out.length > 0 && bytes > maxBytes) break;
      out.push(entry);
    }
    done(null, out);
  }

  #persist(number: number, life: Life, batch: LogBatch, done: (error: Error | null) => void): void {
    if (this.#life !== number || this.#refuses('log', number, life, done)) return;
    extend(this.#view, batch);
    const commit = (): void => {
      if (batch.hardState !== undefined) this.#hardState = batch.hardState;
      if (batch.restartAfter !== undefined) this.#begin(batch.restartAfter);
      extend(this.#entries, batch);
      if (this.#rotten !== null && this.#rotten > this.#entries.length) this.#rotten = null;
      this.#listener.logDurable(batch, this.#hardState, this.#entries);
    };
    if (this.faults.lies) {
      // Acknowledged now, written a good while later: lost if the node dies meanwhile.
      this.#later(number, life, US, () => done(null));
      this.#later(number, life, 300 * MS, commit);
      return;
    }
    this.#synced(number, life, done, commit);
    this.#listener.persistBegun(batch);
  }

  /** What lies before the log is not looked at any more, damaged or not. */
  #begin(after: LogBase): void {
    this.#base = after;
    if (this.#rotten !== null && this.#rotten <= after.index) this.#rotten = null;
  }

  /** Whether a fault of the world makes this write fail; the process is told a little later, and must end. */
  #refuses(file: DiskFile, number: number, life: Life, done: (error: Error) => void): boolean {
    if (this.#failedIn === number) this.#listener.wroteAfterFailure();
    const { full, fails } = this.faults;
    if (!full && fails !== file) return false;
    if (fails === file) this.faults.fails = null;
    if (file === 'ledger') this.#ledgerFailedIn = number;
    const error = new DiskFault(full ? 'ENOSPC: no space left on device' : 'EIO: input/output error');
    this.#later(number, life, 300 * US, () => {
      this.#failedIn = number;
      done(error);
    });
    return true;
  }

  /** The disk goes on while the process stands still; only the completion waits. */
  #synced(number: number, life: Life, done: (error: null) => void, commit: () => void): void {
    this.#underWay.add(commit);
    this.#afterSync(() => {
      if (this.#life !== number) return;
      this.#underWay.delete(commit);
      commit();
      this.#later(number, life, 0, () => {
        done(null);
        this.#listener.persisted();
      });
    });
  }

  /** Runs the task when a sync that begins now ends. */
  #afterSync(task: () => void): void {
    const end = (): void => {
      if (this.#syncs.delete(end)) task();
    };
    this.#syncs.add(end);
    this.#scheduler.after(this.#prng.between(150, 600) * US + this.faults.stall, end);
  }

  #later(number: number, life: Life, delay: number, task: () => void): void {
    this.#scheduler.inLife(life, delay, () => {
      if (this.#life === number) task();
    });
  }

  #snapshot(): StoredLog {
    const termRuns: { firstIndex: ReturnType<typeof logIndex>; term: Term }[] = [];
    for (const entry of this.#entries.slice(this.#base.index)) {
      if (termRuns.at(-1)?.term !== entry.term) termRuns.push({ firstIndex: entry.index, term: entry.term });
    }
    return {
      hardState: this.#hardState,
      base: this.#base,
      firstIndex: logIndex(this.#base.index + 1),
      lastIndex: logIndex(this.#entries.length),
      termRuns,
    };
  }
}

/** What a start makes of it: as `usableSnapshot` of src/node/store/ledger/check.ts. */
function usableSnapshot(ledger: LedgerContents, synced: LedgerSnapshot | null): LedgerSnapshot | null {
  const { snapshot, origin } = ledger;
  if (snapshot === null) return null;
  if (origin !== null && origin.next !== null)
    return synced !== null && synced.appliedIndex >= origin.appliedIndex ? synced : snapshot;
  return hasTree(ledger, snapshot.size) ? snapshot : synced;
}

function hasTree({ bundles, tiles }: LedgerContents, size: number): boolean {
  const all = (count: number, has: (index: number) => boolean): boolean =>
    Array.from({ length: count }, (_, index) => index).every(has);
  const levels = Array.from({ length: MAX_TILE_LEVEL + 1 }, (_, level) => level);
  return (
    all(fullTiles(size, 0), (index) => bundles.has(index)) &&
    levels.every((level) => all(fullTiles(size, level), (index) => tiles.has(`${level}/${index}`)))
  );
}

function extend(entries: Entry[], batch: LogBatch): void {
  if (batch.restartAfter !== undefined) {
    entries.length = 0;
    entries.length = batch.restartAfter.index;
  }
  if (batch.truncateFrom !== undefined) entries.length = batch.truncateFrom - 1;
  entries.push(...batch.entries);
}
