/**
 * The ledger on disk. It implements src/audit/storage.ts over two databases: `tree` holds what is written once, and `index` the rest
 * (./values.ts). Writes are ordered but not synced. After a crash the ledger is replayed from the Raft log, starting at the newest snapshot
 * of the state whose tiles and bundles all reached `tree`.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  NO_WRITES,
  type BundleCompression,
  type LedgerSnapshot,
  type LedgerStore,
  type LedgerWrites,
} from '#audit/storage.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import type { DetachedBody } from '#audit/types.js';
import type { LiveDatabases } from '../damage/diagnosis.js';
import { LedgerDamagedError } from '../errors.js';
import { CheckpointReader } from './checkpoint-reader.js';
import { Compression, stateFormatOf } from './compression.js';
import { compressedBundleOf, decompressBundle, unsealBundle } from './full-bundle.js';
import type { KeyValueStore, Operation } from '../engines/kv.js';
import { snapshotDespite, usableSnapshot, verifyLedger, type LedgerDatabases } from './check.js';
import {
  bodyKey,
  bundleKey,
  checkpointKey,
  decodeBody,
  decodeSnapshot,
  decodeLastApplied,
  decodeOrigin,
  decodeTile,
  encodeSnapshot,
  encodeLastApplied,
  SNAPSHOT_KEY,
  indexOperations,
  KEPT_KEY,
  LAST_APPLIED_KEY,
  LEDGER_PREFIXES,
  markerKey,
  decodeSealedValue,
  ORIGIN_KEY,
  putSealed,
  mapLedgerErrors,
  SYNCED_SNAPSHOT_KEY,
  tileKey,
  treeOperations,
  requireIntact,
  withMergeMarker,
} from './values.js';
import { deliver, promisifyCall } from '../promisify.js';
import { RedundantCheckpoints } from './redundant-checkpoints.js';
import { mergeSmallTables } from './table-merge.js';
import { WriteNumbers } from './write-numbers.js';

export interface OpenLedger extends LedgerStore {
  readonly compression: BundleCompression;
  /** For the diagnosis and repair of damage. */
  readonly databases: LiveDatabases;
  /** Reads every value and looks for missing ones. @throws LedgerDamagedError at the first damage. */
  verifyAll(): Promise<{ readonly values: number }>;
  /** A full bundle in its stored form, for a thread that decodes it itself (`storedBundle`); null if it is absent. */
  storedBundle(index: number): Promise<Uint8Array | null>;
}

/** Remembers outside the database how far the ledger was durable. Implemented by ../raft-log/guard.ts. */
export interface LedgerGuard {
  readonly state: { readonly ledgerIndex: number };
  note(change: { readonly ledgerIndex: number }): void;
}

/** A guard that stores nothing, for a ledger that is only inspected. */
export const UNGUARDED: LedgerGuard = { state: { ledgerIndex: 0 }, note: () => undefined };

/**
 * @param raiseFormat makes programs that cannot read compressed bundles refuse the directory; null disables compression
 * @param onDamage if it is given, a damaged tile or bundle is reported there instead of being thrown
 * @throws LedgerDamagedError if the snapshot is older than the guard says was durable, or it or a recent value is missing or damaged
 */
export async function openLedgerStore(
  databases: LedgerDatabases,
  guard: LedgerGuard,
  raiseFormat: (() => Promise<void>) | null = null,
  {
    mergesTables = false,
    onDamage,
  }: { readonly mergesTables?: boolean; readonly onDamage?: (() => void) | undefined } = {},
): Promise<OpenLedger> {
  const writes = await WriteNumbers.of(databases.index);
  const snapshot = await usableSnapshot(databases, writes).catch((error: unknown) => {
    if (onDamage === undefined) throw error;
    onDamage();
    return snapshotDespite(error, databases);
  });
  const appliedIndex = snapshot?.appliedIndex ?? 0;
  const { ledgerIndex } = guard.state;
  if (appliedIndex < ledgerIndex) {
    throw new LedgerDamagedError(
      `the ledger is at entry ${appliedIndex} of the log, but ${ledgerIndex} was durable`,
    );
  }
  const ledger = new Ledger(databases, guard, snapshot, writes, raiseFormat);
  // The node reads these as it starts. Damage that is found here can still be cured by a rebuild.
  if (onDamage !== undefined)
    for (const read of [ledger.loadOrigin, ledger.loadKept, ledger.newestCheckpoint])
      await promisifyCall<unknown>(read);
  if (mergesTables) ledger.startTableMerge();
  return ledger;
}

/** For a reader that proves the state itself. It is spared the check of the newest 24 MB, by which the snapshot is chosen. */
export const openLedgerWithoutSnapshot = async (databases: LedgerDatabases): Promise<OpenLedger> =>
  new Ledger(databases, UNGUARDED, null, await WriteNumbers.of(databases.index), null);

type EncodedSnapshot = Pick<LedgerSnapshot, 'appliedIndex' | 'size'> & {
  readonly encoded: Uint8Array;
  readonly stateFormat: number;
};

const encodedSnapshot = (snapshot: LedgerSnapshot): EncodedSnapshot => {
  const { appliedIndex, size, state } = snapshot;
  return { appliedIndex, size, encoded: encodeSnapshot(snapshot), stateFormat: stateFormatOf(state) };
};

/**
 * Yields to the event loop between steps: a large cluster's snapshot takes long to build, encode, seal and write, and heartbeats must not wait
 * for all of that.
 */
async function sealedSnapshot(key: Uint8Array, { encoded }: EncodedSnapshot): Promise<Operation> {
  await nextTurn();
  const sealed = putSealed(key, encoded);
  await nextTurn();
  return sealed;
}

class Ledger implements OpenLedger {
  readonly #tree: KeyValueStore;
  readonly #index: KeyValueStore;
  readonly #guard: LedgerGuard;
  readonly #writes: WriteNumbers;
  /** The newest snapshot; null before the first. */
  #snapshot: EncodedSnapshot | null;
  #isSnapshotSynced = false;
  /** The position of the sync marker: beside the bundle that was written last, so that it makes no old tables overlap. */
  #markerPosition: number;
  /** Whether the tree may hold unsynced writes. Initially true, because an earlier process may have left some. */
  #treeUnsynced = true;
  readonly #compression: Compression;
  readonly #checkpoints = new RedundantCheckpoints();
  #checkpointReader: CheckpointReader;
  /** Serialises writes: everything that a snapshot refers to must be in the tree before the snapshot is written. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(
    { tree, index }: LedgerDatabases,
    guard: LedgerGuard,
    snapshot: LedgerSnapshot | null,
    writes: WriteNumbers,
    raiseFormat: (() => Promise<void>) | null,
  ) {
    this.#compression = new Compression(raiseFormat);
    this.#writes = writes;
    this.#tree = tree;
    this.#index = index;
    this.#checkpointReader = new CheckpointReader(index);
    this.#guard = guard;
    this.#snapshot = snapshot === null ? null : encodedSnapshot(snapshot);
    this.#markerPosition = Math.floor((snapshot?.size ?? 0) / TILE_WIDTH);
  }

  readonly loadSnapshot: LedgerStore['loadSnapshot'] = (done) =>
    deliver(
      this.#serialise(() => this.#snapshotWithLastApplied()),
      done,
    );

  readonly loadOrigin: LedgerStore['loadOrigin'] = (done) =>
    deliver(this.#get(this.#index, ORIGIN_KEY, 'origin', decodeOrigin), done);

  readonly loadKept: LedgerStore['loadKept'] = (done) =>
    deliver(
      this.#get(this.#index, KEPT_KEY, 'kept snapshot', (payload) => payload),
      done,
    );

  readonly write: LedgerStore['write'] = (writes, done) =>
    deliver(
      this.#serialise(() => this.#write(writes)),
      done,
    );

  readonly sync: LedgerStore['sync'] = (done) =>
    deliver(
      this.#serialise(() => this.#sync()),
      done,
    );

  readonly readBundle: LedgerStore['readBundle'] = (index, done) => deliver(this.#bundle(index), done);

  readonly compression: BundleCompression = {
    readBundle: (index, done) => deliver(this.#compressedBundle(index), done),
    decompress: decompressBundle,
  };

  readonly readTile: LedgerStore['readTile'] = (level, index, done) =>
    deliver(this.#get(this.#tree, tileKey(level, index), `tile ${level}/${index}`, decodeTile), done);

  readonly readBody: LedgerStore['readBody'] = (hash, done) =>
    deliver(
      this.#get(this.#index, bodyKey(hash), 'body', (payload) => decodeBody(hash, payload)),
      done,
    );

  // Queued behind writes, because callers trust an empty result, and a body may still wait behind a sync although its record is in the
  // tree.
  readonly readBodies: LedgerStore['readBodies'] = (after, maxBytes, done) =>
    deliver(
      this.#serialise(() => this.#bodies(after, maxBytes)),
      done,
    );

  readonly readCheckpoint: LedgerStore['readCheckpoint'] = (size, done) =>
    deliver(this.#checkpointReader.atLeast(size), done);

  readonly newestCheckpoint: LedgerStore['newestCheckpoint'] = (done) =>
    deliver(this.#checkpointReader.newest(), done);

  get databases(): LiveDatabases {
    return { tree: this.#tree, index: this.#index, exclusively: (work) => this.#serialise(work) };
  }

  verifyAll(): Promise<{ readonly values: number }> {
    return verifyLedger({ tree: this.#tree, index: this.#index }, this.#decodedSnapshot());
  }

  async storedBundle(index: number): Promise<Uint8Array | null> {
    return (await mapLedgerErrors(this.#tree.get(bundleKey(index)))) ?? null;
  }

  startTableMerge(): void {
    // The merge ends with an error when the ledger is closed. A failed write is reported by the node's next one.
    mergeSmallTables({
      tree: this.#tree,
      index: this.#index,
      bundles: () => Math.floor((this.#snapshot?.size ?? 0) / TILE_WIDTH),
      exclusively: (work) => this.#serialise(work),
    }).catch(() => undefined);
  }

  async #snapshotWithLastApplied(): Promise<LedgerSnapshot | null> {
    const snapshot = this.#decodedSnapshot();
    if (snapshot === null) return null;
    // If the position is damaged, the node learns from a leader what is committed, and overwrites it.
    const lastApplied = await this.#get(
      this.#index,
      LAST_APPLIED_KEY,
      'last applied entry',
      decodeLastApplied,
    ).catch(() => null);
    return lastApplied !== null && lastApplied.index > snapshot.appliedIndex
      ? { ...snapshot, lastApplied }
      : snapshot;
  }

  #decodedSnapshot(): LedgerSnapshot | null {
    return this.#snapshot === null ? null : decodeSnapshot(this.#snapshot.encoded);
  }

  async #write(writes: LedgerWrites): Promise<void> {
    const { kept, ...rest } = writes;
    // The engine copies a batch on this thread, so two large snapshots get a batch each. Only an installation must be atomic.
    if (kept !== undefined && writes.snapshot !== undefined && writes.origin === undefined) {
      await this.#write(rest);
      return this.#write({ ...NO_WRITES, kept });
    }
    if (writes.snapshot !== undefined) await nextTurn();
    const compress =
      writes.bundles.length > 0 && (await this.#compression.isDue(this.#snapshot?.stateFormat ?? 0));
    const tree = await treeOperations(writes, compress);
    const index = indexOperations(writes);
    if (tree.length > 0) {
      this.#treeUnsynced = true;
      this.#markerPosition = writes.bundles.at(-1)?.index ?? this.#markerPosition;
      await this.#tree.batch(withMergeMarker(tree), false);
    }
    let snapshot: EncodedSnapshot | null = null;
    if (writes.snapshot !== undefined) {
      snapshot = encodedSnapshot(writes.snapshot);
      index.push(await sealedSnapshot(SNAPSHOT_KEY, snapshot));
    }
    if (index.length > 0) await this.#index.batch(await this.#withWriteNumber(index), false);
    if (snapshot !== null) {
      this.#snapshot = snapshot;
      this.#isSnapshotSynced = false;
    }
    // This write needs no number, because the next one makes up for its loss.
    if (writes.lastApplied !== undefined)
      await this.#index.batch([putSealed(LAST_APPLIED_KEY, encodeLastApplied(writes.lastApplied))], false);
    if (writes.erased !== undefined) await this.#erase(writes.erased.map((hash) => bodyKey(hash)));
    if (writes.oldCheckpoints === true) return;
    for (const { size, note } of writes.checkpoints) this.#checkpoints.add(size, note, performance.now());
  }

  /**
   * A delete only writes a tombstone; a compaction removes the value. LevelDB skips the last level, so the value must be in a different
   * table from its tombstone. Keys are erased in order, so a killed process can have left behind only the value of the last deleted key.
   */
  async #erase(keys: readonly Uint8Array[]): Promise<void> {
    const compact = (key: Uint8Array): Promise<void> =>
      this.#index.compact({ gte: key, lt: Uint8Array.of(...key, 0) });
    const values = await mapLedgerErrors(this.#index.getMany(keys));
    const lastGone = keys.findLast((_, at) => values[at] === undefined);
    if (lastGone !== undefined) await compact(lastGone);
    for (const key of keys.filter((_, at) => values[at] !== undefined)) {
      await compact(key);
      await this.#index.batch(await this.#withWriteNumber([{ type: 'del', key }]), false);
      await compact(key);
    }
  }

  /** After a gap, the first write also stores the snapshot from which the node continues. The replay from there replaces the lost writes. */
  async #withWriteNumber(operations: readonly Operation[]): Promise<readonly Operation[]> {
    if (!this.#writes.hasGap) return [...operations, ...this.#writes.next()];
    this.#writes.forgetGap();
    const snapshot: Operation =
      this.#snapshot === null
        ? { type: 'del', key: SNAPSHOT_KEY }
        : await sealedSnapshot(SNAPSHOT_KEY, this.#snapshot);
    return [snapshot, ...operations, ...this.#writes.next()];
  }

  /** The tree is synced first, because a snapshot may become durable only after the values that it refers to. */
  async #sync(): Promise<void> {
    const snapshot = this.#snapshot;
    if (this.#treeUnsynced) {
      await this.#tree.flush(putSealed(markerKey(this.#markerPosition), new Uint8Array()));
      this.#treeUnsynced = false;
    }
    if (snapshot !== null && !this.#isSnapshotSynced) {
      const synced = await sealedSnapshot(SYNCED_SNAPSHOT_KEY, snapshot);
      const spare = this.#checkpoints
        .take(snapshot.size)
        .map((size): Operation => ({ type: 'del', key: checkpointKey(size) }));
      await this.#index.batch(await this.#withWriteNumber([synced, ...spare]), false);
      this.#isSnapshotSynced = true;
    }
    await this.#index.flush(this.#writes.syncMarker());
    if (snapshot !== null && snapshot.appliedIndex > this.#guard.state.ledgerIndex) {
      this.#guard.note({ ledgerIndex: snapshot.appliedIndex });
    }
  }

  #serialise<T>(work: () => Promise<T>): Promise<T> {
    const running = this.#last.then(work).finally(() => {
      this.#checkpointReader = new CheckpointReader(this.#index);
    });
    this.#last = running.catch(() => undefined);
    return running;
  }

  async #bundle(index: number): Promise<readonly Uint8Array[] | null> {
    const key = bundleKey(index);
    const value = await mapLedgerErrors(this.#tree.get(key));
    return value === undefined ? null : requireIntact(unsealBundle(key, value), `bundle ${index}`);
  }

  async #compressedBundle(index: number): Promise<Uint8Array | null> {
    const value = await this.storedBundle(index);
    return value === null ? null : compressedBundleOf(bundleKey(index), value);
  }

  async #get<T>(
    store: KeyValueStore,
    key: Uint8Array,
    name: string,
    decode: (payload: Uint8Array) => T | null,
  ): Promise<T | null> {
    const value = await mapLedgerErrors(store.get(key));
    return value === undefined ? null : decodeSealedValue(key, value, name, decode);
  }

  async #bodies(after: Uint8Array, maxBytes: number): Promise<readonly DetachedBody[]> {
    const found: DetachedBody[] = [];
    let bytes = 0;
    // The shortest key above that of `after`.
    const gte = Uint8Array.of(...bodyKey(after), 0);
    await mapLedgerErrors(
      this.#index.iterate({ gte, lt: Uint8Array.of(LEDGER_PREFIXES.body + 1) }, (key, value) => {
        const hash = key.slice(1);
        const body = decodeSealedValue(key, value, 'body', (payload) => decodeBody(hash, payload));
        bytes += body.bytes.length;
        if (found.length > 0 && bytes > maxBytes) return false;
        found.push({ hash, salt: body.salt.slice(), bytes: body.bytes.slice() });
        return true;
      }),
    );
    return found;
  }
}
