/** Tests that a follower which receives the leader's messages, but cannot reach the leader, is not ready. */

import test from 'ava';
import { ReplicationMonitor } from '#node/runtime/monitors/replication.js';
import type { Raft, ReadResult } from '#raft/driver-api.js';
import { logIndex, nodeId } from '#raft/types.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

test('a node that hears its leader but is not heard is not ready', (t) => {
  let now = 0;
  let leader: string | null = 'tokyo';
  let answer: ReadResult = { status: 'unknown' };
  let isHeard = false;
  let isCatchingUp = true;
  const told: string[] = [];
  const raft = {
    status: () => ({ leader: leader === null ? null : nodeId(leader) }),
    readIndex: (done: (result: ReadResult) => void) => done(answer),
  } as unknown as Raft;
  const watch = new ReplicationMonitor({
    raft: () => raft,
    isCatchingUp: () => isCatchingUp,
    peers: () => [
      { peer: 'tokyo', lane: 'control', sending: isHeard },
      { peer: 'osaka', lane: 'control', sending: true },
    ],
    port: 7401,
    logger: { notify: ({ severity, code, message }) => told.push(`${severity} ${code} ${message}`) },
    now: () => now,
  });
  t.teardown(() => watch.close());
  const after = (seconds: number): string | undefined => {
    for (let i = 0; i < seconds; i++) {
      now += 1000;
      watch.check();
    }
    return watch.impairment?.detail;
  };

  t.is(after(5), undefined, 'a change of leader takes as long');
  t.regex(after(1) ?? '', /^NO_QUORUM: tokyo leads and does not hear this node.*port 7401/);
  isHeard = true;
  t.is(after(8), undefined, 'the machines may only be busy');
  t.is(after(2), undefined, 'after a start the node says so itself');
  isCatchingUp = false;
  t.regex(after(1) ?? '', /^CATCHING_UP: .*does not arrive here from tokyo/);
  answer = { status: 'ready', index: logIndex(7) };
  t.is(after(1), undefined);
  t.deepEqual(
    told.map((text) => text.split(' ', 3).join(' ')),
    ['alarm NO_QUORUM tokyo', 'info NO_QUORUM what', 'alarm CATCHING_UP what', 'info CATCHING_UP what'],
    'a line of the journal has its code once',
  );
  answer = { status: 'notLeader', leader: null };
  leader = null;
  t.is(after(60), undefined, 'without a leader the node says so itself');
  leader = 'osaka';
  t.is(after(5), undefined, 'the next leader has as much time');
});

test('a link that fails in one direction is found by asking the leader for the end of the log', (t) => {
  const cluster = new SmallCluster(7);
  const isWell = (): boolean =>
    cluster.nodes.every(({ ready, core }) => ready && core?.impairments().length === 0);
  cluster.until(isWell, 60n * S, 'all are well');
  const unheard = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  const others = cluster.nodes.filter((node) => node !== unheard);
  const watch = new ReplicationMonitor({
    raft: () => unheard.core?.raft ?? null,
    isCatchingUp: () => false,
    peers: () => [],
    port: 7401,
    logger: { notify: () => undefined },
    now: () => cluster.scheduler.now / 1e6,
  });
  t.teardown(() => watch.close());
  const after = (seconds: number): string | undefined => {
    for (let i = 0; i < seconds; i++) {
      watch.check();
      cluster.append(1);
      cluster.run(S);
    }
    return watch.impairment?.reason;
  };
  t.is(after(10), undefined);
  const lines = others.map(({ id }) => `${unheard.id}>${id}`);
  cluster.network.cut(lines);
  t.is(after(10), 'NO_QUORUM');
  t.deepEqual(unheard.core?.impairments(), [], 'for consensus it follows its leader');
  cluster.network.mend(lines);
  t.is(after(3), undefined);
});

test('a healthy follower probes every third second, and reports a failure as soon as if it probed every second', (t) => {
  let now = 0;
  let probes = 0;
  let answer: ReadResult = { status: 'ready', index: logIndex(7) };
  const raft = {
    status: () => ({ leader: nodeId('tokyo') }),
    readIndex: (done: (result: ReadResult) => void) => {
      probes += 1;
      done(answer);
    },
  } as unknown as Raft;
  const watch = new ReplicationMonitor({
    raft: () => raft,
    isCatchingUp: () => false,
    peers: () => [{ peer: 'tokyo', lane: 'control', sending: true }],
    port: 7401,
    logger: { notify: () => undefined },
    now: () => now,
  });
  t.teardown(() => watch.close());
  const after = (seconds: number): string | undefined => {
    for (let i = 0; i < seconds; i++) {
      now += 1000;
      watch.check();
    }
    return watch.impairment?.reason;
  };
  after(10);
  t.is(probes, 4, 'in the seconds 1, 4, 7 and 10');
  answer = { status: 'unknown' };
  t.is(after(15), undefined);
  t.is(after(1), 'CATCHING_UP', '15 s after the first check that followed the failure');
});
