/**
 * Tests the diagnosis of a damaged ledger: whether rewriting a value repairs it, or a rebuild is needed. The distinction matters because a
 * rewrite that meets a damaged table file makes the storage engine refuse all further writes.
 */

import test from 'ava';
import { NO_WRITES } from '#audit/storage.js';
import { diagnose, isOwnStateIntact, overwrite, readCheckpoints } from '#node/store/damage/diagnosis.js';
import { openKeyValueStore, type Engine, type Operation } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import {
  bundleKey,
  checkpointKey,
  KEPT_KEY,
  ORIGIN_KEY,
  putSealed,
  SNAPSHOT_KEY,
  SYNCED_SNAPSHOT_KEY,
} from '#node/store/ledger/values.js';
import { INCARNATION_KEY } from '#node/store/raft-log/outline.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { bundleAt } from '../../../../support/node/store/aged-ledger.js';
import { flipInTable } from '../../../../support/node/store/bit-flips.js';
import { asked, openNode } from '../../../../support/node/store/harness.js';

const sound = (key: Uint8Array, bytes = 10): Operation => putSealed(key, new Uint8Array(bytes));
const garbled = (key: Uint8Array): Operation => ({ type: 'put', key, value: Buffer.from('garbled') });

async function databaseWith(operations: readonly Operation[], change: Partial<Engine> = {}) {
  const database = await openKeyValueStore({ ...memoryEngine(), ...change });
  await database.batch(operations, false);
  return database;
}

test('a value counts as damaged alone only if it can be read, and the values behind it are intact', async (t) => {
  const [key, next, later] = [0, 1, 2].map(bundleKey) as [Uint8Array, Uint8Array, Uint8Array];
  const corrupt = (): Promise<never> => Promise.reject(new Error('Corruption: bad block contents'));
  const cases = [
    ['value', [garbled(key), sound(next)], {}],
    ['value', [garbled(key), sound(next, 9_000), garbled(later)], {}],
    ['table', [garbled(key), sound(next), garbled(later)], {}],
    ['table', [garbled(key)], { get: corrupt }],
    ['table', [garbled(key)], { iterate: corrupt }],
    ['missing', [sound(next)], {}],
  ] as const;
  for (const [row, [diagnosis, values, change]] of cases.entries())
    t.is(await diagnose(await databaseWith(values, change), key), diagnosis, `row ${row}`);
});

test('the values that no peer has count as intact only if both databases name their owner, and no snapshot is damaged', async (t) => {
  const owner = sound(INCARNATION_KEY);
  const isIntact = async (tree: readonly Operation[], index: readonly Operation[]): Promise<boolean> =>
    isOwnStateIntact({ tree: await databaseWith(tree), index: await databaseWith(index) });
  t.true(await isIntact([owner], [owner, sound(SNAPSHOT_KEY)]));
  t.false(await isIntact([], [owner]));
  t.false(await isIntact([owner], [garbled(INCARNATION_KEY)]));
  for (const key of [SNAPSHOT_KEY, SYNCED_SNAPSHOT_KEY, ORIGIN_KEY, KEPT_KEY])
    t.false(await isIntact([owner], [owner, garbled(key)]));
});

test('a bundle has exactly the checkpoints that end in it, and none if one of them is damaged', async (t) => {
  const notes = [256, 257, 512, 513].map((size) => putSealed(checkpointKey(size), Buffer.from(String(size))));
  const index = await databaseWith([...notes, sound(SNAPSHOT_KEY)]);
  const notesOf = async (bundle: number) =>
    (await readCheckpoints({ tree: index, index }, bundle))?.map((note) => Buffer.from(note).toString());
  t.deepEqual(await notesOf(1), ['257', '512']);
  await index.batch([garbled(SNAPSHOT_KEY)], false);
  t.deepEqual(await notesOf(2), ['513'], 'damage of another kind of value');
  await index.batch([garbled(checkpointKey(512))], false);
  t.is(await notesOf(1), undefined);
});

test('a damaged value in a table of LevelDB is cured by writing it again', async (t) => {
  const path = directoryFor(t);
  const first = await openNode(path, 'leveldb');
  const writes = {
    ...NO_WRITES,
    ...bundleAt(0),
    checkpoints: [{ size: 9, note: Buffer.from('a signed note') }],
  };
  await asked((done) => first.ledger.write(writes, done));
  await first.close();
  await flipInTable('leveldb', `${path}/ledger/tree`, bundleKey(0), 'value');
  await flipInTable('leveldb', `${path}/ledger/index`, checkpointKey(9), 'value');
  const node = await openNode(path, 'leveldb');
  t.teardown(() => node.close());
  await t.throwsAsync(node.ledger.verifyAll(), { code: 'LEDGER_VALUE_DAMAGED' });
  t.is(await diagnose(node.ledger.databases.tree, bundleKey(0)), 'value');
  await overwrite(node.ledger.databases, writes);
  await t.notThrowsAsync(node.ledger.verifyAll());
});
