/** Destroys every site of the test cluster, and recovers the cluster as recovery.md describes. */

import { currentPackage } from './artifacts.js';
import { CHRONY_SOURCE, install, publishedHash, untilOutput, writeYaml } from './cluster.js';
import { block, commandsOf, inlineCommand, partsOf } from './guides.js';
import { addNode, filled, order, readInventory } from './installation.js';
import type { Machine } from './machine.js';
import { authority, deliver, office, sites, tsa } from './testbed.js';
import { until } from '../../support/cluster/until.js';

export const copyKeys = (site: Machine): Promise<string> => site.run(block('backup.md', 'fill-safe'));

/** The office keeps the passphrases of these sites, and gets copies of their media. The hosting companies then deliver empty machines. */
export async function loseEverySite(...withSafes: readonly Machine[]): Promise<void> {
  for (const site of withSafes) {
    await site.carry('/mnt/safe', '.', office, '/mnt/safe', 'root');
    await keepPassphrase(site);
  }
  await Promise.all(sites.map((site) => site.destroy()));
  await Promise.all(sites.map(deliver));
  await office.run('rm -f .ssh/known_hosts');
}

export async function keepPassphrase(site: Machine): Promise<void> {
  await site.carry('.', 'safe.pass', office, '.');
  await office.run(`mv safe.pass ${site.name}.pass`);
}

export async function bringPassphrase(site: Machine): Promise<void> {
  await office.carry('.', `${site.name}.pass`, site, '.');
  await site.run(`mv ${site.name}.pass safe.pass`);
}

export async function unpackSafe(site: Machine): Promise<string> {
  await bringPassphrase(site);
  return site.run(
    filled(block('recovery.md', 'unpack-safe'), { osaka: site.name, $HASH: await publishedHash() }),
  );
}

/**
 * Loses every site except for a disk with the survivor's backup.
 * @param cosigner the member whose log key from the safe completes the quorum
 * @returns what `taad restore` printed
 */
export async function loseAndRestore(survivor: Machine, cosigner: Machine): Promise<string> {
  await survivor.carry('/var/backups/taad', '.', office, '/mnt/copy', 'root');
  await loseEverySite(survivor, cosigner);
  await install(survivor, await currentPackage('taad'));
  await survivor.run('sudo apt install chrony');
  await unpackSafe(survivor);
  await office.carry('/mnt/copy', '.', survivor, '/mnt/copy', 'root');
  await survivor.run(inlineCommand('backup.md', 'sudo chown -R taad /mnt/copy'));
  await collectReceipts(survivor);
  const report = await survivor.run(block('recovery.md', '--checkpoint'));
  await recover(survivor, cosigner);
  await survivor.run(
    filled(block('recovery.md', 'taad up'), {
      '--offsite offsite.env': '',
      $HASH: await publishedHash(),
    }),
  );
  return report;
}

/** Brings the first and the last receipt of the TSA into the survivor's folder `kept`. */
export async function collectReceipts(survivor: Machine): Promise<void> {
  await tsa.run('sudo cp -r /var/lib/taa-agent/store . && sudo chown -R $USER store');
  await tsa.run(`mkdir kept && cp $(find store -name '*.receipt' | sort -V | sed -n '1p;$p') kept`);
  await tsa.carry('.', 'kept', survivor, '.');
}

/** On a machine with a restored backup. @param flag for the last `taad recover` */
export async function recover(survivor: Machine, cosigner: Machine, flag = ''): Promise<void> {
  const [outline = '', sign = '', apply = ''] = partsOf(block('recovery.md', 'taactl recovery order'));
  await survivor.run(outline);
  await survivor.carry('.', 'outline.yaml', office, '.');
  await office.run(sign.replaceAll('osaka', cosigner.name));
  await office.carry('.', 'recovery.taa', survivor, '.');
  await survivor.run(apply.replace('--recovery', `${flag} --recovery`));
}

/** Follows the Ansible guide with an inventory of these two sites, which has a setting that is newer than the survivor's safe. */
export async function addSecondMember(survivor: Machine, site: Machine): Promise<void> {
  const node = `${site.name}-3`;
  const { vars } = (await readInventory()).taa_sites;
  const hosts = {
    [survivor.name]: { ansible_host: survivor.address, taad_chrony_sources: [`${CHRONY_SOURCE} iburst`] },
    [site.name]: { ansible_host: site.address, taad_node: node },
  };
  await writeYaml(office, 'inventory.yaml', { taa_sites: { vars, hosts } });
  await addNode(node, 3);
  await survivor.run(`grep -x '${CHRONY_SOURCE} iburst' /etc/chrony/chrony.conf`);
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
