/** Tests the life cycle of an SDK client against a scripted cluster in virtual time: start, shutdown, and faults in any order. */

import test from 'ava';
import type { ClientEvent } from '#sdk/core/events.js';
import { durNs, taiNs } from '#base/time/types.js';
import { Prng } from '../../../support/simulation/prng.js';
import { gaps, rarelyAudited, scene } from '../../../support/sdk/scene.js';
import { MS, S, VirtualCluster, VirtualTsa, run } from '../../../support/sdk/virtual-cluster.js';
import { runs } from '../../../support/runs.js';

test('a TSA starts closed, learns the time, is audited and opens within a second', (t) => {
  const { cluster, tsa } = scene();
  t.is(tsa.state, 'NOT_CONFIRMED');
  run(cluster, S);
  t.is(tsa.state, 'open');
  t.true(gaps(tsa).first < S);
  run(cluster, 10n * S);
  t.true(
    gaps(tsa).all.every((gap) => gap < 1_200n * MS),
    'then once an interval',
  );
  t.deepEqual(
    tsa.certificates.map((c) => c.sequence),
    tsa.certificates.map((_, i) => i + 1),
  );
  t.deepEqual(
    [...cluster.outcomes.keys()],
    tsa.certificates.map((_, i) => i + 1),
    'requests are numbered 1, 2, 3 …',
  );
  t.deepEqual(new Set(cluster.measuredBy), new Set(['n1']), 'the nearest node does it');
  t.deepEqual(tsa.errors(), []);
});

test('the clock is not corrected in the middle of its first audit', (t) => {
  // Where the way is slow, the next query would be due before the readings are signed.
  for (const latency of [MS, 900n * MS]) {
    const { cluster } = scene();
    cluster.policy = rarelyAudited;
    for (const node of cluster.nodes.values()) node.latency = latency;
    run(cluster, 40n * S);
    const { heard } = cluster.node('n1');
    const requested = heard.findIndex(({ kind }) => kind === 'auditRequest');
    const signed = heard.findIndex(({ kind }) => kind === 'signedReadings');
    t.true(requested >= 0 && signed > requested);
    t.false(heard.slice(requested, signed).some(({ kind }) => kind === 'timeQuery'));
  }
});

test('a TSA that waits for the outcome of its audit wakes up rarely', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 300n * MS);
  cluster.halted = true;
  run(cluster, 200n * MS);
  t.is(tsa.state, 'NOT_YET_AUDITED');
  let ticks = 0;
  tsa.before = ({ kind }) => (ticks += kind === 'tick' ? 1 : 0);
  run(cluster, S);
  t.true(ticks <= 10, `${ticks} times`);
});

test('an idle TSA wakes once a second, and still notices a jump or the end of its lease at once', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = rarelyAudited;
  run(cluster, 5n * S);
  t.is(tsa.state, 'open');
  let ticks = 0;
  tsa.before = ({ kind }) => (ticks += kind === 'tick' ? 1 : 0);
  run(cluster, 20n * S);
  t.true(ticks <= 30, `${ticks} times`);
  const closed = () => tsa.notices.filter(({ notice }) => notice.kind === 'interlock' && !notice.status.open);
  const before = closed().length;
  tsa.suspended += 400n * MS;
  run(cluster, 51n * MS);
  t.is(closed().length, before + 1);
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  for (const node of cluster.nodes.values()) node.state = 'frozen';
  const until = tsa.session.assertMayIssue().until;
  run(cluster, until - tsa.clocks().after + 51n * MS);
  t.is(closed().length, before + 2);
});

test('a restart closes until the new run was audited', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  tsa.crash();
  const second = new VirtualTsa(cluster, { stored: tsa.disk, seed: 9 });
  t.is(second.state, 'NOT_CONFIRMED');
  cluster.outcomes.clear(); // another session: its numbers begin at 1
  run(cluster, S);
  t.is(second.state, 'open');
});

test('a suspend closes, old exchanges are forgotten, and the next audit opens', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  tsa.suspended += 400n * MS;
  run(cluster, 40n * MS);
  t.is(tsa.state, 'CLOCK_JUMPED');
  run(cluster, S);
  t.is(tsa.state, 'open');
  t.true(tsa.errors().includes('CLOCK_JUMPED'));
});

test('after close nothing is issued or sent any more', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  tsa.handle({ kind: 'close' });
  t.is(tsa.state, 'CLIENT_CLOSED');
  const heard = cluster.node('n1').heard.length;
  run(cluster, 3n * S);
  t.true(cluster.node('n1').heard.length <= heard + 1);
});

test('under any sequence of faults, a TSA never issues during a stop or beyond its lease', (t) => {
  let issued = 0;
  for (let seed = 1; seed <= runs(40); seed += 1) {
    const random = new Prng(seed);
    const cluster = new VirtualCluster();
    let tsa = new VirtualTsa(cluster, { seed });
    let order = 100;
    const node = () => cluster.node(random.pick(['n1', 'n2', 'n3']));
    const faults: readonly (() => void)[] = [
      () => node().kill(),
      () => (node().state = 'up'),
      () => (node().state = 'frozen'),
      () => (node().certified = random.chance(0.5)),
      () => (node().unreachable = random.chance(0.5)),
      () => (node().clockError = random.chance(0.3) ? 10n * S : 0n),
      () => node().broadcast({ kind: 'stopOrder', order: 0, reason: 'x' }),
      () => node().swallows.add(random.pick(['outcome', 'probe', 'time', 'welcome'])),
      () => node().swallows.clear(),
      () => (node().diesAfter = random.pick(['hello', 'probe', 'readings', 'commit'])),
      () => cluster.order({ order: (order += 1), reason: 'x' }),
      () => cluster.release(),
      () => (tsa.suspended += BigInt(random.between(0, 300)) * MS),
      () => (tsa.diskFails = random.chance(0.5)),
      () => (cluster.halted = random.chance(0.4)),
      () =>
        (cluster.verdict = random.pick([
          () => ({}),
          () => ({ verdict: 'fail' as const, receipt: new Uint8Array(0) }),
          () => ({ voided: true, receipt: new Uint8Array(0) }),
          () => ({ lease: durNs(0n) }),
        ])),
      () => {
        tsa.crash();
        tsa = new VirtualTsa(cluster, { stored: tsa.disk, seed: seed * 1_000 + random.between(0, 999) });
        cluster.outcomes.clear();
      },
    ];
    const repair = (): void => {
      for (const healthy of cluster.nodes.values()) {
        healthy.state = 'up';
        healthy.certified = true;
        healthy.unreachable = false;
        healthy.clockError = 0n;
        healthy.swallows.clear();
        healthy.diesAfter = null;
      }
      cluster.halted = false;
      cluster.verdict = () => ({});
      tsa.diskFails = false;
    };
    for (let i = 0; i < 40; i += 1) {
      if (random.chance(0.25)) repair();
      random.pick(faults)();
      run(cluster, BigInt(random.between(10, 900)) * MS);
      t.deepEqual(tsa.violations, [], `seed ${seed}, step ${i}`);
    }
    issued += tsa.issued.length;
    repair();
    cluster.release();
    run(cluster, 40n * S);
    t.is(tsa.state, 'open', `seed ${seed}, when all is well again`);
  }
  t.true(issued > runs(1_000), 'and it did issue in between');
});

test('a TSA whose store another program uses has no session until that program has ended', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = rarelyAudited;
  run(cluster, 3n * S);
  tsa.handle({ kind: 'storeUser', other: 'process 4 on tsa-2' });
  t.is(tsa.state, 'STORE_IN_USE');
  const before = cluster.sequence;
  run(cluster, 5n * S);
  t.is(cluster.sequence, before);
  t.deepEqual(tsa.errors(), ['STORE_IN_USE']);
  tsa.handle({ kind: 'storeUser', other: null });
  t.is(tsa.state, 'NOT_YET_AUDITED');
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
});

test('a TSA hears that another program has connected with its certificate, and goes on', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  cluster.node('n1').broadcast({ kind: 'otherProgram', node: 'n2' });
  run(cluster, S);
  t.deepEqual(tsa.errors(), ['CERTIFICATE_SHARED']);
  t.is(tsa.state, 'open');
});

test('a shorter interval applies at once, without a new session', (t) => {
  const { cluster, tsa } = scene();
  const usual = cluster.policy;
  cluster.policy = rarelyAudited;
  run(cluster, 5n * S);
  t.is(tsa.certificates.length, 1);
  cluster.policy = usual;
  cluster.node('n1').broadcast({ kind: 'policyChanged', policy: usual });
  run(cluster, usual.interval + 200n * MS);
  t.true(tsa.certificates.length >= 2);
  const from = tsa.issued.length;
  run(cluster, 10n * S);
  t.true(tsa.certificates.length >= 11);
  t.is(tsa.issued.length - from, 200, 'the interlock was open at every tick, under the shorter lease');
  t.is(cluster.node('n1').heard.filter(({ kind }) => kind === 'hello').length, 1);
});

test('a narrower limit closes the interlock of a clock beyond it before the next audit', (t) => {
  const { cluster, tsa } = scene({ ownOffset: 200n * MS });
  cluster.policy = rarelyAudited;
  run(cluster, 5n * S);
  t.is(tsa.state, 'open');
  const policy = { ...rarelyAudited, limit: durNs(100n * MS) };
  cluster.node('n1').broadcast({ kind: 'policyChanged', policy });
  run(cluster, 200n * MS);
  t.is(tsa.state, 'CLOCK_DISAGREES');
  t.is(tsa.session.limit, policy.limit);
});

test('a node that is no member any more is left, and not dialled again', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  tsa.handle({ kind: 'nodesChanged', nodes: ['n2', 'n3'] });
  run(cluster, S);
  const before = cluster.measuredBy.length;
  cluster.node('n2').kill();
  run(cluster, 5n * S);
  t.deepEqual(new Set(cluster.measuredBy.slice(before)), new Set(['n3']));
  t.is(cluster.node('n1').heard.filter(({ kind }) => kind === 'hello').length, 1);
  t.is(tsa.state, 'open');
});

for (const direction of ['queries', 'answers'] as const)
  test(`no wrong time is served or audited after the first ${direction} were held for 2.5 s`, (t) => {
    const cluster = new VirtualCluster(['n1']);
    cluster.policy = rarelyAudited;
    const tsa = new VirtualTsa(cluster);
    const node = cluster.node('n1');
    const { scheduler } = cluster;
    const hold = (isHeld: boolean, deliver: () => void): void => {
      if (isHeld && scheduler.now < 2_500n * MS) scheduler.after(2_500n * MS - scheduler.now, deliver);
      else deliver();
    };
    const receive = node.receive.bind(node);
    const handle = tsa.handle.bind(tsa);
    const isAnswer = (event: ClientEvent): boolean =>
      event.kind === 'received' && event.message.kind === 'time';
    if (direction === 'answers') tsa.handle = (event) => hold(isAnswer(event), () => handle(event));
    else node.receive = (link, message) => hold(message.kind === 'timeQuery', () => receive(link, message));
    for (let step = 0; step < 450; step++) {
      run(cluster, 10n * MS);
      t.true(Math.abs(Number(tsa.servedError)) < 10n * MS);
    }
    t.is(tsa.state, 'open');
  });

test('a clock that drifted ahead without nodes is set back while closed, and audited only afterwards', (t) => {
  const cluster = new VirtualCluster(['n1']);
  cluster.policy = { ...cluster.policy, limit: durNs(50n * MS) };
  const tsa = new VirtualTsa(cluster);
  const node = cluster.node('n1');
  run(cluster, 2n * S);
  node.kill();
  run(cluster, 200n * S);
  node.clockError = -100n * MS;
  node.state = 'up';
  const audited: number[] = [];
  tsa.before = (event) => {
    if (event.kind === 'received' && event.message.kind === 'probe')
      audited.push(Math.abs(Number((tsa.servedError ?? S) - node.clockError)));
  };
  run(cluster, 40n * S);
  t.is(tsa.state, 'open');
  t.true(audited.length > 0 && Math.max(...audited) < 5n * MS);
});

test('a TSA whose path is always too slow for its limit is audited all the same', (t) => {
  const cluster = new VirtualCluster(['n1']);
  cluster.policy = rarelyAudited;
  cluster.node('n1').latency = 300n * MS;
  const tsa = new VirtualTsa(cluster);
  run(cluster, 15n * S);
  t.not(tsa.servedError, null);
  t.is(cluster.sequence, 1);
});

test('a fault is sent only to a node that takes reports, and again until it is on record', (t) => {
  const { cluster, tsa } = scene();
  const n1 = cluster.node('n1');
  const n2 = cluster.node('n2');
  const state = {
    kind: 'deviceState',
    registered: [],
    announced: [],
    signerProblem: '',
    lastFault: taiNs(0n),
    takesReports: true,
  } as const;
  const reportsIn = (seconds: bigint): number => {
    run(cluster, seconds * S);
    return [n1, n2].flatMap(({ heard }) => heard.splice(0)).filter(({ kind }) => kind === 'deviceReport')
      .length;
  };
  tsa.handle({ kind: 'tokenFault', fault: { at: 9n, from: 1n, until: 9n, offset: S } });
  t.is(reportsIn(2n), 0);
  n1.broadcast({ ...state, takesReports: false });
  t.is(reportsIn(2n), 0);
  n1.broadcast(state);
  t.is(reportsIn(8n), 2);
  n1.kill();
  t.is(reportsIn(8n), 0, 'the next node has not said that it takes reports');
  n2.broadcast(state);
  t.is(reportsIn(2n), 1);
  n2.broadcast({ ...state, lastFault: taiNs(9n) });
  t.is(reportsIn(8n), 0);
});
