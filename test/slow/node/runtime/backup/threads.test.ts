/** A restore that is long enough for threads gives the same ledger, and meets damage in the same way, as one without them. */

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { preparedBundles } from '#node/runtime/backup/restore-threads.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { flipBit } from '../../../../support/node/store/bit-flips.js';
import { backedUp } from '../../../../support/node/runtime/backed-up.js';

const BUNDLES = 40;

test.serial(
  'threads prepare only intact bundles, and a bundle from another place is not restored',
  async (t) => {
    t.timeout(300_000);
    const stage = await backupStage(t);
    stage.records(BUNDLES * 256, 'a record that is long enough to compress');
    stage.digest();
    await stage.commit();
    await stage.backUp();
    const second = stage.at('second');
    const inBackup = (name: string) => join(stage.to, name);
    cpSync(stage.to, second, { recursive: true });
    flipBit(inBackup('tile/entries/007'), 40);
    rmSync(inBackup('tile/0/019'));
    // These two agree with each other, so only the tile above them shows that they are wrong.
    for (const folder of ['tile/entries', 'tile/0'])
      cpSync(inBackup(`${folder}/003`), inBackup(`${folder}/030`));

    const unprepared: number[] = [];
    for await (const [index, prepared] of preparedBundles(stage.to, BUNDLES, 3))
      if (prepared === null) unprepared.push(index);
    t.deepEqual(unprepared, [7, 19]);

    const again = stage.configuration('again');
    await t.throwsAsync(stage.restore(again.file), {
      message: /no intact copy of tile\/entries\/007, tile\/0\/030, tile\/entries\/030/,
    });
    const { warned } = await stage.restore(again.file, [], stage.to, [second]);
    t.deepEqual(warned.match(/tile\/\w+\/\d+/g)?.sort(), [
      'tile/0/019',
      'tile/0/030',
      'tile/entries/007',
      'tile/entries/030',
    ]);
    t.is(await requireIntact(t, stage, again.data), stage.ledger.size);
  },
);

test.serial('a restore recomputes a higher tile, also above a damaged one', async (t) => {
  t.timeout(300_000);
  const stage = await backedUp(t, 256 * 256);
  for (const name of ['tile/1/000', 'tile/0/007']) flipBit(join(stage.to, name), 40);
  const again = stage.configuration('again');
  const { warned } = await stage.restore(again.file);
  t.regex(warned, /^\S+tile\/1\/000 .* recomputed\n\S+tile\/0\/007 .* recomputed$/);
  t.is(await requireIntact(t, stage, again.data), stage.ledger.size);
});
