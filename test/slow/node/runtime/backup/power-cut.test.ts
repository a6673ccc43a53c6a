/** A power cut at any moment of a backup leaves the previous backup whole, and the next run finds no damage. */

import { mkdirSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { PowerCutDisks } from '../../../../support/cluster/power-cut.js';
import { needs } from '../../../../support/needs.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { UnsyncedFiles, writeFolder } from '../../../../support/node/store/unsynced-files.js';

type Stage = Awaited<ReturnType<typeof backupStage>>;

/** Two more bundles, a detached body and a document. @returns the size of the log */
async function grow(stage: Stage, name: string): Promise<number> {
  stage.register(name);
  stage.document(`training of ${name}`);
  stage.records(512);
  stage.digest();
  await stage.commit();
  return stage.ledger.size;
}

function watch(t: ExecutionContext, folder: string): UnsyncedFiles {
  const disk = new UnsyncedFiles(folder);
  t.teardown(() => disk.close());
  return disk;
}

async function requireNextRunSound(t: ExecutionContext, stage: Stage, to: string): Promise<void> {
  t.notRegex((await stage.backUp({ to })).warned, /damaged/);
  t.is(await requireIntact(t, stage, to), stage.ledger.size);
}

test.serial('a power cut in a later run leaves the old backup or the new one', async (t) => {
  t.timeout(600_000);
  const stage = await backupStage(t);
  const erased = stage.document('to be erased');
  const old = await grow(stage, 'first');
  await stage.backUp();
  erased.erase();
  const size = await grow(stage, 'second');
  const disk = watch(t, stage.to);
  const copy = stage.at('after-the-cut');
  const sizes = new Set<number>();
  for (const state of await disk.statesDuring(() => stage.backUp())) {
    writeFolder(copy, state);
    sizes.add(await requireIntact(t, stage, copy));
    t.notRegex((await stage.backUp({ to: copy })).warned, /damaged/);
  }
  t.deepEqual([...sizes], [old, size]);
  writeFolder(copy, disk.synced);
  t.is(await requireIntact(t, stage, copy), size, 'a run that has ended is durable');
});

test.serial('after a power cut in the first run, the next run completes the backup', async (t) => {
  t.timeout(600_000);
  const stage = await backupStage(t);
  await grow(stage, 'first');
  mkdirSync(stage.to);
  for (const state of await watch(t, stage.to).statesDuring(() => stage.backUp())) {
    writeFolder(stage.at('after-the-cut'), state);
    await requireNextRunSound(t, stage, stage.at('after-the-cut'));
  }
});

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

const opened = PowerCutDisks.open();
const onDisk = 'disks' in opened ? test.serial : needs('loop devices', test.serial.skip);

onDisk('a backup on ext4 survives a power cut in a run, and one right after a run', async (t) => {
  if (!('disks' in opened)) return;
  const { disks } = opened;
  const stage = await backupStage(t);
  const volume = stage.at('volume');
  const to = stage.at('volume/backup');
  const cycle = (): void => {
    disks.unmount('backup');
    disks.mount('backup', volume);
  };
  try {
    disks.mount('backup', volume);
    const old = await grow(stage, 'first');
    await stage.backUp({ to });
    disks.cut('backup');
    cycle();
    t.is(await requireIntact(t, stage, to), old);

    await grow(stage, 'second');
    const cutAtNewRecords = (records: number): void => {
      if (records > old) disks.cut('backup');
    };
    await t.throwsAsync(stage.backUp({ to }, cutAtNewRecords));
    cycle();
    t.is(await requireIntact(t, stage, to), old);
    await requireNextRunSound(t, stage, to);
  } finally {
    disks.close();
  }
});
