/**
 * Tests the backups and the safe (the encrypted copy of a node's keys), with the real systemd and restic. Release 0.8.0 sets up all sites,
 * and at the site Osaka the operator forgets to mount a volume for backups. All nodes are then stopped and upgraded to this checkout, whose
 * `taactl doctor` must report the mistake.
 */

import test from 'ava';
import { RELEASE_0_8 } from '../support/cluster/builds/released-program.js';
import { currentPackage, releasedPackage, rootFileSystem } from './support/artifacts.js';
import {
  install,
  outputOf,
  publishedHash,
  untilOutput,
  untilReady,
  untilSuccess,
} from './support/cluster.js';
import { enrolFounders, upCommand } from './support/enrolment.js';
import { block } from './support/guides.js';
import { joinTsa, order } from './support/installation.js';
import type { Machine } from './support/machine.js';
import { Reader } from './support/reader.js';
import {
  authority,
  endTestbed,
  fukuoka,
  office,
  osaka,
  sites,
  startTestbed,
  tokyo,
} from './support/testbed.js';

test.before(startTestbed);
test.after.always(endTestbed);

const operator = new Reader('operator.md');
const fillSafe = (site: Machine): Promise<string> => site.run(block('backup.md', 'fill-safe'));
const metrics = (site: Machine): Promise<string> => site.run('curl -sS http://127.0.0.1:7404/metrics');

/** What the timer starts. The second command waits for the off-site run. */
const night = (site: Machine): Promise<unknown> =>
  site.attempt('sudo systemctl start taad-backup && sudo systemctl start taad-offsite');

/** Waits until `taactl doctor` finds no problem in any area. */
const untilSound = (): Promise<string> => untilSuccess(office, 'taactl doctor', /^backups +ok/m);

/** doctor breaks long lines. */
const untilFinding = (site: Machine, words: string): Promise<void> =>
  untilOutput(
    'taactl doctor',
    new RegExp(`^\\[backups\\] [^:]*${site.name}[^:]*: ${words}`.replaceAll(' ', '\\s+'), 'm'),
  );

async function changePassword(site: Machine): Promise<void> {
  await site.run(
    `openssl rand -hex 24 >/run/next-password && chown taad /run/next-password
    systemd-run --quiet --pipe --wait -p User=taad -p EnvironmentFile=/etc/taad-offsite.env \\
      restic --no-cache key passwd --new-password-file /run/next-password
    sed -i "s/^RESTIC_PASSWORD=.*/RESTIC_PASSWORD=$(cat /run/next-password)/" /etc/taad-offsite.env`,
    'root',
  );
}

async function renewIssuingKey(site: Machine): Promise<void> {
  const step = (words: string): string => block('certificates.md', words).replaceAll('tokyo', site.name);
  await site.run(step('request-issuing'));
  await site.carry('.', `${site.name}-issuing.csr`, authority, '.');
  await authority.run(step('ca renew-issuing'));
  await authority.carry('renewed', `${site.name}-issuing.crt`, office, '.');
  await order(step('node renew-issuing'));
  await untilSuccess(site, 'sudo test ! -e /etc/taad/keys/issuing.next.key');
}

test.serial('release 0.8.0 makes backups in spite of a forgotten mount and a new password', async (t) => {
  await enrolFounders(operator, await releasedPackage(RELEASE_0_8));
  await tokyo.write('offsite.env', 'RESTIC_REPOSITORY=/mnt/offsite/tokyo');
  await osaka.write('offsite.env', 'RESTIC_REPOSITORY=/mnt/nas/osaka');
  await fukuoka.write('offsite.env', 'RESTIC_REPOSITORY=/mnt/offsite/fukuoka');
  const up = await upCommand(operator);
  for (const output of await Promise.all(sites.map((site) => site.run(up))))
    t.regex(output, /^The site is up\.$/m);
  await changePassword(osaka);
  // Every site needs its night: 0.8.0 dates a first backup in 1970 if the cluster had no time yet.
  for (const site of sites) await night(site);
});

test.serial(
  'after the upgrade, doctor names both at Osaka, and a new key, until they are repaired',
  async (t) => {
    for (const site of sites) await site.run('sudo systemctl stop taad');
    for (const site of sites) await install(site, await currentPackage('taad'));
    await Promise.all(sites.map((site) => site.run('sudo systemctl start taad')));
    await untilReady();
    await renewIssuingKey(osaka);
    for (const site of sites) await night(site);
    await untilFinding(osaka, 'BACKUP_FAILED: the last off-site backup failed: OFFSITE_ON_OWN_DISK');
    await untilFinding(osaka, 'SAFE_STALE: the safe lacks the present password');
    await untilFinding(osaka, 'SAFE_STALE: the safe lacks the present issuing.key');
    t.notRegex(await outputOf('taactl doctor'), /(tokyo|fukuoka): (SAFE_|BACKUP_FAILED|OFFSITE_)/);
    t.regex(await metrics(osaka), /^taa_node_findings\{code="SAFE_STALE",level="problem"\} 2$/m);

    await osaka.run(
      `mv /mnt/nas/osaka /var/tmp/ && mkdir /mnt/offsite/nas
    echo '/mnt/offsite/nas /mnt/nas none bind 0 0' >>/etc/fstab && systemctl daemon-reload && mount /mnt/nas
    mv /var/tmp/osaka /mnt/nas/ && systemctl start taad-offsite`,
      'root',
    );
    for (const site of [osaka, fukuoka]) await fillSafe(site);
    t.notRegex(await untilSound(), /SAFE_/);
  },
);

test.serial('a TSA, another KEEP_DAYS and a reboot raise no warning', async (t) => {
  await joinTsa();
  await office.run('taactl client ntp-keys tsa-1');
  for (const site of sites) {
    await site.run('echo KEEP_DAYS=58 | sudo tee -a /etc/taad-offsite.env');
    await untilOutput('taactl node list', /^safe to restart +any one site/m);
    await site.cutPower();
    await site.boot(await rootFileSystem());
    await untilReady();
    await site.run('sudo systemctl start taad-backup && sudo systemctl start taad-offsite');
  }
  // A node looks at its safe every five seconds.
  await untilOutput('sleep 6; taactl doctor', /SAFE_BEHIND/);
  const report = await untilSound();
  t.log(report);
  t.notRegex(report, /(osaka|fukuoka): SAFE_UNCHECKED/);
});

test.serial(
  'a new password and a new key make a safe of this release stale, until it is filled',
  async (t) => {
    await changePassword(fukuoka);
    const { output } = await fukuoka.attempt(`sudo taad up --genesis-hash ${await publishedHash()}`);
    t.regex(output, /warning: the safe lacks the present password/);
    await untilFinding(fukuoka, 'SAFE_STALE: the safe lacks the present password');
    await renewIssuingKey(fukuoka);
    await untilFinding(fukuoka, 'SAFE_STALE: the safe lacks the present issuing.key');
    t.regex(await outputOf('taactl status'), /fukuoka: SAFE_STALE/);
    await fillSafe(fukuoka);
    // The off-site run that the guide's backup has started still holds the lock.
    await fukuoka.run('sudo systemctl start taad-backup && sudo systemctl start taad-offsite');
    t.notRegex(await untilSound(), /fukuoka: SAFE_/);
  },
);

test.serial(
  'a volume that is unmounted later is not filled, and doctor says so until it is back',
  async (t) => {
    // Without an entry in /etc/fstab, systemd does not mount it again.
    await osaka.run(
      `sed -i /nas/d /etc/fstab && systemctl daemon-reload
    mount -t tmpfs -o mode=0700,uid=taad tmpfs /var/backups/taad`,
      'root',
    );
    await night(osaka);
    await osaka.run('sudo umount /mnt/nas');
    await night(osaka);
    await untilFinding(osaka, 'BACKUP_FAILED: the last off-site backup failed: BACKUP_NOT_MOUNTED');
    t.is(await osaka.run('sudo ls -A /mnt/nas'), '');

    await osaka.run('sudo umount /var/backups/taad');
    const head = (): Promise<string> => osaka.run('sudo sha256sum /var/backups/taad/head');
    const beneath = await head();
    await night(osaka);
    await untilFinding(osaka, 'BACKUP_FAILED: the last backup failed: BACKUP_NOT_MOUNTED');
    t.is(await head(), beneath);

    await osaka.run(
      'mount --bind /mnt/offsite/nas /mnt/nas && mount -t tmpfs -o mode=0700,uid=taad tmpfs /var/backups/taad',
      'root',
    );
    await night(osaka);
    await untilSound();
  },
);

test.serial('a medium that is full or write-protected is named', async (t) => {
  const fill = 'sudo taad fill-safe /mnt/full --safe-passphrase-file safe.pass --unmounted-safe';
  await tokyo.run('sudo mkdir /mnt/full && sudo mount -t tmpfs -o size=16k tmpfs /mnt/full');
  await t.throwsAsync(tokyo.run(fill), { message: /SAFE_NOT_WRITTEN: the medium at \/mnt\/full is full/ });
  await tokyo.run('sudo mount -o remount,size=1m,nr_inodes=6 /mnt/full');
  await t.throwsAsync(tokyo.run(fill), { message: /SAFE_NOT_WRITTEN: the medium at \/mnt\/full is full/ });
  await tokyo.run('sudo mount -o remount,ro /mnt/full');
  await t.throwsAsync(tokyo.run(fill), { message: /mount it for writing/ });
});
