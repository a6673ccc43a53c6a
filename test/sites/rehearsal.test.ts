/**
 * Tests that a new operator and a subscriber can follow the guides operator.md, backup.md, joining.md and agent.md on fresh machines, with
 * the real packages, systemd, sudo, chronyd, restic and OpenSSL. The operator then replaces a site, loses every site, and recovers on
 * machines that are set up differently (./support/differences.ts).
 *
 * Two things differ from production: the test router imitates ntp.nict.jp, and chronyd never adjusts the clock (-x), because all machines
 * share the clock of the host.
 */

import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import PdfDocument from 'pdfkit';
import { findPackageRoot } from '#platform/files/package-root.js';
import { until } from '../support/cluster/until.js';
import { currentPackage, rootFileSystem } from './support/artifacts.js';
import {
  outputOf,
  publishHash,
  publishedHash,
  startTimes,
  untilOutput,
  untilReady,
  untilSuccess,
  writeYaml,
} from './support/cluster.js';
import {
  addSystemAccounts,
  mountFreshVolume,
  moveToJapan,
  plugInExfat,
  retype,
  unplugMedia,
} from './support/differences.js';
import { addMember, enrolMember } from './support/enrolment.js';
import { block, commandsOf, inlineCommand, section } from './support/guides.js';
import { filled, order } from './support/installation.js';
import type { Machine } from './support/machine.js';
import { AFTER_OTHER_PROGRAM } from './support/nict.js';
import { Reader } from './support/reader.js';
import {
  collectReceipts,
  keepPassphrase,
  loseEverySite,
  recover,
  releaseDevices,
  unpackSafe,
} from './support/recovery.js';
import { REFERENCE_KEY } from './support/reference-key.js';
import { copiesOf } from './support/secrets.js';
import {
  REFERENCE,
  administrators,
  authority,
  deliver,
  endTestbed,
  fukuoka,
  keeper,
  nictRequests,
  office,
  osaka,
  secondAuthority,
  sites,
  startTestbed,
  tokyo,
  tsa,
} from './support/testbed.js';

test.before(startTestbed);
test.after.always(async () => {
  await endTestbed();
  if (!office.isRunning) await unplugMedia();
});

const operator = new Reader('operator.md');
const backup = new Reader('backup.md');
const joining = new Reader('tsa/joining.md');
const agent = new Reader('tsa/agent.md');

const atEverySite = <T>(work: (site: Machine) => Promise<T>): Promise<T[]> => Promise.all(sites.map(work));
const hashIn = (output: string, label = ''): string =>
  new RegExp(`^${label}.*?([\\da-f]{64})`, 'm').exec(output)?.[1] ?? 'none';

async function installPackage(machine: Machine): Promise<void> {
  await moveToJapan(machine);
  await machine.receive(await currentPackage('taad'));
  await operator.type(machine, sites.includes(machine) ? 'chrony restic' : 'apt install');
}

const MAIL_ACCOUNT = 'taa@example.jp\nk7Vq-mail-password\n';

/** The settings of the guide, with a keyed monitor on the router in place of the public ones. */
async function writeSettings(site: Machine): Promise<void> {
  const monitor = `{ name: line, operator: Carrier, role: monitor, address: ${REFERENCE}:123, key: { id: ${REFERENCE_KEY.id}, file: line.key } }`;
  await site.write(
    'site.yaml',
    filled(block('operator.md', 'monitors:', 'yaml'), { public: `[${monitor}]` }),
  );
  await site.write('line.key', REFERENCE_KEY.digits);
  await site.write('smtp.account', MAIL_ACCOUNT);
  await site.run('chmod 600 line.key smtp.account');
}

/** The machines reach no S3, so the repository is in a mounted directory, as the guide also describes. */
const nameRepository = (site: Machine, name: string): Promise<void> =>
  site.write('offsite.env', filled(inlineCommand('backup.md', 'RESTIC_REPOSITORY='), { osaka: name }));

const upCommand = async (): Promise<string> =>
  filled(operator.read('taad up').trim(), { $HASH: await publishedHash() });

test.serial('operator.md: the package is installed, and every request is answered', async (t) => {
  const people = Object.entries(administrators);
  await currentPackage('taad');
  await unplugMedia();
  await plugInExfat(tokyo);
  await Promise.all(
    [authority, secondAuthority, keeper, ...sites, ...Object.values(administrators)].map(installPackage),
  );
  await Promise.all([
    operator.type(authority, 'ca init'),
    operator.type(secondAuthority, '--out ca2'),
    operator.type(keeper, '--name spare'),
    atEverySite((site) => operator.type(site, 'taad request', { SITE: site.name, ADDRESS: site.address })),
    ...people.map(([NAME, machine]) => operator.type(machine, 'person request', { NAME })),
  ]);
  for (const [name, machine] of [...people, ...sites.map((site) => [site.name, site] as const)])
    await machine.carry('.', `${name}.csr`, authority, 'requests');
  await keeper.carry('.', 'spare.csr', authority, 'requests');
  await secondAuthority.carry('.', 'ca2/ca.crt', authority, '.');
  const HASH = await publishHash(await operator.type(authority, 'ca enrol'));
  await authority.carry('.', 'answers', office, '.');
  for (const [, machine] of people) {
    if (machine !== office) await office.carry('.', 'answers', machine, '.');
    await operator.type(machine, 'person enrol', { HASH });
  }
  await office.carry('.', 'answers', keeper, '.');
  await operator.type(keeper, 'answers --directory spare', { HASH });
  await atEverySite(async (site) => {
    await office.carry('.', 'answers', site, '.');
    await writeSettings(site);
    await nameRepository(site, site.name);
  });
  await office.carry('.config/taactl', 'genesis', authority, '.');
  await secondAuthority.run('rm -r ca2 ca2.pass');
  t.is(await tokyo.run('sudo ls -A /var/lib/taad'), '');
});

test.serial('neither a dry run of taad up nor wrong input changes the machine', async (t) => {
  const up = await upCommand();
  const files = (): Promise<string> =>
    tokyo.run('sudo find /etc /mnt /home /var/lib/taad -type f -exec sha256sum {} + | sort | sha256sum');
  await tokyo.write('bare.yaml', 'monitors: none\nchronySources: [192.0.2.123]\n');
  await tokyo.write('misspelt.yaml', 'monitors: none\nchronySources: [server 192.0.2.123 ibust]\n');
  const before = await files();
  t.regex(await tokyo.run(`${up} --dry-run`), /would write \/etc\/chrony[^]*would start the node/);
  const mistakes = [
    ['sudo ', '', /needs root/],
    ['--genesis-hash "', '--genesis-hash "0', /do not use this file/],
    ['--settings site.yaml', '', /monitors: public/],
    ['/mnt/safe', '/mnt', /SAFE_NOT_MOUNTED/],
    ['file safe.pass', 'file /mnt/safe/safe.pass', /on the medium that it protects/],
    [
      /safe --safe-pass.*/,
      'offsite --safe-passphrase-file /mnt/safe/safe.pass',
      /cannot keep a file private/,
    ],
    ['site.yaml', 'bare.yaml', /bare\.yaml:2: chronySources.*server 192/],
    ['site.yaml', 'misspelt.yaml', /chronyd refuses the line "server 192\.0\.2\.123 ibust"/],
  ] as const;
  for (const [right, wrong, message] of mistakes)
    await t.throwsAsync(tokyo.run(up.replace(right, wrong)), { message });
  t.is(await files(), before);
});

/** Kills the command as soon as it announces this step. @throws if it never does */
const killAt = (site: Machine, command: string, announcement: string): Promise<string> =>
  site.run(`sudo bash -e <<'END'
    exec 3< <(exec ${command.replace('sudo ', '')} </dev/null)
    grep --max-count=1 --extended-regexp '^${announcement}' <&3
    kill -KILL $!\nEND`);

test.serial(
  'taad up is killed at each step before the founding, and then names the missing sites',
  async (t) => {
    // As release 0.5.0 leaves it.
    await osaka.run('sudo -u taad mkdir /var/lib/taad/.cache');
    const up = await upCommand();
    for (const step of [
      'check',
      'enrol',
      'settings',
      'host',
      'off-site',
      'safe +fill',
      'start +start',
      'start .*no connection',
    ])
      await killAt(osaka, up, step);
    const { code, output } = await osaka.attempt(`${up} --wait-seconds 5`);
    t.is(code, 7, output);
    t.regex(output, /no connection to fukuoka, tokyo/);
  },
);

test.serial(
  'operator.md: every site comes up with the time of ntp.nict.jp, and serves metrics',
  async (t) => {
    const up = await upCommand();
    const started = await startTimes([osaka]);
    const outputs = await atEverySite(async (site) => {
      if (site === osaka) for (const step of ['backup +write', 'backup +send']) await killAt(site, up, step);
      return site.run(up);
    });
    for (const output of outputs) t.regex(output, /^The site is up\.$/m);
    t.deepEqual(await startTimes([osaka]), started);
    t.is(await osaka.run('cat /proc/sys/net/ipv4/tcp_mtu_probing'), '1\n');
    await untilOutput('taactl doctor', /^backups +ok[^]*off-site:(\s+\w+\s+\d+\s+\w+,?){3}/m);
    t.regex(await office.run(`curl -sS ${inlineCommand('operator.md', 'http://192')}`), /^taa_raft_role/m);
    t.regex(await operator.type(keeper, 'person list'), /^spare +admin/m);
  },
);

/** What the subscriber has before it reads the guides, and the agent's package. */
async function setUpTsa(): Promise<void> {
  await tsa.receive(join(findPackageRoot(), 'test/sites/support/openssl-tsa.py'));
  await tsa.run(`
    new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 400 -keyout $1.key -out $1.crt -subj /CN=$1 "\${@:2}"; }
    new unit-ca
    for unit in unit-1 unit-2; do
      new $unit -CA unit-ca.crt -CAkey unit-ca.key -addext extendedKeyUsage=critical,timeStamping -addext basicConstraints=CA:false
    done
    cp unit-1.key unit.key && cp unit-1.crt unit.crt
    sudo systemd-run --unit=tsa --uid=$USER --same-dir python3 openssl-tsa.py`);
  await tsa.receive(await currentPackage('taa-agent'));
}

test.serial('joining.md: a TSA joins, and its gate opens', async (t) => {
  await setUpTsa();
  await joining.type(tsa, 'apt install');
  const FINGERPRINT = hashIn(await joining.type(tsa, 'taa-agent request'));
  await tsa.carry('.', 'tsa.csr', authority, '.');
  await joining.type(authority, 'ca issue');
  await authority.carry('.', 'issued tsa.csr', office, '.');
  const HASH = hashIn(await joining.type(office, '--certificate', { FINGERPRINT }), 'genesis');
  // The machines reach no mail server, so a notice to this address would wait.
  await office.run(filled(joining.read('subscriber set'), { ' --email ops@stamps.example': '' }));
  for (const consent of commandsOf(joining.read('coverage enable'))) await order(consent);
  t.regex(await joining.type(office, 'client ntp-keys'), /^server 192\.0\.2\.1 port 7405 /m);
  await office.carry('.', 'tsa-1.enrolment', tsa, '.');
  await tsa.run(joining.read('taa-agent enrol').replace(/[\da-f]{64}/, HASH));
  await joining.type(tsa, 'makestep');
  await tsa.run(
    `sudo tee -a /etc/taa-agent/agent.yaml <<'END'\n${block('tsa/joining.md', 'gate:', 'yaml')}END`,
  );
  const [start = '', check = ''] = commandsOf(joining.read('enable --now taa-agent'));
  await tsa.run(start);
  t.notRegex(await untilSuccess(tsa, check, /^ok +TOKENS/m), /^problem/m);
});

test.serial('joining.md: a document is stamped through the gate', async (t) => {
  const document = new PdfDocument();
  document.text('Invoice 0412').end();
  await tsa.write('document.pdf', await buffer(document));
  // The guide asks to wait for the accuracy that the tokens state.
  await sleep(1_000);
  t.regex(await joining.type(tsa, 'openssl ts -query'), /^Verification: OK$/m);
  await tsa.carry('.', 'document.pdf document.tsr', office, 'documents');
});

test.serial('subscriber.md: a person of the subscriber gets an account, and sees the TSA', async (t) => {
  // The keeper's machine stands in for the subscriber's, because the spare's key lies in a folder of its own.
  await keeper.run(block('tsa/subscriber.md', 'person request'));
  await keeper.carry('.', 'acme-1.csr', authority, '.');
  await authority.run(filled(block('people.md', 'ca enrol'), { sven: 'acme-1' }));
  await authority.carry('.', 'answers/acme-1.crt', office, '.');
  await order(inlineCommand('tsa/subscriber.md', 'taactl person register'));
  await authority.carry('answers', 'acme-1.enrolment', keeper, '.');
  const enrolment = filled(block('tsa/subscriber.md', 'person enrol'), { $HASH: await publishedHash() });
  t.regex(await keeper.run(enrolment), /^tsa-1 /m);
});

test.serial(
  'backup.md: a running site keeps its edited configuration, and fills its safe again',
  async (t) => {
    await tokyo.run(`echo 'store: { syncSeconds: 5 }' | sudo tee -a /etc/taad/taad.yaml`);
    await tokyo.run(await upCommand());
    t.regex(await tokyo.run('sudo cat /etc/taad/taad.yaml'), /syncSeconds/);
    await backup.type(osaka, 'fill-safe');
    await backup.type(fukuoka, 'taad up', { HASH: await publishedHash() });
    t.is(await osaka.run('ls /mnt/safe/osaka'), 'SHA256SUMS\ngenesis\nkeys\nsite.enc\n');
    t.deepEqual(copiesOf(osaka, 'safe.pass'), ['osaka:/home/staff1/safe.pass']);
  },
);

test.serial('after a change of the metrics port, taad up asks for a restart', async (t) => {
  const setPort = (from: number, to: number): Promise<string> =>
    tokyo.run(`sudo sed -i s/:${from}$/:${to}/ /etc/taad/taad.yaml`);
  await setPort(7404, 7414);
  const { code, output } = await tokyo.attempt(`sudo taad up --genesis-hash ${await publishedHash()}`);
  await setPort(7414, 7404);
  t.is(code, 7, output);
  t.regex(output, /^The node runs with an earlier taad\.yaml/m);
});

test.serial('agent.md: the TSA announces its next unit, and the operator approves it', async (t) => {
  const SHA256 = hashIn(await agent.type(tsa, 'taa-agent announce'));
  const approval = filled(agent.read('approve-unit'), { SHA256 }).trim();
  await untilSuccess(office, `${approval} --dry-run`);
  await office.run(approval);
  t.regex(await office.run('taactl client show tsa-1'), /unit-2/);
});

const GOOD_ANSWER = /document\.pdf .*Unchanged since .* (Provisional|Yes|Yes, by audits)\s/;

test.serial('the stamped document gets Provisional or Yes', async (t) => {
  t.regex(await untilSuccess(office, joining.read('taactl check').trim()), GOOD_ANSWER);
});

test.serial('taactl doctor finds no problem', async (t) => {
  const report = await untilSuccess(office, operator.read('taactl doctor'));
  t.log(report);
  t.notRegex(report, /^\S+ +(problem|not checked)/im);
});

test.serial('operator.md: with the variable for the language, taactl doctor speaks Japanese', async (t) => {
  const report = await outputOf(`${operator.read('TAACTL_LANGUAGE')}taactl doctor`);
  t.regex(report, /^.*\p{Script=Hiragana}/u);
});

test.serial('operator.md: the clocks and the links give the results that a pilot expects', async (t) => {
  const pilot = section('operator.md', 'Before the first customer');
  const typed = (command: string): Promise<string> =>
    outputOf(pilot.includes(`\`${command}\``) ? command : 'false');
  t.regex(await typed('taactl clock status'), /BOUND.*LASTS[^]*(synchronised[^]*){3}/);
  t.regex(await typed('taactl clock sources'), /(authenticated +yes\nreach +[01]*1 [^]*){3}/);
  t.regex(await typed('taactl doctor'), /^links +ok/m);
});

test.serial('each site has asked ntp.nict.jp, and no more often than NICT allows in an hour', (t) => {
  const counts = sites.map(({ address }) => nictRequests().filter(({ client }) => client === address).length);
  t.true(
    counts.every((count) => count > 0 && count <= 20),
    counts.join(', '),
  );
});

const secondsSince = (begunMs: number): number => Math.round((performance.now() - begunMs) / 1000);

test.serial(
  'every node is restarted twice, and each time resumes from the time that its peers serve',
  async (t) => {
    t.deepEqual(await atEverySite((site) => site.run('ip -6 route show default')), ['', '', '']);
    for (const round of [1, 2])
      for (const site of sites) {
        await untilOutput('taactl node list', /^safe to restart +any one site/m);
        const begunMs = performance.now();
        await site.run('sudo systemctl restart taad');
        await untilReady();
        t.log(`${site.name} was ready ${secondsSince(begunMs)} s after restart ${round}`);
      }
    const resumptions = async (): Promise<number> =>
      (await outputOf('taactl clock history --kind transition -o json')).split('resumed from').length - 1;
    await until('six resumptions on record', async () => (await resumptions()) >= 6);
  },
);

/** It grows with each certificate that the TSA receives. */
const sizeOfReceipts = (): Promise<string> =>
  tsa.run('sudo du --summarize --bytes /var/lib/taa-agent/store/certificates');

test.serial(
  'after a power cut at all sites, the TSA is certified and stamps within five minutes',
  async (t) => {
    await atEverySite((site) => site.cutPower());
    await sleep(19_000);
    const begunMs = performance.now();
    const before = await sizeOfReceipts();
    await atEverySite(async (site) => site.boot(await rootFileSystem()));
    await until('a new certificate', async () => (await sizeOfReceipts()) !== before, 300_000);
    await untilSuccess(
      tsa,
      `mkdir -p later && cp document.pdf *.crt later && cd later\n${joining.read('openssl ts -query')}`,
      /^Verification: OK$/m,
    );
    t.log(`the TSA stamped ${secondsSince(begunMs)} s after the power had returned`);
    t.true(secondsSince(begunMs) <= 300);
    await untilReady();
    await untilOutput('taactl node list', /^safe to restart +any one site/m);
    await atEverySite(moveToJapan);
  },
);

/** @returns the command `taad up` */
async function prepareMember(site: Machine, node: string, former: string): Promise<string> {
  await nameRepository(site, node);
  return enrolMember(site, node, former);
}

test.serial('the TSA is audited every two seconds from now on, so that the log gets a history', async (t) => {
  await writeYaml(office, 'change.yaml', { audit: { interval: '2s' } });
  await t.notThrowsAsync(order('taactl policy change change.yaml --based-on 1'));
});

test.serial('members.md: a lost site is replaced, and taactl doctor finds no problem', async (t) => {
  await keepPassphrase(fukuoka);
  await fukuoka.destroy();
  await deliver(fukuoka);
  await installPackage(fukuoka);
  const up = await prepareMember(fukuoka, 'fukuoka-2', 'fukuoka');
  await order(filled(block('members.md', 'node replace'), { osaka: 'fukuoka' }));
  t.regex(await fukuoka.run(up), /^The site is up\.$/m);
  t.regex(await untilSuccess(office, block('members.md', 'taactl doctor')), /^backups +ok .*fukuoka-2/m);
});

test.serial('drills.md: the restore drill passes with two safes and a backup', async (t) => {
  await tokyo.carry('/var/backups/taad', '.', office, '/mnt/copy', 'root');
  await office.run('sudo chown -R $USER /mnt/copy');
  for (const site of [tokyo, osaka]) {
    await site.carry('/mnt/safe', site.name, office, 'safe');
    await keepPassphrase(site);
  }
  const output = await office.runOrWait(commandsOf(block('drills.md', 'drill restore'))[0] ?? 'false');
  t.regex(output, /safe of osaka was unpacked.* 2 named files[^]*would allow a recovery[^]*passed/);
});

/** The time of the last change of an inode also shows a new owner or mode. */
const oldRepository = (): Promise<string> =>
  office.run('sudo find /mnt/offsite/tokyo -printf "%p %T@ %C@\\n" | sort | sha256sum');

/** What the timers do at night. The second command waits for the off-site run that the backup has begun. */
const NIGHTLY = 'sudo systemctl start taad-backup && sudo systemctl start taad-offsite';

/** A head begins at a bundle of 256 records before a snapshot of the state, which a cluster makes every ten minutes. */
async function untilSnapshotBehindFirstBundle(): Promise<void> {
  const isBehind = async (): Promise<boolean> => {
    const output = await outputOf('taactl audit tail --type stateDigest -o json');
    return [...output.matchAll(/"size": *"?(\d+)/g)].some(([, size]) => Number(size) >= 256);
  };
  await until('a snapshot of the state', isBehind, 720_000);
}

test.serial('every site is lost, after each has made its backups', async (t) => {
  await untilSnapshotBehindFirstBundle();
  await osaka.run(NIGHTLY);
  const restic =
    'sudo systemd-run --pipe --wait -p User=taad -p EnvironmentFile=/etc/taad-offsite.env restic';
  const listed = await osaka.run(`${restic} --no-cache snapshots`);
  await office.write('second-copy', listed.match(/[\d-]{10} [\d:]{8}/g)?.at(-1) ?? 'none');
  await tokyo.run(NIGHTLY);
  await tokyo.run(block('audit/archiving.md', 'taad-archive.timer'));
  await untilSuccess(tokyo, 'sudo test -e /var/lib/taad/last-backups/taad-archive.done');
  await tokyo.carry('/var/backups', 'taad-archive', office, '/kept', 'root');
  await loseEverySite(tokyo, osaka);
  await office.write('old-repository', await oldRepository());
  for (const site of [tokyo, osaka]) await retype(office, `${site.name}.pass`);

  for (const site of sites) {
    await addSystemAccounts(site, 5);
    await installPackage(site);
    await mountFreshVolume(site, '/var/lib/taad');
    t.not(await site.run('id -u taad'), await site.run('stat --format=%u /mnt/offsite/tokyo'));
    t.is(await site.run('date +%Z'), 'JST\n');
  }
  t.regex(await office.run('sudo stat --format=%a /mnt/safe/tokyo/keys/tokyo/log.key'), /^7[57][57]$/m);
});

test.serial(
  'recovery.md: on a machine that differs, the safe and the head of the backup make a survivor',
  async (t) => {
    await unpackSafe(tokyo);
    const up = filled(block('recovery.md', 'taad up'), { $HASH: await publishedHash() });
    await t.throwsAsync(tokyo.run(up), { message: /SITE_NOT_RESTORED/ });
    await collectReceipts(tokyo);

    // restic has printed Japan's time without its zone. With the zone, the restore can leave out the first minutes.
    const printed = (await office.run('cat second-copy')).replace(' ', 'T');
    const head = (date: string): string =>
      filled(block('recovery.md', '--head-only'), { '2036-03-01': date });
    await tokyo.run(
      head(printed).replace('$RESTORE --history-later', 'sudo test -e /mnt/copy/tile/entries/000'),
    );
    await tokyo.run('sudo rm -r /mnt/copy');
    t.regex(await tokyo.run(head(`${printed}JST`)), /records are NOT restored[^]*contained/);

    await recover(tokyo, osaka, '--history-later');
    await nameRepository(tokyo, 'tokyo');
    for (const old of ['offsite.env', '/etc/taad-restore.env'])
      await t.throwsAsync(tokyo.run(up.replace('offsite.env', old)), { message: /OFFSITE_NOT_NEW/ });
    await nameRepository(tokyo, 'tokyo-recovered');
    t.regex(await tokyo.run(up), /lacks its history\nThe node runs alone/);
  },
);

test.serial('an empty second member joins, and the TSA is certified again', async (t) => {
  const before = await sizeOfReceipts();
  const up = await prepareMember(osaka, 'osaka-2', 'osaka');
  await addMember('osaka-2');
  t.regex(await osaka.run(up), /^The site is up\. .* when the history has arrived\.$/m);
  await releaseDevices();
  await until('a new certificate', async () => (await sizeOfReceipts()) !== before, 300_000);
  t.regex(await outputOf('taactl doctor'), /LAST_COMPLETE_COPY/);
});

test.serial('the third site unpacks the refilled safe last, and brings the history', async (t) => {
  const up = await prepareMember(fukuoka, 'fukuoka-3', 'fukuoka-2');
  await fukuoka.run(`${up} --no-start`);
  await tokyo.carry('/mnt/safe', 'tokyo', fukuoka, '/mnt/other', 'root');
  await office.carry('.', 'tokyo.pass', fukuoka, '.');
  // As it stands on the paper, which the refill with the retyped file must not have made wrong.
  await fukuoka.write('tokyo.pass', `${(await fukuoka.run('cat tokyo.pass')).trim()}\n`);
  const unpack = filled(block('recovery.md', '--offsite-only'), {
    osaka: 'tokyo',
    $HASH: await publishedHash(),
  });
  t.regex(await fukuoka.run(unpack), /an earlier repository[^]*its latest snapshot is \w+ of \S+\+09:00/);
  await backup.type(fukuoka, 'restore latest');
  t.regex(await fukuoka.run(block('recovery.md', '--from /mnt/copy\n')), /no record is missing/);
  await addMember('fukuoka-3');
  t.regex(await fukuoka.run(up), /^The site is up\.$/m);
  t.is(await oldRepository(), await office.run('cat old-repository'));
});

test.serial(
  'with the history, the document gets its answer again, and every site has its settings and a backup',
  async (t) => {
    t.regex(await untilSuccess(office, 'taactl check documents'), GOOD_ANSWER);
    t.regex(
      await office.run('sudo taactl archive verify /kept/taad-archive --genesis .config/taactl/genesis'),
      /intact/,
    );
    for (const site of [tokyo, osaka]) await untilSuccess(site, NIGHTLY);
    await untilOutput('taactl doctor', /^backups +ok/m);
    for (const site of sites)
      t.is(
        await site.run('sudo -u taad cat /etc/taad/smtp.account /etc/taad/line.key'),
        MAIL_ACCOUNT + REFERENCE_KEY.digits,
      );
    await untilOutput('taactl clock sources', /(authenticated +yes\nreach +0*1[^]*){3}/);
    t.regex(await office.run('taactl audit verify'), /^verdict +intact/m);
  },
);

test.serial('no program has broken a limit of ntp.nict.jp', (t) => {
  t.log(nictRequests().filter(({ refusal }) => refusal !== null));
  t.deepEqual(
    nictRequests().filter(({ refusal }) => refusal !== null && refusal !== AFTER_OTHER_PROGRAM),
    [],
  );
});

test.serial('every block of the four guides was typed, except those for other situations', (t) => {
  const elsewhere = [
    '--also-from', // a damaged backup
    'ssh-keyscan', // SFTP, as in ./sftp.test.ts
    'restic forget', // storage that only appends
    'chown -R taa-agent:', // a restored agent, whose store test/slow/agent/lost-records.test.ts restores
    '--authority lab-data', // a laboratory
    'tar -xzf', // the tarball, as in ./tarball.test.ts
    'useradd', // the same
    'staging-clock.sh', // a staging cluster, as in ./tarball.test.ts
    'notice test', // a mail server, as in ./tarball.test.ts
  ];
  const omitted = [operator, backup, joining, agent].flatMap((reader) => reader.omitted);
  t.deepEqual(
    omitted.filter((code) => !elsewhere.some((words) => code.includes(words))),
    [],
  );
});
