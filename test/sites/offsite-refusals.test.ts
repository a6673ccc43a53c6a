/** Tests that `taad up` refuses wrong settings for the off-site backup repository, with the real systemd and restic. No node starts. */

import test from 'ava';
import { ENVIRONMENT_LINES } from '../support/operations/installer/environment-lines.js';
import { currentPackage } from './support/artifacts.js';
import { enrolFounders, upCommand } from './support/enrolment.js';
import { Reader } from './support/reader.js';
import { endTestbed, fukuoka, startTestbed, tokyo } from './support/testbed.js';

test.before(startTestbed);
test.after.always(endTestbed);

const operator = new Reader('operator.md');

test.serial('the variables of the access file are read as systemd reads them', async (t) => {
  for (const [text, value] of ENVIRONMENT_LINES) {
    await tokyo.write('lines.env', `${text}\n`);
    const { code, stdout } = await tokyo.attempt(
      'sudo systemd-run --quiet --pipe --wait --collect -p EnvironmentFile=$PWD/lines.env printenv V',
    );
    t.is(code === 0 ? stdout.slice(0, -1) : undefined, value, text);
  }
});

test.serial(
  'taad up refuses a forgotten mount and a hidden file before it changes the machine',
  async (t) => {
    await enrolFounders(operator, await currentPackage('taad'));
    await fukuoka.run('echo secret | sudo -u taad tee /etc/taad/restic.pass');
    const files = (): Promise<string> =>
      fukuoka.run('sudo find /etc /mnt/nas /mnt/safe /var/lib/taad -printf "%p %s\\n" | sort | sha256sum');
    const before = await files();
    for (const [access, message] of [
      ['RESTIC_REPOSITORY=/mnt/nas/fukuoka', /OFFSITE_ON_OWN_DISK/],
      ['RESTIC_REPOSITORY=/mnt/offsite/$HOSTNAME', /systemd does not replace/],
      ['RESTIC_REPOSITORY=/mnt/offsite/fukuoka\nRESTIC_PASSWORD_FILE=/etc/taad/restic.pass', /cannot see/],
    ] as const) {
      await fukuoka.write('offsite.env', access);
      await t.throwsAsync(fukuoka.run(await upCommand(operator)), { message });
    }
    t.is(await files(), before);
  },
);

test.serial('taad up refuses the repository of another site, and storage that does not answer', async (t) => {
  const up = `${await upCommand(operator)} --no-start`;
  for (const site of [tokyo, fukuoka])
    await site.write(
      'offsite.env',
      'RESTIC_REPOSITORY=/mnt/offsite/tokyo\nRESTIC_PASSWORD=k7Vq-one-for-all\n',
    );
  await tokyo.run(up);
  // Storage that knows accounts by name, as SMB does.
  await fukuoka.run('sudo chmod -R a+rX /mnt/offsite/tokyo');
  await t.throwsAsync(fukuoka.run(up), { message: /created by the site tokyo/ });
  await fukuoka.write('offsite.env', 'RESTIC_REPOSITORY=rest:http://127.0.0.1:8000/fukuoka');
  await t.throwsAsync(fukuoka.run(up), { message: /restic init failed .*connection refused/ });
});
