/**
 * Durable appends: 512-byte records through gRPC over mutual TLS into three `taad` processes on loopback, acknowledged when a
 * majority has synced and the node has applied them. The rounds cycle through the loads, so that a disturbance does
 * not affect only one of them; a figure is the median of its rounds.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { NodePorts } from '#lab/cluster-files.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { closedLoop, warmUp } from './support/closed-loop.js';
import type { Duration, Sample } from './support/closed-loop.js';
import { DelayedLinks } from './support/delayed-links.js';
import { EtcdTarget, tlsLike } from './etcd-target.js';
import { whenInterrupted } from './support/interrupt.js';
import { fdatasyncMs, QuietMoments, workDirectory } from './support/machine.js';
import { numbersOf, optionError, positive } from './support/options.js';
import { print, ratiosTo } from './support/print.js';
import { RECORD_BYTES } from './support/records.js';
import { median, rounded } from './support/statistics.js';
import { TaaTarget } from './support/taa-target.js';

interface Load {
  /** Records in flight. */
  readonly concurrency: number;
  /** The most records in one request, for both systems. */
  readonly batch: number;
}

interface Options {
  readonly isBesideEtcd: boolean;
  readonly rounds: number;
  readonly loads: readonly Load[];
  readonly duration: Duration;
  /** Appended to each system before the first round. V8 needs over 100,000 records to compile what a node runs. */
  readonly warmingRecords: number;
  /** Total time to wait for other programs to leave the machine alone. */
  readonly timeoutMs: number;
  readonly directory: string;
  readonly keep: boolean;
  /** Number of connections to each system; null: one. */
  readonly streams: number | null;
  /** Delay in each direction between any two sites, 0 for none. The client stays beside the leader. */
  readonly delayMs: number;
}

/** One round at one load: both systems in direct succession, so that their ratio is taken under equal conditions. */
interface Round {
  readonly fdatasyncMs: number;
  /** Of the links between the sites, while `taa` was measured; null without a delay. */
  readonly roundTripMs: number | null;
  readonly taa: Sample;
  readonly etcd: Sample | null;
}

/** V8 compiles what runs often. The number of batches counts, not their size: few records in flight warm up a node best. */
const WARMING_LOAD: Load = { concurrency: 8, batch: 4 };

export async function replicate(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  if (options.isBesideEtcd) print({ bench: 'replicate', etcd: EtcdTarget.version() });
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => {
    if (!options.keep) rmSync(directory, { recursive: true, force: true });
  };
  const orderly = whenInterrupted(removeDirectory);
  let taa: TaaTarget | null = null;
  let etcd: EtcdTarget | null = null;
  let links: DelayedLinks | null = null;
  try {
    links = options.delayMs > 0 ? await DelayedLinks.open(LINES, options.delayMs) : null;
    taa = await startTaa(options, directory, links);
    etcd = options.isBesideEtcd ? await startEtcd(options, directory, taa.cluster, links) : null;
    const rounds = await measure(options, directory, taa, etcd, links);
    const streams = options.streams === null ? {} : { streams: options.streams };
    for (const [load, ofThese] of rounds) {
      const line = lineFigures(options.delayMs, ofThese);
      print({ bench: 'replicate', ...load, ...streams, ...line, ...summary(load, ofThese) });
    }
    if (etcd !== null) await etcd.requireAllStored();
    const walked = await taa.stopAndWalk();
    print({ bench: 'replicate', verified: true, ...walked });
  } finally {
    await etcd?.stop();
    await taa?.close();
    links?.close();
    orderly();
    removeDirectory();
    if (options.keep) console.error(`data directories: ${directory}`);
  }
}

/** Each of the three nodes dials the two others; each member of etcd is dialled at one address. */
const LINES = 6 + 3;

function startTaa({ streams }: Options, directory: string, links: DelayedLinks | null): Promise<TaaTarget> {
  const home = join(directory, 'taa');
  if (links === null) return TaaTarget.start(home, { streams });
  return TaaTarget.start(home, {
    streams,
    peerAddress: (from, to, ports) => {
      const { peers } = ports.get(to) as NodePorts;
      return `127.0.0.1:${links.to(`${from} ${to}`, peers)}`;
    },
  });
}

function startEtcd(
  { streams }: Options,
  directory: string,
  cluster: LabCluster,
  links: DelayedLinks | null,
): Promise<EtcdTarget> {
  return EtcdTarget.start(join(directory, 'etcd'), {
    connections: streams ?? 1,
    tls: tlsLike(cluster),
    ...(links !== null && { linkTo: (port) => links.to(`etcd ${port}`, port) }),
  });
}

/** The round trip of the links, and the latency of a write as a multiple of one round trip and one sync. */
function lineFigures(delayMs: number, rounds: readonly Round[]) {
  const delayed = rounds.flatMap(({ roundTripMs, fdatasyncMs, taa }) =>
    roundTripMs === null ? [] : [{ roundTripMs, times: taa.p50Ms / (roundTripMs + fdatasyncMs) }],
  );
  if (delayed.length === 0) return {};
  return {
    delayMs,
    roundTripMs: rounded(median(delayed.map(({ roundTripMs }) => roundTripMs))),
    timesRoundTripAndSync: rounded(median(delayed.map(({ times }) => times))),
  };
}

async function measure(
  { rounds, loads, duration, warmingRecords, timeoutMs }: Options,
  directory: string,
  taa: TaaTarget,
  etcd: EtcdTarget | null,
  links: DelayedLinks | null,
): Promise<ReadonlyMap<Load, readonly Round[]>> {
  const found = new Map<Load, Round[]>(loads.map((load) => [load, []]));
  const run = async (target: TaaTarget | EtcdTarget, load: Load, how: Duration): Promise<Sample> => {
    await taa.followLeader();
    target.maxBatch = load.batch;
    return closedLoop(target, load.concurrency, how);
  };
  const quiet = new QuietMoments(timeoutMs);
  await taa.followLeader();
  for (const target of etcd === null ? [taa] : [taa, etcd]) {
    target.maxBatch = WARMING_LOAD.batch;
    await warmUp(target, WARMING_LOAD.concurrency, warmingRecords);
  }
  for (let round = 0; round < rounds; round++) {
    for (const load of loads) {
      await quiet.next([...taa.pids, ...(etcd?.pids ?? [])]);
      const syncMs = fdatasyncMs(directory);
      // Resets the measurement of round trips.
      await links?.roundTripMs();
      const one: Round = {
        fdatasyncMs: syncMs,
        taa: await run(taa, load, duration),
        roundTripMs: (await links?.roundTripMs()) ?? null,
        etcd: etcd === null ? null : await run(etcd, load, duration),
      };
      found.get(load)?.push(one);
      console.error(describe(round, load, one));
    }
  }
  return found;
}

function describe(round: number, { concurrency, batch }: Load, { taa, etcd }: Round): string {
  const one = (name: string, sample: Sample): string => {
    const speed = `${rounded(sample.opsPerSecond)}/s p50 ${rounded(sample.p50Ms)} p99 ${rounded(sample.p99Ms)} ms`;
    const servers = rounded(sample.serverCpuSecondsPer1000 * 1000);
    const client = rounded(sample.clientCpuSecondsPer1000 * 1000);
    const cost = `servers ${servers} and client ${client} µs of CPU a record`;
    return `${name} ${speed}, ${cost} (others ${rounded(sample.otherCpu * 100)} % CPU)`;
  };
  const parts = [one('taa', taa), ...(etcd === null ? [] : [one('etcd', etcd)])];
  return `round ${round + 1}, ${concurrency} in flight, up to ${batch} a request: ${parts.join('; ')}`;
}

function summary({ concurrency, batch }: Load, rounds: readonly Round[]) {
  const taa = rounds.map((round) => round.taa);
  const etcd = rounds.flatMap((round) => (round.etcd === null ? [] : [round.etcd]));
  const ratio = (of: (sample: Sample) => number): number =>
    median(rounds.flatMap((round) => (round.etcd === null ? [] : [of(round.taa) / of(round.etcd)])));
  return {
    ...figures(taa),
    fdatasyncP50Ms: rounded(median(rounds.map((round) => round.fdatasyncMs))),
    recordBytes: RECORD_BYTES,
    rounds: rounds.length,
    ...(etcd.length > 0 && {
      etcd: figures(etcd),
      ratios: ratiosTo('etcd', `${concurrency} in flight, up to ${batch} a request`, {
        opsPerSecond: ratio((sample) => sample.opsPerSecond),
        p50Ms: ratio((sample) => sample.p50Ms),
        p99Ms: ratio((sample) => sample.p99Ms),
        serverCpuSecondsPer1000: ratio((sample) => sample.serverCpuSecondsPer1000),
        clientCpuSecondsPer1000: ratio((sample) => sample.clientCpuSecondsPer1000),
      }),
    }),
  };
}

function figures(samples: readonly Sample[]) {
  const of = (figure: (sample: Sample) => number): number => rounded(median(samples.map(figure)));
  const rates = samples.map((sample) => sample.opsPerSecond);
  return {
    opsPerSecond: of((sample) => sample.opsPerSecond),
    opsPerSecondRange: [rounded(Math.min(...rates)), rounded(Math.max(...rates))],
    p50Ms: of((sample) => sample.p50Ms),
    p99Ms: of((sample) => sample.p99Ms),
    serverCpuSecondsPer1000: of((sample) => sample.serverCpuSecondsPer1000),
    clientCpuSecondsPer1000: of((sample) => sample.clientCpuSecondsPer1000),
    otherCpu: of((sample) => sample.otherCpu),
    errors: samples.reduce((sum, sample) => sum + sample.errors, 0),
  };
}

function readOptions(args: readonly string[]): Options {
  let values;
  try {
    ({ values } = parseArgs({
      args: [...args],
      options: {
        beside: { type: 'string' },
        rounds: { type: 'string', default: '3' },
        seconds: { type: 'string', default: '2' },
        'warm-records': { type: 'string', default: '150000' },
        wait: { type: 'string', default: '15' },
        concurrency: { type: 'string', default: '1,16,64,256' },
        batch: { type: 'string', default: '1,64' },
        dir: { type: 'string', default: '/var/tmp' },
        streams: { type: 'string' },
        delay: { type: 'string', default: '0' },
        keep: { type: 'boolean', default: false },
      },
    }));
  } catch (error) {
    throw optionError((error as Error).message, USAGE);
  }
  if (values.beside !== undefined && values.beside !== 'etcd')
    throw optionError(`--beside ${values.beside} is not known; it may be etcd`, USAGE);
  const concurrencies = numbersOf('concurrency', values.concurrency, USAGE);
  const runMs = 1000 * positive('seconds', values.seconds, 0.1, USAGE);
  return {
    isBesideEtcd: values.beside !== undefined,
    rounds: Math.floor(positive('rounds', values.rounds, 1, USAGE)),
    loads: numbersOf('batch', values.batch, USAGE).flatMap((batch) =>
      concurrencies.map((concurrency) => ({ concurrency, batch })),
    ),
    duration: { warmMs: runMs / 4, runMs },
    warmingRecords: positive('warm-records', values['warm-records'], 1, USAGE),
    timeoutMs: 1000 * positive('wait', values.wait, 0, USAGE),
    directory: values.dir,
    keep: values.keep,
    delayMs: positive('delay', values.delay, 0, USAGE),
    streams: values.streams === undefined ? null : Math.floor(positive('streams', values.streams, 1, USAGE)),
  };
}

const USAGE =
  '--beside etcd, --batch 1,64, --rounds 3, --seconds 2, --warm-records 150000, --wait 15, --concurrency 1,16,64,256, --streams N, --delay 0, --dir /var/tmp, --keep';
