/** Tests which node a TSA connects to, and when the TSA switches to another node. */

import test from 'ava';
import { Endpoints } from '#sdk/core/link/endpoints.js';
import { durNs, monoNs } from '#base/time/types.js';
import { gaps, rarelyAudited, scene } from '../../../support/sdk/scene.js';
import { MS, S, VirtualCluster, VirtualTsa, policy, run } from '../../../support/sdk/virtual-cluster.js';

for (const step of ['hello', 'probe', 'readings', 'commit'] as const) {
  test(`a node that is killed after ${step} is replaced within two seconds, and no audit is made twice`, (t) => {
    const { cluster, tsa } = scene();
    run(cluster, 3n * S);
    if (step === 'hello') {
      cluster.node('n2').diesAfter = 'hello';
      cluster.node('n1').kill();
    } else cluster.node('n1').diesAfter = step;
    run(cluster, 5n * S);
    t.true(gaps(tsa).all.every((gap) => gap < 2n * S));
    t.is(new Set(tsa.certificates.map((c) => c.sequence)).size, tsa.certificates.length);
    t.is(cluster.outcomes.size, cluster.sequence, 'one outcome a number');
    t.is(tsa.certificates.length, cluster.sequence, 'every outcome reached the TSA');
    t.is(tsa.state, 'open');
  });
}

test('a node that falls silent without breaking the connection is left within about a second', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  cluster.node('n1').state = 'frozen';
  run(cluster, 5n * S);
  t.true(gaps(tsa).all.every((gap) => gap <= 2n * S + 500n * MS));
  t.is(tsa.state, 'open');
});

test('the error about a lost connection names its node, which the words of gRPC do not', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  const failure = { code: 'UNREACHABLE', message: 'Connection dropped', retryable: true, cause: null };
  tsa.handle({ kind: 'linkLost', link: 1, failure });
  const error = tsa.notices.map(({ notice }) => notice).find(({ kind }) => kind === 'error');
  t.like(error, { code: 'UNREACHABLE', detail: 'n1: Connection dropped' });
});

test('a node without quorum is left for one that can certify', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  const node = cluster.node('n1');
  node.certified = false;
  node.swallows.add('outcome');
  run(cluster, 4n * S);
  t.is(tsa.state, 'open');
  t.true(cluster.measuredBy.includes('n2'));
});

test('when a whole site is cut off, its TSA stays with the node there and is served time', (t) => {
  for (const interval of [durNs(S), durNs(20n * S)]) {
    const { cluster, tsa } = scene();
    cluster.policy = { ...policy, interval, lease: durNs(3n * interval) };
    run(cluster, 31n * S);
    const others = [cluster.node('n2'), cluster.node('n3')];
    for (const node of others) node.unreachable = true;
    cluster.node('n1').certified = false;
    run(cluster, 100n * S);
    t.true(others.every(({ heard }) => heard.length === 0));
    t.deepEqual(
      tsa.notices.filter(({ notice }) => notice.kind === 'connection').length,
      2,
      'one session: a second could not begin',
    );
    t.deepEqual([...new Set(tsa.errors())].sort(), ['NO_QUORUM', 'NO_SECOND_SITE']);
    t.not(tsa.servedError, null);
    cluster.node('n1').certified = true;
    run(cluster, 5n * S);
    t.is(tsa.state, 'open', 'the node went on with the same session');
    for (const node of others) node.unreachable = false;
    cluster.node('n1').certified = false;
    run(cluster, 9n * S);
    t.true(
      others.some(({ heard }) => heard.length > 0),
      'it is left for one that answers',
    );
    t.is(tsa.state, 'open');
  }
});

test('a TSA goes back to the nearest node after its restart, once, and stays permitted', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = rarelyAudited;
  const near = cluster.node('n1');
  cluster.node('n2').latency = 15n * MS;
  cluster.node('n3').latency = 30n * MS;
  const sessions = (): readonly string[] =>
    tsa.notices.flatMap(({ notice }) =>
      notice.kind === 'connection' && notice.connection.kind === 'connected' ? [notice.connection.node] : [],
    );
  const restarts = (): void => {
    near.kill();
    run(cluster, 10n * S);
    near.state = 'up';
  };
  run(cluster, 100n * S);
  restarts();
  run(cluster, 200n * S);
  t.deepEqual(sessions(), ['n1', 'n2', 'n1']);
  t.deepEqual(tsa.errors(), ['SESSION_ENDED'], 'going back is no error');
  restarts();
  run(cluster, 300n * S);
  t.is(sessions().length, 4, 'not again soon');
  run(cluster, 400n * S);
  t.deepEqual(sessions(), ['n1', 'n2', 'n1', 'n2', 'n1']);
  const states = tsa.notices.flatMap(({ notice }) =>
    notice.kind === 'interlock' ? [notice.status.open] : [],
  );
  t.is(states.lastIndexOf(false), states.indexOf(true) - 1, 'it never closed');
});

test('a healthy session is not left for a nearer node that no longer answers', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = rarelyAudited;
  const near = cluster.node('n1');
  cluster.node('n2').latency = 15n * MS;
  cluster.node('n3').latency = 30n * MS;
  const restarts = (): void => {
    near.kill();
    run(cluster, 10n * S);
    near.state = 'up';
    run(cluster, 200n * S);
  };
  run(cluster, 100n * S);
  restarts();
  t.is(cluster.measuredBy.at(-1), 'n1');
  // Too soon to go back again, until it is gone.
  restarts();
  near.unreachable = true;
  run(cluster, 900n * S);
  t.is(cluster.measuredBy.at(-1), 'n2');
  t.deepEqual(tsa.errors(), ['SESSION_ENDED', 'SESSION_ENDED'], 'of the two restarts');
});

test('the client does not switch to the node that it already uses', (t) => {
  const endpoints = new Endpoints(['n1', 'n2'], () => 0);
  for (let i = 0; i < 3; i += 1) {
    // The path was slow, and is not any more.
    for (let j = 0; j < 20; j += 1) endpoints.measured('n1', durNs(100n * MS));
    endpoints.surveyed('n1', { roundTrip: durNs(10n * MS), fit: true }, 'n1', monoNs(0n));
  }
  t.is(endpoints.nearer(monoNs(0n)), null);
});

test('while no node has time the session stays where it is, and the program hears why', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  for (const node of cluster.nodes.values()) node.clockState = 'outOfTolerance';
  run(cluster, 100n * S);
  const sessions = tsa.notices.filter(
    ({ notice }) => notice.kind === 'connection' && notice.connection.kind === 'connected',
  );
  t.is(sessions.length, 3, 'each node was tried once');
  t.deepEqual(new Set(tsa.errors()), new Set(['CLOCK_OUT_OF_TOLERANCE']));
  cluster.node('n2').clockState = 'synchronised';
  run(cluster, 32n * S);
  t.is(tsa.state, 'open', 'the first that has time again is found');
});

test('when every node is gone the lease runs out; when one returns it opens again', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  for (const node of cluster.nodes.values()) node.kill();
  run(cluster, 2n * S);
  t.is(tsa.state, 'open', 'the lease still holds');
  run(cluster, policy.lease - 2n * S);
  t.is(tsa.state, 'LEASE_EXPIRED', 'one lease after the last node was lost');
  run(cluster, 19n * S);
  const dials = tsa.notices.filter(
    ({ notice }) => notice.kind === 'connection' && notice.connection.kind === 'connecting',
  );
  t.true(dials.length < 60, 'with pauses between its attempts');
  cluster.node('n3').state = 'up';
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
});

test('a node that goes away, or has no time, is left at once', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  cluster.node('n1').broadcast({ kind: 'goingAway', reason: 'SHUTTING_DOWN' });
  run(cluster, S);
  t.is(cluster.measuredBy.at(-1), 'n2');
  cluster.node('n2').clockState = 'outOfTolerance';
  run(cluster, 3n * S);
  t.not(cluster.measuredBy.at(-1), 'n2');
  t.is(tsa.state, 'open');
});

test('a node that is not the one at this address is refused', (t) => {
  const { cluster, tsa } = scene();
  const answer = {
    kind: 'welcome',
    device: 'd1',
    node: 'n9',
    site: 'x',
    policy,
    stop: null,
    lastSequence: 0,
  } as const;
  run(cluster, 20n * MS);
  tsa.handle({ kind: 'linkLost', link: 1, failure: null });
  tsa.handle({ kind: 'received', link: 2, message: answer });
  t.true(tsa.errors().includes('WRONG_NODE'));
});

test('a busy node is waited for as long as it says, without an error and without a handshake elsewhere', (t) => {
  const cluster = new VirtualCluster();
  const node = cluster.node('n1');
  node.sendsAwayFor = durNs(800n * MS);
  const tsa = new VirtualTsa(cluster);
  run(cluster, 700n * MS);
  t.is(node.sentAway, 1);
  node.sendsAwayFor = null;
  run(cluster, 1_500n * MS);
  t.is(tsa.state, 'open');
  t.deepEqual(new Set(cluster.measuredBy), new Set(['n1']));
  t.deepEqual(tsa.errors(), []);
});

test('a node that is busy for long is left for another; if all are, the program hears of it once', (t) => {
  const cluster = new VirtualCluster();
  cluster.node('n1').sendsAwayFor = durNs(20n * S);
  const tsa = new VirtualTsa(cluster);
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  t.deepEqual(new Set(cluster.measuredBy), new Set(['n2']));

  const crowded = new VirtualCluster();
  const nodes = [...crowded.nodes.values()];
  for (const node of nodes) node.sendsAwayFor = durNs(3n * S);
  const late = new VirtualTsa(crowded);
  run(crowded, 30n * S);
  t.deepEqual(late.errors(), ['OVERLOADED']);
  const asked = nodes.reduce((sum, { sentAway }) => sum + sentAway, 0);
  t.true(asked <= 30, `${asked} times in 30 s`);
});

test('a survey does not cancel the pause that a busy node has asked for', (t) => {
  const cluster = new VirtualCluster();
  const nodes = [...cluster.nodes.values()];
  for (const node of nodes) node.sendsAwayFor = durNs(20n * S);
  const tsa = new VirtualTsa(cluster);
  run(cluster, S);
  for (const node of nodes)
    tsa.handle({ kind: 'surveyed', node: node.name, roundTrip: durNs(MS), fit: true });
  run(cluster, 18n * S);
  t.deepEqual(
    nodes.map(({ sentAway }) => sentAway),
    [1, 1, 1],
  );
  for (const node of nodes) node.sendsAwayFor = null;
  run(cluster, 8n * S);
  t.is(tsa.state, 'open');
});

test('a busy node is no successor and no nearer node until its pause is over', (t) => {
  const endpoints = new Endpoints(['n1', 'n2'], () => 0);
  const at = (seconds: bigint) => monoNs(seconds * S);
  endpoints.measured('n2', durNs(100n * MS));
  endpoints.busy('n1', durNs(20n * S), at(0n));
  for (let i = 1n; i <= 3n; i += 1n)
    endpoints.surveyed('n1', { roundTrip: durNs(MS), fit: true }, 'n2', at(i));
  const found = (now: bigint) => [
    endpoints.nearer(at(now)),
    endpoints.seenFit(at(0n), 'n2', at(now)),
    endpoints.hasAlternative('n2', at(now)),
    endpoints.next(at(now)).node,
  ];
  t.deepEqual(found(19n), [null, null, false, 'n2']);
  t.deepEqual(found(20n), ['n1', 'n1', true, 'n1']);
});

test('a program that has to wait for the processor does not take its node for silent', (t) => {
  const cluster = new VirtualCluster();
  for (const node of cluster.nodes.values()) node.commit = (done) => cluster.scheduler.after(4n * S, done);
  const tsa = new VirtualTsa(cluster);
  tsa.late = 950n * MS;
  run(cluster, 6n * S);
  t.deepEqual(tsa.errors(), []);
  t.like(tsa.notices.findLast(({ notice }) => notice.kind === 'connection')?.notice, {
    connection: { kind: 'connected', node: 'n1' },
  });
});

test('a TSA connects although all nodes need longer than usual to open a session', (t) => {
  const { cluster, tsa } = scene();
  // No commit for so long as it takes a node to work through a crowd.
  for (const node of cluster.nodes.values()) node.commit = (done) => cluster.scheduler.after(5n * S, done);
  run(cluster, 40n * S);
  const connected = ({ notice }: (typeof tsa.notices)[number]): boolean =>
    notice.kind === 'connection' && notice.connection.kind === 'connected';
  t.true(tsa.notices.some(connected));
});

test('a TSA that is in line at a busy node stays there', (t) => {
  const cluster = new VirtualCluster();
  for (const node of cluster.nodes.values()) node.lineTakes = durNs(8n * S);
  const tsa = new VirtualTsa(cluster);
  run(cluster, 10n * S);
  t.is(tsa.state, 'open');
  t.deepEqual(tsa.errors(), []);
  t.deepEqual(cluster.node('n2').heard, []);
  const [hello] = cluster.node('n1').heard;
  t.is(
    hello?.kind === 'hello' ? hello.patience : undefined,
    durNs(10n * S),
    'another one may have a shorter line',
  );
});

test('a TSA leaves a node that has forgotten its place in line', (t) => {
  const cluster = new VirtualCluster();
  const forgetful = cluster.node('n1');
  forgetful.lineTakes = durNs(S);
  forgetful.swallows.add('welcome');
  const tsa = new VirtualTsa(cluster);
  run(cluster, 10n * S);
  t.is(tsa.state, 'open');
  t.true(cluster.node('n2').heard.length > 0);
});
