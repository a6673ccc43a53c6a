/**
 * What a node costs while nobody asks it for anything, with the timing that its build writes into a new node's `taad.yaml`. Beside
 * another build, both clusters run at the same time, so that whatever else the machine does affects both.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabCluster } from '#lab/lab-cluster.js';
import { buildsOf, compared, type Figures } from './support/builds.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, watchWakeUps, workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { rounded } from './support/statistics.js';
import { configureAsInProduction } from './support/production.js';

const USAGE = '--beside CHECKOUT, --settle 75, --seconds 10, --rounds 3, --dir /var/tmp';

export async function idle(args: readonly string[]): Promise<void> {
  const defaults = { beside: '', settle: '75', seconds: '10', rounds: '3', dir: '/var/tmp' };
  const values = optionsOf(args, defaults, USAGE);
  const builds = buildsOf(values.beside);
  const settleMs = 1000 * positive('settle', values.settle, 0, USAGE);
  const runMs = 1000 * positive('seconds', values.seconds, 1, USAGE);
  const rounds = positive('rounds', values.rounds, 1, USAGE);
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const clusters: LabCluster[] = [];
  try {
    for (const build of builds) {
      const options = { directory: join(directory, build.name), policy: new Map() };
      clusters.push(await build.startCluster(options, (cluster) => configureAsInProduction(cluster, build)));
    }
    // In its first minute a node also hashes its installed files.
    await sleep(settleMs);
    const results: Figures[][] = [];
    for (let round = 0; round < rounds; round++) {
      const figures = await Promise.all(clusters.map((cluster) => costOfOneNode(cluster, runMs)));
      for (const [at, { name }] of builds.entries()) print({ bench: 'idle', build: name, ...figures[at] });
      results.push(figures);
    }
    if (builds.length > 1) print({ bench: 'idle', ...compared(results) });
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.close()));
    orderly();
    removeDirectory();
  }
}

/** The mean of the leader and its followers. */
async function costOfOneNode(cluster: LabCluster, runMs: number): Promise<Figures> {
  const pids = cluster.names.map((name) => cluster.process(name).pid);
  const cpuBefore = cpuSeconds(pids);
  const wakeUps = watchWakeUps(pids);
  const begun = performance.now();
  await sleep(runMs);
  const nodeSeconds = (pids.length * (performance.now() - begun)) / 1000;
  return {
    cpuMsPerSecond: rounded((1000 * (cpuSeconds(pids) - cpuBefore)) / nodeSeconds),
    wakeUpsPerSecond: rounded(wakeUps() / nodeSeconds),
  };
}
