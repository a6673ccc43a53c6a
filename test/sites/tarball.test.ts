/**
 * Tests that operator.md leads from the tarball to a staging cluster on machines without the Debian package: with the guide's own reference
 * clock, up to a received test mail and the first backups.
 */

import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { currentNode, currentTarball } from './support/artifacts.js';
import { untilOutput } from './support/cluster.js';
import { enrol, upCommand } from './support/enrolment.js';
import { block, commandsOf, inlineCommand } from './support/guides.js';
import { filled } from './support/installation.js';
import type { Machine } from './support/machine.js';
import { Reader } from './support/reader.js';
import {
  administrators,
  authority,
  endTestbed,
  keeper,
  nictRequests,
  office,
  secondAuthority,
  sites,
  startTestbed,
  tsa,
} from './support/testbed.js';

test.before(startTestbed);
test.after.always(endTestbed);

const operator = new Reader('operator.md');
/** The reference clock and the mail server. This machine has the address that the guide gives the reference clock. */
const server = tsa;

async function installNode(machine: Machine): Promise<void> {
  await machine.receive(join(await currentNode(), 'bin/node'));
  await machine.run('sudo apt install libatomic1 && sudo install node /usr/local/bin/ && rm node');
}

/** The guide's settings for a staging cluster, with a mail server that needs neither TLS nor an account. */
const stagingSettings = (): string =>
  filled(block('operator.md', 'monitors:', 'yaml'), {
    'monitors: public\n': block('operator.md', 'name: staging', 'yaml'),
    'mail.example.jp:587, accountFile: smtp.account': `${server.address}:587, tls: none`,
  });

test.serial('the tarball is installed on every machine, and every request is answered', async (t) => {
  const tarball = await currentTarball();
  for (const machine of [authority, secondAuthority, keeper, ...Object.values(administrators), ...sites]) {
    await installNode(machine);
    await machine.receive(tarball);
    t.regex(await operator.type(machine, 'tar -xzf'), /^\d+\.\d+\.\d+/);
  }
  for (const site of sites) {
    await site.run('sudo apt install chrony restic');
    await operator.type(site, 'useradd');
  }
  await enrol(operator);
});

test.serial('every site comes up with the reference clock of a staging cluster', async (t) => {
  await server.receive(join(findPackageRoot(), 'deploy/staging-clock.sh'));
  await operator.type(server, 'staging-clock.sh');
  await server.run('sudo systemd-run --unit=mail python3 -u -m smtpd -n -c DebuggingServer 0.0.0.0:587');
  for (const site of sites) {
    await site.write('site.yaml', stagingSettings());
    const repository = inlineCommand('operator.md', 'RESTIC_REPOSITORY=');
    await site.write('offsite.env', filled(repository, { tokyo: site.name }));
  }
  const up = await upCommand(operator);
  for (const output of await Promise.all(sites.map((site) => site.run(up))))
    t.regex(output, /^The site is up\.$/m);
  await untilOutput(inlineCommand('operator.md', 'taactl clock status'), /(synchronised[^]*){3}/);
  t.deepEqual(nictRequests(), []);
});

test.serial('the staff gets a test mail from every node, and every site has both backups', async (t) => {
  const [sendMail = '', showStatus = ''] = commandsOf(operator.read('notice test'));
  t.is((await office.run(sendMail)).match(/ accepted \(/g)?.length, sites.length);
  const received = await server.run('sudo journalctl --unit=mail --output=cat');
  t.is(received.match(/To: on-call@example\.jp/g)?.length, sites.length);
  await untilOutput(showStatus, /^backups( +\w+ \d+ \w+,?){3}\noff-site backups( +\w+ \d+ \w+,?){3}$/m);
});
