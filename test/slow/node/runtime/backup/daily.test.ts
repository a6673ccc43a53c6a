/** What the daily run of a backup or an export reads of a long log, and what it still finds. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { entriesPath, TILE_WIDTH } from '#audit/tiles.js';
import { exportArchive, type ExportSource } from '#operations/auditor/archive/export.js';
import { readStateFile } from '#operations/auditor/state/file.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { restoreAndVerify } from '#operations/procedures/drills/restore.js';
import { openVerifiedBackup } from '#node/runtime/backup/restore.js';
import { Recheck, SMALL_LOG } from '#node/store/backup/recheck.js';
import { promisifyCall } from '#node/store/index.js';
import { bodyKey } from '#node/store/ledger/values.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { ArchivedLog, filesIn, verified } from '../../../../support/archive/archived-log.js';
import { eventfulLog } from '../../../../support/archive/eventful-log.js';
import { releasedProgram, RELEASES } from '../../../../support/cluster/builds/released-program.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { bytesReadBy, usageOf } from '../../../../support/node/store/bytes-read.js';

const BUNDLES = 90;
const NO_WRITES = { bundles: [], tiles: [], bodies: [], checkpoints: [] };
const onDay = (day: number) => ({ nowMs: (20_000 + day) * 86_400_000 });

function flipBit(file: string): void {
  const bytes = readFileSync(file);
  bytes.writeUInt8(bytes.readUInt8(bytes.length >> 1) ^ 1, bytes.length >> 1);
  writeFileSync(file, bytes);
}

test.serial('each file is rechecked once in 30 days, and at most a twentieth on one day', (t) => {
  const directory = directoryFor(t);
  writeFileSync(join(directory, 'file'), 'contents');
  const all = Array.from({ length: 1_000 }, (_, index) => index);
  const due = (from: number, to: number): readonly number[] => {
    const recheck = new Recheck(directory, { timeMs: onDay(from).nowMs, size: 0 }, onDay(to).nowMs);
    return all.filter((index) => !recheck.skips('file', index));
  };
  const irregular = [due(3, 3.1), due(3.1, 10), due(10, 32.5), due(32.5, 33)];
  t.deepEqual(
    irregular.flat().sort((a, b) => a - b),
    all,
  );
  // The timer may leave 27 hours between two runs.
  for (let day = 0; day < 30; day++) t.true(due(day, day + 27 / 24).length <= 50);
  t.deepEqual(due(5, 4), all, 'a clock that was set back');
});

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
    for (const file of damaged) flipBit(join(stage.to, file));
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
    flipBit(join(stage.to, 'checked'));
    t.regex((await stage.backUp(onDay(31))).said, /all of it was read back/);
  },
);

test.serial(
  'a backup reports damage of the node, keeps its own sound copy, and still saves what is new',
  async (t) => {
    const stage = await longBackup(t, 600);
    const write = (writes: object): Promise<void> =>
      promisifyCall((done) => stage.node.ledger.write({ ...NO_WRITES, ...writes }, done));
    await write({ erased: stage.cluster.steps.flatMap(({ bodies }) => bodies.map(({ hash }) => hash)) });
    t.regex((await stage.backUp()).warned, /tokyo lacks 2 detached bodies/);
    const damages = [
      [{ bundles: [{ index: 1, leaves: stage.cluster.leaves.slice(0, TILE_WIDTH) }] }, /tile\/entries\/001/],
      [{ tiles: [{ level: 0, index: 0, hashes: new Uint8Array(32 * TILE_WIDTH) }] }, /tile\/0\/000/],
    ] as const;
    for (const [writes, message] of damages) {
      await write(writes);
      stage.records(300);
      await stage.commit();
      await t.throwsAsync(stage.backUp(), { code: 'BACKUP_NODE_DAMAGED', message });
      t.is(await requireIntact(t, stage), stage.ledger.size);
    }
    flipBit(join(stage.to, entriesPath(1)));
    await t.throwsAsync(stage.backUp(), { code: 'LEDGER_VALUE_DAMAGED' });
  },
);

test.serial('a daily backup copies new bodies, and reads old ones only in their turn', async (t) => {
  const stage = await longBackup(t, SMALL_LOG);
  const damageBodies = (): Promise<void> =>
    stage.node.ledger.databases.index.batch(
      stage.cluster.steps
        .flatMap(({ bodies }) => bodies)
        .map(({ hash }) => ({ type: 'put', key: bodyKey(hash), value: Buffer.from('damaged') })),
      false,
    );
  // After a digest, only the ledger supplies the bodies.
  const register = async (name: string): Promise<void> => {
    stage.register(name);
    await stage.commit();
    stage.digest();
    await stage.commit();
  };
  await damageBodies();
  await register('second');
  t.notRegex((await stage.backUp(onDay(0))).warned, /detached bodies/);
  t.is(filesIn(join(stage.to, 'bodies')).length, 4);
  const month = [await stage.backUp(onDay(15)), await stage.backUp(onDay(30))];
  t.regex(month.map(({ warned }) => warned).join(), /tokyo lacks \d detached bodies/);
  t.is(await requireIntact(t, stage), stage.ledger.size);
  await register('third');
  await damageBodies();
  await t.throwsAsync(stage.backUp(onDay(30)), { message: /the body \w+ is missing or damaged/ });
});

test.serial('a backup with the shortened names of a disc is restored', async (t) => {
  const stage = await longBackup(t, 1);
  for (const file of filesIn(stage.to))
    renameSync(join(stage.to, file), join(stage.to, file.replace(/(?<=\w{64})\.\w+$/, '')));
  const { file, data } = stage.configuration('again');
  await stage.restore(file);
  await requireIntact(t, stage, data);
});

test.serial('a restore drill skips the rules that it has verified, but no byte', async (t) => {
  const stage = await longBackup(t, 600);
  const trusted = verifyGenesis(stage.files.genesis, nodeVerifier);
  const drill = async (from = stage.to): Promise<string> => {
    const { backup, state } = await openVerifiedBackup(from, stage.files.genesis, trusted.genesis);
    const notes: string[] = [];
    await restoreAndVerify(
      { note: (line) => notes.push(line) },
      backup,
      state,
      trusted,
      readStateFile(stage.at('state'), trusted.hash),
    );
    return notes.join('\n');
  };
  t.regex(await drill(), /nothing was skipped/);
  await stage.backUp({ to: stage.at('older') });
  const { size } = stage.ledger;
  stage.records(10);
  await stage.commit();
  await stage.backUp();
  t.regex(
    await drill(),
    new RegExp(`intact: ${size + 10} records.*\n.*rules of the first ${size} were verified earlier`),
  );
  t.regex(await drill(stage.at('older')), /state file is not used[^]*intact/);
  flipBit(join(stage.to, 'tile/0/001'));
  await t.throwsAsync(drill(), { message: /has lost tile\/0\/001/ }, 'also what a restore would recompute');
  flipBit(join(stage.to, entriesPath(0)));
  await t.throwsAsync(drill(), { code: 'BACKUP_DAMAGED' });
});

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
    flipBit(join(path, file));
    t.like(await exportAfter(0), { skippedRecords: SMALL_LOG });
    t.deepEqual([...(await exportAfter(15)).repaired, ...(await exportAfter(15)).repaired], [file]);
  }
  t.is(readFileSync(join(path, 'SHA256SUMS'), 'utf8'), checksums);
  t.like(await verified(path, '--files-only'), { code: 0 });
});

test.serial('this release and the earlier ones extend the same backup in turn', async (t) => {
  t.timeout(600_000);
  // At version 5 no program waits for the node to record the backup.
  const stage = await backupStage(t, { version: 5 });
  stage.register('tsa');
  stage.records(SMALL_LOG);
  // The newest comes first, because it notes the real date, after which the next run reads everything.
  for (const [day, release] of [RELEASES[8], RELEASES[6], RELEASES[7]].entries()) {
    await stage.commit();
    const { taad } = await releasedProgram(release);
    execFileSync(process.execPath, [taad, 'backup', '--config', stage.configFile, '--to', stage.to], {
      stdio: 'pipe',
    });
    stage.records(300);
    await stage.commit();
    t.regex(
      (await stage.backUp(onDay(day))).said,
      day === 0 ? /all of it was read/ : /within the last 30 days/,
    );
    t.is(await requireIntact(t, stage), stage.ledger.size);
    stage.records(300);
  }
});
