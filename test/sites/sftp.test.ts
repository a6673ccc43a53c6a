/**
 * Tests off-site backups over SFTP, with an account and a key for each node. Release 0.9.0 sets up the sites. After the upgrade every site
 * is lost, and the cluster is recovered from the safes (the copies of the nodes' keys) that 0.9.0 has written.
 */

import test from 'ava';
import { RELEASE_0_9 } from '../support/cluster/builds/released-program.js';
import { currentPackage, releasedPackage } from './support/artifacts.js';
import {
  CHRONY_SOURCE,
  TIME_SOURCE,
  install,
  publishedHash,
  untilCertified,
  untilOutput,
  untilReady,
  untilSuccess,
  writeYaml,
} from './support/cluster.js';
import { addSystemAccounts } from './support/differences.js';
import { addMember, enrol, enrolMember } from './support/enrolment.js';
import { block, commandsOf } from './support/guides.js';
import { filled, joinTsa } from './support/installation.js';
import type { Machine } from './support/machine.js';
import { Reader } from './support/reader.js';
import {
  collectReceipts,
  keepPassphrase,
  loseEverySite,
  recover,
  releaseDevices,
  unpackSafe,
} from './support/recovery.js';
import {
  administrators,
  authority,
  endTestbed,
  fukuoka,
  keeper,
  office,
  osaka,
  secondAuthority,
  sites,
  startTestbed,
  tokyo,
} from './support/testbed.js';

test.before(startTestbed);
test.after.always(endTestbed);

const operator = new Reader('operator.md');
/** Every machine runs Debian's sshd. */
const storage = keeper;
const NAME_STORAGE = `echo '${storage.address} storage.example.jp' | sudo tee -a /etc/hosts`;
const NIGHTLY = 'sudo systemctl start taad-backup && sudo systemctl start taad-offsite';
const OPENS = /the safe opens the off-site backup/;

const withHash = async (commands: string): Promise<string> =>
  filled(commands, { $HASH: await publishedHash() });

async function installSite(site: Machine, file: string): Promise<void> {
  await site.receive(file);
  await operator.type(site, 'chrony restic');
  await site.run(`rm taad_*.deb; ${NAME_STORAGE}`);
}

async function followRecipe(site: Machine, node = site.name): Promise<void> {
  await site.run(filled(block('backup.md', 'ssh-keyscan'), { osaka: node }));
  await site.carry('.', `${node}.pub`, storage, '.');
  await storage.run(`
    sudo useradd --create-home ${node} && sudo chmod 0700 ~${node}
    sudo install -D -m 0644 ${node}.pub ~${node}/.ssh/authorized_keys`);
}

/** A node looks at its safe every five seconds. */
const untilSound = (): Promise<string> => untilSuccess(office, 'sleep 6; taactl doctor', /^backups +ok/m);

test.serial('backup.md: three sites follow the recipe for SFTP', async (t) => {
  const current = await currentPackage('taad');
  const released = await releasedPackage(RELEASE_0_9);
  await Promise.all([
    ...[authority, secondAuthority, keeper, ...Object.values(administrators)].map((machine) =>
      install(machine, current),
    ),
    ...sites.map((site) => installSite(site, released)),
  ]);
  await enrol(operator);
  for (const site of sites) {
    await writeYaml(site, 'site.yaml', { ...TIME_SOURCE, monitors: 'none', chronySources: [CHRONY_SOURCE] });
    await followRecipe(site);
  }
  const up = await withHash(operator.read('taad up'));
  const outputs = await Promise.all(sites.map((site) => site.run(up)));
  for (const output of outputs) t.regex(output, /^The site is up\.$/m);
});

test.serial('after the upgrade, no sound site warns of its safe or its off-site backup', async (t) => {
  for (const site of sites) await site.run('sudo systemctl stop taad');
  for (const site of sites) await install(site, await currentPackage('taad'));
  await Promise.all(sites.map((site) => site.run('sudo systemctl start taad')));
  await untilReady();
  await joinTsa();
  await Promise.all(sites.map((site) => site.run(NIGHTLY)));
  t.notRegex(await untilSound(), /SAFE_|OFFSITE_/);
  for (const site of sites) {
    const journal = await site.run('sudo journalctl -u taad -u taad-offsite -o cat');
    t.notRegex(journal, /SAFE_|OFFSITE_|BACKUP_FAILED/);
    t.regex(await site.run('sudo cat /var/lib/taad/last-backups/offsite.access'), /hostKey/);
  }
});

test.serial(
  'a safe that relies on another file of the account is named, until it is filled again',
  async (t) => {
    const [fill = ''] = commandsOf(block('backup.md', 'fill-safe'));
    // Only systemd can hide a file that a command reads.
    for (const file of ['/var/lib/taad/.hosts', '/etc/storage-hosts']) {
      await fukuoka.run(`
      sudo mv ~taad/.ssh/known_hosts ${file}
      echo 'KnownHostsCommand /usr/bin/cat ${file}' | sudo -u taad tee ~taad/.ssh/config`);
      t.regex(await fukuoka.runOrWait(fill), /warning: the keys are copied, but the safe alone cannot open/);
      await fukuoka.run(`sudo mv ${file} ~taad/.ssh/known_hosts && sudo rm ~taad/.ssh/config`);
    }
    await untilOutput('taactl doctor', /fukuoka: SAFE_CANNOT_OPEN/);
    t.regex(await fukuoka.run(fill), OPENS);
    t.notRegex(await untilSound(), /SAFE_/);
  },
);

test.serial('drills.md: at the office, each safe opens its repository with its own key', async (t) => {
  await tokyo.carry('/var/backups/taad', '.', office, '/mnt/copy', 'root');
  await office.run(`sudo chown -R $USER /mnt/copy; sudo apt install restic; ${NAME_STORAGE}`);
  for (const site of [tokyo, osaka]) {
    await site.carry('/mnt/safe', site.name, office, 'safe');
    await keepPassphrase(site);
  }
  const [drill = ''] = commandsOf(block('drills.md', 'drill restore'));
  t.regex(await office.runOrWait(drill), /(it opens its off-site backup[^]*){2}passed/);
});

/** Unpacks the access of another site, and fetches its backup. */
async function fetchBackupOf(other: Machine, site: Machine): Promise<void> {
  await other.carry('/mnt/safe', other.name, site, '/mnt/other', 'root');
  await office.carry('.', `${other.name}.pass`, site, '.');
  await site.run(await withHash(filled(block('recovery.md', '--offsite-only'), { osaka: other.name })));
  await site.run(block('backup.md', 'restore latest'));
}

test.serial("every site is lost, and Tokyo's safe and Osaka's backup make a survivor", async (t) => {
  await loseEverySite(...sites);
  await Promise.all(
    sites.map(async (site) => {
      await addSystemAccounts(site, 2);
      await installSite(site, await currentPackage('taad'));
    }),
  );
  t.regex(await unpackSafe(tokyo), /its latest snapshot is/);
  await fetchBackupOf(osaka, tokyo);
  await collectReceipts(tokyo);
  t.regex(await tokyo.run(block('recovery.md', '--checkpoint')), /no record is missing/);
  await recover(tokyo, osaka);
  await tokyo.write('offsite.env', 'RESTIC_REPOSITORY=sftp:tokyo@storage.example.jp:taa-tokyo-recovered\n');
  const output = await tokyo.run(await withHash(block('recovery.md', 'taad up')));
  t.regex(output, OPENS);
  t.regex(output, /^The node runs alone/m);
});

test.serial("new members with new keys join, and one of them fetches the survivor's backup", async (t) => {
  for (const site of [osaka, fukuoka]) {
    const node = `${site.name}-2`;
    const up = await enrolMember(site, node, site.name);
    await followRecipe(site, node);
    if (site === fukuoka) {
      await site.run(`${up} --no-start`);
      await fetchBackupOf(tokyo, site);
      t.regex(await site.run(block('recovery.md', '--from /mnt/copy\n')), /no record is missing/);
    }
    await addMember(node);
    t.regex(await site.run(up), OPENS);
    await untilOutput('taactl node list', new RegExp(`^${node} .*voter`, 'm'));
  }
});

test.serial('the TSA is certified again, and every site has a backup and a current safe', async (t) => {
  await releaseDevices();
  await untilCertified();
  await Promise.all(sites.map((site) => untilSuccess(site, NIGHTLY)));
  t.notRegex(await untilSuccess(office, 'sleep 6; taactl doctor || true', /^backups +ok/m), /SAFE_|OFFSITE_/);
  t.regex(await office.run('taactl audit verify'), /^verdict +intact/m);
});
