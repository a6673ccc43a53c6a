/**
 * Does catching up take more memory when the log is longer? A follower loses its ledger and fetches it again, once for each length. All
 * nodes are restarted first, so that their peaks belong to the transfer. Real audits would take hours, so the log holds laboratory records
 * that are as many and as large, and compress as well.
 *
 * The kernel's peak includes the up to 90 tables that LevelDB maps, which are page cache and can be reclaimed. So anonymous memory is
 * sampled too.
 */

import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabCluster } from '../src/lab/lab-cluster.js';
import { LAB_POLICY } from '../src/lab/laboratory.js';
import { Appender } from '../test/support/cluster/appender.js';
import { leaderOf } from '../test/support/cluster/one-node.js';
import { EAGER_TRIMMING, trimPast } from '../test/support/cluster/trimming.js';
import { whenInterrupted } from './support/interrupt.js';
import { workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { rounded } from './support/statistics.js';

const USAGE = '--audits 20000,200000, --dir /var/tmp';
const RECORDS_PER_AUDIT = 3;
const RECORD_BYTES = 900;
const RANDOM_BYTES = 160;
const AUDITS_PER_ENTRY = 100;
const TIMEOUT_MS = 3_600_000;
const SAMPLE_MS = 50;

export async function catchUp(args: readonly string[]): Promise<void> {
  const values = optionsOf(args, { audits: '20000,200000', dir: '/var/tmp' }, USAGE);
  const lengths = values.audits.split(',').map((audits) => positive('audits', audits, 1, USAGE));
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY, store: EAGER_TRIMMING });
  try {
    for (const [at, audits] of lengths.entries()) {
      await grow(cluster, audits - (lengths[at - 1] ?? 0));
      print({ bench: 'catch-up', audits, ...(await measure(cluster)) });
    }
  } finally {
    await cluster.close();
    orderly();
    removeDirectory();
  }
}

async function grow(cluster: LabCluster, audits: number): Promise<void> {
  const appender = new Appender(cluster, await leaderOf(cluster));
  const record = (): Buffer => Buffer.alloc(RECORD_BYTES, randomBytes(RANDOM_BYTES));
  for (let done = 0; done < audits; done += AUDITS_PER_ENTRY)
    await appender.append(Array.from({ length: AUDITS_PER_ENTRY * RECORDS_PER_AUDIT }, record));
  appender.close();
  await trimPast(cluster, 1);
}

async function measure(cluster: LabCluster): Promise<Readonly<Record<string, number>>> {
  const [fetching = '', ...serving] = cluster.names;
  await Promise.all(cluster.names.map((name) => cluster.process(name).stop()));
  for (const part of ['ledger', 'history'])
    rmSync(join(cluster.dataDirectory(fetching), part), { recursive: true, force: true });
  await Promise.all(serving.map((name) => cluster.launch(name).ready(TIMEOUT_MS)));
  const startedMs = performance.now();
  const memoryMiB = (name: string, field: 'VmHWM' | 'RssAnon' | 'RssFile'): number => {
    const status = readFileSync(`/proc/${cluster.process(name).pid}/status`, 'utf8');
    return Math.round(Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) / 1024);
  };
  const servingMiB = (field: Parameters<typeof memoryMiB>[1]): number =>
    Math.max(...serving.map((name) => memoryMiB(name, field)));
  const anonymous = { fetching: 0, serving: 0 };
  const ready = cluster
    .launch(fetching)
    .ready(TIMEOUT_MS)
    .then(() => true);
  for (let isReady = false; !isReady;) {
    isReady = await Promise.race([ready, sleep(SAMPLE_MS, false)]);
    anonymous.fetching = Math.max(anonymous.fetching, memoryMiB(fetching, 'RssAnon'));
    anonymous.serving = Math.max(anonymous.serving, servingMiB('RssAnon'));
  }
  return {
    seconds: rounded((performance.now() - startedMs) / 1000),
    fetchingPeakMiB: memoryMiB(fetching, 'VmHWM'),
    fetchingAnonymousPeakMiB: anonymous.fetching,
    fetchingMappedMiB: memoryMiB(fetching, 'RssFile'),
    servingPeakMiB: servingMiB('VmHWM'),
    servingAnonymousPeakMiB: anonymous.serving,
    servingMappedMiB: servingMiB('RssFile'),
  };
}
