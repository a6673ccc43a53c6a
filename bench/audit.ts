/**
 * Full audits: TSAs with the SDK, in processes of their own, against three `taad` processes. One audit is probes, signed readings,
 * measurement, confirmation, issuance, a checkpoint cosigned by a majority, and the certificate with its receipt, verified and
 * durable at the TSA. With `--every 0.1` (the SDK's shortest interval) each TSA is audited again as soon as its last audit is over.
 */

import { fork, type ChildProcess } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as LabModule from '#lab/lab-cluster.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import type { CertificateHolder } from '#lab/cluster-files.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { moveToToken } from '#platform/pki/signers/index.js';
import { childrenOf, hasSoftHsm, SoftHsm } from '../test/support/hsm/softhsm.js';
import { registerMany } from '../test/support/crowd/crowd.js';
import type { FromTsas, Tally, ToTsas } from './logs/audited-messages.js';
import { Build } from './support/builds.js';
import { cpuSeconds, fdatasyncMs, QuietMoments, watchOthers, workDirectory } from './support/machine.js';
import { numbersOf, optionsOf, positive } from './support/options.js';
import { withOwnClient } from './support/own-client.js';
import { print } from './support/print.js';
import { configureAsInProduction } from './support/production.js';
import { stopAndWalk } from './stored-logs.js';
import { whenInterrupted } from './support/interrupt.js';
import { percentile, rounded } from './support/statistics.js';
import { Acknowledged } from './support/acknowledged.js';
import { BenchError } from './support/errors.js';
import { absentMailServer, leaveUndelivered } from './logs/undelivered.js';

interface Options {
  readonly clients: readonly number[];
  readonly everyMs: number;
  readonly rounds: number;
  readonly processes: number;
  readonly runMs: number;
  readonly timeoutMs: number;
  /** Another checkout, built; empty: none. */
  readonly beside: string;
  /** Not 0: a second cluster is measured, in which so many notices wait. */
  readonly undelivered: number;
  /** A second cluster is measured, whose issuing and log keys are in SoftHSM2. */
  readonly hsm: boolean;
  /** Where each node leaves its processor profile; empty: nowhere. */
  readonly profile: string;
  readonly directory: string;
}

const USAGE =
  '--clients 1,8, --every 0.1, --seconds 8, --rounds 1, --processes 1, --beside CHECKOUT, --undelivered 0, --hsm none|softhsm, --profile DIRECTORY, --wait 15, --dir /var/tmp';
const SHORTEST_INTERVAL_S = 0.1;
/** Code is slower until V8 has compiled it. */
const WARM_MS = 2_000;
const NS_PER_MILLISECOND = 1_000_000;
/** Each TSA writes its certificates: many in one process would wait for each other's disk with the four threads of Node. */
const ROOM = { UV_THREADPOOL_SIZE: '64' };

const own = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** A cluster under test, with the SDK of the same build. */
interface Side {
  readonly name: 'this' | 'beside' | 'undelivered' | 'softhsm';
  readonly cluster: LabCluster;
  readonly holders: readonly CertificateHolder[];
  readonly sdk: string;
  readonly stores: string;
}

export async function audit(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const sides: Side[] = [];
  try {
    // First, because importing its keys blocks this process, which is also the time reference of every cluster that runs.
    if (options.hsm) sides.push(await start('softhsm', own('../src'), directory, options));
    sides.unshift(await start('this', own('../src'), directory, options));
    if (options.beside !== '')
      sides.push(await start('beside', join(resolve(options.beside), 'dist', 'src'), directory, options));
    if (options.undelivered > 0) {
      const side = await start('undelivered', own('../src'), directory, options);
      sides.push(side);
      await leaveUndelivered(side.cluster, options.undelivered);
    }
    const rates = new Map<string, number>();
    const costs = new Map<string, number>();
    const receipts = new Map(sides.map((side) => [side, [] as string[]]));
    const quiet = new QuietMoments(options.timeoutMs);
    for (let round = 0; round < options.rounds; round++)
      for (const clients of options.clients)
        for (const side of sides) {
          const { receipts: issued, ...result } = await measure(side, clients, options, quiet, directory);
          receipts.get(side)?.push(...issued);
          const key = `${side.name} ${clients}`;
          rates.set(key, (rates.get(key) ?? 0) + result.auditsPerSecond);
          costs.set(key, (costs.get(key) ?? 0) + result.serverCpuSecondsPer1000);
          print({
            bench: 'audit',
            build: side.name,
            clients,
            everySeconds: options.everyMs / 1000,
            ...result,
          });
        }
    for (const clients of options.hsm ? options.clients : []) {
      const ratio = (rates.get(`softhsm ${clients}`) ?? 0) / (rates.get(`this ${clients}`) ?? 0);
      print({ bench: 'audit', clients, softHsmToFiles: rounded(ratio) });
    }
    for (const clients of options.beside === '' ? [] : options.clients) {
      const ratio = (costs.get(`this ${clients}`) ?? 0) / (costs.get(`beside ${clients}`) ?? 0);
      print({ bench: 'audit', clients, serverCpuRatio: rounded(ratio) });
    }
    for (const [side, issued] of receipts) requireAllValid(side, issued);
    const { nodes, entries, leaves } = await stopAndWalk((sides[0] as Side).cluster, new Acknowledged());
    const certificates = [...receipts.values()].reduce((sum, issued) => sum + issued.length, 0);
    print({ bench: 'audit', verified: true, certificates, nodes, entries, leaves });
  } finally {
    await Promise.all(sides.map(({ cluster }) => cluster.close()));
    orderly();
    removeDirectory();
  }
}

/** @param source compiled sources of the build whose nodes and SDK are measured */
async function start(
  name: Side['name'],
  source: string,
  directory: string,
  { clients, everyMs, profile }: Options,
): Promise<Side> {
  console.error(`starting the cluster "${name}"`);
  const { LabCluster } = (await import(
    pathToFileURL(join(source, 'lab', 'lab-cluster.js')).href
  )) as typeof LabModule;
  // An option of Node, not of the program, and not allowed in NODE_OPTIONS.
  const profiled = `exec "$0" --cpu-prof --cpu-prof-dir=${profile}/${name} "$@"`;
  const prepared = await LabCluster.prepare({
    directory: join(directory, name),
    policy: policyFor(everyMs),
    ...(name === 'undelivered' ? { notices: await absentMailServer() } : {}),
    ...(profile === '' ? {} : { process: { wrapper: ['sh', '-c', profiled] } }),
  });
  const cluster = withOwnClient(prepared);
  whenInterrupted(() => {
    for (const node of cluster.names) if (cluster.isRunning(node)) cluster.process(node).signal('SIGKILL');
  });
  try {
    await configureAsInProduction(
      cluster,
      new Build(name === 'beside' ? name : 'this', resolve(source, '../..')),
    );
    if (name === 'softhsm') moveKeysToSoftHsm(cluster, join(directory, 'hsm'));
    await Promise.all(cluster.names.map((node) => cluster.startNode(node)));
  } catch (error) {
    await cluster.close();
    throw error;
  }
  const names = Array.from({ length: Math.max(...clients) }, (_, n) => `tsa-${n + 1}`);
  return {
    name,
    cluster,
    holders: await registerMany(cluster, names),
    sdk: join(source, 'sdk', 'index.js'),
    stores: join(directory, `stores-of-${name}`),
  };
}

/** Each node gets a token of its own. */
function moveKeysToSoftHsm({ names, files }: LabCluster, directory: string): void {
  const hsm = new SoftHsm(directory);
  for (const node of names) {
    const token = hsm.initToken(node);
    for (const key of ['issuing', 'log'])
      moveToToken(join(files.plan.directory, 'nodes', node, 'keys', `${key}.key`), null, token.uri(key));
  }
}

/** Leases as long as the audits ask for, but never shorter than those of the laboratory. */
export function policyFor(everyMs: number): CborMap {
  const interval = Math.round(Math.max(1000, everyMs) * NS_PER_MILLISECOND);
  return new Map([
    [
      'audit',
      new Map<string, CborValue>([
        ['interval', interval],
        ['lease', 3 * interval],
        ['voidAfter', 10_000 * NS_PER_MILLISECOND],
      ]),
    ],
  ]);
}

async function measure(side: Side, count: number, options: Options, quiet: QuietMoments, directory: string) {
  console.error(`auditing ${count} TSAs against the cluster "${side.name}"`);
  const tsas = new Tsas(side, side.holders.slice(0, count), options);
  try {
    await tsas.permitted();
    await sleep(WARM_MS);
    const { cluster } = side;
    // The signer processes count as part of their nodes.
    const pids = cluster.names
      .map((name) => cluster.process(name).pid)
      .flatMap((pid) => [pid, ...childrenOf(pid)]);
    await quiet.next([...pids, ...tsas.pids]);
    const fdatasync = fdatasyncMs(directory);
    const others = watchOthers([...pids, ...tsas.pids]);
    const before = [cpuSeconds(pids), cpuSeconds(tsas.pids)] as const;
    const begun = performance.now();
    tsas.measure();
    await sleep(options.runMs);
    const seconds = (performance.now() - begun) / 1000;
    const nodesCpu = cpuSeconds(pids) - before[0];
    const tsasCpu = cpuSeconds(tsas.pids) - before[1];
    const otherCpu = others();
    const tallies = await tsas.report();
    const latencies = tallies.flatMap(({ latenciesMs }) => latenciesMs).sort((a, b) => a - b);
    return {
      auditsPerSecond: rounded(latencies.length / seconds),
      p50Ms: rounded(percentile(latencies, 0.5)),
      p99Ms: rounded(percentile(latencies, 0.99)),
      audits: latencies.length,
      withoutCertificate: sumOf(tallies.map(({ withoutCertificate }) => withoutCertificate)),
      serverCpuSecondsPer1000: rounded((nodesCpu / latencies.length) * 1000),
      tsaCpuSecondsPer1000: rounded((tsasCpu / latencies.length) * 1000),
      fdatasyncP50Ms: rounded(fdatasync),
      otherCpu: rounded(otherCpu),
      receipts: tallies.flatMap(({ receipts }) => receipts),
    };
  } finally {
    await tsas.close();
  }
}

function sumOf(counts: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sum: Record<string, number> = {};
  for (const [reason, count] of counts.flatMap((one) => Object.entries(one)))
    sum[reason] = (sum[reason] ?? 0) + count;
  return sum;
}

/** TSAs in several processes. */
class Tsas {
  readonly #processes: readonly ChildProcess[];
  readonly #permitted: Promise<unknown>;

  constructor(side: Side, holders: readonly CertificateHolder[], { processes: most, everyMs }: Options) {
    const count = Math.min(most, holders.length);
    this.#processes = Array.from({ length: count }, () =>
      fork(own('./audited-tsas.js'), { env: { ...process.env, ...ROOM }, serialization: 'advanced' }),
    );
    this.#permitted = Promise.all(this.#processes.map((process) => answer(process, 'permitted')));
    for (const [at, process] of this.#processes.entries())
      say(process, {
        kind: 'load',
        cluster: side.cluster.files.plan.clusterId,
        genesisFile: side.cluster.files.genesisFile,
        endpoints: side.cluster.clientEndpoints(),
        sdk: side.sdk,
        tsas: holders
          .filter((_, n) => n % count === at)
          .map(({ name, pem }) => ({ pem, store: join(side.stores, name) })),
        auditEveryNs: String(Math.round(everyMs * NS_PER_MILLISECOND)),
      });
  }

  get pids(): readonly number[] {
    return this.#processes.map(({ pid }) => pid as number);
  }

  /** Resolves when every TSA may issue. */
  async permitted(): Promise<void> {
    await this.#permitted;
  }

  measure(): void {
    for (const process of this.#processes) say(process, { kind: 'measure' });
  }

  async report(): Promise<readonly Tally[]> {
    const reports = this.#processes.map((process) => answer(process, 'measured'));
    for (const process of this.#processes) say(process, { kind: 'report' });
    return (await Promise.all(reports)).map(({ tally }) => tally);
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map(end));
  }
}

async function end(process: ChildProcess): Promise<void> {
  if (process.exitCode !== null || process.signalCode !== null) return;
  const ended = new Promise((resolve) => process.once('exit', resolve));
  say(process, { kind: 'close' });
  await ended;
}

const say = (process: ChildProcess, message: ToTsas): void => void process.send(message);

type Answer<K extends FromTsas['kind']> = Extract<FromTsas, { readonly kind: K }>;

function answer<K extends FromTsas['kind']>(process: ChildProcess, kind: K): Promise<Answer<K>> {
  return new Promise((resolve, reject) => {
    process.once('message', (message: FromTsas) => {
      if (message.kind === kind) resolve(message as Answer<K>);
      else reject(new Error(`the TSAs said ${message.kind}, not ${kind}`));
    });
    process.once('exit', () => reject(new BenchError('a process of the TSAs ended during the measurement')));
  });
}

/** Verifies every certificate once more, offline, from the genesis alone. */
function requireAllValid({ cluster }: Side, receipts: readonly string[]): void {
  const trust = trustOfGenesis(verifyGenesis(cluster.files.genesis, nodeVerifier).genesis);
  const invalid = receipts.filter((receipt) => {
    const bytes = new Uint8Array(Buffer.from(receipt, 'base64'));
    return !verifyCertificateBundle(null, bytes, trust, nodeVerifier).ok;
  });
  if (receipts.length === 0) throw new BenchError('no certificate was issued; see taad.log of the nodes');
  if (invalid.length > 0)
    throw new BenchError(`${invalid.length} of ${receipts.length} certificates do not verify`);
}

function readOptions(args: readonly string[]): Options {
  const values = optionsOf(
    args,
    {
      clients: '1,8',
      every: '0.1',
      seconds: '8',
      rounds: '1',
      processes: '1',
      beside: '',
      undelivered: '0',
      hsm: 'none',
      profile: '',
      wait: '15',
      dir: '/var/tmp',
    },
    USAGE,
  );
  if (!['none', 'softhsm'].includes(values.hsm)) throw new BenchError('--hsm is none or softhsm');
  if (values.hsm === 'softhsm' && !hasSoftHsm)
    throw new BenchError('--hsm softhsm needs the Debian package softhsm2');
  return {
    hsm: values.hsm === 'softhsm',
    clients: numbersOf('clients', values.clients, USAGE),
    everyMs: 1000 * positive('every', values.every, SHORTEST_INTERVAL_S, USAGE),
    runMs: 1000 * positive('seconds', values.seconds, 0.1, USAGE),
    rounds: positive('rounds', values.rounds, 1, USAGE),
    processes: Math.floor(positive('processes', values.processes, 1, USAGE)),
    timeoutMs: 1000 * positive('wait', values.wait, 0, USAGE),
    beside: values.beside,
    undelivered: Math.floor(positive('undelivered', values.undelivered, 0, USAGE)),
    profile: values.profile === '' ? '' : resolve(values.profile),
    directory: values.dir,
  };
}
