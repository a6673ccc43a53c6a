/**
 * The backups and the safe, with the real systemd and restic. Release 0.8.0 sets up Tokyo as the guides say, and Osaka with a forgotten
 * mount. This checkout sets up Fukuoka.
 */

import test from 'ava';
import { RELEASE_0_8 } from '../support/cluster/builds/released-program.js';
import { ENVIRONMENT_LINES } from '../support/operations/installer/environment-lines.js';
import { currentPackage, releasedPackage, rootFileSystem } from './support/artifacts.js';
import {
  CHRONY_SOURCE,
  TIME_SOURCE,
  install,
  outputOf,
  publishedHash,
  untilOutput,
  untilReady,
  untilSuccess,
  writeYaml,
} from './support/cluster.js';
import { enrol } from './support/enrolment.js';
import { block } from './support/guides.js';
import { joinTsa, order } from './support/installation.js';
import type { Machine } from './support/machine.js';
import { Reader } from './support/reader.js';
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
const upCommand = async (): Promise<string> =>
  operator.read('taad up', { HASH: await publishedHash() }).trim();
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
    const current = await currentPackage('taad');
    const released = await releasedPackage(RELEASE_0_8);
    const others = [authority, secondAuthority, keeper, ...Object.values(administrators)];
    await Promise.all([
      ...others.map((machine) => install(machine, current)),
      ...sites.map(async (site) => {
        await site.receive(site === fukuoka ? current : released);
        await operator.type(site, 'chrony restic');
        await site.run('rm taad_*.deb && sudo mkdir /mnt/nas');
        const listen = { ntp: `${site.address}:7405` };
        await writeYaml(site, 'site.yaml', {
          ...TIME_SOURCE,
          listen,
          monitors: 'none',
          chronySources: [CHRONY_SOURCE],
        });
      }),
    ]);
    await enrol(operator);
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
      await t.throwsAsync(fukuoka.run(await upCommand()), { message });
    }
    t.is(await files(), before);
  },
);

test.serial('taad up refuses the repository of another site, and storage that does not answer', async (t) => {
  const up = `${await upCommand()} --no-start`;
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

test.serial('release 0.8.0 makes backups in spite of a forgotten mount and a new password', async (t) => {
  await osaka.write('offsite.env', 'RESTIC_REPOSITORY=/mnt/nas/osaka');
  await fukuoka.write('offsite.env', 'RESTIC_REPOSITORY=/mnt/offsite/fukuoka');
  const up = await upCommand();
  for (const output of await Promise.all(sites.map((site) => site.run(up))))
    t.regex(output, /^The site is up\.$/m);
  await changePassword(osaka);
  // Tokyo needs its night too: 0.8.0 dates a first backup in 1970 if the cluster had no time yet.
  for (const site of [tokyo, osaka]) await night(site);
});

test.serial(
  'after the upgrade, doctor names both at Osaka, and a new key, until they are repaired',
  async (t) => {
    for (const site of sites) await site.run('sudo systemctl stop taad');
    for (const site of [tokyo, osaka]) await install(site, await currentPackage('taad'));
    await Promise.all(sites.map((site) => site.run('sudo systemctl start taad')));
    await untilReady();
    await renewIssuingKey(osaka);
    for (const site of [tokyo, osaka]) await night(site);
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
    await fillSafe(osaka);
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
