/** Tests those cases of `taad backup` that wait, start the program or mount a volume. test/medium/node/runtime/backup has the others. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import { tilesWith } from '#audit/tiles.js';
import { readLogKey } from '#operations/operator/recovery-file.js';
import { askCurrentSize } from '#node/runtime/backup/current-size.js';
import { temporaryDirectory } from '../../../../support/node/store/harness.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { backedUp, backedUpWithKeys, filesIn, spoil } from '../../../../support/node/runtime/backed-up.js';

test.serial('tiles of higher levels become full with every 256th bundle', (t) => {
  const named = (bundle: number): string[] =>
    tilesWith(bundle).map(({ level, index }) => `${level}/${index}`);
  t.deepEqual([0, 254, 511, 65_535].map(named), [
    ['0/0'],
    ['0/254'],
    ['0/511', '1/1'],
    ['0/65535', '1/255', '2/0'],
  ]);
});

test.serial('a backup of a stopped node is made, and warns that it may lack orders', async (t) => {
  const stage = await backedUp(t);
  const published = stage.ledger.size;
  stage.records(7);
  await stage.commit(false);
  t.regex(
    (await stage.backUp({ askCurrentSize })).warned,
    /^tokyo cannot prove that it is current, .*is it stopped/m,
  );
  t.is(await requireIntact(t, stage), published);
});

test.serial('the passphrase for the copies of keys may come from a pipe', async (t) => {
  // At version 5 the program does not wait for the node to record the backup.
  const stage = await backupStage(t, { version: 5 });
  await stage.commit();
  writeFileSync(stage.at('safe.pass'), 'a long sentence\n', { mode: 0o600 });
  const program = [process.execPath, join(import.meta.dirname, '../../../../../cmd/taad.js')];
  const args = [
    'backup',
    '--config',
    stage.configFile,
    '--to',
    stage.to,
    '--keys-passphrase-file',
    '/dev/stdin',
  ];
  const { status, stderr } = spawnSync('sh', [
    '-c',
    'cat "$0" | "$@"',
    stage.at('safe.pass'),
    ...program,
    ...args,
  ]);
  t.is(status, 0, String(stderr));
  t.notThrows(() => readLogKey(join(stage.to, 'keys/tokyo'), stage.at('safe.pass')));
});

test.serial(
  'one flipped byte in any file of a backup, keys included, is named by the next run',
  async (t) => {
    const stage = await backedUpWithKeys(t);
    cpSync(stage.copies, join(stage.to, 'keys/osaka'), { recursive: true });
    const files = filesIn(stage.to).filter((name) => !/^keys\/osaka\/(?!log\.key)/.test(name));
    t.true(files.includes('keys/tokyo/log.key') && files.includes('genesis'));
    for (const name of files) {
      const sound = readFileSync(join(stage.to, name));
      spoil(join(stage.to, name));
      const told = await stage.backUp().then(({ warned }) => warned, String);
      t.true(told.includes(name.replace(/.*(?=SHA256SUMS)/, '')), `${name}: ${told}`);
      t.notRegex(told, /another genesis/);
      writeFileSync(join(stage.to, name), sound);
    }
    t.regex((await stage.backUp()).said, /all of it was read back, and verified/);
  },
);

test.serial(
  'killed again and again, a run leaves the last backup whole, and the next one goes on',
  async (t) => {
    const stage = await backedUp(t);
    const before = stage.ledger.size;
    stage.records(40 * 256);
    await stage.commit();
    const program = join(import.meta.dirname, '../../../../../cmd/taad.js');
    for (const bundle of ['005', '020', '035']) {
      const run = spawn(process.execPath, [
        program,
        'backup',
        '--config',
        stage.configFile,
        '--to',
        stage.to,
      ]);
      const ended = once(run, 'exit');
      while (run.exitCode === null && !existsSync(join(stage.to, 'tile/entries', bundle))) await sleep(2);
      run.kill('SIGKILL');
      await ended;
      t.true([before, stage.ledger.size].includes(await requireIntact(t, stage)));
    }
    await stage.backUp();
    t.is(await requireIntact(t, stage), stage.ledger.size);
    t.deepEqual(
      filesIn(stage.to).filter((name) => /\.(new|next)$/.test(name)),
      [],
    );
  },
);

const mountSmall = (path: string): boolean =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', path]).status === 0;
const probe = temporaryDirectory();
const onVolume =
  mountSmall(probe) && spawnSync('umount', [probe]).status === 0 ? test.serial : test.serial.skip;

onVolume('a volume that fills: the last backup stays whole, and with room the run goes on', async (t) => {
  const stage = await backedUp(t);
  const volume = stage.at('volume');
  mkdirSync(volume);
  t.true(mountSmall(volume));
  t.teardown(() => void spawnSync('umount', ['-l', volume]));
  const to = join(volume, 'taa');
  cpSync(stage.to, to, { recursive: true });
  const before = stage.ledger.size;
  stage.records(5_000, 'x'.repeat(200));
  await stage.commit();
  for (let again = 0; again < 2; again++)
    await t.throwsAsync(stage.backUp({ to }), { code: 'BACKUP_NO_ROOM' });
  t.is(await requireIntact(t, stage, to), before);
  spawnSync('mount', ['-o', 'remount,size=20m', volume]);
  t.notRegex((await stage.backUp({ to })).warned, /on the volume of the node/);
  t.is(await requireIntact(t, stage, to), stage.ledger.size);
});
