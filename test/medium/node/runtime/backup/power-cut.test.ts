/**
 * Tests which files a backup syncs to disk, and in which order. test/slow/node/runtime/backup/power-cut.test.ts restores after a power cut at
 * every step.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { writeFolder } from '../../../../support/node/store/unsynced-files.js';
import { grow, watch } from '../../../../support/node/runtime/backup-disk.js';
import { filesIn } from '../../../../support/node/runtime/backed-up.js';

test.serial(
  'at no moment does a durable head lack one of its files, and a finished run is durable',
  async (t) => {
    const stage = await backupStage(t);
    const erased = stage.document('to be erased');
    await grow(stage, 'first');
    await stage.backUp();
    const filesNow = () =>
      new Map(filesIn(stage.to).map((name) => [name, readFileSync(join(stage.to, name))]));
    const old = filesNow();
    erased.erase();
    await grow(stage, 'second');
    const disk = watch(t, stage.to);
    const states = await disk.statesDuring(() => stage.backUp());
    const finished = filesNow();
    for (const state of states) {
      const backup = [old, finished].find((files) =>
        files.get('head')?.equals(state.get('head') ?? Buffer.of()),
      );
      t.deepEqual(
        [...(backup?.keys() ?? ['a whole head'])].filter((name) => !state.has(name)),
        [],
      );
    }
    t.deepEqual(
      [...finished].flatMap(([name, bytes]) =>
        bytes.equals(disk.synced.get(name) ?? Buffer.of()) ? [] : name,
      ),
      [],
    );
    t.false(disk.synced.has(erased.name));
  },
);

test.serial('a run makes the files durable that a killed run has left', async (t) => {
  const stage = await backupStage(t);
  await grow(stage, 'first');
  await stage.backUp();
  const size = await grow(stage, 'second');
  const disk = watch(t, stage.to);
  const killAtDirectory = (path: string): void => {
    if (path.endsWith('tile/entries')) throw new Error('killed');
  };
  await t.throwsAsync(
    disk.statesDuring(() => stage.backUp(), killAtDirectory),
    { message: 'killed' },
  );
  await disk.statesDuring(() => stage.backUp());
  writeFolder(stage.at('after-the-cut'), disk.synced);
  t.is(await requireIntact(t, stage, stage.at('after-the-cut')), size);
});

test.serial(
  'a bundle and its tile take one sync each, and their directories one for the whole run',
  async (t) => {
    const stage = await backupStage(t);
    await grow(stage, 'first');
    await stage.backUp();
    await grow(stage, 'second');
    const synced: string[] = [];
    await watch(t, stage.to).statesDuring(
      () => stage.backUp(),
      (path) => synced.push(...(/tile\/.*/.exec(path) ?? [])),
    );
    t.deepEqual(synced, [
      'tile/entries/002.new',
      'tile/0/002.new',
      'tile/entries/003.new',
      'tile/0/003.new',
      'tile/entries',
      'tile/0',
    ]);
  },
);
