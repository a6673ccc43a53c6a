/** Tests the rebuild that copies a damaged ledger into a new one: which data is saved, which is refused, and the state after a crash. */

import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { unopenableDatabase } from '#node/store/damage/opening.js';
import { isSalvaged, isTableDamage, requestRebuild } from '#node/store/damage/rebuild.js';
import { engineAt } from '#node/store/engines/engine.js';
import { ALL_KEYS, withStore } from '#node/store/engines/kv.js';
import {
  bodyKey,
  bundleKey,
  checkpointKey,
  putSealed,
  SNAPSHOT_KEY,
  SYNCED_SNAPSHOT_KEY,
} from '#node/store/ledger/values.js';
import { flipBit, flipInTable } from '../../../../support/node/store/bit-flips.js';
import { stoppedNode, storedBundles } from '../../../../support/node/store/stopped-node.js';
import { NO_WRITES, type LedgerSnapshot, type LedgerWrites } from '#audit/storage.js';
import { encodeKeptSnapshot } from '#audit/kept-snapshot.js';
import { openDataDirectory } from '#node/store/index.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { asked, openNode } from '../../../../support/node/store/harness.js';
import { sampledEngines } from '../../../../support/node/store/sampled-engines.js';
import type { DetachedBody } from '#audit/types.js';

for (const engine of sampledEngines) {
  test.serial(
    `${engine}: a rebuild loses only the damaged value and keeps the old ledger, also after crashes`,
    async (t) => {
      const { layout, tree, start } = await stoppedNode(t, engine);
      await flipInTable(engine, tree, bundleKey(2), 'key');
      requestRebuild(layout);
      for (const leftover of ['new', engine]) {
        mkdirSync(`${layout.ledger}.${leftover}`);
        writeFileSync(`${layout.ledger}.${leftover}/step`, '7');
      }
      t.deepEqual(await storedBundles(start), [true, true, false, true]);
      // This is the state between the last two renames.
      renameSync(layout.ledger, `${layout.ledger}.${engine}`);
      t.deepEqual(await storedBundles(start), [true, true, false, true]);
      t.true(isSalvaged(layout));
    },
  );

  test.serial(
    `${engine}: a damaged manifest is found while the node runs, and is mended on a copy`,
    async (t) => {
      const { layout, tree, start } = await stoppedNode(t, engine);
      const node = await start();
      t.is(await unopenableDatabase(layout.ledger, engine), null);
      flipBit(join(tree, readFileSync(join(tree, 'CURRENT'), 'latin1').trim()), 20);
      t.is(await unopenableDatabase(layout.ledger, engine), tree);
      await node.close();
      const dataIn = (database: string): readonly string[] =>
        readdirSync(database)
          .filter((name) => /^(\d|MANIFEST)/.test(name))
          .map((name) => readFileSync(join(database, name), 'base64'));
      const before = dataIn(tree);
      t.deepEqual(await storedBundles(start), [true, true, true, true]);
      t.deepEqual(dataIn(`${layout.ledger}.damaged/tree`), before);
    },
  );

  test.serial(`${engine}: a ledger that is merely locked is not rebuilt`, async (t) => {
    const { layout, tree, start } = await stoppedNode(t, engine);
    await withStore(engineAt(engine, tree), () => t.throwsAsync(start(), { code: 'STORAGE_LOCKED' }), {
      readOnly: false,
    });
    t.false(isSalvaged(layout));
  });
}

test.serial(
  'when LevelDB refuses writes after compacting a damaged footer, the error is known to need a rebuild',
  async (t) => {
    const { tree, start } = await stoppedNode(t, 'leveldb');
    await flipInTable('leveldb', tree, bundleKey(2), 'footer');
    const node = await start();
    t.teardown(() => node.close());
    const database = node.ledger.databases.tree;
    const write = (): Promise<void> => database.batch([putSealed(bundleKey(2), new Uint8Array())], false);
    await write();
    await database.compact(ALL_KEYS);
    t.true(isTableDamage(await t.throwsAsync(write())));
    t.false(isTableDamage(new Error('Corruption of something else')));
  },
);

test.serial(
  'a rebuild keeps the synced snapshot, the origin, and the bodies and checkpoints that are intact',
  async (t) => {
    const path = directoryFor(t);
    const damaged = await openNode(path, 'leveldb');
    const bodies = [1, 2, 255].map((byte) => ({
      hash: new Uint8Array(32).fill(byte),
      salt: new Uint8Array(16),
      bytes: Uint8Array.of(byte),
    }));
    const checkpoints = [9, 10, 300].map((size) => ({ size, note: Buffer.from(`size ${size}`) }));
    const snapshot = {
      appliedIndex: 7,
      appliedTime: 1n,
      size: 300,
      edge: [],
      tail: [],
      state: Uint8Array.of(1),
    };
    const next = { kind: 'bundle', index: 0 } as const;
    const origin = { appliedIndex: 7, appliedTerm: 1, time: 1n, size: 300, present: 0, next };
    const kept = encodeKeptSnapshot({
      ...snapshot,
      index: 7,
      term: 1,
      leaf: Uint8Array.of(1),
      leafIndex: 299,
    });
    const writes: LedgerWrites = {
      ...NO_WRITES,
      bodies,
      checkpoints,
      oldCheckpoints: true,
      snapshot,
      origin,
      kept,
    };
    await asked((done) => damaged.ledger.write(writes, done));
    await asked((done) => damaged.ledger.sync(done));
    const lost = [SNAPSHOT_KEY, bodyKey(new Uint8Array(32).fill(2)), checkpointKey(10)];
    await damaged.ledger.databases.index.batch(
      lost.map((key) => ({ type: 'put', key, value: Buffer.from('garbled') })),
      true,
    );
    await damaged.close();
    requestRebuild(damaged.directory);

    const damage = { tolerated: () => t.fail(), rebuilding: () => undefined, notRebuilt: t.fail };
    const node = await openDataDirectory({ ...damaged.identity, path, damage });
    t.teardown(() => node.close());
    const { ledger } = node;
    const textOf = async (read: Parameters<typeof asked<Uint8Array | null>>[0]) =>
      Buffer.from((await asked(read)) ?? []).toString('latin1');
    t.like(await asked((done) => ledger.loadSnapshot(done)), { appliedIndex: 7, size: 300 });
    t.deepEqual(await asked((done) => ledger.loadOrigin(done)), origin);
    t.is(await textOf(ledger.loadKept), Buffer.from(kept).toString('latin1'));
    // The node fetches the checkpoints only of bundles that have none, so the intact one of size 9 must go too.
    t.is(await textOf((done) => ledger.readCheckpoint(1, done)), 'size 300');
    const page = (after: Uint8Array, maxBytes: number) =>
      asked<readonly DetachedBody[]>((done) => ledger.readBodies(after, maxBytes, done));
    t.deepEqual(
      (await page(new Uint8Array(32), 100)).map(({ bytes }) => bytes[0]),
      [1, 255],
    );
    t.deepEqual(
      (await page(new Uint8Array(32), 0)).map(({ bytes }) => bytes[0]),
      [1],
      'a page has one at least',
    );
  },
);

test.serial('a database that no longer names its manifest is found while the node runs', async (t) => {
  const node = await openNode(directoryFor(t), 'leveldb');
  t.teardown(() => node.close());
  const { ledger } = node.directory;
  const tree = join(ledger, 'tree');
  writeFileSync(join(tree, 'CURRENT'), '');
  t.is(await unopenableDatabase(ledger, 'leveldb'), tree);
});

test.serial(
  'a rebuild takes no snapshot that is unreadable, and none with values of a later one',
  async (t) => {
    const snapshotAt = (appliedIndex: number) => ({
      appliedIndex,
      appliedTime: 1n,
      size: 3,
      edge: [],
      tail: [],
      state: Uint8Array.of(1),
    });
    const next = { kind: 'bundle', index: 0 } as const;
    const origin = { appliedIndex: 9, appliedTerm: 1, time: 1n, size: 3, present: 0, next };
    const kept = encodeKeptSnapshot({
      ...snapshotAt(9),
      index: 9,
      term: 1,
      leaf: Uint8Array.of(1),
      leafIndex: 2,
    });
    const rows = [
      { title: 'both are lost', later: {}, lost: [SNAPSHOT_KEY, SYNCED_SNAPSHOT_KEY], resumesAt: undefined },
      { title: 'a later origin', later: { origin }, lost: [SNAPSHOT_KEY], resumesAt: undefined },
      { title: 'a later kept snapshot', later: { kept }, lost: [SNAPSHOT_KEY], resumesAt: 7 },
    ];
    for (const { title, later, lost, resumesAt } of rows) {
      const path = directoryFor(t);
      const damaged = await openNode(path, 'leveldb');
      await asked((done) => damaged.ledger.write({ ...NO_WRITES, snapshot: snapshotAt(7) }, done));
      await asked((done) => damaged.ledger.sync(done));
      await asked((done) => damaged.ledger.write({ ...NO_WRITES, snapshot: snapshotAt(9), ...later }, done));
      await damaged.ledger.databases.index.batch(
        lost.map((key) => ({ type: 'put', key, value: Buffer.from('garbled') })),
        true,
      );
      await damaged.close();
      requestRebuild(damaged.directory);

      const damage = { tolerated: () => t.fail(title), rebuilding: () => undefined, notRebuilt: t.fail };
      const node = await openDataDirectory({ ...damaged.identity, path, damage });
      t.teardown(() => node.close());
      t.is((await asked<LedgerSnapshot | null>(node.ledger.loadSnapshot))?.appliedIndex, resumesAt, title);
      t.is(await asked(node.ledger.loadOrigin), null, title);
      t.is(await asked(node.ledger.loadKept), null, title);
    }
  },
);
