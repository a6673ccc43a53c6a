/** Enrols the founding nodes and later members by typing the commands of the guides, without Ansible. */

import { currentPackage } from './artifacts.js';
import { CHRONY_SOURCE, TIME_SOURCE, install, publishHash, publishedHash, writeYaml } from './cluster.js';
import { block } from './guides.js';
import { filled, order } from './installation.js';
import type { Machine } from './machine.js';
import type { Reader } from './reader.js';
import { bringPassphrase } from './recovery.js';
import { administrators, authority, keeper, office, secondAuthority, sites } from './testbed.js';

/** Steps 1 to 5 of operator.md. */
export async function enrol(operator: Reader): Promise<void> {
  const people = Object.entries(administrators);
  await Promise.all([
    operator.type(authority, 'ca init'),
    operator.type(secondAuthority, '--out ca2'),
    operator.type(keeper, '--name spare'),
    ...sites.map((site) => operator.type(site, 'taad request', { SITE: site.name, ADDRESS: site.address })),
    ...people.map(([NAME, machine]) => operator.type(machine, 'person request', { NAME })),
  ]);
  for (const machine of [keeper, ...sites, ...Object.values(administrators)])
    await machine.carry('.', '*.csr', authority, 'requests');
  await secondAuthority.carry('.', 'ca2/ca.crt', authority, '.');
  const HASH = await publishHash(await operator.type(authority, 'ca enrol'));
  await authority.carry('.', 'answers', office, '.');
  for (const [, machine] of people) {
    if (machine !== office) await office.carry('.', 'answers', machine, '.');
    await operator.type(machine, 'person enrol', { HASH });
  }
  await office.carry('.', 'answers', keeper, '.');
  await operator.type(keeper, 'answers --directory spare', { HASH });
  await office.carry('.config/taactl', 'genesis', authority, '.');
  for (const site of sites) await office.carry('.', 'answers', site, '.');
}

/** Installs `sitePackage` at the sites and this checkout on the people's machines, and prepares each site for `upCommand`. */
export async function enrolFounders(operator: Reader, sitePackage: string): Promise<void> {
  const current = await currentPackage('taad');
  const others = [authority, secondAuthority, keeper, ...Object.values(administrators)];
  await Promise.all([
    ...others.map((machine) => install(machine, current)),
    ...sites.map(async (site) => {
      await site.receive(sitePackage);
      await operator.type(site, 'chrony restic');
      await site.run('rm taad_*.deb && sudo mkdir /mnt/nas');
      await writeYaml(site, 'site.yaml', {
        ...TIME_SOURCE,
        listen: { ntp: `${site.address}:7405` },
        monitors: 'none',
        chronySources: [CHRONY_SOURCE],
      });
    }),
  ]);
  await enrol(operator);
}

/** The command `taad up` of operator.md. */
export const upCommand = async (operator: Reader): Promise<string> =>
  operator.read('taad up', { HASH: await publishedHash() }).trim();

/** Follows members.md up to its order, with the settings from the safe of the site's former node. @returns the command `taad up` */
export async function enrolMember(site: Machine, node: string, former: string): Promise<string> {
  const step = (words: string, values: Readonly<Record<string, string>>): string =>
    filled(block('members.md', words), values);
  await site.run(
    step('--site osaka', {
      '--site osaka': `--site ${site.name}`,
      'osaka-2': node,
      '198.51.100.2': site.address,
    }),
  );
  await site.carry('.', `${node}.csr`, authority, '.');
  await authority.run(step('ca enrol', { nagoya: node }));
  for (const machine of [office, site]) await authority.carry('.', `answers/${node}.*`, machine, '.');
  await bringPassphrase(site);
  return step('taad up', { $HASH: await publishedHash(), 'site.yaml': `/mnt/safe/${former}` }).trim();
}

export const addMember = (node: string): Promise<string> =>
  order(filled(block('members.md', 'node add'), { nagoya: node }));
