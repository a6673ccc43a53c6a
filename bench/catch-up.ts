/**
 * How long does catching up take, and does it take more memory when the log is longer? A follower loses its ledger and fetches it again,
 * once for each length and delay. All nodes are restarted first, so that their peaks belong to the transfer. Real audits would take hours,
 * so the log holds laboratory records that are as many and as large, and compress as well.
 *
 * With `--scene replace`, a new member takes the place of a silent voter instead, and the time runs until that member votes and audits.
 *
 * The kernel's peak includes the up to 90 tables that LevelDB maps, which are page cache and can be reclaimed. So anonymous memory is
 * sampled too.
 */

import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodePorts } from '#lab/cluster-files.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { newNode } from '../test/support/cluster/new-node.js';
import { appendAudits } from '../test/support/cluster/appender.js';
import { EAGER_TRIMMING, trimPast } from '../test/support/cluster/trimming.js';
import { buildsOf, compared, inTurns, type Build, type Figures } from './support/builds.js';
import { DelayedLinks } from './support/delayed-links.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, workDirectory } from './support/machine.js';
import { numbersOf, optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { residentMiB, type ResidentField } from './support/process-memory.js';
import { rounded } from './support/statistics.js';

const USAGE =
  '--audits 20000,200000, --scene refill|replace, --delay 0 (such as 0,10), --rounds 1, --beside CHECKOUT, --dir /var/tmp';
const TIMEOUT_MS = 3_600_000;
const SAMPLE_MS = 50;
/** People take longer to replace a site than the leader takes to call it silent. */
const SILENT_MS = 35_000;
/** Each of three nodes dials two others. */
const LINKS_PER_CLUSTER = 6;

interface Side {
  readonly build: Build;
  readonly cluster: LabCluster;
}

export async function catchUp(args: readonly string[]): Promise<void> {
  const defaults = {
    audits: '20000,200000',
    scene: 'refill',
    delay: '0',
    rounds: '1',
    beside: '',
    dir: '/var/tmp',
  };
  const values = optionsOf(args, defaults, USAGE);
  const lengths = numbersOf('audits', values.audits, USAGE);
  const delaysMs = values.delay.split(',').map((delay) => positive('delay', delay, 0, USAGE));
  const rounds = Math.floor(positive('rounds', values.rounds, 1, USAGE));
  if (!['refill', 'replace'].includes(values.scene)) throw optionError('--scene is refill or replace', USAGE);
  const builds = buildsOf(values.beside);
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const isDelayed = delaysMs.some((delayMs) => delayMs > 0);
  const links = isDelayed ? await DelayedLinks.open(LINKS_PER_CLUSTER * builds.length, 0) : null;
  const sides: Side[] = [];
  try {
    for (const build of builds) sides.push({ build, cluster: await start(build, directory, links) });
    for (const [at, audits] of lengths.entries()) {
      links?.delay(0);
      await Promise.all(sides.map(({ cluster }) => grow(cluster, audits - (lengths[at - 1] ?? 0))));
      for (const delayMs of delaysMs) {
        links?.delay(delayMs);
        const results = await inTurns(sides, rounds, async ({ build, cluster }) => {
          const figures = await (values.scene === 'replace' ? measureReplacement(cluster) : measure(cluster));
          print({ bench: 'catch-up', build: build.name, audits, delayMs, ...figures });
          return figures;
        });
        if (sides.length > 1) print({ bench: 'catch-up', audits, delayMs, ratio: compared(results).ratio });
      }
    }
  } finally {
    await Promise.all(sides.map(({ cluster }) => cluster.close()));
    links?.close();
    orderly();
    removeDirectory();
  }
}

function start(build: Build, directory: string, links: DelayedLinks | null): Promise<LabCluster> {
  const options = { directory: join(directory, build.name), policy: LAB_POLICY, store: EAGER_TRIMMING };
  if (links === null) return build.startCluster(options);
  return build.startCluster({
    ...options,
    peerAddress: (from, to, ports) =>
      `127.0.0.1:${links.to(`${build.name} ${from} ${to}`, (ports.get(to) as NodePorts).peers)}`,
  });
}

/** A cluster runs only while it grows or is measured, so that it takes no processor time from the other build's measurement. */
async function stop(cluster: LabCluster): Promise<void> {
  await Promise.all(
    cluster.names.filter((name) => cluster.isRunning(name)).map((name) => cluster.process(name).stop()),
  );
}

async function grow(cluster: LabCluster, audits: number): Promise<void> {
  const stopped = cluster.names.filter((name) => !cluster.isRunning(name));
  await Promise.all(stopped.map((name) => cluster.startNode(name)));
  await appendAudits(cluster, audits);
  await trimPast(cluster, 1);
  await stop(cluster);
}

let replacements = 0;

/**
 * The time runs from the start of the new member's process until that member is ready, for which it must vote and have time. The data
 * directories are put back afterwards, so that each round replaces the same voter.
 */
async function measureReplacement(cluster: LabCluster): Promise<Figures> {
  const [silent = '', ...serving] = cluster.names;
  const saved = (name: string): string => `${cluster.dataDirectory(name)}.saved`;
  for (const name of serving) cpSync(cluster.dataDirectory(name), saved(name), { recursive: true });
  await Promise.all(serving.map((name) => cluster.launch(name).ready(TIMEOUT_MS)));
  const name = `new-${++replacements}`;
  const node = await newNode(cluster, name, silent, serving);
  await sleep(SILENT_MS);
  const order = { command: 'replaceNode', node: silent, member: node.member, reason: 'benchmark' } as const;
  await signAndSubmit(cluster.operator, cluster.files.administrator, order);
  const startedMs = performance.now();
  const joining = node.process();
  const orderly = whenInterrupted(() => void joining.kill());
  try {
    await joining.ready(TIMEOUT_MS);
    return { seconds: rounded((performance.now() - startedMs) / 1000) };
  } finally {
    await joining.kill();
    orderly();
    await stop(cluster);
    rmSync(join(cluster.files.plan.directory, 'nodes', name), { recursive: true });
    for (const one of serving) {
      rmSync(cluster.dataDirectory(one), { recursive: true });
      renameSync(saved(one), cluster.dataDirectory(one));
    }
  }
}

/** The time runs from the start of the empty node's process until that node has every record. */
async function measure(cluster: LabCluster): Promise<Figures> {
  const [fetching = '', ...serving] = cluster.names;
  for (const part of ['ledger', 'history'])
    rmSync(join(cluster.dataDirectory(fetching), part), { recursive: true, force: true });
  await Promise.all(serving.map((name) => cluster.launch(name).ready(TIMEOUT_MS)));
  const servingPids = serving.map((name) => cluster.process(name).pid);
  const servingMiB = (field: ResidentField): number =>
    Math.max(...servingPids.map((pid) => residentMiB(pid, field)));
  const servingCpuBefore = cpuSeconds(servingPids);
  const startedMs = performance.now();
  const node = cluster.launch(fetching);
  const anonymous = { fetching: 0, serving: 0 };
  const ready = node.ready(TIMEOUT_MS).then(() => untilComplete(cluster, fetching));
  for (let isReady = false; !isReady;) {
    isReady = await Promise.race([ready, sleep(SAMPLE_MS, false)]);
    anonymous.fetching = Math.max(anonymous.fetching, residentMiB(node.pid, 'RssAnon'));
    anonymous.serving = Math.max(anonymous.serving, servingMiB('RssAnon'));
  }
  const figures = {
    seconds: rounded((performance.now() - startedMs) / 1000),
    fetchingCpuSeconds: rounded(cpuSeconds([node.pid])),
    servingCpuSeconds: rounded(cpuSeconds(servingPids) - servingCpuBefore),
    transferredMB: rounded((await receivedBulkBytes(cluster, fetching)) / 1e6),
    fetchingPeakMiB: residentMiB(node.pid, 'VmHWM'),
    fetchingAnonymousPeakMiB: anonymous.fetching,
    fetchingMappedMiB: residentMiB(node.pid, 'RssFile'),
    servingPeakMiB: servingMiB('VmHWM'),
    servingAnonymousPeakMiB: anonymous.serving,
    servingMappedMiB: servingMiB('RssFile'),
  };
  await stop(cluster);
  return figures;
}

/** A voter is ready before it has its old records. */
export async function untilComplete(cluster: LabCluster, node: string): Promise<true> {
  const connection = cluster.connectTo(cluster.files.administrator, [node]);
  try {
    for (;;) {
      const { nodes } = (await connection.call('GetStatus', {})).value;
      if (!nodes.some((member) => member.node === node && member.history === 'fetching')) return true;
      await sleep(2 * SAMPLE_MS);
    }
  } finally {
    connection.close();
  }
}

async function receivedBulkBytes(cluster: LabCluster, node: string): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${(cluster.ports.get(node) as NodePorts).metrics}/metrics`);
  const series = (await response.text()).matchAll(
    /^taa_rpc_peer_received_bytes_total\{.*"bulk".*\} (\S+)$/gm,
  );
  return [...series].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}
