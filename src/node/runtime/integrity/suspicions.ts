/**
 * Collects signs of damage that appear when the node starts, or in any read of the ledger. ./monitor.ts examines each sign, because a value
 * may also be absent only because it has not been written or fetched yet.
 */

import type { LedgerStore } from '#audit/storage.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import { hexOf } from '#base/bytes.js';
import type { Logger } from '../../core/environment.js';
import type { DamageListener } from '../../store/damage/rebuild.js';
import { nameOf, type Piece } from './pieces.js';

/** Further ones are dropped; the scrub finds them too. */
const MAX_SUSPECTS = 256;

export class Suspicions implements DamageListener {
  readonly #logger: Logger;
  readonly #suspects = new Map<string, Piece>();
  /** Set at the start if one of the newest values is unusable. */
  isEndSuspect = false;
  /** Set at the start: why a rebuild was begun, and why it failed. */
  rebuildCause: string | null = null;
  rebuildFailure: string | null = null;
  /** Whether the ledger is a copy of a damaged one, and may still lack values. */
  isSalvaged = false;
  lacksBodies = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  readonly tolerated = (): void => {
    this.isEndSuspect = true;
  };

  readonly rebuilding = (cause: string): void => {
    this.rebuildCause = cause;
    const message = `${cause}; this node copies what is readable into a new ledger, and takes no part until then. Stop no other node`;
    this.#logger.notify({ severity: 'alarm', code: 'LEDGER_DAMAGED', message });
  };

  readonly notRebuilt = (why: string): void => {
    this.rebuildFailure = why;
    this.#logger.notify({
      severity: 'alarm',
      code: 'LEDGER_DAMAGED',
      message: `the ledger was not rebuilt: ${why}`,
    });
  };

  add(piece: Piece): void {
    if (this.#suspects.size < MAX_SUSPECTS) this.#suspects.set(nameOf(piece), piece);
  }

  take(): readonly Piece[] {
    const pieces = [...this.#suspects.values()];
    this.#suspects.clear();
    return pieces;
  }
}

type Done<T> = (error: Error | null, value?: T | null) => void;

/** The same store, whose failed reads become suspicions. */
export function watchReads(store: LedgerStore, suspicions: Suspicions): LedgerStore {
  const watched =
    <T>(piece: Piece, done: Done<T>): Done<T> =>
    (error, value) => {
      const mustExist = piece.kind === 'tile' || piece.kind === 'bundle';
      if (error !== null || (mustExist && value === null)) suspicions.add(piece);
      done(error, value);
    };
  return {
    former: store.former ?? null,
    compression: store.compression,
    isSalvaged: () => suspicions.isSalvaged,
    loadSnapshot: (done) => store.loadSnapshot(done),
    loadOrigin: (done) => store.loadOrigin(done),
    loadKept: (done) => store.loadKept(done),
    write: (writes, done) => store.write(writes, done),
    sync: (done) => store.sync(done),
    newestCheckpoint: (done) => store.newestCheckpoint(done),
    readBundle: (index, done) => store.readBundle(index, watched({ kind: 'bundle', index }, done)),
    readTile: (level, index, done) =>
      store.readTile(level, index, watched({ kind: 'tile', level, index }, done)),
    readBody: (hash, done) =>
      store.readBody(hash, watched({ kind: 'body', hash: hexOf(hash), isPersonal: false }, done)),
    readCheckpoint: (size, done) =>
      store.readCheckpoint(
        size,
        watched({ kind: 'checkpoints', index: Math.floor(Math.max(0, size - 1) / TILE_WIDTH) }, done),
      ),
    // A node that catches up takes this list for complete.
    readBodies: (after, maxBytes, done) => {
      if (suspicions.isSalvaged || suspicions.lacksBodies) done(new Error('the ledger is being repaired'));
      else store.readBodies(after, maxBytes, done);
    },
  };
}
