/** Tests the off-site backup with a restic repository on a mount that forbids chown, as sshfs and NFS do. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { prepareOffsite } from '#operations/installer/offsite-setup.js';
import { directoryFor } from '../../../support/directory-for.js';
import { hasRestic } from '../../../support/node/runtime/restic.js';
import { needs } from '../../../support/needs.js';
import { FakeMachine } from '../../../support/operations/installer/machine.js';

const canMount = process.getuid?.() === 0 && spawnSync('bindfs', ['--version']).status === 0;
const withMount = hasRestic && canMount ? test : needs('root, restic and bindfs', test.skip);

withMount('a mount that forbids chown gets its repository at the first attempt', async (t) => {
  const machine = new FakeMachine(t);
  const storage = directoryFor(t);
  const mountPoint = directoryFor(t);
  execFileSync('bindfs', ['--chown-deny', storage, mountPoint]);
  t.teardown(() => void execFileSync('umount', [mountPoint]));
  const { attempt } = machine;
  machine.attempt = async (program, ...args) => {
    if (program !== 'install') return attempt(program, ...args);
    const { status, stdout, stderr } = spawnSync(
      program,
      args.map((word) => (word === 'taad' ? 'daemon' : word)),
      { encoding: 'utf8' },
    );
    t.not(status, 0);
    return { isOk: false, stdout, stderr };
  };
  await prepareOffsite(machine, `RESTIC_REPOSITORY=${mountPoint}/osaka\n`);
  t.true(existsSync(join(storage, 'osaka/config')));
});
