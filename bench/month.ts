/**
 * One device's month in a log of millions of records: how long its audits take to find, how long its report and the table of the criteria take, what the leader of a
 * cluster feels of that, how much disk the history needs, and how long a new node takes to build it.
 */

import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { serialize } from 'node:v8';
import type { LabCluster } from '#lab/lab-cluster.js';
import { WAN_TIMING } from '#raft/timing.js';
import { historyDirectoryOf } from '#node/store/index.js';
import { parseMonth } from '#base/time/month.js';
import { leaderOf } from '../test/support/cluster/one-node.js';
import { CommitMonitor } from './support/commit-monitor.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, requireRoom, watchOthers, workDirectory } from './support/machine.js';
import { MonthDirectory } from './logs/month-directory.js';
import type { MonthOrder, MonthResult } from './month-order.js';
import { MONTH, MonthRecords, period, SUBSCRIBER } from './logs/month-records.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { rounded } from './support/statistics.js';
import { startCluster } from './support/taa-target.js';

const USAGE = '--records 10000000, --every 60, --dir /var/tmp';
const MIB = 1 << 20;
/** Leaves that are written at once. */
const BATCH = 2_048;

export async function month(args: readonly string[]): Promise<void> {
  const values = optionsOf(args, { records: '10000000', every: '60', dir: '/var/tmp' }, USAGE);
  const records = new MonthRecords(
    positive('records', values.records, 1, USAGE),
    positive('every', values.every, 10, USAGE),
  );
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  try {
    const data = join(directory, 'month');
    const size = await write(records, data);
    const ledger = bytesIn(join(data, 'ledger'));
    const history = bytesIn(historyDirectoryOf(data));
    print({
      bench: 'month',
      records: size,
      devices: records.devices.length,
      ledgerMiB: rounded(ledger / MIB),
      historyMiB: rounded(history / MIB),
      historyPercent: rounded((100 * history) / ledger),
      indexSeconds: await rebuildIndex(data),
    });
    const result = await inLeader(directory, {
      directory: data,
      device: records.devices[0] as string,
      subscriber: SUBSCRIBER,
      month: parseMonth(MONTH) as number,
      from: String(period.from),
      to: String(period.to),
      facts: records.facts,
    });
    if (result.rows !== records.audits || result.certified !== records.audits)
      throw new BenchError(
        `of ${records.audits} audits, ${result.rows} were found and ${result.certified} reported`,
      );
    print({ bench: 'month', ...result, heartbeatMs: Number(WAN_TIMING.heartbeat) / 1e6 });
  } finally {
    orderly();
    removeDirectory();
  }
}

/** @returns how many leaves there are */
async function write(records: MonthRecords, path: string): Promise<number> {
  const directory = await MonthDirectory.open(path);
  let batch: Uint8Array[] = [];
  let told = 0;
  // The next batch is made while other threads compress and write this one.
  let writing = Promise.resolve();
  for (const round of records.rounds()) {
    batch = batch.concat(round);
    if (batch.length < BATCH) continue;
    await writing;
    writing = directory.append(batch);
    batch = [];
    if (directory.size < told + 1_000_000) continue;
    told = directory.size;
    console.error(`${told} records are written`);
    requireRoom(path);
  }
  await writing;
  await directory.append(batch);
  await directory.caughtUp();
  await directory.close();
  return directory.size;
}

/** Builds the index from the ledger alone, as a restored or new node does. @returns seconds */
async function rebuildIndex(path: string): Promise<number> {
  rmSync(historyDirectoryOf(path), { recursive: true, force: true });
  const startedMs = performance.now();
  const directory = await MonthDirectory.open(path);
  await directory.caughtUp();
  const seconds = rounded((performance.now() - startedMs) / 1000);
  await directory.close();
  return seconds;
}

const bytesIn = (directory: string): number =>
  !existsSync(directory)
    ? 0
    : readdirSync(directory, { recursive: true, encoding: 'utf8' })
        .map((name) => statSync(join(directory, name)))
        .reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0);

/** Has the leader of a new cluster carry out the order (./month-probe.ts), and watches the cluster meanwhile. */
async function inLeader(directory: string, order: MonthOrder) {
  const file = join(directory, 'order');
  writeFileSync(file, serialize(order));
  const probe = new URL('month-probe.js', import.meta.url).href;
  const cluster = await startCluster({
    directory: join(directory, 'cluster'),
    policy: new Map(),
    nodeEnvironment: () => ({
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${probe}`.trim(),
      TAA_BENCH_MONTH_FILE: file,
    }),
  });
  try {
    const { pid } = cluster.process(await leaderOf(cluster));
    const watch = await CommitMonitor.start(cluster);
    const others = watchOthers(pidsOf(cluster));
    process.kill(pid, 'SIGUSR2');
    // Asking for its processor time fails if it has ended.
    while (!existsSync(`${file}.result`)) await sleep(100, cpuSeconds([pid]));
    const { elections } = await watch.stop();
    const result = JSON.parse(readFileSync(`${file}.result`, 'utf8')) as MonthResult;
    return { ...result, elections, otherCpu: rounded(others()) };
  } finally {
    await cluster.close();
  }
}

const pidsOf = (cluster: LabCluster): readonly number[] =>
  cluster.names.map((name) => cluster.process(name).pid);
