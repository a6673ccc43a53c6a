/** Tests that an archive export that is killed or fills its volume never looks complete, and can resume. The volume is a tmpfs, which needs root. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { exportArchive } from '#operations/auditor/archive/export.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { encodePem } from '#platform/pki/pem.js';
import { ArchivedLog, filesIn, genesisBeside, verified } from '../../../../support/archive/archived-log.js';
import { isOneSentence, taactl } from '../../../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-archive-volume-'));
const volume = join(directory, 'volume');
mkdirSync(volume);
const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'tmpfs', volume], { encoding: 'utf8' });
const withVolume = mounted.status === 0 ? test.serial : test.serial.skip;

test.after.always(() => {
  if (mounted.status === 0) spawnSync('umount', ['-l', volume]);
  rmSync(directory, { recursive: true, force: true });
});

const largeLog = (): ArchivedLog => new ArchivedLog().audit(1).growTo(3_000, 800);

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
    const path = join(volume, 'archive');
    const ballast = join(volume, 'ballast');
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

withVolume(
  `a renewal that fills the volume leaves the archive intact${mounted.status === 0 ? '' : ' (no small volume)'}`,
  async (t) => {
    t.timeout(240_000);
    const log = new ArchivedLog().audit(1);
    const path = join(volume, 'renewed');
    const ballast = join(volume, 'ballast');
    const roots = join(directory, 'roots.pem');
    const service = await startTimeStampServer();
    t.teardown(() => service.close());
    writeFileSync(roots, encodePem('CERTIFICATE', service.unit.root));
    writeFileSync(genesisBeside(path), log.genesisFile);
    await exportArchive(path, await log.source());
    // One block more each time, so that each of its writes fails once.
    for (let blocks = 0, code = 1; code !== 0; blocks++) {
      const { bavail, bsize } = statfsSync(volume);
      writeFileSync(ballast, new Uint8Array((bavail - blocks) * bsize));
      const ran = await taactl(['archive', 'renew', path, '--tsa', service.url, '--tsa-roots', roots]);
      rmSync(ballast);
      ({ code } = ran);
      if (code !== 0 && !ran.err.includes('ARCHIVE_NO_ROOM')) throw new Error(ran.err);
      const found = await verified(path, '--files-only', '--tsa-roots', roots);
      t.like(found, {
        code: 0,
        ...(code === 0 ? { evidenceRecords: [{ timeStamps: [{ hash: 'sha512' }] }] } : { nextRenewal: null }),
      });
    }
  },
);

const withFuse =
  mounted.status === 0 && existsSync('/dev/fuse') && spawnSync('bindfs', ['--version']).status === 0;

(withFuse ? test.serial : test.serial.skip)(
  `an export onto a FUSE volume finishes${withFuse ? '' : ' (no FUSE; Debian: apt install bindfs)'}`,
  async (t) => {
    const below = join(directory, 'below');
    const mount = join(directory, 'fuse');
    for (const path of [below, mount]) mkdirSync(path);
    t.is(spawnSync('bindfs', [below, mount]).status, 0);
    t.teardown(() => void spawnSync('umount', ['-l', mount]));
    const source = await new ArchivedLog().audit(1).exported(t);
    t.like(await taactl(['archive', 'export', mount, '--data-dir', source]), { code: 0 });
    t.deepEqual(filesIn(mount), filesIn(source));
  },
);
