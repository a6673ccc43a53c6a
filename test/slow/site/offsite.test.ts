/** The off-site step of `taad up`, with the real restic. */

import { execFileSync } from 'node:child_process';
import { existsSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import anyTest from 'ava';
import { prepareOffsite } from '../../../src/site/offsite-setup.js';
import { hasRestic, resticRepository, WITHOUT_RESTIC } from '../../support/host/restic.js';
import { FakeMachine, put, textAt } from '../../support/site/machine.js';

const test = hasRestic ? anyTest.serial : anyTest.serial.skip;

test(`the password of a new repository survives every interruption${WITHOUT_RESTIC}`, async (t) => {
  const machine = new FakeMachine(t);
  const given = `RESTIC_REPOSITORY=${join(machine.root, 'repository')}\n`;
  for (let programs = 1; !existsSync(machine.paths.offsite); programs++) {
    machine.programsLeft = programs;
    await prepareOffsite(machine, given).catch((error: Error) => t.is(error.message, 'interrupted'));
  }
  const env = { PATH: process.env['PATH'], ...parseEnv(textAt(machine.paths.offsite)) };
  t.regex(execFileSync('restic', ['--no-cache', 'cat', 'config'], { env, encoding: 'utf8' }), /"id"/);
});

test(`a repository with snapshots stays untouched, whatever its spelling and whoever named it${WITHOUT_RESTIC}`, async (t) => {
  const machine = new FakeMachine(t);
  const [old, link] = [join(machine.root, 'old'), join(machine.root, 'link')];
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
