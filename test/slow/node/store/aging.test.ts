/**
 * Tests that the files and bytes which a ledger writes grow only with its new data, and not with its age. Also tests that data which the
 * ledger has synced survives a power cut.
 */

import { statSync, truncateSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import type { LedgerSnapshot } from '#audit/storage.js';
import { isTableDamage } from '#node/store/damage/rebuild.js';
import { ledgerDatabases } from '#node/store/directory-files.js';
import { engineAt } from '#node/store/engines/engine.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { mergeSmallTables } from '#node/store/ledger/table-merge.js';
import { treeOperations } from '#node/store/ledger/values.js';
import { PowerCutDisks } from '../../../support/cluster/power-cut.js';
import { until } from '../../../support/cluster/until.js';
import { powerTest, reason } from '../../../support/cluster/scene-stage.js';
import {
  addBodies,
  ageLedger,
  bundleAt,
  bytesWritten,
  usageOf,
  createFragmentedDirectory,
  SECONDS_PER_BUNDLE,
  snapshotAfter,
  treeOf,
  treeTablesOf,
  write,
} from '../../../support/node/store/aged-ledger.js';
import { asked, diskEngines, openNode, temporaryDirectory } from '../../../support/node/store/harness.js';

for (const engine of diskEngines) {
  test.serial(
    `${engine}: two hours at the usual pace add a few files, and rewrite little of 50 MB of bodies`,
    async (t) => {
      const path = temporaryDirectory();
      const node = await openNode(path, engine);
      await addBodies(node.ledger, 50);
      const seconds = 2 * 3600;
      const before = bytesWritten();
      await ageLedger(node.ledger, seconds / SECONDS_PER_BUNDLE);
      await node.close();
      const perSecond = (bytesWritten() - before) / seconds;
      t.true(perSecond < 50_000, `${perSecond} bytes a second`);
      t.true(treeTablesOf(path).length <= 5, `${treeTablesOf(path).length} tables`);
      const { logBytes } = usageOf(path);
      t.true(logBytes < 100_000, `${logBytes} bytes in LOG and MANIFEST`);
    },
  );

  test.serial(`${engine}: 170 MB of bundles end up in at most 15 tables`, async (t) => {
    const path = temporaryDirectory();
    const node = await openNode(path, engine);
    t.teardown(() => node.close());
    for (let index = 0; index < 3_072; index++) await write(node.ledger, bundleAt(index));
    await until('the merge', () => treeTablesOf(path).length <= 15);
    await write(node.ledger, { snapshot: snapshotAfter(3_072) });
    await t.notThrowsAsync(node.ledger.verifyAll());
  });

  test.serial(`${engine}: damage that the merge of new tables meets leads to a rebuild`, async (t) => {
    const path = temporaryDirectory();
    const first = await openNode(path, engine);
    for (let index = 0; index < 170; index++) await write(first.ledger, bundleAt(index));
    await until('a table of bundles', () => treeTablesOf(path).some((file) => statSync(file).size > 3e6));
    await first.close();
    const table = treeTablesOf(path).find((file) => statSync(file).size > 3e6) as string;
    writeFileSync(table, readFileSync(table).fill(0xff, 1e6, 2e6));
    const node = await openNode(path, engine);
    t.teardown(() => node.close());
    const error = await t.throwsAsync(async () => {
      for (let index = 170; index < 3_000; index++) await write(node.ledger, bundleAt(index));
      await node.ledger.verifyAll();
    });
    t.true(isTableDamage(error), error.message);
  });

  // LevelDB verifies no blocks, and drops such a value unread.
  if (engine === 'rocksdb')
    test.serial(
      `${engine}: damage in an overwritten value of the index fails a write, and never hangs it`,
      async (t) => {
        const path = temporaryDirectory();
        const [, index] = ledgerDatabases(join(path, 'ledger'));
        const tableOf = () =>
          readdirSync(index)
            .filter((name) => /\.(ldb|sst)$/.test(name))
            .map((name) => join(index, name))
            .find((file) => statSync(file).size > 5e6);
        const first = await openNode(path, engine);
        for (const bytes of [5e6, 1]) await write(first.ledger, { kept: new Uint8Array(bytes) });
        await until('a table with the old value', () => tableOf() !== undefined);
        await first.close();
        const node = await openNode(path, engine);
        t.teardown(() => node.close());
        const table = tableOf() as string;
        writeFileSync(table, readFileSync(table).fill(0xff, 0, 2e6), { flag: 'r+' });
        const error = await t.throwsAsync(async () => {
          for (let n = 0; n < 400; n++) await write(node.ledger, { kept: new Uint8Array(1e6) });
        });
        t.true(isTableDamage(error), error.message);
      },
    );

  powerTest(`${engine}: what was synced after the last snapshot survives a power cut${reason}`, async (t) => {
    const opened = PowerCutDisks.open();
    if (!('disks' in opened)) throw new Error(opened.unavailable);
    const { disks } = opened;
    t.teardown(() => disks.close());
    const volume = temporaryDirectory();
    disks.mount('ledger', volume, 256);
    const node = await openNode(join(volume, 'data'), engine);
    await ageLedger(node.ledger, 14);
    // The second write rotates the write-ahead file, whose table is still being written when the power fails.
    const body = { hash: new Uint8Array(32), salt: new Uint8Array(16), bytes: new Uint8Array(40 << 20) };
    await write(node.ledger, { bodies: [body] });
    await write(node.ledger, { lastApplied: { index: 5000, term: 2 } });
    await asked((done) => node.ledger.sync(done));
    disks.cut('ledger');
    await node.close().catch(() => undefined);
    disks.unmount('ledger');
    disks.mount('ledger', volume);

    const restarted = await openNode(join(volume, 'data'), engine);
    t.teardown(() => restarted.close());
    const { ledger } = restarted;
    t.like(await asked<LedgerSnapshot | null>((done) => ledger.loadSnapshot(done)), {
      size: 12 * 256,
      lastApplied: { index: 5000, term: 2 },
    });
    t.truthy(await asked((done) => ledger.readBundle(13, done)));
    t.truthy(await asked((done) => ledger.readCheckpoint(14 * 256, done)));
    t.truthy(await asked((done) => ledger.readBody(body.hash, done)));
  });
}

async function untilTables(path: string, most: number): Promise<void> {
  while (treeTablesOf(path).length > most) await sleep(10);
}

test.serial(
  'a table for each bundle is merged into tables of megabytes, across a restart and beside new writes',
  async (t) => {
    const path = temporaryDirectory();
    await createFragmentedDirectory(path, 310);
    t.true(treeTablesOf(path).length >= 310);
    const first = await openNode(path, 'leveldb');
    await write(first.ledger, bundleAt(310));
    await untilTables(path, 70);
    await first.close();
    const second = await openNode(path, 'leveldb');
    await untilTables(path, 15);
    await t.notThrowsAsync(second.ledger.verifyAll());
    t.truthy(await asked((done) => second.ledger.readBundle(310, done)));
    await second.close();
  },
);

test.serial('the merge leaves out the range of a damaged table, and the ledger stays writable', async (t) => {
  const path = temporaryDirectory();
  await createFragmentedDirectory(path, 300);
  const damaged = treeTablesOf(path)[20] as string;
  truncateSync(damaged, statSync(damaged).size - 1);
  const tree = await openKeyValueStore(await engineAt('leveldb', treeOf(path)));
  t.teardown(() => tree.close());
  const index = await openKeyValueStore(memoryEngine());
  const merged = mergeSmallTables({ tree, index, bundles: () => 300, exclusively: (work) => work() });
  await Promise.all([merged, untilTables(path, 265)]);
  t.true(existsSync(damaged));
  await t.notThrowsAsync(tree.batch(await treeOperations(bundleAt(300), false), true));
});
