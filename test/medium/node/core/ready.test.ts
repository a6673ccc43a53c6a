/** Tests when a node counts as ready and healthy, and which impairments it reports otherwise. */

import test from 'ava';
import { nodeId } from '#raft/types.js';
import { CLUSTER, clientKey, makeGenesis, registrationOf } from '../../../support/simulation/genesis.js';
import { MS, S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';

test('a node that was started again is ready when it has applied what was committed, and stays so', (t) => {
  const cluster = new SmallCluster(41);
  cluster.append(20);
  const node = cluster.nodes.find((other) => other !== cluster.leader) as SmallNode;
  cluster.until(() => node.core?.impairments().length === 0, 10n * S, 'all is well');
  cluster.kill(node);
  cluster.append(3000, 5);
  cluster.boot(node);
  const committed = cluster.leader?.core?.raft.status().commitIndex ?? Infinity;
  const seen = new Set<string>();
  const isReady = (): boolean => {
    const reasons = node.ready ? (node.core?.impairments() ?? []) : [];
    reasons.forEach((reason) => seen.add(reason));
    return node.ready && reasons.length === 0;
  };
  cluster.until(isReady, 20n * S, 'it is ready');
  // Whether it is seen without a leader as well depends on when the next heartbeat comes.
  seen.delete('NO_QUORUM');
  t.deepEqual([...seen].sort(), ['CATCHING_UP', 'CLOCK_NOT_SYNCHRONISED']);
  t.true((node.core?.raft.status().appliedIndex ?? 0) >= committed);
  cluster.append(100, 50);
  t.deepEqual(node.core?.impairments(), []);
  t.deepEqual(cluster.fatal, []);
});

test('the first readiness check after a start is answered correctly, however late it comes', (t) => {
  const cluster = new SmallCluster(42);
  cluster.run(20n * S);
  t.deepEqual(
    cluster.nodes.map(({ core }) => core?.impairments()),
    [[], [], []],
  );
});

test('a node is not healthy if its clock cannot measure, or if it has no quorum', (t) => {
  const cluster = new SmallCluster(43);
  const [node, ...others] = cluster.nodes as [SmallNode, ...SmallNode[]];
  const says = (reasons: string) => (): boolean => node.core?.impairments().join() === reasons;
  cluster.until(() => node.ready, 10n * S, 'it is up');
  cluster.until(says(''), 20n * S, 'all is well');
  cluster.reference.step(200n * MS);
  cluster.until(says('CLOCK_DISRUPTED'), 10n * S, 'it has noticed');
  cluster.until(says(''), 60n * S, 'it has recovered');
  for (const other of others) cluster.kill(other);
  cluster.until(says('NO_QUORUM'), 10n * S, 'it is alone');
  t.deepEqual(cluster.fatal, []);
});

test('a client that was registered while a node was down is not turned away there as unknown', (t) => {
  const cluster = new SmallCluster(46);
  cluster.run(5n * S);
  const node = cluster.nodes.find((other) => other !== cluster.leader) as SmallNode;
  const says = (name: string): string | undefined =>
    node.core?.admission({
      identity: `taa://${CLUSTER}/client/${name}`,
      role: 'client',
      spki: clientKey(name),
    })?.reason;
  cluster.kill(node);
  const { command, device } = registrationOf('tsa');
  cluster.leader?.core?.submitSigned(command, () => undefined);
  cluster.until(() => cluster.leader?.core?.stateMachine.device(device) !== undefined, 10n * S, 'registered');
  cluster.boot(node);
  cluster.until(() => node.ready, 10n * S, 'it is up');
  t.is(says('tsa'), 'CATCHING_UP');
  cluster.until(() => says('tsa') === undefined, 10n * S, 'it is admitted');
  cluster.run(S);
  t.is(says('stranger'), 'CLIENT_NOT_REGISTERED');
});

test('a witness is healthy without a clock', (t) => {
  const genesis = makeGenesis(3);
  const members = genesis.members.map((member) =>
    member.id === 'n3' ? { ...member, kind: 'witness' as const } : member,
  );
  const cluster = new SmallCluster(44, {}, { ...genesis, members });
  const witness = cluster.node('n3');
  witness.host.hasReference = false;
  cluster.run(20n * S);
  t.not(witness.clock?.state, 'synchronised');
  t.deepEqual(witness.core?.impairments(), []);
});

test('a node logs only once that it has become ready', (t) => {
  const cluster = new SmallCluster(45);
  cluster.run(30n * S);
  const told = cluster.notices.filter((notice) => notice.includes(' READY '));
  t.deepEqual(told.sort(), ['n1 READY n1 takes part', 'n2 READY n2 takes part', 'n3 READY n3 takes part']);
});

test('a start that cannot be committed for minutes is recorded eventually', (t) => {
  const cluster = new SmallCluster(46);
  const started = (): number =>
    cluster.records('nodeStarted').filter((record) => record.get('node') === 'n3').length;
  cluster.run(20n * S);
  t.is(started(), 1);
  for (const node of cluster.nodes) cluster.kill(node);
  const [n1, n2, n3] = cluster.nodes as [SmallNode, SmallNode, SmallNode];
  cluster.boot(n3);
  cluster.run(150n * S);
  cluster.boot(n1);
  cluster.boot(n2);
  cluster.run(20n * S);
  t.is(started(), 2);
  t.deepEqual(cluster.fatal, []);
});

test('a cluster of one node has a time, also after an hour in which it was down', (t) => {
  const cluster = new SmallCluster(47, {}, makeGenesis(1));
  const [node] = cluster.nodes as [SmallNode];
  const isBehind = (): boolean =>
    (node.clock?.reading().best ?? 0n) - (node.core?.clusterTimeNow ?? 0n) > 2n * S;
  cluster.append(1);
  cluster.run(20n * S);
  cluster.append(1);
  t.false(isBehind());
  cluster.kill(node);
  cluster.run(3600n * S);
  cluster.boot(node);
  cluster.run(20n * S);
  cluster.append(1);
  t.false(isBehind());
});

test('a leader whose clock has no time hands over to one that has, so cluster time continues', (t) => {
  const cluster = new SmallCluster(48);
  const n1 = cluster.node('n1');
  n1.host.hasReference = false;
  cluster.append(1);
  cluster.run(5n * S);
  if (cluster.leader !== n1) cluster.leader?.core?.raft.transferLeadership(nodeId('n1'), () => undefined);
  cluster.until(() => cluster.leader === n1, 5n * S, 'the one without a time leads');
  cluster.until(() => cluster.leader !== undefined && cluster.leader !== n1, 30n * S, 'it has handed over');
  const before = cluster.leader?.core?.clusterTimeNow ?? 0n;
  cluster.run(60n * S);
  cluster.append(1);
  t.not(cluster.leader, n1);
  t.true((cluster.leader?.core?.clusterTimeNow ?? 0n) - before > 50n * S);
  t.deepEqual(cluster.fatal, []);
});

test('a stopping leader hands over first, and ends when another node leads', (t) => {
  const cluster = new SmallCluster(49);
  cluster.append(20);
  const stopped = cluster.leader as SmallNode;
  const term = stopped.core?.raft.status().term ?? 0;
  const begun = cluster.scheduler.now;
  let followed: string | null = null;
  stopped.core?.stop(() => (followed = stopped.core?.raft.status().leader ?? ''));
  cluster.until(() => followed !== null, 10n * S, 'it has stopped');
  t.true(cluster.scheduler.now - begun < Number(300n * MS), 'nobody waited for an election timeout');
  const successor = cluster.nodes.find((node) => node.id === followed)?.core?.raft.status();
  t.not(followed, stopped.id);
  t.like(successor, { role: 'leader', term: term + 1 });
  t.deepEqual(cluster.fatal, []);
});
