/**
 * The minimal ordered key-value database that the log and the ledger need, with safeguards that no engine provides:
 *
 * - No call reaches a binding before open or after close (rocksdb 5.2.1 would crash with SIGSEGV).
 * - Close waits for all pending work.
 * - The first failed write poisons the store: writes in flight are not acknowledged, and every later call fails. There is no retry, because
 *   after EIO from fdatasync RocksDB's next unsynced put succeeds although the pages before it may be gone (Rebello et al., USENIX ATC
 *   2020).
 *
 * Engines do not verify checksums in iterators, so every caller adds its own checksum to its values.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '#base/thrown.js';
import { isDiskFull } from '#platform/files/disk-full.js';
import { StorageClosedError, StorageFailedError, StoreError, REPLACE_NODE_REMEDY } from '../errors.js';

export type Operation =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array };

/** Keys in bytewise order: `gte` ≤ key < `lt`. An absent bound does not bound. */
export interface KeyRange {
  readonly gte?: Uint8Array;
  readonly lt?: Uint8Array;
}

export interface IterateOptions extends KeyRange {
  /** Descending order. */
  readonly reverse?: boolean;
  /** The maximum number of keys. */
  readonly limit?: number;
}

/**
 * A new database is compacted once over this range. After that, a new table that overlaps no other is moved to the next level instead of
 * being copied, which saves a busy node a twentieth of its processor time.
 */
export const ALL_KEYS: Required<KeyRange> = { gte: Uint8Array.of(0), lt: Uint8Array.of(0xff) };

/** A range below every key. When LevelDB compacts it, it only writes its memtable to a table. */
export const NO_KEYS: Required<KeyRange> = { gte: Uint8Array.of(0), lt: Uint8Array.of(0) };

export interface TableStatistics {
  readonly count: number;
  readonly bytes: number;
}

/** Return false to stop. Called synchronously; may throw, which ends the iteration with that error. */
export type KeyValueVisitor = (key: Uint8Array, value: Uint8Array) => boolean;

export type EngineName = 'journal' | 'rocksdb' | 'leveldb' | 'memory';

/** Describes data that was found missing when a store was opened. The rest can still be read. */
export interface DataLoss {
  readonly what: string;
  /** Whether this key's value was written after all the missing data. */
  readonly precedes: (key: Uint8Array) => boolean;
}

/** The interface of a binding. Use it only through `openKeyValueStore`, which adds the safeguards. */
export interface Engine {
  readonly name: EngineName;
  open(options: OpenOptions): Promise<void>;
  /** Atomic. With `sync`, resolves when it is on disk. */
  batch(operations: readonly Operation[], sync: boolean): Promise<void>;
  /** Makes every earlier batch durable. The engine may write `marker` to achieve that. */
  flush(marker: Operation): Promise<void>;
  get(key: Uint8Array): Promise<Uint8Array | undefined>;
  /** Sees the state at its start: a consistent snapshot. */
  iterate(options: IterateOptions, visit: KeyValueVisitor): Promise<void>;
  clear(range: KeyRange): Promise<void>;
  compact(range: Required<KeyRange>): Promise<void>;
  /** Absent or undefined if the engine does not tell. */
  tables?(): Promise<TableStatistics | undefined>;
  /** Prevents the files written so far from being reused. Absent if the engine never reuses files. */
  retire?(): void;
  /** Absent if the engine cannot detect a loss. */
  loss?(): DataLoss | null;
  /** Describes where a disk read failed and zeros were returned instead. Absent if the engine fails on such reads. */
  unreadable?(): string | null;
  /** Marks the loss as handled, so that it is not reported again, even after a restart. */
  settleLoss?(): Promise<void>;
  close(): Promise<void>;
}

export interface OpenOptions {
  readonly readOnly: boolean;
  readonly createIfMissing: boolean;
}

export interface KeyValueStore extends Pick<
  Engine,
  'batch' | 'flush' | 'get' | 'iterate' | 'compact' | 'retire' | 'tables'
> {
  readonly engine: EngineName;
  /** What the engine knows to have lost; null: nothing. */
  readonly loss: DataLoss | null;
  /** The first place that the disk could not read, for which zeros were returned; null: none so far. */
  readonly unreadable: string | null;
  settleLoss(): Promise<void>;
  /** The values in the order of the keys. */
  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]>;
  /** Removes a range. Not atomic and not durable until the next synced batch; slow (tombstones), so never on a hot path. */
  clear(range: KeyRange): Promise<void>;
  /**
   * Waits for pending work; a second call returns the same promise. After a failed write it may never resolve: RocksDB
   * can wait for ever for a flush that a full disk has refused (DBImpl::CloseHelper). `closeAllStores` has a limit.
   */
  close(): Promise<void>;
}

/** @throws StoreError STORAGE_LOCKED when another process or handle has it open, STORAGE_OPEN_FAILED otherwise. */
export async function openKeyValueStore(
  engine: Engine,
  options: OpenOptions = { readOnly: false, createIfMissing: true },
): Promise<KeyValueStore> {
  try {
    await engine.open(options);
  } catch (error) {
    throw error instanceof StoreError ? error : openFailed(engine.name, error);
  }
  const store = new GuardedStore(engine, options.readOnly);
  openStores.add(store);
  return store;
}

/** Opens a database that exists, and closes it after `work`. By default nothing in it can be changed. */
export async function withStore<T>(
  engine: Engine | Promise<Engine>,
  work: (store: KeyValueStore) => Promise<T>,
  { readOnly = true }: { readonly readOnly?: boolean } = {},
): Promise<T> {
  const opened = await openKeyValueStore(await engine, { readOnly, createIfMissing: false });
  try {
    return await work(opened);
  } finally {
    await opened.close();
  }
}

/** Tracked for process exit: an engine's threads must have stopped before the C++ destructors run. */
const openStores = new Set<KeyValueStore>();

/** Closes every store of this process. False when one did not close within the limit. */
export async function closeAllStores(limitMs: number): Promise<boolean> {
  const closing = Promise.allSettled([...openStores].map((store) => store.close())).then(() => true);
  const limit = new AbortController();
  const tooLong = delay(limitMs, false, { signal: limit.signal });
  try {
    return await Promise.race([closing, tooLong]);
  } finally {
    limit.abort();
    tooLong.catch(() => undefined); // ignores the AbortError
  }
}

function openFailed(name: EngineName, error: unknown): StoreError {
  const text = `${messageOf(error)} ${error instanceof Error ? messageOf(error.cause ?? '') : ''}`;
  if (/lock/i.test(text) && /hold|held|unavailable|already/i.test(text)) {
    return new StoreError(
      'STORAGE_LOCKED',
      `another process has this ${name} database open`,
      'Stop the other process, or give this one its own data directory',
      error,
    );
  }
  if (isDiskFull(text)) return new StorageFailedError(`the ${name} database does not open`, error);
  if (isForbidden(text)) return forbidden(`the ${name} database does not open: ${text.trim()}`, error);
  if (isExhausted(text)) return exhausted(`the ${name} database does not open: ${text.trim()}`, error);
  if (/read-only file system|EROFS/i.test(text)) {
    return new StoreError(
      'DIRECTORY_UNUSABLE',
      `the ${name} database does not open: ${text.trim()}`,
      'The system mounts a volume read-only when its disk fails: read the kernel log, check the file system (fsck), and mount it writable again',
      error,
    );
  }
  return new StoreError(
    'STORAGE_OPEN_FAILED',
    `the ${name} database does not open: ${text.trim()}`,
    `Check that the volume is readable; if the files are damaged, keep a copy and ${REPLACE_NODE_REMEDY}`,
    error,
  );
}

const isForbidden = (text: string): boolean => /permission denied|EACCES/i.test(text);

/** A permission error is not damage: the files are intact for an account that may read them. */
const forbidden = (what: string, cause: unknown): StoreError =>
  new StoreError(
    'DIRECTORY_UNUSABLE',
    what,
    'Give its files to the account that runs the node, or run this as that account (sudo -u)',
    cause,
  );

const isExhausted = (text: string): boolean => /too many open files|cannot allocate memory/i.test(text);

/** A lack of resources is not damage either, and must not start a rebuild. */
const exhausted = (what: string, cause: unknown): StoreError =>
  new StoreError(
    'DIRECTORY_UNUSABLE',
    what,
    'Raise the limits of this process for open files and memory',
    cause,
  );

class GuardedStore implements KeyValueStore {
  readonly #engine: Engine;
  readonly #readOnly: boolean;
  readonly #pending = new Set<Promise<unknown>>();
  #closing: Promise<void> | null = null;
  #failure: StorageFailedError | null = null;

  constructor(engine: Engine, readOnly: boolean) {
    this.#engine = engine;
    this.#readOnly = readOnly;
  }

  get engine(): EngineName {
    return this.#engine.name;
  }

  get loss(): DataLoss | null {
    return this.#engine.loss?.() ?? null;
  }

  get unreadable(): string | null {
    return this.#engine.unreadable?.() ?? null;
  }

  async settleLoss(): Promise<void> {
    if (this.loss !== null) await this.#write('settling a loss', async () => this.#engine.settleLoss?.());
  }

  batch(operations: readonly Operation[], sync: boolean): Promise<void> {
    return this.#write(sync ? 'a synced batch' : 'a batch', () => this.#engine.batch(operations, sync));
  }

  flush(marker: Operation): Promise<void> {
    return this.#write('a flush', () => this.#engine.flush(marker));
  }

  clear(range: KeyRange): Promise<void> {
    return this.#write('removing a range', () => this.#engine.clear(range));
  }

  compact(range: Required<KeyRange>): Promise<void> {
    return this.#write('a compaction', () => this.#engine.compact(range));
  }

  tables(): Promise<TableStatistics | undefined> {
    return this.#read('counting tables', async () => this.#engine.tables?.());
  }

  retire(): void {
    this.#engine.retire?.();
  }

  get(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#read('get', () => this.#engine.get(key));
  }

  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    return Promise.all(keys.map((key) => this.get(key)));
  }

  iterate(options: IterateOptions, visit: KeyValueVisitor): Promise<void> {
    return this.#read('iterate', () => this.#engine.iterate(options, visit));
  }

  close(): Promise<void> {
    this.#closing ??= this.#drainAndClose();
    return this.#closing;
  }

  async #drainAndClose(): Promise<void> {
    await Promise.allSettled(this.#pending);
    await this.#engine.close();
    openStores.delete(this);
  }

  #write(what: string, work: () => Promise<void>): Promise<void> {
    if (this.#readOnly) {
      return Promise.reject(
        new StoreError(
          'STORAGE_READ_ONLY',
          `${what} on a store opened for inspection`,
          'Open it for writing',
        ),
      );
    }
    return this.#track(what, async () => {
      try {
        await work();
      } catch (error) {
        this.#failure ??= new StorageFailedError(`${what} failed`, error);
      }
      // Once any write has failed, even a batch that the engine reports as successful is not acknowledged.
      if (this.#failure !== null) throw this.#failure;
    });
  }

  #read<T>(what: string, work: () => Promise<T>): Promise<T> {
    return this.#track(what, async () => {
      try {
        return await work();
      } catch (error) {
        if (error instanceof StoreError) throw error;
        const failed = `the ${this.#engine.name} database cannot read: ${messageOf(error)}`;
        if (isForbidden(failed)) throw forbidden(failed, error);
        if (isExhausted(failed)) throw exhausted(failed, error);
        throw new StoreError(
          'STORAGE_READ_FAILED',
          failed,
          'Keep a copy of the data directory for inspection and check the volume',
          error,
        );
      }
    });
  }

  #track<T>(what: string, work: () => Promise<T>): Promise<T> {
    if (this.#closing !== null) return Promise.reject(new StorageClosedError(what));
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const running = work();
    this.#pending.add(running);
    const forget = (): void => {
      this.#pending.delete(running);
    };
    running.then(forget, forget);
    return running;
  }
}
