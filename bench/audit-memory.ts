/**
 * A node's memory while TSAs are audited, and the processor time that it goes with: a smaller heap is collected more often. Each cluster
 * runs with the settings of its own build and unit file. With `--beside`, both clusters run at the same time, so that whatever else the
 * machine does slows both alike.
 *
 * With `--audits N`, the run shows instead whether memory stays level. It lasts for N audits, and reports after each tenth.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { hostClock, type LabCluster } from '../src/lab/lab-cluster.js';
import type { TsaClient } from '../src/sdk/index.js';
import { registerMany } from '../test/support/crowd/crowd.js';
import { buildsOf, type Build } from './support/builds.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, workDirectory } from './support/machine.js';
import { optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { HeapProbes, residentMiB, type ResidentField } from './support/process-memory.js';
import { rounded } from './support/statistics.js';

const USAGE = '--tsas 100, --every 5, --warm 60, --seconds 60, --beside CHECKOUT, --audits 0, --dir /var/tmp';
const SAMPLE_MS = 1_000;
/** Long enough that a TSA keeps its lease on a machine that is too slow for the pace. */
const LEASE_SECONDS = 180;
const MIB = 1 << 20;

interface Options {
  readonly tsas: number;
  readonly everyMs: number;
  readonly warmMs: number;
  readonly runMs: number;
  /** Another checkout, built; empty: none. */
  readonly beside: string;
  /** 0: the run lasts for `warmMs` and `runMs`. */
  readonly audits: number;
  readonly directory: string;
}

/** A cluster of one build, and its TSAs. */
class Side {
  readonly build: Build['name'];
  readonly cluster: LabCluster;
  readonly #clients: TsaClient[] = [];
  audits = 0;

  constructor(build: Build['name'], cluster: LabCluster) {
    this.build = build;
    this.cluster = cluster;
  }

  get pids(): readonly number[] {
    return this.cluster.names.map((name) => this.cluster.process(name).pid);
  }

  resident(field: ResidentField): readonly number[] {
    return this.pids.map((pid) => residentMiB(pid, field));
  }

  /** Connects the TSAs one after the other, so that their audits are spread over the interval. */
  async connect({ tsas, everyMs }: Options): Promise<void> {
    const { cluster } = this;
    const names = Array.from({ length: tsas }, (_, n) => `tsa-${n + 1}`);
    for (const holder of await registerMany(cluster, names)) {
      const auditEveryNs = BigInt(Math.round(everyMs * 1e6));
      const client = cluster.connectTsa(holder, { auditEveryNs, clock: hostClock() });
      client.on('verdict', () => (this.audits += 1));
      // On a busy machine some audits come to nothing, and the next one follows.
      client.on('error', () => undefined);
      this.#clients.push(client);
      await sleep(everyMs / tsas);
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await this.cluster.close();
  }
}

export async function auditMemory(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const builds = buildsOf(options.beside);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const probes = options.audits > 0 ? new HeapProbes(directory) : null;
  const sides: Side[] = [];
  try {
    for (const build of builds) sides.push(await start(build, directory, options, probes));
    await Promise.all(sides.map((side) => side.connect(options)));
    await (probes === null ? compare(sides, options) : follow(sides[0] as Side, options.audits, probes));
  } finally {
    await Promise.all(sides.map((side) => side.close()));
    orderly();
    removeDirectory();
  }
}

async function start(
  build: Build,
  directory: string,
  { everyMs }: Options,
  probes: HeapProbes | null,
): Promise<Side> {
  const interval = Math.round(Math.max(1000, everyMs) * 1e6);
  const lease = Math.max(3 * interval, LEASE_SECONDS * 1e9);
  const cluster = await build.startCluster({
    directory: join(directory, build.name),
    policy: new Map([['audit', new Map(Object.entries({ interval, lease }))]]),
    nodeEnvironment: (name) => probes?.environment(name) ?? {},
  });
  return new Side(build.name, cluster);
}

async function compare(sides: readonly Side[], { warmMs, runMs, tsas }: Options): Promise<void> {
  await sleep(warmMs);
  const results = await Promise.all(sides.map((side) => measure(side, runMs)));
  for (const result of results) print({ bench: 'audit-memory', tsas, ...result });
  const [own, other] = results;
  if (own === undefined || other === undefined) return;
  print({
    bench: 'audit-memory',
    residentRatio: rounded(own.residentMiB / other.residentMiB),
    cpuRatio: rounded(own.cpuMsPerAudit / other.cpuMsPerAudit),
  });
}

/** Memory is the mean over the nodes and the time, because each collection makes it jump. */
async function measure(side: Side, runMs: number) {
  const before = { cpuSeconds: cpuSeconds(side.pids), audits: side.audits };
  const samples: number[] = [];
  for (const end = performance.now() + runMs; performance.now() < end;) {
    await sleep(SAMPLE_MS);
    samples.push(...side.resident('VmRSS'));
  }
  const audits = side.audits - before.audits;
  if (audits === 0) throw new BenchError('no TSA was audited; see taad.log of the nodes');
  return {
    build: side.build,
    audits,
    residentMiB: rounded(samples.reduce((sum, one) => sum + one, 0) / samples.length),
    peakMiB: Math.max(...side.resident('VmHWM')),
    cpuMsPerAudit: rounded((1000 * (cpuSeconds(side.pids) - before.cpuSeconds)) / audits),
  };
}

/** Reports each node's memory after each tenth of the audits: first as it is, and then what a collection leaves of the main heap. */
async function follow(side: Side, audits: number, probes: HeapProbes): Promise<void> {
  const { cluster } = side;
  const begun = performance.now();
  for (let tenth = 1; tenth <= 10; tenth++) {
    while (side.audits < (audits * tenth) / 10) {
      await sleep(SAMPLE_MS);
      const ended = cluster.names.find((name) => !cluster.isRunning(name));
      if (ended !== undefined) throw new BenchError(`${ended} ended during the measurement`);
    }
    const resident = { residentMiB: side.resident('VmRSS'), anonymousMiB: side.resident('RssAnon') };
    const held = await Promise.all(cluster.names.map((name) => probes.ask(name, cluster.process(name).pid)));
    print({
      bench: 'audit-memory',
      audits: side.audits,
      minute: rounded((performance.now() - begun) / 60_000),
      ...resident,
      liveHeapMiB: held.map(({ heapUsed }) => rounded(heapUsed / MIB)),
      liveBuffersMiB: held.map(({ external }) => rounded(external / MIB)),
    });
  }
}

function readOptions(args: readonly string[]): Options {
  const values = optionsOf(
    args,
    { tsas: '100', every: '5', warm: '60', seconds: '60', beside: '', audits: '0', dir: '/var/tmp' },
    USAGE,
  );
  const audits = Math.floor(positive('audits', values.audits, 0, USAGE));
  if (audits > 0 && values.beside !== '') throw optionError('give either --audits or --beside', USAGE);
  return {
    tsas: Math.floor(positive('tsas', values.tsas, 1, USAGE)),
    everyMs: 1000 * positive('every', values.every, 0.1, USAGE),
    warmMs: 1000 * positive('warm', values.warm, 0, USAGE),
    runMs: 1000 * positive('seconds', values.seconds, 1, USAGE),
    beside: values.beside,
    audits,
    directory: values.dir,
  };
}
