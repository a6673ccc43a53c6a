/** The copy of a damaged ledger: what it saves, what it refuses, and what a crash leaves. */

import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { unopenableDatabase } from '#node/store/damage/opening.js';
import { isSalvaged, isTableDamage, requestRebuild } from '#node/store/damage/rebuild.js';
import { engineAt } from '#node/store/engines/engine.js';
import { ALL_KEYS, withStore } from '#node/store/engines/kv.js';
import { bundleKey, putSealed } from '#node/store/ledger/values.js';
import { flipBit, flipInTable } from '../../../../support/node/store/bit-flips.js';
import { stoppedNode, storedBundles } from '../../../../support/node/store/stopped-node.js';
import { diskEngines } from '../../../../support/node/store/harness.js';

for (const engine of diskEngines) {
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
