/** The loss of every site, and the way back as troubleshooting.md and recovery.md describe it. */

import { currentPackage } from './artifacts.js';
import { install, startChrony, untilOutput, writeYaml } from './cluster.js';
import { block, commandsOf, partsOf } from './guides.js';
import { addNode, filled, order, readInventory } from './installation.js';
import type { Machine } from './machine.js';
import { authority, deliver, office, sites, tsa } from './testbed.js';
import { until } from '../../support/cluster/until.js';

/** Makes the backup for the safe, with a new passphrase unless the site has one. */
export async function copyKeys(site: Machine): Promise<void> {
  const [newPassphrase, ...rest] = commandsOf(
    block('backup.md', '/mnt/safe/osaka').replaceAll('osaka', site.name),
  );
  await site.run([`[ -e safe.pass ] || ${newPassphrase}`, ...rest].join('\n'));
}

/** The office stands in for the safes of these sites, which have copied their keys. The hosting companies then deliver empty machines. */
export async function loseEverySite(...withSafes: readonly Machine[]): Promise<void> {
  for (const site of withSafes) {
    await site.carry('/mnt/safe', site.name, office, '/mnt/safe', 'root');
    await site.carry('.', 'safe.pass', office, '.');
    await office.run(`mv safe.pass ${site.name}.pass`);
    await office.write(`${site.name}.yaml`, await site.run('sudo cat /etc/taad/taad.yaml'));
  }
  await Promise.all(sites.map((site) => site.destroy()));
  await Promise.all(sites.map(deliver));
  await office.run('rm -f .ssh/known_hosts');
}

/** @param cosigner the member whose log key from the safe completes the quorum @returns what `taad restore` printed */
export async function restore(survivor: Machine, cosigner: Machine): Promise<string> {
  await install(survivor, await currentPackage('taad'));
  await startChrony(survivor);
  await office.carry(`/mnt/safe/${survivor.name}`, '--exclude=keys .', survivor, '/mnt/copy', 'root');
  return recoverFromCopy(survivor, cosigner);
}

/** Like `restore`, on a machine that has the package, a clock, and the backup at /mnt/copy. */
export async function recoverFromCopy(survivor: Machine, cosigner: Machine): Promise<string> {
  const { name } = survivor;
  await office.carry('/mnt/safe', name, survivor, '/mnt/safe', 'root');
  await survivor.write('safe.pass', await office.run(`cat ${name}.pass`));
  await survivor.write('taad.yaml', await office.run(`cat ${name}.yaml`));
  await office.carry('.config/taactl', 'genesis', survivor, '.');
  await tsa.run('sudo cp -r /var/lib/taa-agent/store . && sudo chown -R $USER store');
  await tsa.run(`mkdir kept && cp $(find store -name '*.receipt' | sort -V | sed -n '1p;$p') kept`);
  await tsa.carry('.', 'kept', survivor, '.');
  await survivor.run(block('troubleshooting.md', '/etc/taad/keys.pass').replaceAll('osaka', name));
  const report = await survivor.run(block('troubleshooting.md', '--checkpoint'));

  const [outline = '', sign = '', recover = ''] = partsOf(
    block('troubleshooting.md', 'taactl recovery order'),
  );
  await survivor.run(outline);
  await survivor.carry('.', 'outline.yaml', office, '.');
  await office.run(sign.replaceAll('osaka', cosigner.name));
  await office.carry('.', 'recovery.taa', survivor, '.');
  await survivor.run(recover);
  await survivor.run(block('backup.md', 'enable --now taad-backup.timer'));
  return report;
}

/** Follows the Ansible guide with an inventory of these two sites. */
export async function addSecondMember(survivor: Machine, site: Machine): Promise<void> {
  const node = `${site.name}-3`;
  const { vars } = (await readInventory()).taa_sites;
  const hosts = {
    [survivor.name]: { ansible_host: survivor.address },
    [site.name]: { ansible_host: site.address, taad_node: node },
  };
  await writeYaml(office, 'inventory.yaml', { taa_sites: { vars, hosts } });
  await addNode(node, 3);
  await untilOutput('taactl node list', new RegExp(`^${node} .*voter`, 'm'));
}

export async function replaceLostIssuingKey(site: Machine): Promise<void> {
  const step = (words: string): string => block('certificates.md', words).replaceAll('tokyo', site.name);
  await site.run(step('node request-issuing'));
  await site.carry('.', `${site.name}-issuing.csr`, authority, '.');
  await authority.run(step('ca renew-issuing'));
  await authority.carry('renewed', `${site.name}-issuing.crt`, office, '.');
  await authority.run('rm -r renewed');
  await order(step('node renew-issuing'));
  const logged = (alarm: string): Promise<string> =>
    site.run(`sudo journalctl -u taad -o cat | grep ${alarm}`);
  await until('the node to name the old key', async () => (await logged('ISSUING_KEY_NOT_REPLACED')) !== '');
  const hash = /[\da-f]{64}/.exec(await logged('ISSUING_KEY_NOT_REPLACED'))?.[0] ?? 'none';
  await order(filled(block('recovery.md', 'taactl key lost'), { $SHA256: hash }));
  await until('the rotation to end', async () => (await logged('ISSUING_KEY_REPLACED')) !== '');
}

export async function releaseDevices(): Promise<void> {
  await tsa.carry('.', 'store', office, 'stores/tsa-1');
  const { output } = await office.attempt(block('recovery.md', 'taactl recovery review'));
  const release = commandsOf(block('recovery.md', 'release --all')).at(-1) ?? 'false';
  await order(filled(release, { '6cbc-a930': /--confirm (\S+)/.exec(output)?.[1] ?? 'none' }));
}
