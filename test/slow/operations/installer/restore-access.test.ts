/** Tests, with the real restic, which off-site repository the guides' `restore latest` reads after `taad unpack-safe`. */

import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import type { OffsiteAccess } from '#operations/installer/safe/format.js';
import { installRestoreAccess, READ_ANY_OWNER } from '#operations/installer/safe/restore-access.js';
import { block } from '../../../sites/support/guides.js';
import { hasRestic } from '../../../support/node/runtime/restic.js';
import { needs } from '../../../support/needs.js';
import { FakeMachine, put, textAt } from '../../../support/operations/installer/machine.js';

const withRestic = hasRestic ? test.serial : needs('restic', test.skip);

function stage(t: ExecutionContext) {
  t.timeout(300_000);
  const machine = new FakeMachine(t);
  const at = (name: string): string => join(machine.root, name);
  const restic = (name: string, ...args: readonly string[]): string =>
    execFileSync('restic', ['--no-cache', '--quiet', '--repo', at(name), ...args], {
      env: { PATH: process.env['PATH'], RESTIC_PASSWORD: 'old' },
      encoding: 'utf8',
    });
  restic('empty', 'init');
  cpSync(at('empty'), at('old'), { recursive: true });
  const backUp = (time: string): string => restic('old', 'backup', '--time', time, put(at('head'), time));
  const access = (name: string): OffsiteAccess => ({
    environment: `RESTIC_REPOSITORY=${at(name)}\nRESTIC_PASSWORD=old\n`,
    files: new Map(),
    ssh: new Map(),
  });
  /** @returns the output */
  const install = async (...accesses: readonly OffsiteAccess[]): Promise<string> => {
    machine.output = '';
    await installRestoreAccess(machine, 'osaka', accesses);
    return machine.output;
  };
  return { paths: machine.paths, at, restic, backUp, access, install };
}

withRestic('an empty repository is passed over, and one that cannot be read is not', async (t) => {
  const { paths, backUp, access, install } = stage(t);
  backUp('2020-03-01 03:00:00');
  const output = await install(access('empty'), access('old'));
  t.regex(output, /its latest snapshot is \w{8} of 2020-03-01T03:00:00/);
  t.notRegex(output, /warning/);
  t.is(textAt(paths.restore), access('old').environment);
  t.is(textAt(`${paths.restore}.1`), access('empty').environment);

  t.regex(await install(access('unmounted'), access('old')), /warning: .* cannot be read \(Fatal: .*mount/);
  t.is(textAt(paths.restore), access('unmounted').environment);
  const stale = { ...access('old'), environment: access('old').environment.replace('=old', '=older') };
  t.regex(await install(stale, access('empty')), /warning: .* the password has changed/);
  t.regex(await install(access('empty')), /warning: .* is empty; take the backup of another site/);
});

withRestic('a snapshot that is dated in the future is named, with the newest one of the past', async (t) => {
  const { restic, backUp, access, install } = stage(t);
  for (const time of ['2020-03-01 03:00:00', '2220-03-02 03:00:00', '2020-03-03 03:00:00']) backUp(time);
  const snapshots = JSON.parse(restic('old', 'snapshots', '--json')) as { time: string; short_id: string }[];
  const id = snapshots.find(({ time }) => time.startsWith('2020-03-03'))?.short_id ?? 'none';
  t.regex(
    await install(access('old')),
    new RegExp(`of 2220-03-02.*\nwarning: .* in the future.* fetch ${id} `),
  );
});

withRestic('each repository keeps its own password, although both had it in the same file', async (t) => {
  const { paths, at, restic, backUp, install } = stage(t);
  backUp('2020-03-01 03:00:00');
  restic('empty', 'key', 'passwd', '--new-password-file', put(at('new.pass'), 'new'));
  const access = (name: string, password: string): OffsiteAccess => ({
    environment: `RESTIC_REPOSITORY=${at(name)}\nRESTIC_PASSWORD_FILE=${at('etc/restic')}\n`,
    files: new Map([[at('etc/restic'), bytesOf(password)]]),
    ssh: new Map(),
  });
  t.notRegex(await install(access('empty', 'new'), access('old', 'old')), /warning/);
  t.true(textAt(paths.restore).includes(at('old')));
});

test('the guides fetch a backup with the right with which unpack-safe has tried its repository', (t) => {
  for (const guide of ['backup.md', 'recovery.md'])
    t.true(block(guide, 'restore latest').includes(`-p ${READ_ANY_OWNER} `), guide);
});
