/** The enrolment of founders and of later members, typed from the guides without Ansible. */

import { publishHash, publishedHash } from './cluster.js';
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
