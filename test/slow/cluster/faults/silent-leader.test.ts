/**
 * Tests that followers quickly give up on a leader that falls silent without closing a connection, as in a power cut. Real processes run
 * with `timing: wan`.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { append } from '../../../support/cluster/appender.js';
import { handLeadershipTo, leaderOf, statusOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import { equalBytes } from '#base/bytes.js';

/** No random timer ends sooner: 1.5 s after a heartbeat that came up to 0.2 s before the silence. */
const EARLIEST_WITHOUT_HINT_MS = 1300;
const ATTEMPTS = 10;

async function startCluster(t: ExecutionContext): Promise<LabCluster> {
  const directory = mkdtempSync(join(tmpdir(), 'taa-silent-leader-'));
  const cluster = await LabCluster.prepare({ directory, policy: LAB_POLICY });
  t.teardown(async () => {
    cluster.killAll();
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });
  // Neither consensus nor the hint waits for the clocks to synchronise.
  for (const name of cluster.names) cluster.launch(name);
  return cluster;
}

/**
 * Freezes the leader until the others have committed a record without it, and waits until it has that record too.
 * @returns after how many milliseconds a follower was first seen to have given up on it
 */
async function silence(cluster: LabCluster, leader: string): Promise<number> {
  const others = cluster.names.filter((name) => name !== leader);
  const leadersOf = async (names: readonly string[]): Promise<readonly string[]> =>
    (await Promise.all(names.map((name) => statusOf(cluster, name)))).map((status) => status.leader);
  await until('all follow the leader', async () => {
    await handLeadershipTo(cluster, leader);
    return (await leadersOf(others)).every((one) => one === leader);
  });
  const begun = performance.now();
  cluster.process(leader).signal('SIGSTOP');
  await until('a campaign', async () => (await leadersOf(others)).some((one) => one !== leader));
  const givenUpMs = performance.now() - begun;
  let successor = '';
  await until('a successor', async () => others.includes((successor = (await leadersOf(others))[0] ?? '')));
  await append(cluster, successor, 1, 100);
  cluster.process(leader).signal('SIGCONT');
  await until('the former leader has caught up', async () => {
    const back = await statusOf(cluster, leader);
    const ahead = await statusOf(cluster, successor);
    return equalBytes(back.root, ahead.root) && back.leader !== '' && back.leader === ahead.leader;
  });
  return givenUpMs;
}

test.serial('the followers give up on a silent leader before any random timer could end', async (t) => {
  const cluster = await startCluster(t);
  const timesMs: number[] = [];
  // A busy host can make an attempt slower, and never faster.
  while (timesMs.length < ATTEMPTS && Math.min(...timesMs) >= EARLIEST_WITHOUT_HINT_MS)
    timesMs.push(await silence(cluster, await leaderOf(cluster)));
  t.true(Math.min(...timesMs) < EARLIEST_WITHOUT_HINT_MS, `after ${timesMs.map(Math.round).join(', ')} ms`);
});
