/** Tests the cases in which the rebuild of a damaged ledger is refused. ./salvage.test.ts tests which data a rebuild saves. */

import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { isSalvaged, requestRebuild, removeDamagedLedger } from '#node/store/damage/rebuild.js';
import { stoppedNode, storedBundles } from '../../../../support/node/store/stopped-node.js';

test('a ledger is not rebuilt again while the old one may hold the last copy of something', async (t) => {
  const { layout, start, failures } = await stoppedNode(t, 'leveldb');
  const old = `${layout.ledger}.damaged`;
  mkdirSync(old);
  writeFileSync(join(old, 'table'), 'the last copy');
  requestRebuild(layout);
  t.deepEqual(await storedBundles(start), [true, true, true, true]);
  t.deepEqual(failures, [`${old} is still needed from the last rebuild`]);
  t.deepEqual(readdirSync(old), ['table']);

  await removeDamagedLedger(layout);
  requestRebuild(layout);
  t.deepEqual(await storedBundles(start), [true, true, true, true]);
  t.is(failures.length, 1);
  t.true(isSalvaged(layout));
});

test('a database of another node is refused, and not copied into a new ledger', async (t) => {
  const { layout, tree, start, failures } = await stoppedNode(t, 'leveldb');
  const other = await stoppedNode(t, 'leveldb');
  rmSync(tree, { recursive: true });
  cpSync(other.tree, tree, { recursive: true });
  await t.throwsAsync(start(), { code: 'LEDGER_VALUE_DAMAGED' });
  t.deepEqual(failures, ['it belongs to another node or incarnation']);
  t.false(isSalvaged(layout) || existsSync(`${layout.ledger}.new`));
});
