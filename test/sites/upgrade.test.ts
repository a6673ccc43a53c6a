/** Tests that the Ansible role takes over and upgrades a cluster of the last release, which was installed by hand as that release's guide said. */

import test from 'ava';
import { stringify } from 'yaml';
import { OLDEST_SUPPORTED_RELEASE } from '#operations/operator/doctor/versions.js';
import { until } from '../support/cluster/until.js';
import { currentPackage, releasedPackage } from './support/artifacts.js';
import {
  CHRONY_SOURCE,
  TIME_SOURCE,
  changesOf,
  install,
  leader,
  othersThan,
  playbook,
  readyz,
  separateFollowers,
  startChrony,
  startTimes,
  untilReady,
  writeYaml,
} from './support/cluster.js';
import type { Machine } from './support/machine.js';
import {
  authority,
  endTestbed,
  fukuoka,
  office,
  osaka,
  setFaults,
  sites,
  startTestbed,
  tokyo,
} from './support/testbed.js';

test.before(startTestbed);
test.after.always(endTestbed);

async function writeInventory(variables: object = {}, listed: readonly Machine[] = sites): Promise<void> {
  const vars = {
    taad_package: await office.receive(await currentPackage('taad')),
    taad_settings: TIME_SOURCE,
    taad_chrony_sources: [CHRONY_SOURCE],
    ...variables,
  };
  const hosts = Object.fromEntries(listed.map(({ name, address }) => [name, { ansible_host: address }]));
  await writeYaml(office, 'inventory.yaml', { taa_sites: { vars, hosts } });
}

const RELEASED_VERSIONS = sites.map(() => OLDEST_SUPPORTED_RELEASE);
let releasedEngines: readonly string[];

const engines = (): Promise<readonly string[]> =>
  Promise.all(sites.map((site) => site.run('sudo grep ^engine /var/lib/taad/identity')));

const versions = (): Promise<readonly string[]> =>
  Promise.all(sites.map(async (site) => (await site.run('taad --version')).trim()));

async function startByHand(site: Machine): Promise<void> {
  await authority.carry('cluster', `${site.name}.tar`, site, '.');
  await startChrony(site);
  await site.run(`
    sudo -u taad tar -xf - -C /etc/taad < ${site.name}.tar
    sudo systemctl enable --now taad`);
}

test.serial('three sites run the last release', async (t) => {
  const released = await releasedPackage();
  await Promise.all([authority, office, ...sites].map((machine) => install(machine, released)));
  const script = await authority.run('cat /usr/lib/taad/deploy/new-cluster.sh');
  await authority.write(
    'cluster/new-cluster.sh',
    script.replace(/^clock:\n(?: .*\n)+/m, stringify(TIME_SOURCE)),
  );
  await authority.run('cd cluster && bash new-cluster.sh');
  await authority.carry('cluster/taactl/yamada', '.', office, '.config/taactl');
  await Promise.all(sites.map(startByHand));
  await untilReady();
  t.deepEqual(await versions(), RELEASED_VERSIONS);
  releasedEngines = await engines();
  await install(office, await currentPackage('taad'));
});

test.serial('the role refuses to drop settings that were made by hand', async (t) => {
  const before = await startTimes();
  await writeInventory({ taad_settings: { ...TIME_SOURCE, timing: 'lan' } });
  const refused = await playbook();
  t.not(refused.code, 0);
  t.regex(refused.output, /has settings that the inventory lacks/);
  t.regex((await playbook('--check --diff -e taad_overwrite=true')).output, /^\+timing: lan/m);
  t.deepEqual(await startTimes(), before);
  t.regex(await tokyo.run('sudo cat /etc/taad/taad.yaml'), /^timing: wan/m);
});

test.serial('the role stops no node for a package whose Node does not run at the site', async (t) => {
  const before = await startTimes();
  await office.write('broken/usr/lib/taad/bin/node', '#!/bin/sh\necho cannot load a library >&2\nexit 127\n');
  await office.run(`
    chmod +x broken/usr/lib/taad/bin/node
    mkdir -m 0755 broken/DEBIAN
    dpkg-query --status taad | grep -E '^(Package|Architecture|Maintainer|Depends|Description):' > broken/DEBIAN/control
    echo 'Version: 99' >> broken/DEBIAN/control
    dpkg-deb --root-owner-group --build broken broken.deb`);
  await writeInventory({ taad_package: 'broken.deb' });
  const refused = await playbook();
  t.not(refused.code, 0);
  t.regex(refused.output, /broken\.deb does not run at this site.*cannot load a library/);
  t.deepEqual(await startTimes(), before);
});

test.serial('the role stops no node while another one is not ready', async (t) => {
  await writeInventory({ taad_ready_seconds: 5 });
  const before = await startTimes();
  await fukuoka.run('sudo systemctl kill --signal=STOP taad');
  const refused = await playbook();
  await fukuoka.run('sudo systemctl kill --signal=CONT taad');
  t.not(refused.code, 0);
  t.regex(refused.output, /fukuoka is not ready/);
  t.deepEqual(await startTimes(), before);
  t.deepEqual(await versions(), RELEASED_VERSIONS);
});

test.serial('the role stops no node without an answer of the leader', async (t) => {
  await untilReady();
  const before = await startTimes();
  await writeInventory({}, othersThan(await leader()).slice(0, 1));
  t.regex((await playbook()).output, /No leader has confirmed/);
  t.deepEqual(await startTimes(), before);
});

test.serial(
  'the role neither upgrades nor replaces a site that the last release calls critical',
  async (t) => {
    const before = await startTimes();
    const { name } = await separateFollowers();
    for (const variables of [
      { taad_site: 'misnamed', taad_node: name },
      { taad_node: 'new', taad_replaces: name },
    ]) {
      await writeInventory({ ...variables, taad_ready_seconds: 2 });
      const refused = await playbook(`--limit ${name}`);
      t.not(refused.code, 0);
      t.regex(refused.output, new RegExp(`the loss of ${name} would stop the service`));
      t.deepEqual(await startTimes(), before);
    }
    await setFaults();
  },
);

test.serial(
  'the role refuses a misspelt variable, a name of loopback, and several replacements at once',
  async (t) => {
    const before = await startTimes();
    const mistakes = [
      [{ taad_setings: TIME_SOURCE }, /has no variable taad_setings\./],
      [{ taad_address: '{{ inventory_hostname }}' }, /osaka is the loopback address 127\.0\.1\.1/],
      [
        { taad_node: '{{ taad_site }}-2', taad_replaces: '{{ taad_site }}' },
        /replaces several running nodes/,
      ],
    ] as const;
    for (const [variables, message] of mistakes) {
      await writeInventory(variables);
      const refused = await playbook();
      t.not(refused.code, 0);
      t.regex(refused.output, message);
    }
    t.deepEqual(await startTimes(), before);
  },
);

test.serial('a run that is killed during an upgrade leaves the other sites as they were', async (t) => {
  await writeInventory();
  await untilReady();
  const before = await startTimes([osaka, fukuoka]);
  const { stdout: pid } = await playbook('</dev/null >killed.log 2>&1 & echo $!');
  await until('tokyo to stop', async () => (await tokyo.attempt('systemctl is-active taad')).code !== 0);
  await office.run(`kill -KILL ${pid}`);
  await untilReady([osaka, fukuoka]);
  t.not(await readyz(tokyo), 'ok');
  t.deepEqual(await startTimes([osaka, fukuoka]), before);
});

test.serial('the next run upgrades one node at a time', async (t) => {
  t.true(changesOf(await playbook()) > 0);
  // While a new leader is elected, no node is ready, so the order is judged by the stops themselves.
  const stopped = await Promise.all(sites.map((site) => timeOf(site, 'InactiveEnterTimestampMonotonic')));
  const started = await Promise.all(sites.map((site) => timeOf(site, 'ActiveEnterTimestampMonotonic')));
  t.true(started.slice(0, -1).every((start, at) => start < (stopped[at + 1] ?? 0)));
  const current = (await office.run('taactl --version')).trim();
  t.deepEqual(await versions(), [current, current, current]);
  t.deepEqual(await Promise.all(sites.map(readyz)), ['ok', 'ok', 'ok']);
  await office.run('taactl audit verify');
});

test.serial('the upgraded nodes keep the engine of their ledgers', async (t) => {
  t.deepEqual(await engines(), releasedEngines);
});

const timeOf = async (site: Machine, property: string): Promise<number> =>
  Number(await site.run(`systemctl show taad --value --property=${property}`));

test.serial('a second run after the upgrade changes nothing', async (t) => {
  t.is(changesOf(await playbook()), 0);
});

test.serial('a mistake in the settings stops no node', async (t) => {
  const before = await startTimes();
  await writeInventory({ taad_settings: { ...TIME_SOURCE, timming: 'wan' } });
  const refused = await playbook();
  t.not(refused.code, 0);
  t.regex(refused.output, /timming/);
  t.deepEqual(await startTimes(), before);
});

test.serial('the role refuses an older package, and a node of another name', async (t) => {
  await writeInventory({ taad_package: await office.receive(await releasedPackage()) });
  t.regex((await playbook()).output, /holds taad \w+ \d.* but this site needs .* or newer/);
  await writeInventory({ taad_node: 'nagoya' });
  t.regex((await playbook()).output, /has the node osaka, but the inventory says nagoya/);
});
