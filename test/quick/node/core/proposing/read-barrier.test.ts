/** Tests how long a read waits for Raft to confirm that the node's state is current, in a simulated cluster on virtual time. */

import test from 'ava';
import type { NodeCore } from '#node/core/node.js';
import { ReadBarrier, type BarrierOutcome } from '#node/core/proposing/read-barrier.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

function start() {
  const cluster = new SmallCluster(49);
  cluster.until(
    () => cluster.nodes.every(({ ready, core }) => ready && core?.impairments().length === 0),
    60n * S,
    'all are well',
  );
  const leader = cluster.leader as SmallNode;
  const [reader, third] = cluster.nodes.filter((node) => node !== leader) as [SmallNode, SmallNode];
  const core = reader.core as NodeCore;
  const { mono, timers } = core.options.environment;
  const state = { canCosign: true };
  const barrier = new ReadBarrier({
    mono,
    timers,
    raft: () => core.raft,
    logSize: () => core.ledger.size,
    publishedSize: () => (state.canCosign ? core.publication.publishedSize : 0),
    whenPublished: (size, done) => core.publication.whenPublished(state.canCosign ? size : Infinity, done),
  });
  /** @returns the outcome, and after how many whole seconds it came */
  const read = (needsCheckpoint = false): string => {
    const since = mono();
    const told = [] as string[];
    barrier.wait(needsCheckpoint, (outcome: BarrierOutcome) =>
      told.push(`${outcome} ${(mono() - since + S / 100n) / S}`),
    );
    cluster.until(() => told.length > 0, 10n * S, 'the outcome');
    return told.join();
  };
  const idle = (seconds: number): void => {
    for (let second = 0; second < seconds; second++) {
      barrier.probe();
      cluster.run(S);
    }
  };
  return { cluster, core, leader, third, state, read, idle };
}

test('a read that begins in an election is current', (t) => {
  const { cluster, leader, read } = start();
  cluster.kill(leader);
  t.regex(read(true), /^current/);
});

test('without a quorum, a read waits two seconds, and not at all after five', (t) => {
  const { cluster, leader, third, read } = start();
  for (const node of [leader, third]) cluster.kill(node);
  t.deepEqual([read(), read(), read(), read()], ['late 2', 'late 2', 'outage 2', 'outage 0']);
});

test('the first read of a long outage does not wait, and the first read after the outage is current', (t) => {
  const { cluster, core, leader, third, read, idle } = start();
  for (const node of [leader, third]) cluster.kill(node);
  idle(10);
  t.is(read(), 'outage 0');
  cluster.boot(third);
  cluster.until(() => core.raft.status().leader !== null, 60n * S, 'a leader');
  t.is(read(), 'current 0');
});

test('a quorum that cannot cosign delays only the reads of checkpoints, and only at first', (t) => {
  const { state, read } = start();
  state.canCosign = false;
  t.deepEqual([true, false, true, true, true, false].map(read), [
    'late 2',
    'current 0',
    'late 2',
    'outage 2',
    'outage 0',
    'current 0',
  ]);
  state.canCosign = true;
  t.is(read(true), 'current 0');
});
