/** Tests that the ledger and the witness file store their data on disk, and return it after reopening. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { LedgerSnapshot, LedgerStore, LedgerWrites, WitnessState } from '#audit/storage.js';
import type { DetachedBody } from '#audit/types.js';
import { stateFormatOf } from '#node/store/ledger/compression.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import type { LedgerDatabases } from '#node/store/ledger/check.js';
import { openLedgerStore, type LedgerGuard } from '#node/store/ledger/store.js';
import { bundleKey, tileKey } from '#node/store/ledger/values.js';
import { memoryDisk, memoryEngine } from '#node/store/engines/memory.js';
import { WriteNumbers } from '#node/store/ledger/write-numbers.js';
import { createWitnessFile, openWitnessFile, type OpenWitness } from '#node/store/witness-file.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { checkpointText, readCheckpoint } from '#evidence/log/checkpoint.js';
import { bornAt } from '../../../support/state-machine/cluster.js';
import {
  asked,
  diskEngines,
  hasRocksdb,
  noRocksdb,
  openNode,
  temporaryDirectory,
} from '../../../support/node/store/harness.js';
import { build } from '../../../support/node/store/known-directory.js';

const noGuard: LedgerGuard = { state: { ledgerIndex: 0 }, note: () => undefined };
const hash = (n: number): Uint8Array => sha256(Uint8Array.of(n));
const leaves = (n: number): Uint8Array[] =>
  Array.from({ length: 256 }, (_, i) => new Uint8Array(i % 7).fill(n));
const nothing: LedgerWrites = { bundles: [], tiles: [], bodies: [], checkpoints: [] };

const snapshot: LedgerSnapshot = {
  appliedIndex: 77,
  appliedTime: 1_790_000_000_123_456_789n,
  size: 515,
  edge: [[hash(1), hash(2), hash(3)], [hash(4), hash(5)], []],
  tail: [Uint8Array.of(1, 2), new Uint8Array()],
  state: new Uint8Array(1000).fill(9),
};

const write = (ledger: LedgerStore, writes: Partial<LedgerWrites>): Promise<unknown> =>
  asked((done) => ledger.write({ ...nothing, ...writes }, done));
const bundleOf = (ledger: LedgerStore, index: number): Promise<readonly Uint8Array[] | null> =>
  asked((done) => ledger.readBundle(index, done));
const tileOf = (ledger: LedgerStore, level: number, index: number): Promise<Uint8Array | null> =>
  asked((done) => ledger.readTile(level, index, done));
const bodyOf = (ledger: LedgerStore, of: Uint8Array): Promise<DetachedBody | null> =>
  asked((done) => ledger.readBody(of, done));
const snapshotOf = (ledger: LedgerStore): Promise<LedgerSnapshot | null> =>
  asked((done) => ledger.loadSnapshot(done));
const checkpoint = (ledger: LedgerStore, size: number): Promise<Uint8Array | null> =>
  asked((done) => ledger.readCheckpoint(size, done));

/** Both databases on memory disks. */
async function databasesOn(disks = { tree: memoryDisk(), index: memoryDisk() }): Promise<LedgerDatabases> {
  return {
    tree: await openKeyValueStore(memoryEngine(disks.tree)),
    index: await openKeyValueStore(memoryEngine(disks.index)),
  };
}

for (const engine of diskEngines) {
  test(`${engine}: what the ledger wrote is found again after reopening`, async (t) => {
    const path = temporaryDirectory();
    let node = await openNode(path, engine);
    t.is(await snapshotOf(node.ledger), null);
    const tile = new Uint8Array(8192).map((_, i) => i);
    const body = { hash: hash(8), salt: new Uint8Array(16).fill(7), bytes: Uint8Array.of(5, 4, 3) };
    await write(node.ledger, {
      bundles: [
        { index: 0, leaves: leaves(1) },
        { index: 1, leaves: leaves(2) },
      ],
      tiles: [0, 1].map((index) => ({ level: 0, index, hashes: tile })),
      bodies: [body],
      checkpoints: [
        { size: 256, note: Uint8Array.of(2, 5, 6) },
        { size: 500, note: Uint8Array.of(5) },
      ],
      snapshot,
      kept: Uint8Array.of(1, 2, 3),
    });
    await asked((done) => node.ledger.sync(done));
    await node.close();

    node = await openNode(path, engine);
    const { ledger } = node;
    t.deepEqual(await snapshotOf(ledger), snapshot);
    t.deepEqual([...((await asked<Uint8Array | null>((done) => ledger.loadKept(done))) ?? [])], [1, 2, 3]);
    const bundle = await bundleOf(ledger, 1);
    t.deepEqual(
      bundle?.map((leaf) => Uint8Array.from(leaf)),
      leaves(2),
    );
    t.is(await bundleOf(ledger, 2), null);
    t.deepEqual(Uint8Array.from((await tileOf(ledger, 0, 1)) ?? []), tile);
    t.is(await tileOf(ledger, 1, 0), null);
    const found = await bodyOf(ledger, hash(8));
    t.deepEqual([...(found?.salt ?? []), ...(found?.bytes ?? [])], [...body.salt, ...body.bytes]);
    t.is(await bodyOf(ledger, hash(9)), null);
    await node.close();
  });

  test(`${engine}: the checkpoint that covers a size is the smallest at or above it`, async (t) => {
    const node = await openNode(temporaryDirectory(), engine);
    t.is(await asked<unknown>((done) => node.ledger.newestCheckpoint(done)), null);
    const sizes = [1, 255, 256, 70_000, 2 ** 40];
    await write(node.ledger, {
      checkpoints: sizes.map((size) => ({ size, note: new TextEncoder().encode(String(size)) })),
    });
    for (const [size, covered] of [
      [0, 1],
      [1, 1],
      [2, 255],
      [256, 256],
      [257, 70_000],
      [70_001, 2 ** 40],
    ] as const) {
      t.is(Buffer.from((await checkpoint(node.ledger, size)) ?? []).toString(), String(covered));
    }
    t.is(await checkpoint(node.ledger, 2 ** 40 + 1), null);
    const newest = await asked<Uint8Array | null>((done) => node.ledger.newestCheckpoint(done));
    t.is(Buffer.from(newest ?? []).toString(), String(2 ** 40));
    await node.close();
  });
}

test('an image older than the one that was synced is noticed; one that was never synced may be lost', async (t) => {
  const databases = await databasesOn();
  const noted: number[] = [];
  const guard = {
    state: { ledgerIndex: 0 },
    note: ({ ledgerIndex }: { ledgerIndex: number }): void => void noted.push(ledgerIndex),
  };
  const ledger = await openLedgerStore(databases, guard);
  const small: LedgerSnapshot = { ...snapshot, size: 3 };
  await write(ledger, { snapshot: { ...small, appliedIndex: 76 } });
  await asked((done) => ledger.sync(done));
  await write(ledger, { snapshot: small });
  t.deepEqual(noted, [76]);
  await openLedgerStore(databases, { ...guard, state: { ledgerIndex: 77 } });
  const error = await t.throwsAsync(openLedgerStore(databases, { ...guard, state: { ledgerIndex: 78 } }), {
    code: 'LEDGER_VALUE_DAMAGED',
  });
  t.regex(error.message, /at entry 77 of the log, but 78 was durable/);
});

/** RocksDB keeps what was synced last in its write-ahead file; LevelDB's sync moves it into tables (src/node/store/engines/level.ts). */
const withRocksdb = hasRocksdb ? test : test.skip;

for (const database of ['tree', 'index']) {
  withRocksdb(
    `rocksdb: a deleted write-ahead file of the ${database} is a loss, not an older ledger${noRocksdb}`,
    async (t) => {
      const path = temporaryDirectory();
      await build(path, 'rocksdb');
      const directory = join(path, 'ledger', database);
      const files = readdirSync(directory).filter((name) => name.endsWith('.log'));
      t.true(files.length > 0);
      for (const name of files) rmSync(join(directory, name));
      await t.throwsAsync(openNode(path, 'rocksdb'), {
        code: 'LEDGER_VALUE_DAMAGED',
        message: database === 'tree' ? /is missing/ : /at entry 9 of the log, but 240 was durable/,
      });
    },
  );
}

withRocksdb(
  `rocksdb: one flipped bit that loses a write of the index is reported as damage${noRocksdb}`,
  async (t) => {
    const path = temporaryDirectory();
    const node = await openNode(path, 'rocksdb');
    const bodies = [1, 2, 3].map((n) => ({
      hash: hash(n),
      salt: new Uint8Array(16).fill(n),
      bytes: Buffer.from(`person ${n} `.repeat(500)),
    }));
    for (const [n, body] of bodies.entries()) {
      const state = { ...snapshot, size: 3, appliedIndex: 10 + n };
      await write(node.ledger, { bodies: [body], snapshot: state });
    }
    // The engine goes on reading with the first write that begins in a later block of 32 KiB.
    for (const [appliedIndex, bytes] of [
      [20, 100_000],
      [21, 1000],
    ] as const)
      await write(node.ledger, {
        snapshot: { ...snapshot, size: 3, appliedIndex, state: new Uint8Array(bytes) },
      });
    await asked((done) => node.ledger.sync(done));
    await node.close();
    const directory = join(path, 'ledger', 'index');
    const flipped = readdirSync(directory).filter((name) => {
      const file = join(directory, name);
      const bytes = readFileSync(file);
      const at = bytes.indexOf('person 1 person 1');
      if (!name.endsWith('.log') || at === -1) return false;
      bytes[at] = (bytes[at] ?? 0) ^ 1;
      writeFileSync(file, bytes);
      return true;
    });
    t.is(flipped.length, 1);
    await t.throwsAsync(openNode(path, 'rocksdb'), {
      code: 'LEDGER_VALUE_DAMAGED',
      message: /write \d of the ledger's index is missing/,
    });
  },
);

test('a node continues after a power cut has lost an unsynced write of the index', async (t) => {
  const disks = { tree: memoryDisk(), index: memoryDisk() };
  const opened = async () => openLedgerStore(await databasesOn(disks), noGuard);
  const keys = (): string[] => [...disks.index.entries.keys()];
  const snapshotAt = (appliedIndex: number): LedgerSnapshot => ({ ...snapshot, size: 3, appliedIndex });
  const body = { hash: hash(8), salt: new Uint8Array(16), bytes: Uint8Array.of(5) };
  const ledger = await opened();
  await write(ledger, { snapshot: snapshotAt(10) });
  await asked((done) => ledger.sync(done));
  const before = new Set(keys());
  await write(ledger, { bodies: [body] });
  for (const key of keys()) if (!before.has(key)) disks.index.entries.delete(key);
  await write(ledger, { snapshot: snapshotAt(30) });

  const again = await opened();
  t.is((await snapshotOf(again))?.appliedIndex, 10);
  await write(again, { checkpoints: [{ size: 2, note: Uint8Array.of(1) }] });
  t.is((await snapshotOf(await opened()))?.appliedIndex, 10, 'not yet replayed');
  await write(again, { bodies: [body], snapshot: snapshotAt(20) });
  t.is((await snapshotOf(await opened()))?.appliedIndex, 20);

  await asked((done) => again.sync(done));
  await write(again, { snapshot: snapshotAt(21) });
  const [, lost = ''] = keys()
    .filter((key) => key.startsWith('57'))
    .sort();
  disks.index.entries.delete(lost);
  await t.throwsAsync(opened(), {
    code: 'LEDGER_VALUE_DAMAGED',
    message: /write \d+ of the ledger's index is missing/,
  });
});

test('the numbers of writes are kept for the last ones only', async (t) => {
  const disks = { tree: memoryDisk(), index: memoryDisk() };
  const ledger = await openLedgerStore(await databasesOn(disks), noGuard);
  const note = Uint8Array.of(1);
  for (let size = 1; size <= 45_000; size++)
    await write(ledger, { checkpoints: [{ size: 1 + (size % 9), note }] });
  const numbers = [...disks.index.entries.keys()].filter((key) => key.startsWith('57'));
  t.true(numbers.length >= 32_768 && numbers.length <= 36_864, String(numbers.length));
  t.false((await WriteNumbers.of((await databasesOn(disks)).index)).hasGap);
});

test('only full tiles and bundles are stored on their own; a refusal writes nothing', async (t) => {
  const ledger = await openLedgerStore(await databasesOn(), noGuard);
  for (const bad of [
    { tiles: [{ level: 0, index: 0, hashes: new Uint8Array(8191) }] },
    { bundles: [{ index: 0, leaves: leaves(1).slice(1) }] },
    { bodies: [{ hash: hash(1), salt: new Uint8Array(15), bytes: new Uint8Array() }] },
  ]) {
    await t.throwsAsync(write(ledger, { ...bad, snapshot }), { instanceOf: RangeError });
  }
  t.is(await snapshotOf(ledger), null);
});

test('a changed byte and a value under another key are refused', async (t) => {
  const disk = memoryDisk();
  const ledger = await openLedgerStore(await databasesOn({ tree: disk, index: memoryDisk() }), noGuard);
  await write(ledger, { tiles: [{ level: 0, index: 0, hashes: new Uint8Array(8192) }] });
  t.deepEqual(await ledger.verifyAll(), { values: 1 });
  const key = Buffer.from(tileKey(0, 0)).toString('hex');
  const value = disk.entries.get(key)?.value ?? new Uint8Array();
  disk.entries.set(Buffer.from(tileKey(0, 6)).toString('hex'), { key: tileKey(0, 6), value });
  await t.throwsAsync(tileOf(ledger, 0, 6), { code: 'LEDGER_VALUE_DAMAGED' });
  value[4000] = 1;
  const error = await t.throwsAsync(tileOf(ledger, 0, 0), { code: 'LEDGER_VALUE_DAMAGED' });
  t.regex(error.message, /tile 0\/0 is damaged.*rebuilds it from the log/);
  await t.throwsAsync(ledger.verifyAll(), { code: 'LEDGER_VALUE_DAMAGED' });
});

test('a tile or bundle that the snapshot needs is reported missing at open and by the full check', async (t) => {
  const tile = new Uint8Array(8192);
  for (const gone of [tileKey(0, 1), bundleKey(0), bundleKey(1)]) {
    const disk = memoryDisk();
    const databases = await databasesOn({ tree: disk, index: memoryDisk() });
    const ledger = await openLedgerStore(databases, noGuard);
    await write(ledger, {
      bundles: [0, 1].map((index) => ({ index, leaves: leaves(index) })),
      tiles: [0, 1].map((index) => ({ level: 0, index, hashes: tile })),
      snapshot,
    });
    t.deepEqual(await ledger.verifyAll(), { values: 7 });
    await asked((done) => ledger.sync(done));
    disk.entries.delete(Buffer.from(gone).toString('hex'));
    await t.throwsAsync(ledger.verifyAll(), { code: 'LEDGER_VALUE_DAMAGED', message: /is missing/ });
    await t.throwsAsync(openLedgerStore(databases, noGuard), {
      code: 'LEDGER_VALUE_DAMAGED',
      message: /is missing/,
    });
  }
});

test('bundles are compressed only after the directory’s format has been raised beyond older programs', async (t) => {
  const disks = { tree: memoryDisk(), index: memoryDisk() };
  const story: string[] = [];
  const raise = (): Promise<void> => Promise.resolve(void story.push(`raised at ${disks.tree.entries.size}`));
  const stored = (index: number): number | undefined =>
    disks.tree.entries.get(Buffer.from(bundleKey(index)).toString('hex'))?.value[0];
  const grow = (ledger: LedgerStore, index: number, stateFormat: number): Promise<unknown> =>
    write(ledger, {
      bundles: [{ index, leaves: leaves(index) }],
      tiles: [{ level: 0, index, hashes: new Uint8Array(8192) }],
      snapshot: { ...snapshot, size: 256 * (index + 1), state: encode({ v: stateFormat, cluster: 'c1' }) },
    });
  const ledger = await openLedgerStore(await databasesOn(disks), noGuard, raise);
  await grow(ledger, 0, 5);
  await grow(ledger, 1, 6);
  t.deepEqual([stored(0), stored(1), story], [1, 1, []], 'the image of the new version is not there yet');
  await grow(ledger, 2, 6);
  await grow(ledger, 3, 6);
  t.deepEqual([stored(2), stored(3), story], [2, 2, ['raised at 5']]);

  const again = await openLedgerStore(await databasesOn(disks), noGuard, raise);
  await grow(again, 4, 6);
  t.is(stored(4), 2);
  for (let index = 0; index < 5; index++)
    t.deepEqual(
      (await bundleOf(again, index))?.map((leaf) => Uint8Array.from(leaf)),
      leaves(index),
    );
  await t.notThrowsAsync(again.verifyAll());
  const key = Buffer.from(bundleKey(3)).toString('hex');
  const value = disks.tree.entries.get(key)?.value ?? new Uint8Array();
  value[9] = (value[9] ?? 0) ^ 4;
  const { message } = await t.throwsAsync(bundleOf(again, 3), { code: 'LEDGER_VALUE_DAMAGED' });
  t.regex(message, /bundle 3 is damaged/);
  await t.throwsAsync(again.verifyAll(), { code: 'LEDGER_VALUE_DAMAGED' });
});

test('if the format cannot be raised, nothing is written that an older program would call damaged', async (t) => {
  const disk = memoryDisk();
  const databases = await databasesOn({ tree: disk, index: memoryDisk() });
  const ledger = await openLedgerStore(databases, noGuard, () => Promise.reject(new Error('no space')));
  await write(ledger, { snapshot: { ...snapshot, size: 3, state: encode({ v: 6 }) } });
  await t.throwsAsync(write(ledger, { bundles: [{ index: 0, leaves: leaves(0) }] }), { message: 'no space' });
  t.is(disk.entries.size, 0);
});

test('the version of a state is where the ledger looks for it', (t) => {
  const stories = join(process.cwd(), 'test', 'fixtures', 'formats', 'version-5');
  const formats = readdirSync(stories).map((name) => {
    const state = (decode(readFileSync(join(stories, name))) as CborMap).get('state') as Uint8Array;
    t.is(stateFormatOf(state), (decode(state) as CborMap).get('v') as number, name);
    return stateFormatOf(state);
  });
  t.is(Math.max(...formats), 5);
  t.is(stateFormatOf(bornAt(6).stateMachine.snapshot()), 6);
  t.is(stateFormatOf(new Uint8Array()), 0);
  t.is(stateFormatOf(new Uint8Array(10).fill(9)), 0);
});

test('of the checkpoints published in the same seconds the last one stays, once what it covers is durable', async (t) => {
  const ledger = await openLedgerStore(await databasesOn(), noGuard);
  const note = (size: number): Uint8Array => {
    const text = checkpointText({ origin: 'c1/log', size, root: hash(size % 256) });
    return Buffer.from(`${text}\n\u2014 c1/log ${Buffer.alloc(68).toString('base64')}\n`);
  };
  const sizes = async (): Promise<number[]> => {
    const found: number[] = [];
    for (let from = 0; ; from = (found.at(-1) ?? 0) + 1) {
      const next = await checkpoint(ledger, from);
      if (next === null) return found;
      found.push(readCheckpoint(next)?.checkpoint.size ?? 0);
    }
  };
  const syncAt = async (size: number): Promise<void> => {
    await write(ledger, { snapshot: { ...snapshot, size, appliedIndex: size } });
    await asked((done) => ledger.sync(done));
  };
  await write(ledger, { checkpoints: [10, 20, 30, 40].map((size) => ({ size, note: note(size) })) });
  t.deepEqual(await sizes(), [10, 20, 30, 40]);
  await syncAt(35);
  t.deepEqual(await sizes(), [30, 40], 'a crash may take back the leaves that 40 covers');
  await syncAt(50);
  t.deepEqual(await sizes(), [40]);
  await syncAt(60);
  t.deepEqual(await sizes(), [40], 'the newest always stays');
  await t.notThrowsAsync(ledger.verifyAll());
});

test('an image that is ahead of the tree after a power cut gives way to the one that was synced with it', async (t) => {
  const disks = { tree: memoryDisk(), index: memoryDisk() };
  const ledger = await openLedgerStore(await databasesOn(disks), noGuard);
  const tile = new Uint8Array(8192);
  const grow = (index: number): Promise<unknown> =>
    write(ledger, {
      bundles: [{ index, leaves: leaves(index) }],
      tiles: [{ level: 0, index, hashes: tile }],
      snapshot: { ...snapshot, appliedIndex: 10 * (index + 1), size: 256 * (index + 1) },
    });
  await grow(0);
  await asked((done) => ledger.sync(done));
  await grow(1);
  t.is((await snapshotOf(await openLedgerStore(await databasesOn(disks), noGuard)))?.appliedIndex, 20);
  disks.tree.entries.delete(Buffer.from(bundleKey(1)).toString('hex'));
  const after = await openLedgerStore(await databasesOn(disks), noGuard);
  t.is((await snapshotOf(after))?.appliedIndex, 10);
  // What was synced is not given up for an older one.
  disks.tree.entries.delete(Buffer.from(bundleKey(0)).toString('hex'));
  await t.throwsAsync(
    databasesOn(disks).then((found) => openLedgerStore(found, noGuard)),
    {
      code: 'LEDGER_VALUE_DAMAGED',
    },
  );
});

test('a ledger that loses its power before it was ever synced begins anew, without an operator', async (t) => {
  const databases = await databasesOn();
  // The index has reached the disk, the tree has not.
  await write(await openLedgerStore(databases, noGuard), { snapshot });
  t.is(await snapshotOf(await openLedgerStore(databases, noGuard)), null);
  await t.throwsAsync(openLedgerStore(databases, { ...noGuard, state: { ledgerIndex: 5 } }), {
    code: 'LEDGER_VALUE_DAMAGED',
  });
});

test('a ledger that is still being filled after a snapshot starts from its last sync', async (t) => {
  const databases = await databasesOn();
  const ledger = await openLedgerStore(databases, noGuard);
  const syncLedger = (): Promise<unknown> => asked((done) => ledger.sync(done));
  const startsAt = async (): Promise<number | undefined> =>
    (await snapshotOf(await openLedgerStore(databases, noGuard)))?.appliedIndex;
  await write(ledger, { snapshot: { ...snapshot, appliedIndex: 10, size: 3 } });
  await syncLedger();
  const next = { kind: 'bundle', index: 0 } as const;
  await write(ledger, {
    snapshot: { ...snapshot, appliedIndex: 20 },
    origin: { appliedIndex: 20, appliedTerm: 1, time: 0n, size: snapshot.size, present: 3, next },
  });
  t.is(await startsAt(), 20, 'the snapshot is there as a whole or not at all');
  await syncLedger();
  await write(ledger, { snapshot: { ...snapshot, appliedIndex: 30 } });
  t.is(await startsAt(), 20);
});

test('a body that waits behind a sync is given to a peer that fills its ledger', async (t) => {
  const ledger = await openLedgerStore(await databasesOn(), noGuard);
  const body = { hash: hash(8), salt: new Uint8Array(16).fill(7), bytes: Uint8Array.of(5) };
  const synced = asked((done) => ledger.sync(done));
  const written = write(ledger, { bodies: [body] });
  const told = await asked<readonly DetachedBody[]>((done) =>
    ledger.readBodies(new Uint8Array(32), 1000, done),
  );
  t.deepEqual(
    told.map((one) => one.hash),
    [body.hash],
  );
  await Promise.all([synced, written]);
});

// ------------------------------------------------------------------------------------------------------ witness file

const incarnation = new Uint8Array(16).fill(3);
const save = (witness: OpenWitness, state: WitnessState): Promise<unknown> =>
  asked((done) => witness.save(state, done));
const load = (witness: OpenWitness): Promise<WitnessState | null> => asked((done) => witness.load(done));

async function newWitness(): Promise<{ path: string; witness: OpenWitness }> {
  const path = join(temporaryDirectory(), 'witness');
  await createWitnessFile(path, incarnation);
  return { path, witness: await openWitnessFile(path, incarnation, { readOnly: false }) };
}

test('the witness remembers over a restart and never goes back', async (t) => {
  const { path, witness } = await newWitness();
  t.is(await load(witness), null);
  await save(witness, { size: 10, root: hash(10) });
  await save(witness, { size: 10, root: hash(10) });
  await save(witness, { size: 12, root: hash(12) });
  await t.throwsAsync(save(witness, { size: 11, root: hash(11) }), { code: 'WITNESS_WOULD_GO_BACK' });
  await t.throwsAsync(save(witness, { size: 12, root: hash(13) }), { code: 'WITNESS_WOULD_GO_BACK' });
  await witness.close();
  const again = await openWitnessFile(path, incarnation, { readOnly: false });
  t.deepEqual(await load(again), { size: 12, root: hash(12) });
  await t.throwsAsync(save(again, { size: 3, root: hash(3) }), { code: 'WITNESS_WOULD_GO_BACK' });
  await again.close();
});

test("a missing witness file and another node's are refused", async (t) => {
  const { path, witness } = await newWitness();
  await witness.close();
  const other = new Uint8Array(16).fill(4);
  await t.throwsAsync(openWitnessFile(path, other, { readOnly: false }), {
    code: 'WITNESS_DAMAGED',
    message: /another node/,
  });
  await t.throwsAsync(openWitnessFile(`${path}x`, incarnation, { readOnly: false }), {
    code: 'WITNESS_DAMAGED',
  });
});

test('a flipped bit of the witness file is repaired from the twin copy or refused, and never gives an older state', async (t) => {
  const { path, witness } = await newWitness();
  for (let size = 1; size <= 3; size++) await save(witness, { size, root: hash(size) });
  await witness.close();
  const whole = readFileSync(path);
  for (let page = 0; page < 4; page++) {
    for (let bit = page; bit < 90 * 8; bit += 5) {
      const flipped = Buffer.from(whole);
      const at = page * 4096 + (bit >> 3);
      flipped[at] = (flipped[at] ?? 0) ^ (1 << (bit & 7));
      writeFileSync(path, flipped);
      const opened = await openWitnessFile(path, incarnation, { readOnly: true });
      t.is((await load(opened))?.size, 3, `page ${page} bit ${bit}: an older state`);
      await opened.close();
    }
  }
});

test('every moment of a torn write leaves the state before or after it, and opening makes four copies again', async (t) => {
  const { path, witness } = await newWitness();
  for (let size = 1; size <= 4; size++) await save(witness, { size, root: hash(size) });
  const before = readFileSync(path);
  await save(witness, { size: 5, root: hash(5) });
  await witness.close();
  const after = readFileSync(path);
  const changed = [0, 1, 2, 3].filter(
    (page) =>
      !before.subarray(page * 4096, (page + 1) * 4096).equals(after.subarray(page * 4096, (page + 1) * 4096)),
  );
  t.is(changed.length, 2);
  for (const page of changed) {
    const torn = Buffer.from(before);
    after.copy(torn, page * 4096, page * 4096, (page + 1) * 4096);
    writeFileSync(path, torn);
    const opened = await openWitnessFile(path, incarnation, { readOnly: false });
    t.is((await load(opened))?.size, 5);
    await opened.close();
    const healed = readFileSync(path);
    for (const copy of changed) {
      const one = Buffer.from(healed);
      one.fill(0xff, copy * 4096, copy * 4096 + 64);
      writeFileSync(path, one);
      const again = await openWitnessFile(path, incarnation, { readOnly: true });
      t.is((await load(again))?.size, 5);
      await again.close();
    }
  }
});

test('both copies of a slot damaged: refused, because the newest state may be lost', async (t) => {
  const { path, witness } = await newWitness();
  await save(witness, { size: 1, root: hash(1) });
  await witness.close();
  const whole = readFileSync(path);
  for (const pages of [
    [0, 1],
    [2, 3],
  ]) {
    const damaged = Buffer.from(whole);
    for (const page of pages) damaged[page * 4096 + 20] = (damaged[page * 4096 + 20] ?? 0) ^ 1;
    writeFileSync(path, damaged);
    await t.throwsAsync(openWitnessFile(path, incarnation, { readOnly: false }), { code: 'WITNESS_DAMAGED' });
  }
});
