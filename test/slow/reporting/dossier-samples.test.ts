/** Tests the sample certificate and monthly report in the dossier for accreditation, made from a running cluster and from a copy of its log. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { DAY } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { LabCluster, subscriberOf } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { withShortTimers } from '../../support/cluster/short-timers.js';
import { TIMEOUT_MS, until } from '../../support/cluster/until.js';
import { taactl } from '../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'dossier-samples-'));
const file = (...names: string[]): string => join(directory, ...names);
const sample = ['--sample', subscriberOf('tsa')];
const allSamples = ['certificate.en.pdf', 'certificate.ja.pdf', 'report.en.pdf', 'report.ja.pdf'];
let cluster: LabCluster;
/** The role with the fewest rights that may export. */
let auditor: CertificateHolder;

const coverOf = (folder: string): string =>
  /<header>.*<\/header>/s.exec(readFileSync(file(folder, 'index.en.html'), 'utf8'))?.[0] ?? '';

const stopNodes = (): Promise<unknown> =>
  Promise.all(cluster.names.map((name) => cluster.process(name).stop()));

test.before(async (t) => {
  t.timeout(10 * 60_000);
  cluster = await LabCluster.start({
    directory: file('cluster'),
    policy: LAB_POLICY,
    notices: { issuer: '例示時刻配信株式会社' },
    process: withShortTimers(),
  });
  const tsa = cluster.connectTsa(await cluster.register('tsa'));
  tsa.on('error', () => undefined);
  await tsa.permitted(TIMEOUT_MS).finally(() => tsa.close());
  auditor = cluster.files.enrol('auditor', 'examiner');
  const run = commandLine(cluster);
  t.is((await run('person', 'register', auditor.files.certificate)).code, 0);
  const contact = ['--name', 'Example Stamps', '--email', 'noc@tsa.example'];
  t.is((await run('subscriber', 'set', subscriberOf('tsa'), ...contact)).code, 0);
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

test.serial('an unknown subscriber or a blank applicant is refused before anything is written', async (t) => {
  const run = commandLine(cluster);
  const unknown = await run('compliance', 'export', file('refused'), '--sample', 'nobody');
  t.regex(unknown.err, /there is no subscriber nobody/);
  t.is((await run('compliance', 'export', file('refused'), '--applicant', ' ')).code, 2);
  t.false(existsSync(file('refused')));
});

test.serial(
  'before the first report, the dossier has the certificate, and says what is missing',
  async (t) => {
    const { code, err } = await commandLine(cluster)('compliance', 'export', file('first'), ...sample);
    t.is(code, 0, err);
    t.regex(err, /has no confirmed monthly report yet/);
    t.deepEqual(readdirSync(file('first', 'samples')).sort(), allSamples.slice(0, 2));
    const cover = coverOf('first');
    t.true(cover.includes('例示時刻配信株式会社'));
    t.true(cover.includes(hexOf(verifyGenesis(cluster.files.genesis, nodeVerifier).hash)));
    t.regex(cover, /monthly report<\/th><td><b class="amber">Not enclosed/);
  },
);

test.serial(
  'after the first report, a node and a copy give both samples, and the export verifies',
  async (t) => {
    t.timeout(10 * 60_000);
    const run = commandLine(cluster);
    await stopNodes();
    // From any day of a month, this passes the 20th of the next one, on which the reports are made.
    cluster.skipAhead(55n * DAY);
    await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
    await until('a confirmed report', async () =>
      /"confirmedBy": "/.test((await run('report', 'list', '-o', 'json')).out),
    );
    const live = await commandLine(cluster, { holder: auditor })(
      'compliance',
      'export',
      file('live'),
      ...sample,
      '-o',
      'json',
    );
    t.is(live.code, 0, live.err);
    t.deepEqual(readdirSync(file('live', 'samples')).sort(), allSamples);
    t.notRegex(coverOf('live'), /Not enclosed/);
    const verify = ['compliance', 'verify', file('live'), '--genesis', cluster.files.genesisFile];
    const verified = await taactl([
      ...verify,
      '--fingerprint',
      String(live.json()['fingerprint']),
      '-o',
      'json',
    ]);
    t.like(verified.json(), { result: 'verified', notProved: ['colours', 'completeness'] });

    await stopNodes();
    const copy = ['--data-dir', cluster.dataDirectory('osaka')];
    const copied = await taactl(['compliance', 'export', file('copied'), ...copy, ...sample]);
    t.is(copied.code, 0, copied.err);
    t.regex(copied.err, /the cover names no applicant; give --applicant/);
    t.deepEqual(readdirSync(file('copied', 'samples')).sort(), allSamples);
  },
);
