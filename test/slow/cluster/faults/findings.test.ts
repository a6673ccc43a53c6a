/**
 * Tests with real processes that faults which leave a node ready still show in `taactl doctor`, `taactl status` and the metrics for as long
 * as they last.
 */

import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { freePorts } from '#lab/ports.js';
import { TaadProcess } from '#lab/taad-process.js';
import type { DoctorFinding } from '#operations/operator/doctor/finding.js';
import { append } from '../../../support/cluster/appender.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { handLeadershipTo, recordsOf, statusOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-findings-'));
let cluster: LabCluster;

test.before(async (t) => {
  t.timeout(600_000);
  cluster = await LabCluster.start({ directory: join(directory, 'cluster'), policy: LAB_POLICY });
});

test.after.always(async () => {
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

const configOf = (node: string): string => cluster.files.configurations.get(node) as string;
const page = async (port: number | undefined, path: string): Promise<string> =>
  (await fetch(`http://127.0.0.1:${port}${path}`)).text();

/** Waits until doctor reports this code for exactly these nodes. */
async function untilReported(code: string, nodes: readonly string[]): Promise<readonly DoctorFinding[]> {
  let findings: readonly DoctorFinding[] = [];
  await until(`${code} at [${nodes.join()}]`, async () => {
    const all = (await commandLine(cluster)('doctor', '-o', 'json')).json()[
      'findings'
    ] as readonly DoctorFinding[];
    findings = all.filter((finding) => finding.code === code);
    const isComplete = all.every((finding) => finding.code !== 'noAnswer');
    return (
      isComplete &&
      findings
        .map(({ node }) => node)
        .sort()
        .join() === nodes.join()
    );
  });
  return findings;
}

test.serial('a node that could not start again says so, and stays ready', async (t) => {
  t.timeout(600_000);
  const keys = join(dirname(configOf('osaka')), 'keys');
  // Permissions do not hold back root, who may run this test. A directory in the file's place does.
  const probe = join(cluster.dataDirectory('osaka'), 'start-probe');
  renameSync(keys, `${keys}.away`);
  mkdirSync(probe);
  cluster.process('osaka').signal('SIGHUP');
  t.regex(
    (await untilReported('START_BLOCKED', ['osaka']))[0]?.message ?? '',
    /would not start again: .*keys/,
  );
  t.like(await untilReported('STORAGE_WRITE_FAILED', ['osaka']), [{ area: 'disks' }]);
  t.regex((await commandLine(cluster)('status')).out, /^osaka: START_BLOCKED: /m);
  const port = cluster.ports.get('osaka')?.metrics;
  t.regex(await page(port, '/metrics'), /^taa_node_findings\{code="START_BLOCKED",level="problem"\} 1$/m);
  await until('osaka to be ready', async () => (await page(port, '/readyz')).startsWith('ok'));
  renameSync(`${keys}.away`, keys);
  rmSync(probe, { recursive: true });
  cluster.process('osaka').signal('SIGHUP');
  for (const code of ['START_BLOCKED', 'STORAGE_WRITE_FAILED', 'CERTIFICATE_NOT_RENEWED'])
    await untilReported(code, []);
});

test.serial('backups are a problem until the keys of a quorum are copied', async (t) => {
  t.timeout(600_000);
  const program = join(import.meta.dirname, '../../../../cmd/taad.js');
  const backUp = (node: string, ...more: string[]) =>
    promisify(execFile)(process.execPath, [
      ...[program, 'backup', '--config', configOf(node), '--to', join(directory, node), ...more],
    ]);
  await backUp('tokyo');
  const [finding] = await untilReported('BACKUP_KEYS_MISSING', ['fukuoka', 'osaka', 'tokyo']);
  t.is(finding?.area, 'backups');
  const passphrase = join(directory, 'safe.pass');
  writeFileSync(passphrase, 'a long sentence\n', { mode: 0o600 });
  await Promise.all(['tokyo', 'osaka'].map((node) => backUp(node, '--keys-passphrase-file', passphrase)));
  await untilReported('BACKUP_KEYS_MISSING', []);
});

test.serial(
  'a member that was rolled back stays suspect after restarts, until a person dismisses it',
  async (t) => {
    t.timeout(600_000);
    const data = cluster.dataDirectory('osaka');
    const snapshot = join(directory, 'snapshot');
    await cluster.process('osaka').stop();
    cpSync(data, snapshot, { recursive: true });
    await cluster.startNode('osaka');
    await handLeadershipTo(cluster, 'tokyo');
    await append(cluster, 'tokyo', 20, 100);
    await cluster.process('osaka').stop();
    rmSync(data, { recursive: true });
    cpSync(snapshot, data, { recursive: true });
    cluster.launch('osaka');
    await untilReported('MEMBER_SUSPECT', ['osaka', 'tokyo']);
    for (const node of ['osaka', 'tokyo']) {
      await cluster.process(node).stop();
      cluster.launch(node);
    }
    await untilReported('MEMBER_SUSPECT', ['osaka', 'tokyo']);
    await Promise.all(cluster.names.map((node) => cluster.process(node).ready()));
    const ran = await commandLine(cluster)('doctor', '--dismiss', 'MEMBER_SUSPECT', '--reason', 'a test');
    t.regex(ran.out, /^MEMBER_SUSPECT is dismissed at tokyo, osaka\n/, ran.err);
    await untilReported('MEMBER_SUSPECT', []);
    t.regex(readFileSync(cluster.logFile('tokyo'), 'utf8'), /dismissed by taa:\S+: a test/);
    await until('both dismissals in the log', async () => {
      const records = (await recordsOf(cluster, 'tokyo')).filter(
        (each) => each.get('type') === 'findingDismissed',
      );
      return records.filter((each) => each.get('detail') === 'a test').length === 2;
    });
  },
);

test.serial('a TSA and its clone are both told of each other again and again', async (t) => {
  t.timeout(600_000);
  const holder = await cluster.register('cloned');
  const told = ['original', 'copy'].map((name) => {
    const client = cluster.connectTsa(holder, { store: join(directory, name) });
    const codes: string[] = [];
    client.on('error', ({ code }) => codes.push(code));
    t.teardown(() => client.close());
    return codes;
  });
  const isTold = (codes: string[]) => codes.filter((code) => code === 'CERTIFICATE_SHARED').length >= 3;
  await t.notThrowsAsync(until('three messages to each', () => told.every(isTold)));
});

test.serial('a clone of a node is named by every process, for as long as it runs', async (t) => {
  t.timeout(600_000);
  const home = join(directory, 'clone');
  await cluster.process('fukuoka').stop();
  cpSync(dirname(configOf('fukuoka')), home, { recursive: true });
  await cluster.startNode('fukuoka');
  const ports = await freePorts(4);
  const [peers, clients, administration, metrics] = ports.map((port) => `127.0.0.1:${port}`);
  const configuration = join(home, 'taad.yaml');
  const original = parse(readFileSync(configuration, 'utf8')) as object;
  writeFileSync(
    configuration,
    stringify({ ...original, listen: { peers, clients, administration, metrics } }),
  );
  const logFile = join(home, 'log');
  const clone = new TaadProcess({ name: 'fukuoka', configuration, metricsPort: ports[3] as number, logFile });
  t.teardown(() => clone.kill());
  for (const { message } of await untilReported('NAME_SHARED', ['fukuoka', 'osaka', 'tokyo']))
    t.regex(message, /two processes use one name: fukuoka runs at 127\.0\.0\.1 and at 127\.0\.0\.1,/);
  await until('the clone to know', () =>
    readFileSync(logFile, 'utf8').includes('two processes use one name'),
  );
  const { links } = await statusOf(cluster, 'tokyo');
  t.notRegex(links.find(({ peer }) => peer === 'fukuoka')?.problem ?? '', /bandwidth|open its port/);
  await clone.kill();
  await untilReported('NAME_SHARED', []);
});
