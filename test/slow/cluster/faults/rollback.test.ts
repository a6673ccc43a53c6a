/**
 * Tests a rollback of all real nodes to an earlier snapshot of their disks. A stopped TSA stays stopped, a running agent and a reconnecting
 * SDK detect that the log conflicts with their evidence, and the steps of the recovery guide repair the loss.
 */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { LabCluster, type RegisteredClient } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { durNs, NS_PER_S } from '#base/time/types.js';
import { AgentProcess, agentProgram, writeAgentFiles } from '../../../support/agent/setup.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { newNode } from '../../../support/cluster/new-node.js';
import { until } from '../../../support/cluster/until.js';

const TIMEOUT_MS = 900_000;
const directory = mkdtempSync(join(tmpdir(), 'taa-rollback-'));
const at = (...names: string[]): string => join(directory, ...names);
const ends: (() => unknown)[] = [];
const ports = new Map<string, { readonly administration: number }>();
const times = { snapshot: '', lost: '' };
let cluster: LabCluster;
let holders: Record<'stopped' | 'away' | 'released', RegisteredClient>;
let agent: AgentProcess;
let status = '';

test.after.always(async () => {
  for (const end of ends.reverse()) await end();
  rmSync(directory, { recursive: true, force: true });
});

const run = (...args: string[]) => commandLine(cluster, { ports })(...args);

async function admin(...args: string[]): Promise<string> {
  const { code, out, err } = await run(...args);
  if (code !== 0) throw new Error(`${args.join(' ')}: ${out}${err}`);
  return out;
}

function taad(...args: string[]): string {
  const config = cluster.files.configurations.get('tokyo') ?? '';
  const ran = spawnSync(process.execPath, ['dist/cmd/taad.js', ...args, '--config', config], {
    encoding: 'utf8',
  });
  if (ran.status !== 0) throw new Error(ran.stderr);
  return ran.stdout;
}

function connect(holder: RegisteredClient) {
  const client = cluster.connectTsa(holder, { store: at('stores', holder.name) });
  const errors: string[] = [];
  client.on('error', ({ code }) => errors.push(code));
  ends.push(() => client.close());
  return { client, errors };
}

function startAgent(): void {
  const started = (agent = new AgentProcess(at('agent', 'agent.yaml')));
  ends.push(() => started.kill());
}

const checkAgent = () =>
  spawnSync(process.execPath, [agentProgram, 'check', '--config', at('agent', 'agent.yaml')], {
    encoding: 'utf8',
  });
const untilMetric = (line: string): Promise<void> =>
  until(line, async () => (await (await fetch(`http://${status}/metrics`)).text()).includes(`\n${line}\n`));
const killNodes = () => Promise.all(cluster.names.map((name) => cluster.process(name).kill()));
const startNodes = () => Promise.all(cluster.names.map((name) => cluster.startNode(name)));
const isStopStored = (name: string): boolean => existsSync(at('stores', name, 'STOP'));

async function stop(holder: RegisteredClient): Promise<void> {
  const { client } = connect(holder);
  await client.permitted();
  await admin('client', 'stop', holder.name, '--reason', 'contract ended');
  await until('the stored stop', () => isStopStored(holder.name));
  await client.close();
}

test.serial(
  'a restart of all nodes is no conflict, and a TSA that was released while away is served',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    cluster = await LabCluster.start({
      directory: at('cluster'),
      policy: new Map(),
      sites: ['tokyo', 'osaka'],
    });
    ends.push(() => cluster.close());
    for (const [name, port] of cluster.ports) ports.set(name, port);
    const register = (name: string) => cluster.register(name, { interval: durNs(2n * NS_PER_S) });
    holders = {
      stopped: await register('tsa-2'),
      away: await register('away'),
      released: await register('released'),
    };
    const { pem: tls } = await register('tsa-1');
    for (const name of ['tsa-1', 'away']) {
      writeFileSync(at(`${name}.der`), createUnit(name).certificate);
      await admin('client', 'add-unit', name, at(`${name}.der`));
    }
    status = `127.0.0.1:${(await freePorts(1)).join()}`;
    writeAgentFiles(
      at('agent'),
      { trust: cluster.files.genesis, tls, endpoints: cluster.clientEndpoints() },
      { status },
    );
    startAgent();
    await agent.logged('OPEN');
    await stop(holders.released);
    await admin('client', 'release', 'released', '--reason', 'renewed');

    await admin('person', 'register', cluster.files.enrol('operator', 'leaver').files.certificate);
    times.snapshot = new Date().toISOString();
    await killNodes();
    for (const name of cluster.names)
      cpSync(cluster.dataDirectory(name), at('snapshot', name), {
        recursive: true,
        filter: (path) => !path.endsWith('.sock'),
      });
    const base = (): string => readFileSync(at('agent', 'store', 'LOG-BASE'), 'hex');
    await startNodes();
    const before = base();
    const { client, errors } = connect(holders.released);
    await client.permitted();
    await until('a proof for the agent', () => base() !== before);
    await client.close();
    t.notRegex([...errors, ...agent.events.map(({ code }) => code)].join(), /LOG_|STOP_NOT_ON_RECORD/);
    await untilMetric('taa_agent_log_conflicts 0');
  },
);

test.serial('after a rollback the stop stays, and both sides raise an alarm', async (t) => {
  t.timeout(TIMEOUT_MS);
  const away = connect(holders.away);
  await away.client.permitted();
  await away.client.close();
  times.lost = new Date().toISOString();
  await admin('key', 'compromise', at('away.der'), '--reason', 'theft', '--out', directory);
  await admin('person', 'suspend', 'leaver', '--reason', 'left');
  await stop(holders.stopped);
  taad('backup', '--to', at('stores', 'backup'));

  await killNodes();
  for (const name of cluster.names) {
    rmSync(cluster.dataDirectory(name), { recursive: true });
    renameSync(at('snapshot', name), cluster.dataDirectory(name));
  }
  await startNodes();
  const { client, errors } = connect(holders.stopped);
  await until('the refusal', () => errors.includes('STOP_NOT_ON_RECORD'));
  t.like(client.state().interlock, { code: 'STOPPED' });
  await client.close();
  t.true(isStopStored('tsa-2'));
  const { out, err } = await run('status');
  t.regex(out + err, /STOP_NOT_ON_RECORD[^]*snapshot/);
  t.notRegex(await admin('doubt', 'list'), /unitKey/);
});

test.serial('the agent stays open, and shows the conflict until people move the evidence away', async (t) => {
  t.timeout(TIMEOUT_MS);
  await agent.logged('LOG_CONFLICT');
  await untilMetric('taa_agent_log_conflicts 1');
  await agent.kill();
  startAgent();
  await agent.logged('OPEN');
  await untilMetric('taa_agent_log_conflicts 1');
  await until('a check without a problem', () => checkAgent().status === 0);
  t.regex(checkAgent().stdout, /^note +LOG_CONFLICT: .*Tokens may have lost their records/m);
  renameSync(at('agent', 'store', 'conflicts'), at('stores', 'conflicts'));
  await untilMetric('taa_agent_log_conflicts 0');
  t.notRegex(checkAgent().stdout, /LOG_CONFLICT/);
});

test.serial(
  'a store with only receipts finds the conflict by proofs, when the new log has outgrown the old',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    const lost = connect(holders.away).client;
    const last = lost.lastCertificate();
    await lost.close();
    rmSync(at('stores', 'away', 'LOG-BASE'));
    const other = cluster.connectTsa(holders.away);
    ends.push(() => other.close());
    await until('higher numbers', () => {
      const { sequence = 0, serial = 0 } = other.lastCertificate() ?? {};
      return last !== null && sequence > last.sequence && serial > last.serial + 20;
    });
    await other.close();
    const { client, errors } = connect(holders.away);
    await until('the conflict', () => errors.includes('LOG_CONFLICT'));
    await client.permitted();
    const [folder = ''] = await client.logConflicts();
    await client.close();
    t.regex(readFileSync(join(folder, 'conflict.json'), 'utf8'), /by the proof of \w+ and of \w+/);
    t.deepEqual(new Uint8Array(readFileSync(join(folder, 'earlier.receipt'))), last?.receipt);
    const verify = (name: string) => run('audit', 'verify', '--checkpoint', join(folder, name));
    t.deepEqual(
      [(await verify('later.receipt')).code, (await verify('earlier.receipt')).code],
      [0, exitCodes.verificationFailed],
    );
  },
);

/** The commands of the guide's section, with this test's folder and times. */
function commandsOfGuide(): readonly string[][] {
  const guide = readFileSync('docs/guides/recovery.md', 'utf8');
  const [, section = ''] = /^## The log was rolled back$([^]*?)^## /m.exec(guide) ?? [];
  const values: Record<string, string> = {
    'stores/': at('stores'),
    '2026-12-01T09:00:00Z': times.snapshot,
    '2026-12-01T11:00:00Z': new Date().toISOString(),
  };
  return [...section.matchAll(/^ *taactl (.*)$/gm)].map(([, line = '']) =>
    [...line.matchAll(/'(.*?)'|\S+/g)].map(([word, quoted]) => quoted ?? values[word] ?? word),
  );
}

test.serial(
  'the guide brings back the stop, the suspension and the key report, and puts the forgotten period in doubt',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    await killNodes();
    const [review = [], ...orders] = commandsOfGuide();
    writeFileSync(at('outline'), taad('recover'));
    await admin('recovery', 'order', at('outline'), '--reason', 'rollback', '--out', at('recovery'));
    for (const name of cluster.names)
      await admin(
        'recovery',
        'sign',
        at('recovery'),
        '--member',
        name,
        '--keys',
        at('cluster', 'nodes', name, 'keys'),
      );
    taad('recover', '--recovery', at('recovery'));
    cluster.launch('tokyo');
    ports.delete('osaka');
    const node = await newNode(cluster, 'nagoya', 'nagoya', ['tokyo']);
    const joined = node.process();
    ends.push(() => joined.kill());
    await until(
      'the order',
      async () => (await run('node', 'add', node.memberFile, '--address', node.address)).code === 0,
    );
    await joined.ready();
    const stopped = connect(holders.stopped);
    await until('the hold', () => stopped.errors.includes('CLIENT_HELD'));
    ports.set('nagoya', node.ports);

    const { out: found } = await run(...review);
    for (const finding of [/OBEYS A LOST STOP/, /LOST REPORT/, /tsa-1 .*lost\s+receipt/])
      t.regex(found, finding);
    t.notRegex(found, /not used/);
    for (const order of orders) await admin(...order);
    t.regex(found, /^lost record +person, .*: leaver suspended$/m);
    t.regex(await admin('person', 'list'), /^leaver +operator +no /m);
    await admin('person', 'suspend', 'leaver', '--reason', 'entered again after the rollback');
    t.regex(await admin('person', 'list'), /^leaver +operator +yes /m);
    const [, code = ''] = /--confirm (\S+)/.exec((await run(...review)).out) ?? [];
    agent.events.length = 0;
    await admin(
      'recovery',
      'release',
      '--all',
      '--confirm',
      code,
      '--receipts',
      at('stores'),
      '--reason',
      'checked',
    );
    t.regex(await admin('doubt', 'list'), /unitKey/);
    const asked = await run('cert', 'get', 'tsa-1', '--at', times.lost, '--out', at('time'), '-o', 'json');
    t.regex(asked.out, /"answer": ?"inDoubt"/);

    await agent.logged('LOG_RECOVERED');
    t.false(existsSync(at('agent', 'store', 'conflicts')));
    t.like(stopped.client.state().interlock, { code: 'STOPPED' });
    await admin('client', 'release', 'tsa-2', '--reason', 'renewed');
    await stopped.client.permitted();
  },
);
