/**
 * The gate of `taa-agent`, without and with recording, and the interlock of deploy/agent/nginx.conf, beside nginx as a plain proxy and a bare
 * Node proxy. Each gate gets distinct tokens of a registered unit, and three real nodes audit it every second meanwhile. Memory and idle
 * processor time are compared with those of a bare SDK client plus the bare proxy.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fdatasyncSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { NS_PER_S, durNs } from '#base/time/types.js';
import { nginxPath } from '../test/support/agent/nginx.js';
import { AgentProcess, writeAgentFiles } from '../test/support/agent/setup.js';
import { commandLine } from '../test/support/cluster/command-line.js';
import { load } from './gate/load.js';
import { startInterlock, startPlainProxy } from './gate/nginx.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { processorMs, workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { print, ratiosTo } from './support/print.js';
import { median, rounded } from './support/statistics.js';
import { startCluster } from './support/taa-target.js';

const USAGE = '--seconds 1, --rounds 3, --settle 40, --idle 60, --connections 16, --dir /var/tmp';
/** Code is slower until V8 has compiled it. Only a single connection makes enough batches to warm up the code that runs for each. */
const WARM_MS = 4_000;
const targets = ['direct', 'nginx', 'nginxInterlock', 'bareProxy', 'gate', 'recording'] as const;
type Target = (typeof targets)[number];

interface Listener {
  readonly port: number;
  /** The processes that work on a request between the client and the TSA. */
  readonly pids: readonly number[];
  /** For a gate: the port of its TSA, which must sign tokens beforehand. */
  readonly tsa?: number;
}

/** Every process that the bench has started is killed when the bench ends. */
const kills: (() => void)[] = [];

export async function gate(args: readonly string[]): Promise<void> {
  const given = optionsOf(
    args,
    { seconds: '1', rounds: '3', settle: '40', idle: '60', connections: '16', dir: '/var/tmp' },
    USAGE,
  );
  const number = (name: keyof typeof given, least: number): number =>
    positive(name, given[name], least, USAGE);
  const runMs = 1000 * number('seconds', 0.1);
  const settleMs = 1000 * number('settle', 1);
  const idleMs = 1000 * number('idle', 1);
  const rounds = number('rounds', 1);
  const connections = number('connections', 1);
  if (nginxPath === undefined) throw new BenchError('nginx is not on the PATH; on Debian: apt install nginx');
  const directory = workDirectory(given.dir);
  const cleanUp = (): void => {
    for (const kill of kills.splice(0)) kill();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  };
  whenInterrupted(cleanUp);
  const cluster = await startCluster({ directory: join(directory, 'cluster'), policy: new Map() });
  try {
    const [direct = 0, secondTsa = 0, bareProxy = 0] = await freePorts(3);
    // A key records for all devices or for none, so the recording gate has a TSA of its own.
    const unit = join(directory, 'unit.der');
    const secondUnit = join(directory, 'second-unit.der');
    const [proxy, client, nginx] = await Promise.all([
      startPeer('bare-proxy', String(bareProxy), String(direct)),
      startClient(cluster, directory),
      startPlainProxy(join(directory, 'nginx'), direct, kills),
      startPeer('tsa', String(direct), unit),
      startPeer('tsa', String(secondTsa), secondUnit),
    ]);
    const idle = await startAgent(cluster, directory, {
      name: 'idle',
      tsa: direct,
      intervalS: 60n,
      orders: [],
    });
    const busy = await startAgent(cluster, directory, {
      name: 'busy',
      tsa: direct,
      intervalS: 1n,
      orders: [['add-unit', unit]],
    });
    const recording = await startAgent(cluster, directory, {
      name: 'recording',
      tsa: secondTsa,
      intervalS: 1n,
      orders: [
        ['add-unit', secondUnit, '--record-tokens'],
        ['quota', '--rate', '10000', '--burst', '1000000'],
      ],
    });
    const interlock = await startInterlock(join(directory, 'interlock'), direct, busy.status, kills);
    await compareIdle(idle.pid, [client, proxy], settleMs, idleMs);
    const auditsBefore = await busy.audits();
    const plain = {
      direct: { port: direct, pids: [] },
      nginx: { port: nginx.port, pids: [nginx.pid] },
      nginxInterlock: { port: interlock.port, pids: [interlock.pid, busy.pid] },
      bareProxy: { port: bareProxy, pids: [proxy] },
    };
    printLoad(
      await compareLoad({ ...plain, gate: busy, recording }, rounds, connections, runMs),
      syncMs(directory),
    );
    const audits = await busy.audits();
    const during = (verdict: string): number => audits(verdict) - auditsBefore(verdict);
    print({
      bench: 'gate',
      audits: { pass: during('pass'), inconclusive: during('inconclusive'), fail: during('fail') },
      memoryAfterLoad: compared('MiB', residentMiB(busy.pid), residentMiB(client) + residentMiB(proxy)),
    });
  } finally {
    await cluster.close();
    cleanUp();
  }
}

/**
 * @param settleMs For about 30 s after a start, V8 compacts the heap of each thread every 8 s, and then stops. That counts as part of the
 * start, whose processor time is printed separately
 * @param idleMs by default one audit interval, so that both sides have one audit in it
 */
async function compareIdle(
  agent: number,
  bare: readonly number[],
  settleMs: number,
  idleMs: number,
): Promise<void> {
  const sum = (of: (pid: number) => number): number => bare.reduce((total, pid) => total + of(pid), 0);
  await sleep(settleMs);
  const agentBefore = processorMs(agent);
  const bareBefore = sum(processorMs);
  await sleep(idleMs);
  const perSecond = (ms: number): number => (1000 * ms) / idleMs;
  print({
    bench: 'gate',
    startProcessor: compared('ms', agentBefore, bareBefore),
    idleMemory: compared('MiB', residentMiB(agent), sum(residentMiB)),
    idleProcessor: compared(
      'ms/s',
      perSecond(processorMs(agent) - agentBefore),
      perSecond(sum(processorMs) - bareBefore),
    ),
  });
}

interface Sample {
  readonly target: Target;
  readonly p50Ms: number;
  readonly rate: number;
  readonly processorUs: number;
  readonly withoutToken: number;
}

/** The targets take turns in every round, so that a disturbance of the machine meets all of them. */
async function compareLoad(
  listeners: Readonly<Record<Target, Listener>>,
  rounds: number,
  connections: number,
  runMs: number,
): Promise<readonly Sample[]> {
  const samples: Sample[] = [];
  for (const target of ['nginxInterlock', 'bareProxy', 'gate', 'recording'] as const)
    for (const count of [1, connections]) await load(listeners[target].port, '/distinct', count, WARM_MS);
  for (let round = 0; round < rounds; round++)
    for (const target of targets) {
      const { port, pids, tsa } = listeners[target];
      const path = tsa === undefined ? '/repeated' : '/distinct';
      const usedMs = (): number => pids.reduce((sum, pid) => sum + processorMs(pid), 0);
      if (tsa !== undefined) {
        const bareRate = Math.max(...samples.map((one) => (one.target === 'bareProxy' ? one.rate : 1)));
        const prepared = await fetch(
          `http://127.0.0.1:${tsa}/prepare/${Math.ceil(1.2 * bareRate)}/${Math.ceil(runMs / 500)}`,
        );
        await sleep(Math.max(0, 1000 * Number(await prepared.text()) - Date.now()));
      }
      const one = await load(port, path, 1, runMs);
      const beforeMs = usedMs();
      const { latenciesMs, withoutToken } = await load(port, path, connections, runMs);
      samples.push({
        target,
        p50Ms: median(one.latenciesMs),
        rate: (1000 * latenciesMs.length) / runMs,
        processorUs: (1000 * (usedMs() - beforeMs)) / latenciesMs.length,
        withoutToken: one.withoutToken + withoutToken,
      });
    }
  return samples;
}

function printLoad(samples: readonly Sample[], syncP50Ms: number): void {
  type Figure = Exclude<keyof Sample, 'target'>;
  const all = (target: Target, key: Figure): number[] =>
    samples.filter((sample) => sample.target === target).map((sample) => sample[key]);
  const of = (target: Target, key: Figure): number => median(all(target, key));
  const addedP50Ms = (target: Target): number => of(target, 'p50Ms') - of('direct', 'p50Ms');
  for (const target of targets)
    print({
      bench: 'gate',
      target,
      addedP50Ms: rounded(addedP50Ms(target)),
      requestsPerSecond: rounded(of(target, 'rate')),
      ofBareProxy: rounded(of(target, 'rate') / of('bareProxy', 'rate')),
      processorUsPerRequest: rounded(of(target, 'processorUs')),
      withoutToken: all(target, 'withoutToken').reduce((a, b) => a + b),
      ratios: ratiosTo('nginx', target, {
        requestsPerSecond: of(target, 'rate') / of('nginx', 'rate'),
        addedP50Ms: addedP50Ms(target) / addedP50Ms('nginx'),
        processorUsPerRequest: of(target, 'processorUs') / of('nginx', 'processorUs'),
      }),
    });
  const addedMs = of('recording', 'p50Ms') - of('gate', 'p50Ms');
  print({
    bench: 'gate',
    recordingOfGate: rounded(of('recording', 'rate') / of('gate', 'rate')),
    recordingAddsP50Ms: rounded(addedMs),
    syncP50Ms: rounded(syncP50Ms),
    recordingAddsSyncs: rounded(addedMs / syncP50Ms),
  });
}

/** What it takes to append one hash to a file on the agents' disk, and to sync it. */
function syncMs(directory: string): number {
  const file = openSync(join(directory, 'sync'), 'a');
  const times = Array.from({ length: 500 }, () => {
    const beganMs = performance.now();
    writeSync(file, new Uint8Array(40));
    fdatasyncSync(file);
    return performance.now() - beganMs;
  });
  closeSync(file);
  return median(times);
}

const compared = (unit: string, agent: number, bare: number): object => ({
  unit,
  agent: rounded(agent),
  bare: rounded(bare),
  ratio: rounded(agent / bare),
});

const residentMiB = (pid: number): number =>
  Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]) / 1024;

/** Runs a program of ./gate/. @returns its process id, once it is ready */
async function startPeer(name: string, ...args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'gate', `${name}.js`), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  kills.push(() => child.kill('SIGKILL'));
  await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
  if (child.pid === undefined || child.exitCode !== null) throw new BenchError(`${name} did not start`);
  return child.pid;
}

async function register(cluster: LabCluster, name: string, intervalS: bigint) {
  const interval = durNs(intervalS * NS_PER_S);
  const { pem } = await cluster.register(name, { interval, lease: durNs(180n * NS_PER_S) });
  return { trust: cluster.files.genesis, endpoints: cluster.clientEndpoints(), tls: pem };
}

async function startClient(cluster: LabCluster, directory: string): Promise<number> {
  const { trust, ...options } = await register(cluster, 'bare', 60n);
  const more = { cluster: cluster.files.plan.clusterId, trust: Buffer.from(trust).toString('base64') };
  return startPeer('bare-client', JSON.stringify({ ...options, ...more, store: join(directory, 'bare') }));
}

interface AgentPlan {
  readonly name: string;
  readonly tsa: number;
  readonly intervalS: bigint;
  /** Commands of `taactl client`, without the name of the device. */
  readonly orders: readonly (readonly string[])[];
}

async function startAgent(
  cluster: LabCluster,
  directory: string,
  { name, tsa, intervalS, orders }: AgentPlan,
) {
  const [port = 0, statusPort = 0] = await freePorts(2);
  const status = `127.0.0.1:${statusPort}`;
  const identity = await register(cluster, name, intervalS);
  for (const [word = '', ...args] of orders) {
    const { code, err } = await commandLine(cluster)('client', word, name, ...args);
    if (code !== 0) throw new BenchError(err);
  }
  const settings = {
    gate: { listen: `127.0.0.1:${port}`, tsa: `http://127.0.0.1:${tsa}` },
    status,
  };
  const agent = new AgentProcess(writeAgentFiles(join(directory, name), identity, settings));
  kills.push(() => agent.child.kill('SIGKILL'));
  await agent.logged('OPEN');
  const audits = async (): Promise<(verdict: string) => number> => {
    const text = await (await fetch(`http://${status}/metrics`)).text();
    return (verdict) => Number(new RegExp(`verdict="${verdict}"} (\\d+)`).exec(text)?.[1]);
  };
  const pid = agent.child.pid ?? 0;
  return { pid, pids: [pid], port, tsa, status, audits };
}
