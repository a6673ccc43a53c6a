/** Tests that a daily backup or export reads only a small part of a long log, and still finds missing and damaged files. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { entriesPath, TILE_WIDTH } from '#audit/tiles.js';
import { exportArchive, type ExportSource } from '#operations/auditor/archive/export.js';
import { hexOf } from '#base/bytes.js';
import { SMALL_LOG } from '#node/store/backup/recheck.js';
import { ArchivedLog, filesIn, verified } from '../../../../support/archive/archived-log.js';
import { eventfulLog } from '../../../../support/archive/eventful-log.js';
import { releasedProgram, RELEASES } from '../../../../support/cluster/builds/released-program.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { bytesReadBy, usageOf } from '../../../../support/node/store/bytes-read.js';
import { onDay, spoil } from '../../../../support/node/runtime/backed-up.js';

const BUNDLES = 90;

async function longBackup(t: ExecutionContext, records: number, detail = '') {
  t.timeout(240_000);
  const stage = await backupStage(t);
  stage.register('tsa');
  const plan = stage.document('the plan');
  stage.records(records, detail);
  await stage.commit();
  stage.digest();
  await stage.commit();
  await stage.backUp(onDay(0));
  return { ...stage, plan };
}

test.serial(
  'a daily backup reads a twentieth of the old files at most, and mends all within a month',
  async (t) => {
    const stage = await longBackup(t, BUNDLES * TILE_WIDTH, 'x'.repeat(200));
    const { bytes } = usageOf(join(stage.to, 'tile'));
    // Every run reads the state and the end of the node's log, so runs are compared with each other.
    const idle = await bytesReadBy(() => stage.backUp(onDay(0)));
    const daily = await bytesReadBy(() => stage.backUp(onDay(1)));
    const full = await bytesReadBy(() => stage.backUp({ ...onDay(1), full: true }));
    t.true(
      daily - idle <= bytes / 20 && full - daily >= bytes * 0.95,
      `${idle}, ${daily}, ${full} of ${bytes}`,
    );

    const damaged = [
      entriesPath(7),
      'tile/0/050',
      'checkpoints/00000001',
      `bodies/${filesIn(join(stage.to, 'bodies'))[0]}`,
    ];
    for (const file of damaged) spoil(join(stage.to, file));
    rmSync(join(stage.to, entriesPath(20)));
    writeFileSync(join(stage.to, entriesPath(21)), '');
    stage.plan.erase();
    stage.records(300);
    await stage.commit();
    const { said, warned } = await stage.backUp(onDay(1));
    t.regex(said, /1 erased ones removed; .* the other 22528 were checked within the last 30 days/);
    t.regex(warned, /^2 files .*tile\/entries\/020, tile\/entries\/021.*--full/);
    for (const day of [16, 31]) await stage.backUp(onDay(day));
    t.is(await requireIntact(t, stage), stage.ledger.size);
    spoil(join(stage.to, 'checked'));
    t.regex((await stage.backUp(onDay(31))).said, /all of it was read back/);
  },
);

test.serial('a daily export reads what is new and a twentieth of the rest at most, and erases', async (t) => {
  t.timeout(240_000);
  const log = new ArchivedLog().audit(1);
  const former = hexOf(log.nameSubscriber('the former name'));
  const path = await log.exported(t);
  const enclosures = usageOf(path).bytes;
  await exportArchive(path, await log.growTo(BUNDLES * TILE_WIDTH + 9, 1_000).source(), onDay(0));
  const { bytes } = usageOf(path);
  log.nameSubscriber('the new name');
  log.tsa.order({ command: 'eraseSubscriber', subscriber: 's-1', reason: 'on request' });
  const source = await log.growTo((BUNDLES + 1) * TILE_WIDTH + 5).source();
  const asked: number[] = [];
  const counting: ExportSource = {
    ...source,
    page: (start, count) => (asked.push(start), source.page(start, count)),
    inclusionProof: (leaf, size) => (asked.push(leaf), source.inclusionProof(leaf, size)),
  };
  const read = await bytesReadBy(() => exportArchive(path, counting, onDay(1)));
  t.true(read <= 2 * enclosures + bytes / 20, `${read} of ${bytes}`);
  t.is(Math.min(...asked), BUNDLES * TILE_WIDTH);
  t.false([...filesIn(path), readFileSync(join(path, 'body-names'), 'utf8')].join().includes(former));
  t.like(await exportArchive(path, source, { ...onDay(1), full: true }), {
    skippedRecords: 0,
    written: { files: 1 },
  });
  t.like(await verified(path, '--files-only'), { code: 0 });

  // The root does not show a change in the part of the last bundle that the previous export has hashed.
  const page: ExportSource['page'] = async (start, count) =>
    (await source.page(start, count)).with(0, Uint8Array.of(0));
  await t.throwsAsync(exportArchive(path, { ...source, page }, onDay(1)), { code: 'PROOF_INVALID' });
});

test.serial('exports repair a missing file at once, and a damaged one within a month', async (t) => {
  t.timeout(240_000);
  const log = await eventfulLog();
  const path = await log.exported(t);
  const source = await log.growTo(SMALL_LOG + 1).source();
  let day = 0;
  const exportAfter = (days: number) => exportArchive(path, source, onDay((day += days)));
  await exportAfter(0);
  const checksums = readFileSync(join(path, 'SHA256SUMS'), 'utf8');
  for (const kind of ['tile/entries/005', 'tile/0/017', 'anchors/', 'bodies/']) {
    const file = filesIn(path).find((name) => name.startsWith(kind)) ?? '';
    rmSync(join(path, file));
    await exportAfter(0);
    t.true(existsSync(join(path, file)), file);
    spoil(join(path, file));
    t.like(await exportAfter(0), { skippedRecords: SMALL_LOG });
    t.deepEqual([...(await exportAfter(15)).repaired, ...(await exportAfter(15)).repaired], [file]);
  }
  t.is(readFileSync(join(path, 'SHA256SUMS'), 'utf8'), checksums);
  t.like(await verified(path, '--files-only'), { code: 0 });
});

for (const release of [RELEASES[6], RELEASES[7], RELEASES[8]])
  test.serial(`a backup that the release ${release} has made is extended`, async (t) => {
    t.timeout(600_000);
    // At version 5 no program waits for the node to record the backup.
    const stage = await backupStage(t, { version: 5 });
    stage.register('tsa');
    stage.records(SMALL_LOG);
    await stage.commit();
    const { taad } = await releasedProgram(release);
    execFileSync(process.execPath, [taad, 'backup', '--config', stage.configFile, '--to', stage.to], {
      stdio: 'pipe',
    });
    stage.records(300);
    await stage.commit();
    t.regex((await stage.backUp(onDay(0))).said, /all of it was read/);
    t.is(await requireIntact(t, stage), stage.ledger.size);
  });
