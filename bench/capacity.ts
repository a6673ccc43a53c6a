/**
 * What connected TSAs cost a node at the production pace: first with three sites, then after the loss of the leader's site. Beside another
 * build, both clusters run at the same time, so that whatever else the machine does affects both.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabCluster } from '#lab/lab-cluster.js';
import { leaderOf } from '../test/support/cluster/one-node.js';
import { Crowd, registerMany } from '../test/support/crowd/crowd.js';
import { buildsOf, compared, type Build, type Figures } from './support/builds.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, workDirectory } from './support/machine.js';
import { optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { residentMiB } from './support/process-memory.js';
import { configureAsInProduction, registerUnit } from './support/production.js';
import { rounded } from './support/statistics.js';

const USAGE = '--tsas 100, --recording yes|no, --beside CHECKOUT, --rounds 3, --dir /var/tmp';
/** The default audit interval, so that a round holds one audit of each TSA. */
const ROUND_MS = 60_000;
const SERVED_TIMEOUT_MS = 300_000;
/** Audits and token lists straddle the ends of a round. */
const LEAST_SHARE_OF_WORK = 0.85;

interface Load {
  readonly tsas: number;
  readonly recordsTokens: boolean;
}

interface Side {
  readonly build: Build;
  readonly cluster: LabCluster;
  readonly crowd: Crowd;
}

export async function capacity(args: readonly string[]): Promise<void> {
  const values = optionsOf(
    args,
    { tsas: '100', recording: 'yes', beside: '', rounds: '3', dir: '/var/tmp' },
    USAGE,
  );
  if (!['yes', 'no'].includes(values.recording)) throw optionError('--recording is yes or no', USAGE);
  const load = {
    tsas: Math.floor(positive('tsas', values.tsas, 1, USAGE)),
    recordsTokens: values.recording === 'yes',
  };
  const rounds = positive('rounds', values.rounds, 1, USAGE);
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const sides: Side[] = [];
  try {
    for (const build of buildsOf(values.beside))
      sides.push(await startSide(build, load, join(directory, build.name)));
    for (const { crowd } of sides) crowd.connect(ROUND_MS);
    await allServed(sides, load);
    // A TSA sends its first token list with its second audit.
    await sleep(ROUND_MS);
    for (const { crowd } of sides) crowd.takeWork();
    await measure(sides, load, 'three sites', rounds);
    await Promise.all(sides.map(killLeader));
    await allServed(sides, load);
    await measure(sides, load, 'one site lost', rounds);
  } finally {
    await Promise.all(sides.map(({ crowd, cluster }) => crowd.close().then(() => cluster.close())));
    orderly();
    removeDirectory();
  }
}

async function startSide(build: Build, { tsas, recordsTokens }: Load, directory: string): Promise<Side> {
  const options = {
    directory: join(directory, 'taa'),
    policy: new Map(),
    process: { wrapper: build.asService },
  };
  const cluster = await build.startCluster(options, (prepared) => configureAsInProduction(prepared, build));
  try {
    const holders = await registerMany(
      cluster,
      Array.from({ length: tsas }, (_, n) => `tsa-${n + 1}`),
    );
    const { clients } = (await cluster.operator.call('ListClients', {})).value;
    for (const { device } of recordsTokens ? clients : [])
      await registerUnit(cluster, device, { isRecording: true });
    const crowd = await Crowd.start(cluster, holders, {
      processes: 2,
      directory: join(directory, 'stores'),
      sdk: build.sdk,
      recordsTokens,
    });
    return { build, cluster, crowd };
  } catch (error) {
    await cluster.close();
    throw error;
  }
}

async function allServed(sides: readonly Side[], { tsas }: Load): Promise<void> {
  for (const { crowd, build } of sides) {
    const served = await crowd.allServed(SERVED_TIMEOUT_MS);
    if (served === tsas) continue;
    const causes = [...crowd.takeErrors()].map(([code, { example }]) => `\n  ${code}: ${example}`);
    throw new BenchError(`${build.name} serves only ${served} of ${tsas} TSAs${causes.join('')}`);
  }
}

async function killLeader({ cluster, crowd }: Side): Promise<void> {
  const leader = await leaderOf(cluster);
  await cluster.process(leader).kill();
  crowd.nodeKilled(leader);
}

async function measure(sides: readonly Side[], load: Load, scene: string, rounds: number): Promise<void> {
  const results: Figures[][] = [];
  for (let round = 0; round < rounds; round++)
    results.push(await Promise.all(sides.map((side) => measureRound(side, load, scene))));
  if (sides.length > 1) print({ bench: 'capacity', scene, ...load, ...compared(results) });
}

/** The mean of the running nodes. @throws BenchError if a TSA had to stop issuing, or the audits or tokens fell behind */
async function measureRound({ build, cluster, crowd }: Side, load: Load, scene: string): Promise<Figures> {
  const pids = cluster.names
    .filter((name) => cluster.isRunning(name))
    .map((name) => cluster.process(name).pid);
  const before = crowd.takeWork();
  const cpuBefore = cpuSeconds(pids);
  const begun = performance.now();
  await sleep(ROUND_MS);
  const seconds = (performance.now() - begun) / 1000;
  const { certificates, recordedTokens, ...during } = crowd.takeWork();
  const closings = before.closings + during.closings;
  const figures = {
    cpuMsPerSecond: rounded((1000 * (cpuSeconds(pids) - cpuBefore)) / seconds / pids.length),
    residentMiB: rounded(pids.reduce((sum, pid) => sum + residentMiB(pid, 'VmRSS'), 0) / pids.length),
    certificates,
    recordedTokens,
  };
  const errors = Object.fromEntries([...crowd.takeErrors()].map(([code, { count }]) => [code, count]));
  print({ bench: 'capacity', build: build.name, scene, ...load, ...figures, closings, errors });
  const least = LEAST_SHARE_OF_WORK * load.tsas;
  if (closings > 0 || certificates < least || (load.recordsTokens && recordedTokens < least * seconds))
    throw new BenchError(`${build.name} did not keep up with ${load.tsas} TSAs`);
  return figures;
}
