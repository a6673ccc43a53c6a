/** Tests that a large restore, which uses worker threads, gives the same ledger and handles damage in the same way as a restore without threads. */

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { preparedBundles } from '#node/runtime/backup/restore-threads.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { flipBit } from '../../../../support/node/store/bit-flips.js';

const BUNDLES = 16;

test.serial(
  'threads prepare only intact bundles, and a bundle from another place is not restored',
  async (t) => {
    const stage = await backupStage(t);
    stage.records(BUNDLES * 256, 'a record that is long enough to compress');
    stage.digest();
    await stage.commit();
    await stage.backUp();
    const second = stage.at('second');
    const inBackup = (name: string) => join(stage.to, name);
    cpSync(stage.to, second, { recursive: true });
    flipBit(inBackup('tile/entries/007'), 40);
    rmSync(inBackup('tile/0/009'));
    // These two agree with each other, so only the tile above them shows that they are wrong.
    for (const folder of ['tile/entries', 'tile/0'])
      cpSync(inBackup(`${folder}/003`), inBackup(`${folder}/013`));

    const unprepared: number[] = [];
    for await (const [index, prepared] of preparedBundles(stage.to, BUNDLES, 2))
      if (prepared === null) unprepared.push(index);
    t.deepEqual(unprepared, [7, 9]);

    const again = stage.configuration('again');
    await t.throwsAsync(stage.restore(again.file), {
      message: /no intact copy of tile\/entries\/007, tile\/0\/013, tile\/entries\/013/,
    });
    const { warned } = await stage.restore(again.file, [], stage.to, [second]);
    t.deepEqual(warned.match(/tile\/\w+\/\d+/g)?.sort(), [
      'tile/0/009',
      'tile/0/013',
      'tile/entries/007',
      'tile/entries/013',
    ]);
    t.is(await requireIntact(t, stage, again.data), stage.ledger.size);
  },
);
