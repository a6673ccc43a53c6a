/** The files that a ledger gains: days of a node's writes and syncs are run without the waits, and extrapolated to a year. */

import { engineAt } from '#node/store/engines/engine.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { mergeSmallTables } from '#node/store/ledger/table-merge.js';
import {
  addBodies,
  ageLedger,
  bytesWritten,
  createFragmentedDirectory,
  SECONDS_PER_BUNDLE,
  treeOf,
  treeTablesOf,
  usageOf,
} from '../../test/support/node/store/aged-ledger.js';
import { diskEngines, openNode } from '../../test/support/node/store/harness.js';
import { print } from '../support/print.js';
import { rounded } from '../support/statistics.js';

const BODY_MEGABYTES = 50;
const DAY_SECONDS = 86_400;

const bundlesIn = (days: number): number => Math.round((days * DAY_SECONDS) / SECONDS_PER_BUNDLE);

export async function measureFiles(directory: string, days: number): Promise<void> {
  for (const engine of diskEngines) {
    const path = `${directory}-${engine}`;
    const node = await openNode(path, engine);
    await addBodies(node.ledger, BODY_MEGABYTES);
    const before = usageOf(path);
    const writtenBefore = bytesWritten();
    await ageLedger(node.ledger, bundlesIn(days));
    await node.close();
    const after = usageOf(path);
    print({
      bench: 'aging',
      part: 'files',
      engine,
      days,
      ledgerMBPerSecond: rounded((bytesWritten() - writtenBefore) / 1e6 / (days * DAY_SECONDS)),
      filesPerYear: Math.round(((after.files - before.files) * 365) / days),
      logAndManifestMBPerYear: rounded(((after.logBytes - before.logBytes) * 365) / days / 1e6),
    });
  }
}

/** Merges the tables that release 0.3 made in so many days. */
export async function measureMerge(directory: string, days: number): Promise<void> {
  const bundles = bundlesIn(days);
  await createFragmentedDirectory(directory, bundles);
  const tablesBefore = treeTablesOf(directory).length;
  const startedMs = performance.now();
  const tree = await openKeyValueStore(await engineAt('leveldb', treeOf(directory)));
  const index = await openKeyValueStore(memoryEngine());
  // The pauses of the merge do not keep a process alive.
  const progress = setInterval(() => console.error(`${treeTablesOf(directory).length} tables`), 30_000);
  await mergeSmallTables({ tree, index, bundles: () => bundles, exclusively: (work) => work() });
  clearInterval(progress);
  await tree.close();
  const seconds = rounded((performance.now() - startedMs) / 1000);
  print({
    bench: 'aging',
    part: 'merge',
    days,
    tablesBefore,
    tablesAfter: treeTablesOf(directory).length,
    seconds,
  });
}
