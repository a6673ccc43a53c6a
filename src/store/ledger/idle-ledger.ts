/** Opens a ledger that no node is using for a single task, and reads its extent. */

import type { LedgerImage, LedgerOrigin } from '../../audit/storage.js';
import { asked } from '../promisify.js';
import { ledgerDatabases } from '../directory-files.js';
import { engineAt, type DiskEngine } from '../engines/engine.js';
import { within } from '../engines/kv.js';
import { openLedgerStore, UNGUARDED, type LedgerGuard, type OpenLedger } from './store.js';
import { readingLedger } from './values.js';

export interface IdleLedger {
  /** The directory of both databases. */
  readonly location: string;
  readonly engine: DiskEngine;
  /** If false, the ledger is opened as at a node's start, which needs no private copy. */
  readonly readOnly: boolean;
  readonly guard?: LedgerGuard;
}

/** @throws StoreError; LedgerDamagedError when a start would not open it either */
export function withLedger<T>(
  { location, engine, readOnly, guard = UNGUARDED }: IdleLedger,
  work: (ledger: OpenLedger) => Promise<T>,
): Promise<T> {
  const [treeAt, indexAt] = ledgerDatabases(location);
  // The index is opened first, so that beside a running node the tree is newer and holds everything that the image refers to.
  const done = within(
    engineAt(engine, indexAt),
    (index) =>
      within(engineAt(engine, treeAt), async (tree) => work(await openLedgerStore({ tree, index }, guard)), {
        readOnly,
      }),
    { readOnly },
  );
  return readingLedger(done);
}

export interface LedgerExtent {
  readonly appliedIndex: number;
  readonly size: number;
  /** Whether the ledger holds every record since the genesis. */
  readonly complete: boolean;
}

export async function extentOf(ledger: OpenLedger): Promise<LedgerExtent> {
  const image = await asked<LedgerImage | null>((done) => ledger.loadImage(done));
  const origin = await asked<LedgerOrigin | null>((done) => ledger.loadOrigin(done));
  const complete = origin === null || origin.next === null;
  return { appliedIndex: image?.appliedIndex ?? 0, size: image?.size ?? 0, complete };
}
