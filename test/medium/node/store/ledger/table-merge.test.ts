/**
 * Tests the merge of the many small database tables that releases up to 0.3 left in a ledger. test/slow/node/store/aging.test.ts has ledgers
 * of a realistic size.
 */

import { existsSync, statSync, truncateSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { engineAt } from '#node/store/engines/engine.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { mergeSmallTables } from '#node/store/ledger/table-merge.js';
import { treeOperations } from '#node/store/ledger/values.js';
import { until } from '../../../../support/cluster/until.js';
import { directoryFor } from '../../../../support/directory-for.js';
import {
  bundleAt,
  createFragmentedDirectory,
  treeOf,
  treeTablesOf,
} from '../../../../support/node/store/aged-ledger.js';
import { openNode } from '../../../../support/node/store/harness.js';

const BUNDLES = 66;

async function fragmented(t: ExecutionContext): Promise<string> {
  const path = directoryFor(t);
  await createFragmentedDirectory(path, BUNDLES);
  t.true(treeTablesOf(path).length >= BUNDLES);
  return path;
}

test('a running node merges a table for each bundle into a few, and loses no bundle', async (t) => {
  const path = await fragmented(t);
  const node = await openNode(path, 'leveldb');
  t.teardown(() => node.close());
  await until('the merge', () => treeTablesOf(path).length <= 15);
  await t.notThrowsAsync(node.ledger.verifyAll());
});

test('a damaged table is not merged, so the ledger stays writable', async (t) => {
  const path = await fragmented(t);
  const damaged = treeTablesOf(path)[20] as string;
  truncateSync(damaged, statSync(damaged).size - 1);
  const tree = await openKeyValueStore(await engineAt('leveldb', treeOf(path)));
  t.teardown(() => tree.close());
  const index = await openKeyValueStore(memoryEngine());
  await mergeSmallTables({ tree, index, bundles: () => BUNDLES, exclusively: (work) => work() });
  t.true(existsSync(damaged));
  await t.notThrowsAsync(tree.batch(await treeOperations(bundleAt(BUNDLES), false), true));
});
