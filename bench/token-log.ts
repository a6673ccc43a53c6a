/** One TSA records tokens at a steady rate at three real nodes. Fails at an election, a lost lease, a lost token or a backlog. */

import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type LabCluster } from '#lab/lab-cluster.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import type { TsaClient } from '#sdk/index.js';
import { MAX_TOKEN_QUOTA } from '#state-machine/audits/token-log.js';
import { usageOf } from '../test/support/node/store/bytes-read.js';
import { termOf } from './support/commit-monitor.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, watchOthers, workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { rounded } from './support/statistics.js';
import { startCluster } from './support/taa-target.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import { recordAs } from '#state-machine/records/index.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { treeOf } from '../test/support/node/store/aged-ledger.js';
import { MAX_LIST_HASHES } from '#evidence/token-lists.js';
import { registerUnit } from './support/production.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

const USAGE = '--rate 5000, --seconds 60, --dir /var/tmp';
const BATCH_MS = 20;
const MAX_BACKLOG_SECONDS = 5;
const WAIT_MS = 120_000;
/** Six times as strict as the default, so that a lease can end within the run. Unit: ns. */
const AUDIT_POLICY = { interval: 10e9, lease: 30e9 };

export async function tokenLog(args: readonly string[]): Promise<void> {
  const values = optionsOf(args, { rate: '5000', seconds: '60', dir: '/var/tmp' }, USAGE);
  const rate = positive('rate', values.rate, 1, USAGE);
  const seconds = positive('seconds', values.seconds, 1, USAGE);
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  let cluster: LabCluster | null = null;
  let tsa: TsaClient | null = null;
  try {
    const policy = new Map([['audit', new Map(Object.entries(AUDIT_POLICY))]]);
    cluster = await startCluster({ directory: join(directory, 'taa'), policy });
    tsa = await recordingTsa(cluster);
    await tsa.permitted(WAIT_MS);
    const result = await measure(cluster, tsa, rate, seconds);
    await tsa.close();
    const [client] = (await cluster.operator.call('ListClients', {})).value.clients;
    const sentTwice = Number(client?.recordedTokens) - result.recorded;
    print({ bench: 'token-log', rate, seconds, ...result, sentTwice, ...(await ledgerUsage(cluster)) });
    if (
      result.elections + result.closings > 0 ||
      result.recorded < result.tokens ||
      result.mostWaiting > rate * MAX_BACKLOG_SECONDS + MAX_LIST_HASHES
    )
      throw new BenchError('the cluster did not keep up');
  } finally {
    await tsa?.close();
    await cluster?.close();
    orderly();
    removeDirectory();
  }
}

async function recordingTsa(cluster: LabCluster): Promise<TsaClient> {
  const holder = await cluster.register('tsa-1');
  const { device } = holder;
  const { operator, files } = cluster;
  await registerUnit(cluster, device, { isRecording: true });
  await signAndSubmit(operator, files.administrator, {
    command: 'setTokenQuota',
    device,
    ...MAX_TOKEN_QUOTA,
  });
  const tsa = cluster.connectTsa(holder, { clock: cluster.hostClock(), recordsTokens: true });
  tsa.on('error', ({ message }) => console.error(message));
  return tsa;
}

async function measure(cluster: LabCluster, tsa: TsaClient, rate: number, seconds: number) {
  const pids = cluster.names.map((name) => cluster.process(name).pid);
  const term = await termOf(cluster);
  const cpuBefore = cpuSeconds(pids);
  const others = watchOthers(pids);
  const begun = performance.now();
  const total = Math.floor(rate * seconds);
  let tokens = 0;
  let closings = 0;
  let mostWaiting = 0;
  tsa.on('state', ({ interlock: { open } }) => (closings += Number(!open)));
  while (tokens < total) {
    await sleep(BATCH_MS);
    const due = Math.min(total, Math.floor((rate * (performance.now() - begun)) / 1000)) - tokens;
    const at = process.hrtime.bigint();
    const now = tsa.now();
    if (now.state === 'unsynchronised') throw new BenchError(`the TSA lost its time: ${now.reason}`);
    const hashes = randomBytes(32 * due);
    const time = now.best;
    const check = { at, time, limit: tsa.limit() ?? 1n };
    tokens += due;
    await tsa.recordTokenHashes(
      Array.from({ length: due }, (_, i) => ({ hash: hashes.subarray(32 * i, 32 * (i + 1)), time, check })),
    );
    mostWaiting = Math.max(mostWaiting, tsa.tokenLog().waiting);
  }
  const ended = performance.now();
  const recordedPerSecond = rounded((1000 * tsa.tokenLog().recorded) / (ended - begun));
  const cpu = { nodeCpuSeconds: rounded(cpuSeconds(pids) - cpuBefore), otherCpu: rounded(others()) };
  // The last list is not full, and waits for the next audit.
  while (tsa.tokenLog().waiting > 0 && performance.now() - ended < WAIT_MS) await sleep(100);
  const elections = (await termOf(cluster)) - term;
  return {
    tokens,
    recorded: tsa.tokenLog().recorded,
    recordedPerSecond,
    mostWaiting,
    elections,
    closings,
    ...cpu,
  };
}

/**
 * The files of one node's ledger, audits included. Its tree has the full bundles and grows with the tokens. The rest is mostly snapshots,
 * each with a copy of the last bundle that is not full.
 */
async function ledgerUsage(cluster: LabCluster) {
  const [node = ''] = cluster.names;
  const log = openLog(cluster.operator);
  const size = await log.size();
  let tokensInTree = 0;
  for await (const { leaf } of log.leaves(0, size - (size % TILE_WIDTH)))
    tokensInTree += recordAs('tokenList', recordOf(leaf))?.count ?? 0;
  await cluster.process(node).stop();
  const directory = cluster.dataDirectory(node);
  const tree = usageOf(treeOf(directory)).bytes;
  const all = usageOf(join(directory, 'ledger')).bytes;
  return { treeBytesPerToken: rounded(tree / tokensInTree), otherLedgerBytes: all - tree };
}
