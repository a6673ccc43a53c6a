/**
 * A new operator and a subscriber follow operator.md, backup.md, joining.md and agent.md on fresh machines, with the real packages, systemd,
 * sudo, chronyd, restic and OpenSSL. They edit a generated file only where a guide says so. Only the surroundings are the test's own:
 * ntp.nict.jp is on the router, and chronyd runs with -x, because all machines share the clock of the host.
 */

import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import PdfDocument from 'pdfkit';
import { findPackageRoot } from '../../src/files/package-root.js';
import { until } from '../support/cluster/until.js';
import { currentPackage, rootFileSystem } from './support/artifacts.js';
import { outputOf, untilOutput, untilReady, untilSuccess } from './support/cluster.js';
import { block, commandsOf, inlineCommand } from './support/guides.js';
import { filled } from './support/installation.js';
import type { Machine } from './support/machine.js';
import { AFTER_OTHER_PROGRAM } from './support/nict.js';
import { Reader } from './support/reader.js';
import { loseEverySite, recoverFromCopy } from './support/recovery.js';
import {
  administrators,
  authority,
  endTestbed,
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
test.after.always(endTestbed);

const operator = new Reader('operator.md');
const backup = new Reader('backup.md');
const joining = new Reader('tsa/joining.md');
const agent = new Reader('tsa/agent.md');

const atEverySite = <T>(work: (site: Machine) => Promise<T>): Promise<T[]> => Promise.all(sites.map(work));
const hashIn = (output: string, label = ''): string =>
  new RegExp(`^${label}.*?([\\da-f]{64})`, 'm').exec(output)?.[1] ?? 'none';

async function installPackage(machine: Machine): Promise<void> {
  await machine.receive(await currentPackage('taad'));
  await operator.type(machine, 'dpkg -i');
}

test.serial('operator.md: the package is installed, and every site and person is enrolled', async (t) => {
  const people = Object.entries(administrators);
  await currentPackage('taad');
  await Promise.all(
    [authority, secondAuthority, keeper, ...sites, ...Object.values(administrators)].map(installPackage),
  );
  await Promise.all([
    operator.type(authority, 'ca init'),
    operator.type(secondAuthority, '--out ca2'),
    operator.type(keeper, '--name spare'),
    atEverySite((site) => operator.type(site, 'node request', { SITE: site.name, ADDRESS: site.address })),
    ...people.map(([NAME, machine]) => operator.type(machine, 'person request', { NAME })),
  ]);
  for (const [name, machine] of [...people, ...sites.map((site) => [site.name, site] as const)])
    await machine.carry('.', `${name}.csr`, authority, 'requests');
  await keeper.carry('.', 'spare.csr', authority, 'requests');
  await secondAuthority.carry('.', 'ca2/ca.crt', authority, '.');
  const HASH = hashIn(await operator.type(authority, 'ca enrol'), 'genesis');
  await authority.carry('.', 'answers', office, '.');
  for (const [, machine] of people) {
    if (machine !== office) await office.carry('.', 'answers', machine, '.');
    await operator.type(machine, 'person enrol', { HASH });
  }
  await office.carry('.', 'answers', keeper, '.');
  await operator.type(keeper, 'answers --directory spare', { HASH });
  await atEverySite(async (site) => {
    await office.carry('.', 'answers', site, '.');
    await operator.type(site, 'node enrol', { SITE: site.name, HASH });
  });
  await office.carry('.config/taactl', 'genesis', authority, '.');
  await secondAuthority.run('rm -r ca2 ca2.pass');
  t.is(await tokyo.run('sudo ls -A /var/lib/taad'), '');
});

test.serial('operator.md: the nodes start with the time of ntp.nict.jp, and serve metrics', async (t) => {
  // As release 0.5.0 leaves it.
  await osaka.run('sudo -u taad mkdir /var/lib/taad/.cache');
  await atEverySite(async (site) => {
    for (const words of ['restart chrony', 'tcp_mtu_probing', 'metrics: ', 'enable --now taad'])
      await operator.type(site, words);
  });
  // The subscriber prepares meanwhile.
  await Promise.all([untilReady(), setUpTsa()]);
  t.regex(await office.run(`curl -sS ${inlineCommand('operator.md', 'http://192')}`), /^taa_raft_role/m);
  t.regex(await tokyo.run(commandsOf(operator.read('--check-config'))[0] ?? ''), /3 voters by the log/);
  t.regex(await operator.type(keeper, 'person list'), /^spare +admin/m);
});

/** What the subscriber has before it reads the guides, and the agent's package. */
async function setUpTsa(): Promise<void> {
  await tsa.receive(join(findPackageRoot(), 'test/sites/support/openssl-tsa.py'));
  await tsa.run(`
    new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 400 -keyout $1.key -out $1.crt -subj /CN=$1 "\${@:2}"; }
    new tsa-roots
    for unit in unit-1 unit-2; do
      new $unit -CA tsa-roots.crt -CAkey tsa-roots.key -addext extendedKeyUsage=critical,timeStamping -addext basicConstraints=CA:false
    done
    cp unit-1.key unit.key && cp unit-1.crt unit.crt
    sudo systemd-run --unit=tsa --uid=$USER --same-dir python3 openssl-tsa.py
    sudo apt install chrony`);
  await tsa.receive(await currentPackage('taa-agent'));
  await tsa.run(`sudo ${inlineCommand('tsa/agent.md', 'apt install ./')}`);
}

test.serial('joining.md and agent.md: a TSA joins, and its gate opens', async (t) => {
  const FINGERPRINT = hashIn(await joining.type(tsa, 'taa-agent request'));
  await tsa.carry('.', 'tsa.csr', authority, '.');
  await joining.type(authority, 'ca issue');
  await authority.carry('.', 'issued tsa.csr', office, '.');
  const HASH = hashIn(await joining.type(office, 'client enrol issued', { FINGERPRINT }), 'genesis');
  await joining.type(office, 'client add-unit');
  await office.carry('.', 'tsa-1.enrolment', tsa, '.');
  await tsa.run(joining.read('taa-agent enrol').replace(/[\da-f]{64}/, HASH));
  // agent.md repeats both commands of the TSA, which must do no harm.
  await tsa.run(filled(agent.read('taa-agent request'), { HASH }));
  await tsa.run(`
    sudo tee -a /etc/taa-agent/agent.yaml <<'END'\n${block('tsa/agent.md', 'gate:', 'yaml')}END
    echo ${inlineCommand('tsa/agent.md', 'maxslewrate')} | sudo tee -a /etc/chrony/chrony.conf
    sudo systemctl restart chrony`);
  t.is(joining.read('enable --now taa-agent'), agent.read('enable --now taa-agent'));
  const [start = '', check = ''] = commandsOf(agent.read('enable --now taa-agent'));
  await tsa.run(start);
  t.notRegex(await untilSuccess(tsa, check, /^ok +TOKENS/m), /^problem/m);
});

test.serial('agent.md: a document is stamped through the gate', async (t) => {
  const document = new PdfDocument();
  document.text('Invoice 0412').end();
  await tsa.write('document.pdf', await buffer(document));
  // The guide asks to wait for the accuracy that the tokens state.
  await sleep(1_000);
  t.regex(await agent.type(tsa, 'openssl ts -query'), /^Verification: OK$/m);
  await tsa.carry('.', 'document.pdf document.tsr', office, 'documents');
});

/** The machines reach no S3, so the repository is in a mounted directory, as the guide also describes. */
const REPOSITORY = '/mnt/offsite';

test.serial('backup.md: every site makes backups, and copies its keys for the safe', async (t) => {
  await atEverySite((site) => backup.type(site, 'taad-backup.timer'));
  await atEverySite((site) => site.run(filled(backup.read('/mnt/safe/osaka'), { osaka: site.name })));
  await tokyo.run(`
    sudo install -d -o taad -m 0700 ${REPOSITORY}
    printf '[Service]\\nReadWritePaths=${REPOSITORY}\\n' |
      sudo install -D -m 0644 /dev/stdin /etc/systemd/system/taad-offsite.service.d/override.conf
    sudo systemctl daemon-reload`);
  await tokyo.run(backup.read('RESTIC_REPOSITORY').replace(/s3:\S+/, REPOSITORY));
  t.regex(await untilSuccess(office, 'taactl status', /^off-site backups +tokyo/m), /^backups .*tokyo/m);
});

test.serial('agent.md: the TSA announces its next unit, and the operator approves it', async (t) => {
  const SHA256 = hashIn(await agent.type(tsa, 'taa-agent announce'));
  const approval = filled(agent.read('approve-unit'), { SHA256 }).trim();
  await untilSuccess(office, `${approval} --dry-run`);
  await office.run(approval);
  t.regex(await office.run('taactl client show tsa-1'), /unit-2/);
});

const GOOD_ANSWER = /document\.pdf .*Unchanged since .* (Provisional|Yes) /;

test.serial('the stamped document gets Provisional or Yes', async (t) => {
  t.regex(await untilSuccess(office, joining.read('taactl check').trim()), GOOD_ANSWER);
});

test.serial('taactl doctor finds no problem', async (t) => {
  const report = await untilSuccess(office, 'taactl doctor');
  t.log(report);
  t.notRegex(report, /^\S+ +(problem|not checked)/im);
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
    const [begunMs, before] = [performance.now(), await sizeOfReceipts()];
    await atEverySite(async (site) => site.boot(await rootFileSystem()));
    await until('a new certificate', async () => (await sizeOfReceipts()) !== before, 300_000);
    await untilSuccess(
      tsa,
      `mkdir -p later && cp document.pdf *.crt later && cd later\n${agent.read('openssl ts -query')}`,
      /^Verification: OK$/m,
    );
    t.log(`the TSA stamped ${secondsSince(begunMs)} s after the power had returned`);
    t.true(secondsSince(begunMs) <= 300);
    await untilReady();
    await untilOutput('taactl node list', /^safe to restart +any one site/m);
  },
);

test.serial(
  'backup.md: after the loss of every site, the off-site backup gives the same answer',
  async (t) => {
    // What the timers do the next night. The second command waits for the off-site run that the backup has begun.
    await tokyo.run('sudo systemctl start taad-backup && sudo systemctl start taad-offsite');
    await tokyo.run(block('audit/archiving.md', 'taad-archive.timer'));
    await tokyo.carry(
      '/',
      `${REPOSITORY.slice(1)} etc/taad-offsite.env var/backups/taad-archive`,
      office,
      '/kept',
      'root',
    );
    await loseEverySite(tokyo, osaka);

    await installPackage(tokyo);
    await operator.type(tokyo, 'restart chrony');
    await office.carry('/kept', `${REPOSITORY.slice(1)} etc/taad-offsite.env`, tokyo, '/', 'root');
    await tokyo.run(`sudo apt install restic && sudo chown -R taad ${REPOSITORY}`);
    await backup.type(tokyo, 'restore latest');
    t.regex(await recoverFromCopy(tokyo, osaka), /contained/);
    t.regex(await untilSuccess(office, 'taactl check documents'), GOOD_ANSWER);
    t.regex(
      await office.run(
        'sudo taactl archive verify /kept/var/backups/taad-archive --genesis .config/taactl/genesis',
      ),
      /intact/,
    );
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
    'ca renew spare.crt', // this and the next: lost keys, as in test/slow/cluster/first-use/spares.test.ts
    '"$NUMBER" --config spare',
    'restic forget', // storage that only appends
    '--authority lab-data', // a laboratory
    'clock-1', // a plain clock, whose blocks test/slow/agent/guide.test.ts runs
  ];
  const omitted = [operator, backup, joining, agent].flatMap((reader) => reader.omitted);
  t.deepEqual(
    omitted.filter((code) => !elsewhere.some((words) => code.includes(words))),
    [],
  );
});
