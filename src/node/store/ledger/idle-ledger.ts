/** Opens the ledger of a stopped node for a single task, and reads how far that ledger reaches. */

import type { LedgerSnapshot, LedgerOrigin } from '#audit/storage.js';
import { promisifyCall } from '../promisify.js';
import { ledgerDatabases } from '../directory-files.js';
import { engineAt, type DiskEngine } from '../engines/engine.js';
import { withStore } from '../engines/kv.js';
import { openLedgerStore, UNGUARDED, type LedgerGuard, type OpenLedger } from './store.js';
import { mapLedgerErrors } from './values.js';

export interface IdleLedger {
  /** The directory of both databases. */
  readonly location: string;
  readonly engine: DiskEngine;
  /** If false, the ledger is opened as at a node's start, which needs no private copy. */
  readonly readOnly: boolean;
  readonly guard?: LedgerGuard;
  readonly open?: typeof openLedgerStore;
}

/** @throws StoreError; LedgerDamagedError when a start would not open it either */
export function withLedger<T>(
  { location, engine, readOnly, guard = UNGUARDED, open = openLedgerStore }: IdleLedger,
  work: (ledger: OpenLedger) => Promise<T>,
): Promise<T> {
  const [treeAt, indexAt] = ledgerDatabases(location);
  // The index is opened first, so that beside a running node the tree is newer and holds everything that the snapshot refers to.
  const done = withStore(
    engineAt(engine, indexAt),
    (index) =>
      withStore(engineAt(engine, treeAt), async (tree) => work(await open({ tree, index }, guard)), {
        readOnly,
      }),
    { readOnly },
  );
  return mapLedgerErrors(done);
}

export interface LedgerExtent {
  readonly appliedIndex: number;
  readonly size: number;
  /** Whether the ledger holds every record since the genesis. */
  readonly complete: boolean;
}

export async function extentOf(ledger: OpenLedger): Promise<LedgerExtent> {
  const snapshot = await promisifyCall<LedgerSnapshot | null>((done) => ledger.loadSnapshot(done));
  const origin = await promisifyCall<LedgerOrigin | null>((done) => ledger.loadOrigin(done));
  const complete = origin === null || origin.next === null;
  return { appliedIndex: snapshot?.appliedIndex ?? 0, size: snapshot?.size ?? 0, complete };
}
