/**
 * Tests the compliance register in a real cluster: a list of documents is imported, a site loses the disk with its documents, and a
 * document is erased.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { fetchSalted, sendDocument } from '#operations/cluster-client/documents.js';
import { filledIn } from '../../support/reporting/practice/samples.js';
import { modeOf } from '../../support/platform/file-modes.js';
import { unhex } from '../../support/evidence/random.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { TIMEOUT_MS, until } from '../../support/cluster/until.js';
import { withShortTimers } from '../../support/cluster/short-timers.js';

const directory = mkdtempSync(join(tmpdir(), 'register-'));
const file = (name: string): string => join(directory, name);
let cluster: LabCluster;

test.before(async () => {
  cluster = await LabCluster.start({
    directory: file('cluster'),
    policy: LAB_POLICY,
    process: withShortTimers(),
  });
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

const sheet = (second: string): string =>
  [
    'Register 2027;;;;',
    '種類;件名;拠点;責任者;ファイル',
    'fire-alarm;検査済証;TOKYO;Sato Hanako;plan.pdf',
    second,
  ].join('\r\n');

test.serial(
  'documents of the register reach every node, survive its disk, and go when they are erased',
  async (t) => {
    const admin = commandLine(cluster);
    const plan = Buffer.alloc(3_000_000, 'plan ');
    writeFileSync(file('plan.pdf'), plan);
    writeFileSync(file('list.csv'), sheet('organisation-chart;組織図;;administrator;chart.pdf'));
    const refused = await admin('register', 'import', file('list.csv'));
    t.regex(refused.err, /line 4: .*chart\.pdf does not exist/);
    t.deepEqual((await admin('register', 'list', '-o', 'json')).json()['entries'], [], 'all or nothing');
    mkdirSync(file('scans'));
    writeFileSync(file('scans/plan.pdf'), plan);
    writeFileSync(file('list.csv'), sheet('organisation-chart;組織図;;Administrator;scans\\plan.pdf'));
    const imported = await admin('register', 'import', file('list.csv'), '-o', 'json');
    t.is(imported.json()['entries'], '1 to 2', imported.err);
    const again = await admin('register', 'import', file('list.csv'));
    t.regex(again.err, /was imported already: line 3 is entry 1, line 4 is entry 2/);
    t.like((await admin('register', 'show', '2', '-o', 'json')).json(), { responsible: 'administrator' });
    const shown = await admin('register', 'show', '1', '-o', 'json');
    t.like(shown.json(), {
      title: '検査済証',
      sites: ['tokyo'],
      responsible: 'Sato Hanako',
      standing: 'complete',
    });

    const [site = ''] = cluster.names;
    const kept = join(cluster.dataDirectory(site), 'documents');
    await cluster.process(site).kill();
    rmSync(kept, { recursive: true });
    await cluster.startNode(site);
    const count = (node: string): number =>
      readdirSync(join(cluster.dataDirectory(node), 'documents')).length;
    // Two texts and the plan.
    await until(
      'three documents',
      () => count(site) === 3 && readdirSync(kept).every((name) => !name.endsWith('.part')),
    );

    const { documents } = shown.json() as { documents: readonly { readonly hash: string }[] };
    const hash = documents[0]?.hash ?? '';
    const fetched = await admin('document', 'get', hash, '--out', file('again.pdf'));
    t.is(fetched.code, 0, fetched.err);
    t.true(readFileSync(file('again.pdf')).equals(plan));
    const salted = await fetchSalted(cluster.operator, unhex(hash));
    const erased = await admin('document', 'erase', hash, '--reason', 'names a person');
    t.is(erased.code, 0, erased.err);
    await until('its erasure at every node', () => cluster.names.every((node) => count(node) === 2));
    writeFileSync(file('new.pdf'), 'the plan without names');
    const added = (await admin('document', 'add', file('new.pdf'), '-o', 'json')).json();
    const [unnamed] = added['documents'] as { hash: string }[];
    const read = await admin('document', 'get', unnamed?.hash ?? '', '--out', file('to-approve.pdf'));
    t.is(read.code, 0, `an approver reads what no record names yet: ${read.err}`);
    const replaced = await admin('register', 'change', '1', '--file', file('new.pdf'));
    t.is(replaced.code, 0, `the erased one is not named again: ${replaced.err}`);
    t.like((await admin('register', 'show', '1', '-o', 'json')).json(), { documents: [{ name: 'new.pdf' }] });
    await sendDocument(cluster.operator, { ...salted, hash: unhex(hash) });
    const gone = await admin('document', 'get', hash, '--out', file('gone.pdf'));
    t.regex(gone.err, /erased/, 'a file that is there does not bring it back');
    const [bare] = (await cluster.operator.call('ListEntries', { withoutTexts: true })).value.entries;
    t.like(bare, { kind: 'fire-alarm', title: '', textsMissing: false });
    t.is((await admin('register', 'close', '1', '--reason', 'replaced')).code, 0);
    t.regex((await admin('register', 'close', '1', '--reason', 'again')).err, /ENTRY_CLOSED/);
    const verified = await admin('audit', 'verify');
    t.is(verified.code, 0, verified.out + verified.err);
  },
);

test.serial('the TAA policy is published once it is complete, and again when a limit changes', async (t) => {
  const admin = commandLine(cluster);
  const practice = (...args: readonly string[]) => admin('practice', ...args);
  t.is((await practice('list')).code, 1);
  t.is((await practice('draft', '--out', file('policy'))).code, 0);
  const first = ['publish', file('policy'), '--url', 'http://127.0.0.1:9/', '--responsible', 'administrator'];
  const early = await practice(...first);
  t.is(early.code, 2);
  t.regex(early.err, /policy\.ja\.md:3: something is still to be filled in/);
  for (const name of ['ja', 'en'].map((language) => file(`policy/policy.${language}.md`)))
    // As Windows PowerShell saves it.
    writeFileSync(name, `\ufeff${filledIn(readFileSync(name, 'utf8')).replaceAll('\n', '\r\n')}`, 'utf16le');
  const published = await practice(...first);
  t.is(published.code, 0, published.err);
  t.regex((await practice(...first)).err, /version 1 says the same/);

  writeFileSync(file('change.yaml'), 'audit: { limit: 400ms }');
  t.is((await admin('policy', 'change', file('change.yaml'), '--based-on', '1')).code, 0);
  t.deepEqual((await practice('list', '-o', 'json')).json()['outdated'], ['limit']);
  t.is((await practice('draft', '--published', '--out', file('next'))).code, 0);
  const again = await practice('publish', file('next'), '--summary', 'A narrower limit');
  t.is(again.code, 0, again.err);
  t.regex((await practice('diff')).out, /^D1\.4 第5章 配信ポリシー\n- .*±500 ms.*\n\+ .*±400 ms/);
  t.is((await practice('export', '--out', file('site'))).code, 0);
  t.deepEqual(readdirSync(file('site')).sort(), ['index.html', 'version-1.html', 'version-2.html']);
  t.deepEqual([file('site'), file('site/index.html')].map(modeOf), [0o755, 0o644]);
  t.regex(readFileSync(file('site/index.html'), 'utf8'), /Version 2, .*less than ±400 ms/s);
  t.regex(readFileSync(file('site/version-1.html'), 'utf8'), /Version 1, .*less than ±500 ms/s);

  // The nodes found the values that taactl filled in, and nobody at that address.
  const journal = (): string => readFileSync(cluster.logFile(cluster.names[0] ?? ''), 'utf8');
  const lastOf = (code: string): string =>
    journal()
      .split('\n')
      .findLast((line) => line.includes(code)) ?? '';
  const isSettled = (): boolean =>
    lastOf('PRACTICE_PAGE') !== '' && !lastOf('PRACTICE_OUTDATED').includes('other values');
  await until('the nodes to examine the new version', isSettled);
});

test.serial('an incident has its timeline from the log, and names the certificates in doubt', async (t) => {
  const admin = commandLine(cluster);
  const holder = cluster.files.enrol('client', 'tsa-1');
  const { certificate } = holder.files;
  // One audit only, because the certificates in doubt are counted.
  const once = ['--interval', '1h', '--lease', '3h'];
  t.is(
    (await admin('client', 'register', '--client-cert', certificate, '--subscriber', 's-1', ...once)).code,
    0,
  );
  const unit = ['-keyout', file('unit.key'), '-out', file('unit.pem'), '-subj', '/CN=Unit 7'];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...unit], { stdio: 'ignore' });
  t.is((await admin('client', 'add-unit', 'tsa-1', file('unit.pem'))).code, 0);
  const tsa = cluster.connectTsa(holder, { store: file('store') });
  t.teardown(() => tsa.close());
  const { device, sequence } = await tsa.permitted(TIMEOUT_MS);
  await tsa.close();
  const incident = async (...order: readonly string[]) => {
    const given = await admin(...order);
    t.is(given.code, 0, given.err);
    const { entries } = (await admin('register', 'list', '--kind', 'incident', '-o', 'json')).json();
    const number = Math.max(...(entries as readonly { number: number }[]).map((entry) => entry.number));
    const shown = await admin('register', 'incident', String(number), '-o', 'json');
    t.is(shown.code, 0, shown.err);
    const { cause, doubts, certificatesInDoubt, timeline } = shown.json() as {
      doubts: readonly { cause: string }[];
      cause: string | null;
      certificatesInDoubt: readonly { device: string; audits: readonly number[] }[];
      timeline: readonly { record: { type: string } }[];
    };
    const isInDoubt = certificatesInDoubt.some(
      (one) => one.device === device && one.audits.includes(sequence),
    );
    const ofKeys = doubts.map((doubt) => doubt.cause).filter((name) => name.endsWith('Key'));
    return { cause, doubts: ofKeys, isInDoubt, types: timeline.map(({ record }) => record.type) };
  };
  const reported = ['register', 'open', 'incident', '--title', 'Water', '--since', '2020-01-01'];
  t.like(
    await incident(...reported, '--subscriber', 'S-1'),
    { cause: null, isInDoubt: false },
    'an entry causes no doubt',
  );
  t.regex((await admin(...reported, '--subscriber', 's-2')).err, /"s-2" has neither device nor contact/);
  const other = cluster.files.enrol('client', 'other').files.certificate;
  t.is((await admin('client', 'register', '--client-cert', other, '--subscriber', 's-2')).code, 0);
  const ofUnit = ['key', 'compromise', file('unit.pem'), '--reason', 'stolen', '--out', file('requests')];
  t.like(await incident(...ofUnit), { cause: 'keyCompromised', doubts: ['unitKey'], isInDoubt: false });
  t.like(await incident(...reported, '--subscriber', 's-1'), { cause: null, doubts: ['unitKey'] });
  t.deepEqual((await incident(...reported, '--subscriber', 's-2')).doubts, []);
  const stolen = await incident(
    'key',
    'compromise',
    certificate,
    '--since',
    '2020-01-01T09:23:30Z',
    '--reason',
    'stolen',
  );
  t.like(stolen, { cause: 'keyCompromised', isInDoubt: true });
  t.regex(stolen.types.join(), /nodeStarted,.*credential,notice,.*keyCompromised,incident/);
  t.false(stolen.types.includes('measurement'));
  t.is((await admin('register', 'incident', '1')).code, 2);
});

test.serial(
  'the doubts of those keys are listed, corrected and withdrawn, and the log verifies',
  async (t) => {
    const admin = commandLine(cluster);
    const listed = async () => {
      const { complete, doubts } = (await admin('doubt', 'list', '-o', 'json')).json();
      t.true(complete);
      type Listed = Readonly<Record<'doubt' | 'cause' | 'since' | 'reported' | 'state', string>>;
      return (doubts as readonly Listed[]).filter(({ cause }) => cause.endsWith('Key'));
    };
    const inDoubt = async (number: string) =>
      ((await admin('doubt', 'show', number, '-o', 'json')).json()['certificatesInDoubt'] as unknown[])
        .length;
    const [unit, device] = await listed();
    if (unit === undefined || device === undefined) return t.fail('two keys were reported');
    t.like(unit, { cause: 'unitKey', since: null, state: 'in force' });
    t.like(device, { cause: 'deviceKey', since: '2020-01-01T09:23:30.000000000Z' });
    t.true(device.reported > device.since);
    t.deepEqual([await inDoubt(unit.doubt), await inDoubt(device.doubt)], [0, 1]);
    const correct = ['doubt', 'correct', device.doubt, '--reason', 'it was returned'];
    t.regex((await admin(...correct, '--until', '2019-01-01')).err, /would end before it begins/);
    t.is((await admin(...correct, '--until', '2020-02-01')).code, 0);
    t.is((await admin('doubt', 'withdraw', unit.doubt, '--reason', 'a false alarm')).code, 0);
    t.deepEqual(
      (await listed()).map(({ state }) => state),
      ['withdrawn', 'corrected'],
    );
    t.deepEqual([await inDoubt(unit.doubt), await inDoubt(device.doubt)], [0, 0]);
    t.regex((await admin('client', 'add-unit', 'tsa-1', file('unit.pem'))).err, /KEY_COMPROMISED/);
    t.regex((await admin('doubt', 'withdraw', '3', '--reason', 'a typing error')).err, /there is no doubt 3/);
    t.regex((await admin('doubt', 'enter')).out, /lists all doubts already/);
    const verified = await admin('audit', 'verify');
    t.is(verified.code, 0, verified.out + verified.err);
  },
);
