/** Tests the step of `taad up` that sets up the off-site backup, with the real restic. */

import { execFile, execFileSync } from 'node:child_process';
import { existsSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv, promisify } from 'node:util';
import anyTest from 'ava';
import { prepareOffsite } from '#operations/installer/offsite-setup.js';
import { hasRestic, resticRepository, WITHOUT_RESTIC } from '../../../support/node/runtime/restic.js';
import { serveRepository } from '../../../support/node/runtime/restic-server.js';
import { FakeMachine, put, textAt } from '../../../support/operations/installer/machine.js';

const test = hasRestic ? anyTest.serial : anyTest.serial.skip;

test(`the password of a new repository survives every interruption${WITHOUT_RESTIC}`, async (t) => {
  const machine = new FakeMachine(t);
  const given = `RESTIC_REPOSITORY=${(await serveRepository(join(machine.root, 'repository'))).address}\n`;
  // Each call of restic takes five programs.
  for (let programs = 1; !existsSync(machine.paths.offsite); programs += programs < 15 ? 1 : 5) {
    machine.programsLeft = programs;
    await prepareOffsite(machine, given).catch((error: Error) => t.is(error.message, 'interrupted'));
  }
  const env = { PATH: process.env['PATH'], ...parseEnv(textAt(machine.paths.offsite)) };
  t.regex((await promisify(execFile)('restic', ['--no-cache', 'cat', 'config'], { env })).stdout, /"id"/);
});

test(`a repository with snapshots stays untouched, whatever its spelling and whoever named it${WITHOUT_RESTIC}`, async (t) => {
  const machine = new FakeMachine(t);
  const old = join(machine.root, 'old');
  const link = join(machine.root, 'link');
  const { environment, restic } = await resticRepository(old);
  await restic('backup', machine.paths.chrony);
  symlinkSync(old, link);
  const changeTimes = (): string => execFileSync('find', [old, '-printf', '%p %C@\n'], { encoding: 'utf8' });
  const before = changeTimes();
  const access = `RESTIC_REPOSITORY=${link}\nRESTIC_PASSWORD=${environment['RESTIC_PASSWORD']}\n`;
  for (const given of [access, `RESTIC_REPOSITORY=${old}\n`])
    await t.throwsAsync(prepareOffsite(machine, given), { code: 'OFFSITE_NOT_NEW' });
  t.false(existsSync(machine.paths.offsite));
  put(machine.paths.offsite, access);
  await t.throwsAsync(prepareOffsite(machine, null), { message: /move \S+taad-offsite\.env away/ });
  t.is(changeTimes(), before);
  put(join(machine.paths.data, 'last-backups/offsite'), '{}');
  await t.notThrowsAsync(prepareOffsite(machine, null), 'the node may go on in its own repository');
});

test(`no repository is made on the disk of the node, also for an access file that is installed${WITHOUT_RESTIC}`, async (t) => {
  const machine = new FakeMachine(t);
  const directory = join(machine.root, 'osaka');
  const access = `RESTIC_REPOSITORY=${directory}\nRESTIC_PASSWORD=secret\n`;
  await t.throwsAsync(prepareOffsite(machine, access), { code: 'OFFSITE_ON_OWN_DISK' });
  t.deepEqual(readdirSync(machine.paths.state), []);
  put(machine.paths.offsite, access);
  await t.throwsAsync(prepareOffsite(machine, null), { code: 'OFFSITE_ON_OWN_DISK' });
  t.false(existsSync(directory));
});

test(`an empty repository is refused if another site has created it, and named if a person has${WITHOUT_RESTIC}`, async (t) => {
  const machine = new FakeMachine(t);
  const { remote, restic } = await resticRepository(join(machine.root, 'repository'));
  const createdBy = async (user: string): Promise<string> => {
    const password = put(join(machine.root, 'password'), `that of ${user}`);
    await restic('key', 'add', '--user', user, '--host', 'osaka', '--new-password-file', password);
    return `RESTIC_REPOSITORY=${remote['RESTIC_REPOSITORY']}\nRESTIC_PASSWORD=that of ${user}\n`;
  };
  await t.throwsAsync(prepareOffsite(machine, await createdBy('taad')), {
    code: 'OFFSITE_NOT_NEW',
    message: /by the site osaka/,
  });
  await prepareOffsite(machine, await createdBy('yamada'));
  t.regex(machine.output, /warning: the repository exists already, created by yamada on osaka/);
});

test(`storage that does not answer is named after half a minute at most${WITHOUT_RESTIC}`, async (t) => {
  const fake = new FakeMachine(t);
  const retry =
    'Stat(<config/>) returned error, retrying after 8.8s: Head "https://osaka:secret@nas/config": connection refused\n';
  let silence = 0;
  const { attempt } = fake;
  // From version 0.17 on, restic retries until systemd ends it. Only `init` gives up at once.
  fake.attempt = async (program, ...args) => {
    if (program !== 'systemd-run') return attempt(program, ...args);
    if (args.includes('init')) return { isOk: false, stdout: '', stderr: 'Fatal: connection refused\n' };
    silence = Math.max(silence, Number(/RuntimeMaxSec=(\d+)/.exec(args.join())?.[1] ?? Infinity));
    return { isOk: false, stdout: '', stderr: retry };
  };
  const access = 'RESTIC_REPOSITORY=rest:https://nas/\n';
  await t.throwsAsync(prepareOffsite(fake, access), {
    message: /init failed .*connection refused/,
  });
  put(fake.paths.offsite, access);
  put(join(fake.paths.data, 'last-backups/offsite'), '{}');
  await prepareOffsite(fake, null);
  t.regex(
    fake.output,
    /shows no repository .*connection refused[^]*warning: the repository cannot be opened .*connection refused/,
  );
  t.notRegex(fake.output, /secret/);
  t.true(silence <= 30);
});

test(`a lock that the storage does not delete is found before the first run${WITHOUT_RESTIC}`, async (t) => {
  const machine = new FakeMachine(t);
  const { environment } = await resticRepository(join(machine.root, 'repository'));
  const { address, fault } = await serveRepository(join(machine.root, 'repository'));
  const access = `RESTIC_REPOSITORY=${address}\nRESTIC_PASSWORD=${environment['RESTIC_PASSWORD']}\n`;
  Object.assign(fault, { requests: /^DELETE/, status: 200 });
  await t.throwsAsync(prepareOffsite(machine, access), { message: /cannot delete its lock/ });
  fault.status = null;
  await t.notThrowsAsync(prepareOffsite(machine, access), 'the lock of the first attempt is no obstacle');
});
