/** Tests how a ledger moves to another storage engine: by a command, or by a rebuild when the old ledger cannot be read. */

import fs, { cpSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { LedgerSnapshot } from '#audit/storage.js';
import { logIndex } from '#raft/types.js';
import { openDataDirectory, recordedEngine, type DataDirectory } from '#node/store/data-directory.js';
import { encodeIdentity, layoutOf, readIdentity } from '#node/store/directory-files.js';
import { chooseEngine, type DiskEngine } from '#node/store/engines/engine.js';
import { moveLedger } from '#node/store/ledger/move.js';
import { asked, hasRocksdb, openNode, copiesOf } from '../../../../support/node/store/harness.js';
import { build, outcome } from '../../../../support/node/store/known-directory.js';
import { needs } from '../../../../support/needs.js';
import { replaceFs } from '../../../../support/replaced-fs.js';

const withBoth = hasRocksdb ? test : needs('RocksDB', test.skip);
const ledgers = (path: string): string[] =>
  readdirSync(path)
    .filter((name) => name.startsWith('ledger'))
    .sort();

const copies = {
  rocksdb: copiesOf((path) => build(path, 'rocksdb')),
  leveldb: copiesOf((path) => build(path, 'leveldb')),
};
const known = (engine: DiskEngine): Promise<string> => copies[engine]();

for (const [from, to] of [
  ['rocksdb', 'leveldb'],
  ['leveldb', 'rocksdb'],
] as const) {
  withBoth(`a ledger moves from ${from} to ${to} with every value`, async (t) => {
    const path = await known(from);
    const seen: number[] = [];
    const moved = await moveLedger(path, to, ({ done }) => seen.push(done));
    if (moved.how !== 'copied') return t.fail(moved.how);
    t.is(moved.from, from);
    t.true(moved.values > 10 && moved.bytes > 20_000);
    t.true((seen.at(-1) ?? 0) >= 2 * moved.bytes, 'all of it was read back');
    t.deepEqual(ledgers(path), ['ledger']);
    t.is(await recordedEngine(path), to);
    t.is(await outcome(() => openNode(path, to)), 'intact');
    t.deepEqual(await moveLedger(path, to, () => undefined), { how: 'not' });
  });
}

withBoth('a crash between any two steps of a move is settled by the next start', async (t) => {
  const path = await known('rocksdb');
  const moved = `${path}.moved`;
  cpSync(path, moved, { recursive: true });
  await moveLedger(moved, 'leveldb', () => undefined);
  const layout = layoutOf(path);
  cpSync(join(moved, 'ledger'), join(path, 'ledger.leveldb'), { recursive: true });
  renameSync(layout.ledger, join(path, 'ledger.rocksdb'));
  const half = `${path}.half`;
  cpSync(path, half, { recursive: true });
  t.is(await outcome(() => openNode(half, 'rocksdb')), 'intact', 'the identity still names the old one');
  writeFileSync(layout.identity, encodeIdentity({ ...(await readIdentity(layout)), engine: 'leveldb' }));
  t.is(await outcome(() => openNode(path, 'leveldb')), 'intact', 'the identity names the new one');
  t.deepEqual(ledgers(path), ['ledger', 'ledger.rocksdb']);
});

withBoth('a move that a crash interrupted can be repeated or reverted without a start', async (t) => {
  const crashed = await known('rocksdb');
  const moved = `${crashed}.moved`;
  cpSync(crashed, moved, { recursive: true });
  await moveLedger(moved, 'leveldb', () => undefined);
  renameSync(join(moved, 'ledger'), join(crashed, 'ledger.leveldb'));
  renameSync(join(crashed, 'ledger'), join(crashed, 'ledger.rocksdb'));
  const rows = [
    { named: 'rocksdb', to: 'leveldb', how: 'copied' },
    { named: 'leveldb', to: 'leveldb', how: 'not' },
    { named: 'leveldb', to: 'rocksdb', how: 'copied' },
  ] as const;
  for (const { named, to, how } of rows) {
    const path = `${crashed}.${named}-${to}`;
    cpSync(crashed, path, { recursive: true });
    await nameEngine(path, named);
    t.like(await moveLedger(path, to, () => undefined), { how }, path);
    t.true(ledgers(path).includes('ledger'), path);
    t.is(await outcome(() => openNode(path, to)), 'intact', path);
  }
});

/** As a program does that cannot read RocksDB. */
const openWithLevel = (path: string): Promise<DataDirectory> =>
  openDataDirectory({ path, clusterId: 'c1', nodeId: 'n1', engine: 'leveldb' });
const snapshotOf = ({ ledger }: DataDirectory): Promise<LedgerSnapshot | null> =>
  asked((done) => ledger.loadSnapshot(done));

/** A program without RocksDB never opens the ledger that it leaves, so a ledger of LevelDB can stand for it under every Node. */
async function nameEngine(path: string, engine: DiskEngine): Promise<void> {
  const layout = layoutOf(path);
  writeFileSync(layout.identity, encodeIdentity({ ...(await readIdentity(layout)), engine }));
}

test('a log that was never trimmed makes an unreadable ledger again; the old one stays until it is removed', async (t) => {
  const path = await known('leveldb');
  await nameEngine(path, 'rocksdb');
  // An earlier move that was reverted has left this one.
  cpSync(join(path, 'ledger'), join(path, 'ledger.leveldb'), { recursive: true });
  const node = await openWithLevel(path);
  t.true(node.ledgerRebuilt);
  t.is(await snapshotOf(node), null);
  t.deepEqual(ledgers(path), ['ledger', 'ledger.rocksdb']);
  t.is(await recordedEngine(path), 'leveldb');
  await node.close();
  const again = await openWithLevel(path);
  t.false(again.ledgerRebuilt);
  const { former } = again.ledger;
  t.is(former?.size, 513, 'what it has cosigned');
  t.is(former?.leave, null);
  await asked((done) => former?.remove(done));
  t.deepEqual(ledgers(path), ['ledger']);
  await again.close();
});

test('behind a trimmed log nothing changes before somebody has the records', async (t) => {
  const path = await known('leveldb');
  const before = await openNode(path, 'leveldb');
  await asked((done) => before.log.compact(logIndex(100), done));
  const snapshot = await snapshotOf(before);
  await before.close();
  await nameEngine(path, 'rocksdb');
  const waiting = await openWithLevel(path);
  t.is(await snapshotOf(waiting), null);
  t.not(waiting.ledger.former?.leave, null);
  t.deepEqual(ledgers(path), ['ledger']);
  await waiting.close();
  t.is(await recordedEngine(path), 'rocksdb');
  await nameEngine(path, 'leveldb');
  const back = await openNode(path, 'leveldb');
  t.deepEqual(await snapshotOf(back), snapshot, 'the way back is open');
  await back.close();

  await nameEngine(path, 'rocksdb');
  const leaving = await openWithLevel(path);
  await asked((done) => leaving.ledger.former?.leave?.(done));
  t.is(leaving.ledger.former?.leave, null);
  t.deepEqual(ledgers(path), ['ledger', 'ledger.rocksdb']);
  const kept = Uint8Array.of(1, 2, 3);
  await asked((done) => leaving.ledger.write({ ...nothing, kept }, done));
  await leaving.close();
  const left = await openWithLevel(path);
  t.deepEqual(
    Uint8Array.from((await asked<Uint8Array | null>((done) => left.ledger.loadKept(done))) ?? []),
    kept,
  );
  await left.close();
});

test('a damaged log makes no ledger again, so the unreadable one stays in force', async (t) => {
  const path = await known('leveldb');
  await nameEngine(path, 'rocksdb');
  for (const name of readdirSync(join(path, 'raft')).sort().slice(-1)) rmSync(join(path, 'raft', name));
  const node = await openWithLevel(path);
  t.teardown(() => node.close());
  t.not(node.suspect, null);
  t.false(node.ledgerRebuilt);
  t.is(await recordedEngine(path), 'rocksdb');
  t.deepEqual(ledgers(path), ['ledger']);
});

test.serial('a ledger is not left for another engine if a second one does not fit beside it', async (t) => {
  const path = await known('leveldb');
  await nameEngine(path, 'rocksdb');
  replaceFs(t, fs.promises, 'statfs', () => Promise.resolve({ bavail: 1_000, bsize: 4_096 }));
  await t.throwsAsync(openWithLevel(path), { code: 'STORAGE_FAILED', message: /nothing has changed/ });
  t.is(await recordedEngine(path), 'rocksdb');
});

const nothing = { bundles: [], tiles: [], bodies: [], checkpoints: [] };

/** A snapshot has come, and older records are still fetched. */
async function beginFetching({ ledger }: DataDirectory): Promise<void> {
  const snapshot: LedgerSnapshot = {
    appliedIndex: 300,
    appliedTime: 9n,
    size: 600,
    edge: [],
    tail: [],
    state: Uint8Array.of(1),
  };
  const next = { kind: 'bundle', index: 0 } as const;
  const origin = { appliedIndex: 300, appliedTerm: 3, time: 9n, size: 600, present: 0, next };
  await asked((done) => ledger.write({ ...nothing, snapshot, origin }, done));
  await asked((done) => ledger.sync(done));
}

withBoth('a ledger that was left is put in force again while the new one lacks records', async (t) => {
  const { path, snapshot } = await trimmedInRocksdb();
  const move = (to: DiskEngine) => moveLedger(path, to, () => undefined);
  const leaving = await openWithLevel(path);
  await asked((done) => leaving.ledger.former?.leave?.(done));
  await beginFetching(leaving);
  await leaving.close();
  const withoutNew = `${path}.without-new`;
  cpSync(path, withoutNew, { recursive: true });
  rmSync(join(withoutNew, 'ledger'), { recursive: true });
  t.is((await moveLedger(withoutNew, 'rocksdb', () => undefined)).how, 'returned');
  t.deepEqual(ledgers(withoutNew), ['ledger']);

  t.deepEqual(await move('rocksdb'), { how: 'returned', from: 'leveldb' });
  t.deepEqual(ledgers(path), ['ledger', 'ledger.leveldb']);
  const back = await openNode(path, 'rocksdb');
  t.deepEqual(await snapshotOf(back), snapshot);
  t.is((await back.ledger.verifyAll()).values > 10, true);
  t.is(back.ledger.former?.leave, null, 'the node removes the other one when nothing is missing');
  await back.close();

  const again = `${path}.again`;
  cpSync(path, again, { recursive: true });
  const trying = await openWithLevel(again);
  await asked((done) => trying.ledger.former?.leave?.(done));
  t.is(await snapshotOf(trying), null, 'it begins anew');
  t.deepEqual(ledgers(again), ['ledger', 'ledger.rocksdb']);
  await trying.close();

  const fetching = await openNode(path, 'rocksdb');
  await beginFetching(fetching);
  await fetching.close();
  await t.throwsAsync(move('leveldb'), {
    code: 'ENGINE_MISMATCH',
    message: /neither .* nothing has changed/,
  });
  t.deepEqual(ledgers(path), ['ledger', 'ledger.leveldb']);
});

/** As a node starts on a machine where RocksDB loads. */
async function start(path: string): Promise<DataDirectory> {
  const { engine } = await chooseEngine({ recorded: await recordedEngine(path) });
  return openNode(path, engine);
}

/** The log is trimmed, so that a program without RocksDB must fetch the records from its peers. */
async function trimmedInRocksdb(): Promise<{ path: string; snapshot: LedgerSnapshot | null }> {
  const path = await known('rocksdb');
  const node = await openNode(path, 'rocksdb');
  await asked((done) => node.log.compact(logIndex(100), done));
  const snapshot = await snapshotOf(node);
  await node.close();
  return { path, snapshot };
}

withBoth('a node that gets RocksDB before it has left its ledger goes on with that ledger', async (t) => {
  const { path, snapshot } = await trimmedInRocksdb();
  await (await openWithLevel(path)).close();
  const betweenRenames = `${path}.between-renames`;
  cpSync(path, betweenRenames, { recursive: true });
  renameSync(join(betweenRenames, 'ledger'), join(betweenRenames, 'ledger.rocksdb'));
  for (const directory of [path, betweenRenames]) {
    const node = await start(directory);
    t.is(node.identity.engine, 'rocksdb', directory);
    t.deepEqual(await snapshotOf(node), snapshot, directory);
    t.deepEqual(ledgers(directory), ['ledger'], directory);
    await node.close();
  }
});

withBoth('a node that gets RocksDB after it has left its ledger completes the move to LevelDB', async (t) => {
  const { path, snapshot } = await trimmedInRocksdb();
  const leaving = await openWithLevel(path);
  await asked((done) => leaving.ledger.former?.leave?.(done));
  await beginFetching(leaving);
  const fetched = await snapshotOf(leaving);
  await leaving.close();
  const withoutNew = `${path}.without-new`;
  cpSync(path, withoutNew, { recursive: true });
  rmSync(join(withoutNew, 'ledger'), { recursive: true });
  for (const [directory, expected] of [
    [path, fetched],
    [withoutNew, null],
  ] as const) {
    const node = await start(directory);
    t.is(node.identity.engine, 'leveldb', directory);
    t.deepEqual(await snapshotOf(node), expected, directory);
    t.is(node.ledger.former?.size, 513, 'the old ledger stays until the new one has what was cosigned');
    await node.close();

    await moveLedger(directory, 'rocksdb', () => undefined);
    const back = await start(directory);
    t.deepEqual(await snapshotOf(back), snapshot, 'the way back is open');
    await back.close();
  }
});

withBoth('a complete ledger moves, and superseded ledgers are removed', async (t) => {
  const path = await known('rocksdb');
  const copy = `${path}.copy`;
  cpSync(path, copy, { recursive: true });
  await moveLedger(copy, 'leveldb', () => undefined);
  // As a move leaves it that is killed right before it counts.
  cpSync(join(copy, 'ledger'), join(path, 'ledger.leveldb'), { recursive: true });
  t.is((await moveLedger(path, 'leveldb', () => undefined)).how, 'copied');
  t.deepEqual(ledgers(path), ['ledger']);
  t.is(await outcome(() => openNode(path, 'leveldb')), 'intact');
  // Half of one that was being removed.
  cpSync(join(path, 'ledger', 'tree'), join(path, 'ledger.gone', 'tree'), { recursive: true });
  t.is(await outcome(() => openNode(path, 'leveldb')), 'intact');
  t.deepEqual(ledgers(path), ['ledger']);
});
