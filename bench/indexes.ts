/**
 * What the history of past audits costs appends: two clusters in turn under full load, of which one keeps none. The history follows
 * the log and may lag, so processor time counts until the nodes are at rest again.
 */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SEGMENT_LEAVES } from '../src/history/segment.js';
import { historyDirectoryOf } from '../src/store/index.js';
import { closedLoop } from './support/closed-loop.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { median, rounded } from './support/statistics.js';
import { TaaTarget } from './support/taa-target.js';

const USAGE = '--rounds 5, --seconds 5, --concurrency 256, --dir /var/tmp';
const LOOK_MS = 500;
/** Nodes that use less of a processor are at rest. */
const AT_REST = 0.2;

type Round = Awaited<ReturnType<typeof measure>>;

export async function indexes(args: readonly string[]): Promise<void> {
  const values = optionsOf(args, { rounds: '5', seconds: '5', concurrency: '256', dir: '/var/tmp' }, USAGE);
  const rounds = positive('rounds', values.rounds, 1, USAGE);
  const runMs = 1000 * positive('seconds', values.seconds, 0.1, USAGE);
  const concurrency = Math.floor(positive('concurrency', values.concurrency, 1, USAGE));
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const sides: { readonly history: boolean; readonly taa: TaaTarget; readonly rounds: Round[] }[] = [];
  try {
    for (const history of [true, false])
      sides.push({ history, taa: await start(directory, history), rounds: [] });
    for (const { history, taa } of sides) {
      // Code is slower until V8 has compiled it; and the first file shows who keeps a history.
      for (let records = 0; records < 1.1 * SEGMENT_LEAVES;)
        records += ((await measure(taa, concurrency, runMs)).opsPerSecond * runMs) / 1000;
      if (existsSync(historyDirectoryOf(taa.cluster.dataDirectory(taa.leader))) !== history)
        throw new BenchError(
          `the cluster ${history ? 'with' : 'without'} a history is none; see its taad.log`,
        );
    }
    for (let round = 0; round < rounds; round++)
      for (const side of round % 2 === 0 ? sides : sides.toReversed()) {
        side.rounds.push(await measure(side.taa, concurrency, runMs));
        print({ bench: 'indexes', history: side.history, ...side.rounds.at(-1) });
      }
    print({ bench: 'indexes', ...costOf(sides[0]?.rounds ?? [], sides[1]?.rounds ?? []) });
  } finally {
    await Promise.all(sides.map(({ taa }) => taa.close()));
    orderly();
    removeDirectory();
  }
}

function start(directory: string, history: boolean): Promise<TaaTarget> {
  if (history) return TaaTarget.start(join(directory, 'with'));
  const probe = new URL('no-history-probe.js', import.meta.url).href;
  const NODE_OPTIONS = `${process.env['NODE_OPTIONS'] ?? ''} --import=${probe}`.trim();
  return TaaTarget.start(join(directory, 'without'), { nodeEnvironment: () => ({ NODE_OPTIONS }) });
}

async function measure(taa: TaaTarget, concurrency: number, runMs: number) {
  await taa.followLeader();
  const before = cpuSeconds(taa.pids);
  const { opsPerSecond, otherCpu, errors } = await closedLoop(taa, concurrency, { warmMs: 0, runMs });
  let [earlier, used] = [-Infinity, cpuSeconds(taa.pids)];
  while (used - earlier > (AT_REST * LOOK_MS) / 1000) {
    await sleep(LOOK_MS);
    [earlier, used] = [used, cpuSeconds(taa.pids)];
  }
  const serverCpuSecondsPer1000 = (used - before) / ((opsPerSecond * runMs) / 1e6);
  return {
    opsPerSecond: rounded(opsPerSecond),
    serverCpuSecondsPer1000: rounded(serverCpuSecondsPer1000),
    otherCpu: rounded(otherCpu),
    errors,
  };
}

/** By the medians of the rounds. */
function costOf(kept: readonly Round[], without: readonly Round[]) {
  const ratio = (key: keyof Round): number =>
    median(kept.map((round) => round[key])) / median(without.map((round) => round[key]));
  return {
    fewerAppendsPercent: rounded(100 * (1 - ratio('opsPerSecond'))),
    moreCpuPercent: rounded(100 * (ratio('serverCpuSecondsPer1000') - 1)),
  };
}
