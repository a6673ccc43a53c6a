/** Tests that a power cut at any moment of a backup leaves the previous backup whole, and that the next run finds no damage. */

import { mkdirSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { PowerCutDisks } from '../../../../support/cluster/power-cut.js';
import { needs } from '../../../../support/needs.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { writeFolder } from '../../../../support/node/store/unsynced-files.js';
import { grow, watch, type Stage } from '../../../../support/node/runtime/backup-disk.js';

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
