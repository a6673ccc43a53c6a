/** An export that is killed, or that fills its volume, never looks complete, and continues. The small volume is a tmpfs, which needs root. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { findPackageRoot } from '../../../../src/files/package-root.js';
import { ArchivedLog, filesIn, genesisBeside, verified } from '../../../support/archive/archived-log.js';
import { isOneSentence, taactl } from '../../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-archive-volume-'));
const volume = join(directory, 'volume');
mkdirSync(volume);
const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'tmpfs', volume], { encoding: 'utf8' });
const withVolume = mounted.status === 0 ? test.serial : test.serial.skip;

test.after.always(() => {
  if (mounted.status === 0) spawnSync('umount', ['-l', volume]);
  rmSync(directory, { recursive: true, force: true });
});

const largeLog = (): ArchivedLog => new ArchivedLog().audit(1).growTo(10_000, 200);

test.serial('an export that is killed continues', async (t) => {
  t.timeout(240_000);
  const source = await largeLog().exported(t);
  const path = join(source, '..', 'copy');
  const args = ['archive', 'export', path, '--data-dir', source];
  for (const file of ['UNFINISHED', 'tile/entries/002']) {
    const child = spawn(process.execPath, [join(findPackageRoot(), 'dist/cmd/taactl.js'), ...args]);
    const ended = once(child, 'exit');
    while (!existsSync(join(path, file)) && child.exitCode === null) await delay(1);
    child.kill('SIGKILL');
    await ended;
    // On a busy machine the export may have finished first.
    const { code } = await verified(path, '--files-only');
    t.is(code, existsSync(join(path, 'UNFINISHED')) ? 6 : 0);
    t.true(code === 6 || existsSync(join(path, 'checkpoint')));
  }
  t.like(await taactl(args), { code: 0 });
  t.like(await verified(path, '--files-only'), { code: 0 });
  t.deepEqual(filesIn(path), filesIn(source));
});

withVolume(
  `an export that fills its volume says so, and continues${mounted.status === 0 ? '' : ' (no small volume)'}`,
  async (t) => {
    t.timeout(240_000);
    const source = await largeLog().exported(t);
    const [path, ballast] = [join(volume, 'archive'), join(volume, 'ballast')];
    copyFileSync(genesisBeside(source), genesisBeside(path));
    const args = ['archive', 'export', path, '--data-dir', source];
    for (const free of [0, 100_000, 1_000_000]) {
      const { bavail, bsize } = statfsSync(volume);
      writeFileSync(ballast, new Uint8Array(bavail * bsize - free));
      const { code, err } = await taactl(args);
      t.is(code, 1);
      t.true(isOneSentence(err) && err.includes('ARCHIVE_NO_ROOM'), err);
      t.false(existsSync(join(path, 'checkpoint')));
      if (free > 0) t.like(await verified(path), { code: 6, findings: [{ code: 'exportUnfinished' }] });
      rmSync(ballast);
    }
    const { filesWritten } = (await taactl([...args, '-o', 'json'])).json();
    t.true(Number(filesWritten) < filesIn(source).length - 20, 'what was written stays');
    t.like(await verified(path, '--files-only'), { code: 0 });
    t.deepEqual(filesIn(path), filesIn(source));
  },
);
