/**
 * Implements a ledger store in memory: for the simulator, for laboratories without a disk, and as the model for the conformance
 * tests of real stores. Callbacks run at once, or through `later` if the caller simulates a disk.
 */

import { hexOf } from '#base/bytes.js';
import type { LedgerSnapshot, LedgerOrigin, LedgerStore, LedgerWrites } from '#audit/storage.js';
import type { DetachedBody, TreeSize } from '#audit/types.js';
import { simulatedCompression } from './compression.js';

/** Defers one callback; the default runs it at once. */
export type Later = (task: () => void) => void;

const atOnce: Later = (task) => task();

/** What a ledger store holds. */
export interface LedgerContents {
  snapshot: LedgerSnapshot | null;
  origin: LedgerOrigin | null;
  kept: Uint8Array | null;
  readonly bundles: Map<number, readonly Uint8Array[]>;
  readonly tiles: Map<string, Uint8Array>;
  readonly bodies: Map<string, DetachedBody>;
  readonly checkpoints: Map<TreeSize, Uint8Array>;
}

export class MemoryLedgerStore implements LedgerStore {
  readonly compression = simulatedCompression((index, done) => this.readBundle(index, done));
  #contents: LedgerContents = emptyLedger();
  readonly #later: Later;
  /** Writes since the last sync. A power failure can lose the last ones, but never a part of one. */
  #unsynced: LedgerWrites[] = [];
  #synced: LedgerContents = emptyLedger();

  constructor(later: Later = atOnce) {
    this.#later = later;
  }

  loadSnapshot(done: (error: Error | null, snapshot?: LedgerSnapshot | null) => void): void {
    this.#later(() => done(null, this.#contents.snapshot));
  }

  loadOrigin(done: (error: Error | null, origin?: LedgerOrigin | null) => void): void {
    this.#later(() => done(null, this.#contents.origin));
  }

  loadKept(done: (error: Error | null, kept?: Uint8Array | null) => void): void {
    this.#later(() => done(null, this.#contents.kept));
  }

  write(writes: LedgerWrites, done: (error: Error | null) => void): void {
    applyWrites(this.#contents, writes);
    this.#unsynced.push(writes);
    this.#later(() => done(null));
  }

  sync(done: (error: Error | null) => void): void {
    this.#later(() => {
      for (const writes of this.#unsynced) applyWrites(this.#synced, writes);
      this.#unsynced = [];
      done(null);
    });
  }

  readBundle(
    index: number,
    done: (error: Error | null, leaves?: readonly Uint8Array[] | null) => void,
  ): void {
    this.#later(() => done(null, this.#contents.bundles.get(index) ?? null));
  }

  readTile(
    level: number,
    index: number,
    done: (error: Error | null, hashes?: Uint8Array | null) => void,
  ): void {
    this.#later(() => done(null, this.#contents.tiles.get(`${level}/${index}`) ?? null));
  }

  readBody(hash: Uint8Array, done: (error: Error | null, body?: DetachedBody | null) => void): void {
    this.#later(() => done(null, this.#contents.bodies.get(hexOf(hash)) ?? null));
  }

  readBodies(
    after: Uint8Array,
    maxBytes: number,
    done: (error: Error | null, bodies?: readonly DetachedBody[]) => void,
  ): void {
    this.#later(() => done(null, bodiesAbove(this.#contents.bodies.values(), after, maxBytes)));
  }

  newestCheckpoint(done: (error: Error | null, note?: Uint8Array | null) => void): void {
    this.readCheckpoint(Math.max(0, ...this.#contents.checkpoints.keys()), done);
  }

  readCheckpoint(size: TreeSize, done: (error: Error | null, note?: Uint8Array | null) => void): void {
    this.#later(() => {
      const covering = [...this.#contents.checkpoints.keys()].filter((candidate) => candidate >= size);
      done(null, this.#contents.checkpoints.get(Math.min(...covering)) ?? null);
    });
  }

  /** Simulates a power failure after which only the first `surviving` of the unsynced writes are on the disk. */
  losePower(surviving: number): void {
    for (const writes of this.#unsynced.slice(0, surviving)) applyWrites(this.#synced, writes);
    this.#unsynced = [];
    this.#contents = this.#synced;
    this.#synced = copyOfLedger(this.#contents);
  }

  /** Number of writes that a power failure could lose. */
  get unsynced(): number {
    return this.#unsynced.length;
  }
}

export function emptyLedger(): LedgerContents {
  return {
    snapshot: null,
    origin: null,
    kept: null,
    bundles: new Map(),
    tiles: new Map(),
    bodies: new Map(),
    checkpoints: new Map(),
  };
}

export function copyOfLedger(contents: LedgerContents): LedgerContents {
  return {
    snapshot: contents.snapshot,
    origin: contents.origin,
    kept: contents.kept,
    bundles: new Map(contents.bundles),
    tiles: new Map(contents.tiles),
    bodies: new Map(contents.bodies),
    checkpoints: new Map(contents.checkpoints),
  };
}

/** Carries out what `LedgerStore.write` was given. */
export function applyWrites(contents: LedgerContents, writes: LedgerWrites): void {
  for (const { index, leaves } of writes.bundles) contents.bundles.set(index, leaves);
  for (const { level, index, hashes } of writes.tiles) contents.tiles.set(`${level}/${index}`, hashes);
  for (const body of writes.bodies) contents.bodies.set(hexOf(body.hash), body);
  for (const hash of writes.erased ?? []) contents.bodies.delete(hexOf(hash));
  for (const { size, note } of writes.checkpoints) contents.checkpoints.set(size, note);
  if (writes.snapshot !== undefined) contents.snapshot = writes.snapshot;
  const { lastApplied } = writes;
  if (
    contents.snapshot !== null &&
    lastApplied !== undefined &&
    lastApplied.index > contents.snapshot.appliedIndex
  )
    contents.snapshot = { ...contents.snapshot, lastApplied };
  if (writes.origin !== undefined) contents.origin = writes.origin;
  if (writes.kept !== undefined) contents.kept = writes.kept;
}

/** Implements `LedgerStore.readBodies` for bodies in any order. */
export function bodiesAbove(
  bodies: Iterable<DetachedBody>,
  after: Uint8Array,
  maxBytes: number,
): DetachedBody[] {
  const floor = hexOf(after);
  const above = [...bodies]
    .map((body) => ({ name: hexOf(body.hash), body }))
    .filter(({ name }) => name > floor)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const found: DetachedBody[] = [];
  let bytes = 0;
  for (const { body } of above) {
    bytes += body.bytes.length;
    if (found.length > 0 && bytes > maxBytes) break;
    found.push(body);
  }
  return found;
}
