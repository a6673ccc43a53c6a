/** Tests that a TSA joins a cluster of real processes in three steps, takes new policies, and follows the cluster while every node is replaced. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { NodePorts } from '#lab/cluster-files.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import type { TaadProcess } from '#lab/taad-process.js';
import { connect, enrol, enrolledOptions, requestEnrolment } from '#sdk/index.js';
import type { ConnectOptions, TsaClient } from '#sdk/index.js';
import { NS_PER_MS, durNs } from '#base/time/types.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { until } from '../../../support/cluster/until.js';
import { openConsole } from '../../../support/console/process.js';
import { taactl, type Ran } from '../../../support/taactl/run.js';

const base = mkdtempSync(join(tmpdir(), 'taa-following-'));
const file = (name: string): string => join(base, name);
const ports = new Map<string, NodePorts>();
const started: TaadProcess[] = [];
const clients: TsaClient[] = [];
let cluster: LabCluster;

const admin = (...args: string[]): Promise<Ran> => commandLine(cluster, { ports })(...args);
const answer = (request: string, out: string, ...more: string[]): Promise<Ran> =>
  admin('client', 'enrol', request, '--subscriber', 'acme', '--out', file(out), '-o', 'json', ...more);
const authority = ['--authority', file('cluster')];

/** A TSA from its enrolment, with the nodes that certified it and every time its interlock closed. */
function start(name: string, change: Partial<ConnectOptions> = {}) {
  const client = connect({ ...enrolledOptions(file(name)), store: file(`${name}/store`), ...change });
  const seen = { certifiers: [] as string[], closings: [] as string[], errors: [] as string[], sessions: 0 };
  let wasOpen = false;
  clients.push(client);
  client.on('certificate', ({ node }) => seen.certifiers.push(node));
  client.on('error', ({ code }) => seen.errors.push(code));
  client.on('state', ({ interlock, connection }) => {
    if (wasOpen && !interlock.open) seen.closings.push(interlock.reason);
    if (connection.kind === 'connecting') seen.sessions += 1;
    wasOpen = interlock.open;
  });
  const certifiedAgain = (count = 1): Promise<void> => {
    const before = seen.certifiers.length;
    return until('a certificate', () => seen.certifiers.length >= before + count);
  };
  const nodes = (): string[] =>
    client
      .endpoints()
      .map(({ node }) => node)
      .sort();
  return { client, seen, certifiedAgain, nodes };
}

test.before(async (t) => {
  t.timeout(5 * 60_000);
  cluster = await LabCluster.start({ directory: file('cluster'), policy: LAB_POLICY });
  for (const [name, numbers] of cluster.ports) ports.set(name, numbers);
});

test.after.always(async () => {
  await Promise.all([...clients.map((client) => client.close()), ...started.map((node) => node.kill())]);
  await cluster.close();
  rmSync(base, { recursive: true, force: true });
});

test.serial('a TSA joins with a request, one command of the operator, and the file from it', async (t) => {
  t.timeout(5 * 60_000);
  const { request, fingerprint } = requestEnrolment({ directory: file('tsa-1'), name: 'tsa-1' });
  t.is((await answer(request, 'tsa-1.enrolment', '--dry-run')).code, 0);
  t.regex((await answer(request, 'tsa-1.enrolment')).err, /--authority is missing/);
  t.regex((await answer(request, 'tsa-1.enrolment', '--fingerprint', '00')).err, /not that of --fingerprint/);
  await taactl(['ca', 'init', '--name', 'Another', '--out', file('another-ca'), '--lab']);
  const foreign = await answer(request, 'tsa-1.enrolment', '--authority', file('another-ca'));
  t.regex(foreign.err, /not issued under a root that this cluster trusts/);
  t.false(existsSync(file('tsa-1.enrolment')));

  const answered = await answer(request, 'tsa-1.enrolment', ...authority, '--fingerprint', fingerprint);
  t.is(answered.code, 0, answered.err);
  t.like(answered.json(), { command: 'registerClient', key: fingerprint });
  t.regex(answered.err, /names no time-stamping unit.*plain clock instead/);
  t.deepEqual(answered.json()['endpoints'], cluster.clientEndpoints());
  const genesisHash = String(answered.json()['genesisHash']);
  enrol({ directory: file('tsa-1'), file: file('tsa-1.enrolment'), genesisHash });
  const { client } = start('tsa-1');
  t.is((await client.permitted()).device, answered.json()['device'] as string);
  await client.close();

  t.like((await answer(request, 'renewed.enrolment', ...authority)).json(), { command: null });
  const other = requestEnrolment({ directory: file('next'), name: 'tsa-1' }).request;
  t.regex((await answer(other, 'next.enrolment', ...authority)).err, /registered with another key/);
  const added = await answer(other, 'next.enrolment', ...authority, '--add-key');
  t.like(added.json(), { command: 'addCredential', device: answered.json()['device'] });
});

test.serial('a new policy applies in the running session', async (t) => {
  t.timeout(5 * 60_000);
  await admin('client', 'set-policy', 'tsa-1', '--interval', '1h', '--lease', '3h');
  const { client, seen, certifiedAgain } = start('tsa-1', {
    discover: false,
    endpoints: cluster.clientEndpoints().slice(0, 1),
  });
  await client.permitted();
  const { sessions } = seen;
  const changed = await admin(
    'client',
    'set-policy',
    'tsa-1',
    '--interval',
    '1s',
    '--lease',
    '3h',
    '--limit',
    '400ms',
  );
  t.is(changed.code, 0, changed.err);
  await certifiedAgain(2);
  t.is(client.limit(), durNs(400n * NS_PER_MS));
  t.is(seen.sessions, sessions);
  t.is(client.endpoints().length, 1);
  await client.close();
});

test.serial(
  'all three nodes are replaced, one after the other; the interlock never closes, and an open console follows',
  async (t) => {
    t.timeout(15 * 60_000);
    t.is((await admin('client', 'set-policy', 'tsa-1', '--interval', '1s', '--lease', '30s')).code, 0);
    const endpoints = cluster.clientEndpoints().slice(0, 1);
    const { client, seen, certifiedAgain, nodes } = start('tsa-1', { endpoints, store: file('store') });
    await client.permitted();
    const onlyTokyo = `127.0.0.1:${ports.get('tokyo')?.administration}`;
    const shownMembers = await openConsole(
      t,
      connection(cluster.files.administrator, ports).with(1, onlyTokyo),
    );
    for (const [i, old] of cluster.names.entries()) {
      const name = `${old}-2`;
      const node = await newNode(cluster, name, old, cluster.names.slice(i));
      const process = node.process();
      started.push(process);
      const replace = [
        'node',
        'replace',
        old,
        node.memberFile,
        '--address',
        node.address,
        '--reason',
        'new host',
      ];
      // On a busy machine the leader may take a member for silent, and taactl would then refuse.
      const ordered = await admin(...replace, '--force');
      t.is(ordered.code, 0, ordered.err);
      ports.delete(old);
      ports.set(name, node.ports);
      await until(`the TSA to learn of ${name}`, () => nodes().join() === [...ports.keys()].sort().join());
      await cluster.process(old).exited;
      await process.ready(180_000);
      await until(`the console to ask ${name}`, async () => (await shownMembers()) === nodes().join());
      await certifiedAgain();
    }
    // A certificate of the last old node may arrive after that node has ended.
    await until('a certificate of a new node', () => seen.certifiers.at(-1)?.endsWith('-2') === true);
    t.deepEqual(seen.closings, []);
    t.regex(seen.certifiers.at(-1) ?? '', /-2$/);
    await client.close();

    // Its configuration names only a node that no longer exists.
    const restarted = start('tsa-1', { endpoints, store: file('store') });
    await restarted.client.permitted();
    t.deepEqual(restarted.nodes(), ['fukuoka-2', 'osaka-2', 'tokyo-2']);
    await restarted.client.close();

    writeFileSync(file('store/MEMBERS'), 'damaged');
    const forgetful = start('tsa-1', { endpoints, store: file('store') });
    await until('the report', () => forgetful.seen.errors.includes('STORE_UNUSABLE'));
    t.deepEqual(forgetful.nodes(), ['tokyo']);
    await forgetful.client.close();
  },
);

test.serial(
  'with an offline CA and an order that needs approval, the TSA connects once it is approved',
  async (t) => {
    t.timeout(5 * 60_000);
    const second = cluster.files.enrol('admin', 'second');
    t.is((await admin('person', 'register', second.files.certificate)).code, 0);
    writeFileSync(file('policy.yaml'), 'approvals: { permits: 2, routine: 2 }\n');
    const ruled = await admin('policy', 'change', file('policy.yaml'), '--based-on', '1');
    t.is(ruled.code, 0, ruled.err);

    const { request } = requestEnrolment({ directory: file('tsa-2'), name: 'tsa-2' });
    const holder = ['--cluster', cluster.files.plan.clusterId, '--role', 'client', '--name', 'tsa-2'];
    await taactl(['ca', 'issue', ...authority, ...holder, '--public-key', request, '--out', base, '--lab']);
    const answered = await answer(file('tsa-2.crt'), 'tsa-2.enrolment');
    t.is(answered.code, 7, answered.err);
    enrol({ directory: file('tsa-2'), file: file('tsa-2.enrolment') });
    const { client, seen } = start('tsa-2');
    await until('the refusal', () => seen.errors.includes('CLIENT_NOT_REGISTERED'));
    const waiting = String(answered.json()['waiting']);
    const asSecond = commandLine(cluster, { holder: second, ports });
    const hash = /--sha256 (\w{64})/.exec((await asSecond('approval', 'show', waiting)).out)?.[1] ?? '';
    const approved = await asSecond('approval', 'approve', waiting, '--sha256', hash);
    t.is(approved.code, 0, approved.err);
    t.is((await client.permitted()).device, answered.json()['device'] as string);
  },
);
