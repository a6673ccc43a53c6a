/** Tests how a TSA compares the times of several sites when one node serves a false time. The scripted nodes pass every audit, as a lying node would. */

import test from 'ava';
import { durNs } from '#base/time/types.js';
import { rarelyAudited } from '../../../support/sdk/scene.js';
import {
  MS,
  S,
  VirtualCluster,
  VirtualTsa,
  run,
  type ClientOptions,
} from '../../../support/sdk/virtual-cluster.js';

function sites(names = ['n1', 'n2', 'n3'], options: ClientOptions = {}) {
  const cluster = new VirtualCluster(names);
  cluster.policy = rarelyAudited;
  const tsa = new VirtualTsa(cluster, options);
  const seen = { worstError: 0n, states: new Set<string>() };
  tsa.before = () => {
    const error = tsa.servedError ?? 0n;
    for (const each of [error, -error]) if (each > seen.worstError) seen.worstError = each;
    seen.states.add(tsa.state);
  };
  const cutOff = (isCut: boolean, nodes = names.slice(1)): void => {
    for (const name of nodes) cluster.node(name).unreachable = isCut;
  };
  return { cluster, tsa, seen, cutOff, n1: cluster.node('n1') };
}

for (const [clock, options] of [
  ['distributed time', {}],
  ['a clock of its own', { ownOffset: 0n }],
] as const)
  for (const step of [300n, -300n])
    for (const after of [0n, 70n])
      test(`a TSA with ${clock} leaves a node that is ${step} s off from second ${after} on, and never serves that time`, (t) => {
        const { cluster, tsa, seen, n1 } = sites(undefined, options);
        run(cluster, after * S);
        n1.clockError = step * S;
        cluster.measuredBy.length = 0;
        run(cluster, 13n * S);
        t.is(tsa.state, 'open');
        t.true(seen.worstError < 10n * MS);
        t.deepEqual(cluster.measuredBy, ['n2']);
        t.deepEqual(tsa.errors(), ['NODE_OUTVOTED']);
        t.deepEqual(tsa.storedFaults, []);
      });

test('a node whose time creeps by 15 ppm is left long before the limit, and is not returned to for being nearer', (t) => {
  const { cluster, tsa, seen, n1 } = sites();
  for (const name of ['n2', 'n3']) cluster.node(name).latency = 6n * MS;
  for (let tens = 0; tens < 180; tens++) {
    n1.clockError += 150_000n;
    run(cluster, 10n * S);
  }
  t.true(seen.worstError < 15n * MS);
  t.deepEqual(tsa.errors(), ['NODE_OUTVOTED']);
  t.deepEqual(tsa.storedFaults, []);
  t.is(tsa.state, 'open');
});

test('a step within the limit is compared with the other sites at once', (t) => {
  const { cluster, tsa, n1 } = sites();
  run(cluster, 5n * S);
  n1.clockError = 100n * MS;
  run(cluster, 7n * S);
  t.deepEqual(tsa.errors(), ['NODE_OUTVOTED']);
});

test('a node cannot hide a false time in an interval that also contains the true one, whatever limit it names', (t) => {
  const { cluster, tsa, seen, n1 } = sites();
  cluster.policy = { ...rarelyAudited, limit: durNs(1_000n * S) };
  Object.assign(n1, { clockError: -300n * S, uncertainty: 400n * S });
  run(cluster, 10n * S);
  t.true(seen.worstError < 10n * MS);
  t.is(tsa.state, 'open');
});

test('a node whose answers contradict themselves is left', (t) => {
  const { cluster, tsa, n1 } = sites();
  n1.uncertainty = -S;
  run(cluster, 10n * S);
  t.is(tsa.state, 'open');
});

test('a second site with a false time never closes the interlock', (t) => {
  const { cluster, tsa, seen } = sites();
  run(cluster, 5n * S);
  seen.states.clear();
  cluster.node('n2').clockError = 300n * S;
  run(cluster, 200n * S);
  t.deepEqual([...seen.states], ['open']);
  t.deepEqual([...new Set(cluster.measuredBy)], ['n1']);
  t.deepEqual(tsa.errors(), ['NODE_OUTVOTED']);
});

test('sites that agree cost one query for each audit, and the audits stay with one node', (t) => {
  const { cluster, tsa } = sites();
  let queries = 0;
  tsa.before = ({ kind }) => (queries += Number(kind === 'timeAnswered'));
  run(cluster, 290n * S);
  t.deepEqual([queries, cluster.measuredBy.join(), tsa.session.secondSite], [5, 'n1,n1,n1,n1,n1', 'agrees']);
});

test('a silent second site does not delay the start while a third one answers', (t) => {
  const { cluster, tsa } = sites();
  cluster.node('n2').state = 'frozen';
  run(cluster, 1_500n * MS);
  t.is(tsa.state, 'open');
});

/** A TSA that has waited eight seconds in the admission queue of n1. */
function inCrowd() {
  const { cluster, tsa, n1 } = sites();
  n1.lineTakes = durNs(8n * S);
  const answered: string[] = [];
  tsa.before = (event) => {
    if (event.kind === 'timeAnswered') answered.push(event.node);
  };
  run(cluster, 7_900n * MS);
  return { cluster, tsa, answered };
}

test('a TSA connects to its second site while it waits for admission, and only then', (t) => {
  t.deepEqual(inCrowd().tsa.connected, ['n2']);
  const { cluster, tsa } = sites();
  run(cluster, 3n * S);
  t.deepEqual(tsa.connected, []);
});

test('a TSA of a crowd does not turn to a third site because the second is slow too', (t) => {
  const { cluster, tsa, answered } = inCrowd();
  cluster.node('n2').latency = 220n * MS;
  run(cluster, 3n * S);
  t.deepEqual([tsa.state, answered], ['open', ['n2']]);
});

test('a frozen second site delays a TSA of a crowd by about a second', (t) => {
  const { cluster, tsa, answered } = inCrowd();
  cluster.node('n2').state = 'frozen';
  run(cluster, 1_700n * MS);
  t.deepEqual([tsa.session.secondSite, answered], ['agrees', ['n3']]);
  run(cluster, 700n * MS);
  t.is(tsa.state, 'open');
});

for (const liar of ['n1', 'n2'])
  test(`two sites that disagree close the interlock until ${liar}, which is wrong, is stopped`, (t) => {
    const { cluster, tsa } = sites(['n1', 'n2']);
    run(cluster, 5n * S);
    cluster.node(liar).clockError = 300n * S;
    run(cluster, 130n * S);
    t.deepEqual([tsa.state, tsa.servedError, tsa.errors()], ['CLOCK_DISAGREES', null, ['SITES_DISAGREE']]);
    cluster.node(liar).kill();
    run(cluster, 10n * S);
    t.is(tsa.state, 'open');
  });

for (const [twin, of] of [
  ['n2', 'n1'],
  ['n3', 'n2'],
] as const)
  test(`${twin} and ${of} have one vote if they stand at one site`, (t) => {
    const { cluster, tsa } = sites();
    cluster.node(twin).site = cluster.node(of).site;
    for (const name of [twin, of]) cluster.node(name).clockError = 300n * S;
    run(cluster, 10n * S);
    t.deepEqual([tsa.state, tsa.errors()], ['CLOCK_DISAGREES', ['SITES_DISAGREE']]);
  });

test('with one reachable site the interlock opens with a finding, but no step is adopted', (t) => {
  const { cluster, tsa, seen, cutOff, n1 } = sites();
  cutOff(true);
  run(cluster, 130n * S);
  t.deepEqual([tsa.state, tsa.session.secondSite, tsa.errors()], ['open', 'unreachable', ['NO_SECOND_SITE']]);
  n1.clockError = 300n * S;
  run(cluster, 130n * S);
  t.is(tsa.state, 'CLOCK_DISAGREES');
  n1.clockError = 0n;
  run(cluster, 10n * S);
  t.is(tsa.state, 'open');
  t.true(seen.worstError < 10n * MS);
});

for (const end of ['is outvoted', 'is lost'])
  test(`a TSA that followed its only reachable node reports every time it wrote when that node ${end}`, (t) => {
    const { cluster, tsa, cutOff, n1 } = sites();
    const start = cluster.truth;
    cutOff(true);
    n1.clockError = -300n * S;
    run(cluster, 100n * S);
    cutOff(false);
    if (end === 'is lost') n1.kill();
    while (tsa.state === 'open') run(cluster, MS);
    const first = start + (tsa.issued[0] ?? 0n) - 300n * S;
    const last = cluster.truth - 300n * S;
    run(cluster, 5n * S);
    t.is(tsa.storedFaults.length, 1);
    t.true(tsa.errors().includes('FALSE_TIME_FOLLOWED'));
    for (const { from, until, offset } of tsa.storedFaults) {
      t.true(first - 5n * S < from && from < first);
      t.true(last < until && until < last + 5n * S);
      t.is(offset / S, -299n);
    }
    t.is(tsa.state, 'open');
  });

test('a TSA whose own clock stayed right beside a lying node reports no fault', (t) => {
  const { cluster, tsa, cutOff, n1 } = sites(undefined, { ownOffset: 0n });
  cutOff(true);
  n1.clockError = 400n * MS;
  run(cluster, 30n * S);
  t.is(tsa.state, 'open');
  cutOff(false);
  run(cluster, 60n * S);
  t.deepEqual([tsa.errors(), tsa.storedFaults], [['NO_SECOND_SITE', 'NODE_OUTVOTED'], []]);
});

test('a creep that passes the limit while no second site answers is reported once two sites do', (t) => {
  const { cluster, tsa, cutOff, n1 } = sites();
  run(cluster, 5n * S);
  cutOff(true);
  for (let second = 0; second < 1_300; second++) {
    n1.clockError -= MS / 2n;
    run(cluster, S);
  }
  cutOff(false);
  run(cluster, 70n * S);
  t.deepEqual(
    tsa.storedFaults.map(({ from, until }) => until - from > 1_300n * S),
    [true],
  );
});

test('a step that all sites show, as after a pause of the machine, is adopted and blames no node', (t) => {
  const { cluster, tsa } = sites();
  run(cluster, 5n * S);
  for (const node of cluster.nodes.values()) node.clockError = 300n * S;
  run(cluster, 7n * S);
  t.deepEqual([tsa.state, tsa.servedError, tsa.errors()], ['open', 300n * S, ['CLOCK_JUMPED']]);
});

test('a node cannot escape the comparison by announcing members with every answer', (t) => {
  const { cluster, tsa, cutOff, n1 } = sites();
  cutOff(true);
  n1.clockError = -300n * S;
  run(cluster, 5n * S);
  cutOff(false);
  tsa.before = ({ kind }) =>
    kind === 'timeAnswered' && tsa.handle({ kind: 'nodesChanged', nodes: ['n1', 'n2', 'n3'] });
  run(cluster, 70n * S);
  t.is(tsa.servedError, 0n);
});

test('a second site that knows the time only roughly confirms nothing', (t) => {
  const { cluster, tsa, n1 } = sites();
  n1.clockError = S;
  cluster.node('n2').uncertainty = 2n * S;
  run(cluster, 5n * S);
  t.is(tsa.state, 'CLOCK_DISAGREES');
});

test('a node that fakes failures closes the interlock only until another node audits', (t) => {
  const { cluster, tsa } = sites();
  cluster.verdict = () =>
    cluster.measuredBy.at(-1) === 'n1' ? { verdict: 'fail', reason: 'OFFSET_OUTSIDE_LIMIT' } : {};
  run(cluster, 5n * S);
  t.deepEqual([tsa.state, cluster.measuredBy], ['open', ['n1', 'n1', 'n2']]);
});

test('turns of 3 s keep the lease while a session is awaited, and one pause of 11 s closes the interlock', (t) => {
  const { cluster, tsa, n1 } = sites();
  run(cluster, 2n * S);
  cluster.halted = true;
  n1.kill();
  run(cluster, 100n * MS);
  // Only the timer runs: any other call would show the interlock that the program is alive.
  const { session } = tsa;
  tsa.crash();
  let ticks = 0;
  const turn = (length: bigint): void => {
    run(cluster, length);
    if (!session.isDue(++ticks, tsa.clocks())) return;
    session.handle({ kind: 'tick', ticks });
    ticks = 0;
  };
  for (let turns = 0; turns < 10; turns++) turn(3n * S);
  t.is(tsa.state, 'open');
  turn(11n * S);
  t.is(tsa.state, 'CLOCK_JUMPED');
});
