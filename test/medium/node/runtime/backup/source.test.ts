/** Tests that a backup retries reading the node's data while a retry may help, and ends if the missing data never appears. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { readLastRuns } from '#node/runtime/backup/last-runs.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { skipPauses } from '../../../../support/skipped-pauses.js';
import { slowDisk } from '../../../../support/slow-disk.js';

const FIVE_SECONDS = [1_000, 1_000, 1_000, 1_000, 1_000];

test.serial(
  'a backup of a node that lacks a document for good ends, and its failure survives a power cut',
  async (t) => {
    const stage = await backupStage(t);
    rmSync(join(stage.data, stage.document('training').name));
    await stage.commit();
    const pauses = skipPauses(t);
    const disk = slowDisk(t, stage.data);
    await t.throwsAsync(stage.backUp(), { code: 'BACKUP_INCOMPLETE' });
    t.deepEqual(pauses, FIVE_SECONDS);
    t.not((await readLastRuns(disk.afterPowerCut(), 'local')).failure, null);
  },
);

test.serial('a backup waits for the record that has erased a missing document', async (t) => {
  const stage = await backupStage(t);
  const document = stage.document('training');
  await stage.commit();
  document.erase();
  const pauses = skipPauses(t, () => stage.commit());
  await stage.backUp();
  t.is(pauses.length, 1);
  t.is(await requireIntact(t, stage), stage.ledger.size);
});

test.serial(
  'a backup of a node that never stores its newest checkpoint ends with the older one',
  async (t) => {
    const stage = await backupStage(t);
    stage.records(3);
    await stage.commit();
    const pauses = skipPauses(t);
    const { warned } = await stage.backUp({ askCurrentSize: () => Promise.resolve(stage.ledger.size + 1) });
    t.deepEqual(pauses, FIVE_SECONDS);
    t.regex(warned, /cannot prove that it is current/);
    t.is(await requireIntact(t, stage), stage.ledger.size);
  },
);

test.serial('a backup of a node that never publishes ends with a refusal', async (t) => {
  const stage = await backupStage(t);
  await stage.commit(false);
  const pauses = skipPauses(t);
  await t.throwsAsync(stage.backUp(), { code: 'BACKUP_NOT_YET' });
  t.deepEqual(pauses, FIVE_SECONDS);
});

test.serial('a backup ends although its node never puts the backup on record', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  const pauses = skipPauses(t);
  const { said } = await stage.backUp({ recordTimeoutMs: 10_000 });
  t.true(pauses.length <= 100);
  t.regex(said, /on record when it runs/);
});
