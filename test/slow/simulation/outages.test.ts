/** Simulates whole clusters in an outage of the reference. A low `taaStop` limit shortens the days of a real outage to a minute. */
import test from 'ava';
import type { CborMap } from '#base/cbor.js';
import { runs } from '../../support/runs.js';
import { OutageCluster, secondOf, type Certified } from '../../support/simulation/outage-cluster.js';

const NODES = ['n1', 'n2', 'n3'];

/** The TSA's clock is exactly right. */
const lacksTruth = ({ statement: { result } }: Certified): boolean => result.low > 0n || result.high < 0n;

const nodesOf = (records: readonly CborMap[]): readonly unknown[] =>
  records.map((one) => one.get('node')).sort();

/** The notices of one kind, each as its node, its `until` and the time of its record. */
const noticesOf = (notices: readonly CborMap[], kind: string) =>
  notices
    .filter((notice) => notice.get('kind') === kind)
    .map((notice) => ({ facts: notice.get('facts') as CborMap, at: secondOf(notice.get('time')) }));

const doubtsOf = ({ nodes }: OutageCluster) => {
  const { doubts = [], proposed = [] } = nodes[0]?.core?.stateMachine.doubts() ?? {};
  return { doubts, proposed };
};

const seeds = Array.from({ length: runs(3) }, (_, at) => at + 1);

for (const seed of seeds) {
  test(`without standards, clocks stop at the limit of the policy, and subscribers are told before and after (seed ${seed})`, (t) => {
    const cluster = new OutageCluster({ seed, taaStopMs: 1, hasStandards: false, interval: 2 });
    cluster.run(5);
    t.deepEqual(cluster.records('notice'), []);
    const cut = cluster.now;
    cluster.isReferenceSilent = true;
    cluster.run(30);
    t.deepEqual(
      cluster.nodes.map(({ clock }) => clock?.state),
      NODES.map(() => 'outOfTolerance'),
    );
    const last = cluster.certificates.at(-1);
    // 1 ms at 50 ppm, less the width of a sample.
    t.true(
      last !== undefined && last.at > cut + 14 && last.at < cut + 21,
      `the last certificate came at ${last?.at}`,
    );
    t.like(last?.statement, { clock: { state: 'holdover' }, confirmation: { by: 'peers' } });
    t.true((last?.statement.outage?.age ?? 0n) > 13_000_000_000n);
    t.true(
      cluster.certificates.every(({ statement }) => statement.legs.taaMinusUtc.uncertainty <= 1_000_000n),
    );

    cluster.isReferenceSilent = false;
    cluster.run(6);
    const notices = cluster.records('notice');
    for (const kind of ['holdoverRunsOut', 'clockOut', 'referenceBack', 'clockBack'])
      t.deepEqual(nodesOf(noticesOf(notices, kind).map(({ facts }) => facts)), NODES, kind);
    for (const kind of ['auditsStopped', 'auditsResumed']) t.is(noticesOf(notices, kind).length, 1, kind);
    const stops = cluster
      .records('clockTransition')
      .filter((record) => record.get('to') === 'outOfTolerance');
    for (const { facts, at } of noticesOf(notices, 'holdoverRunsOut')) {
      const stop = stops.find((record) => record.get('node') === facts.get('node'));
      const promised = secondOf(facts.get('until'));
      const stopped = secondOf((stop?.get('clock') as CborMap).get('best'));
      t.true(
        promised - at > 6 && stopped >= promised && stopped < promised + 2,
        `told at ${at} of ${promised}, stopped at ${stopped}`,
      );
    }
    const ends = cluster.records('clockOutage');
    t.deepEqual(nodesOf(ends), NODES);
    t.true(ends.every((end) => end.has('comparison') && end.get('contradicted') === false));
    t.deepEqual(
      [doubtsOf(cluster), cluster.certificates.filter(lacksTruth)],
      [{ doubts: [], proposed: [] }, []],
    );
    t.like(cluster.certificates.at(-1)?.statement, { clock: { state: 'synchronised' }, outage: undefined });
  });

  test(`with standards, no lease lapses in an outage, even across restarts, and no certificate says reference (seed ${seed})`, (t) => {
    const cluster = new OutageCluster({ seed, taaStopMs: 1, hasStandards: true, interval: 3 });
    cluster.run(40);
    const cut = cluster.now;
    cluster.isReferenceSilent = true;
    cluster.run(25);
    for (const node of cluster.nodes) {
      node.kill('is restarted');
      cluster.run(1);
      cluster.boot(node);
      cluster.run(10);
    }
    t.deepEqual(
      cluster.nodes.map(({ clock }) => clock?.state),
      NODES.map(() => 'holdover'),
    );
    const during = cluster.certificates.filter(({ at }) => at > cut + 4);
    t.true(during.length > 12);
    for (const { statement } of during)
      t.true(
        statement.confirmation?.by === 'peers' &&
          statement.clock.state === 'holdover' &&
          (statement.outage?.standardPpb ?? 0) >= 100,
      );
    t.true((during.at(-1)?.statement.outage?.age ?? 0n) > 50_000_000_000n, 'the age counts across a restart');

    cluster.isReferenceSilent = false;
    cluster.run(6);
    const lapses = cluster.certificates.filter(({ statement: { measuredAt, lease } }, at) => {
      const next = cluster.certificates[at + 1]?.at ?? cluster.now;
      return next > secondOf(measuredAt.earliest + lease);
    });
    t.deepEqual([lapses, cluster.certificates.filter(lacksTruth)], [[], []]);
    const ends = cluster.records('clockOutage');
    t.deepEqual(nodesOf(ends), NODES);
    t.true(ends.every((end) => end.has('comparison') && end.get('contradicted') === false));
    t.deepEqual(doubtsOf(cluster), { doubts: [], proposed: [] });
  });
}

test('if all standards walk alike for longer than ten minutes, every certificate that lacks the truth ends under a doubt', (t) => {
  const cluster = new OutageCluster({ seed: 1, taaStopMs: 20, hasStandards: true, interval: 10 });
  cluster.run(40);
  const cut = cluster.now;
  cluster.isReferenceSilent = true;
  // A change of rate within that of any oscillator looks like no step, and the peers agree with each other.
  for (const { host } of cluster.nodes) host.standard?.walk(40_000);
  cluster.run(760);
  t.deepEqual(doubtsOf(cluster), { doubts: [], proposed: [] });
  cluster.isReferenceSilent = false;
  cluster.run(5);

  const { doubts, proposed } = doubtsOf(cluster);
  const isUnder =
    (list: typeof doubts) =>
    ({ statement: { auditor, measuredAt } }: Certified): boolean =>
      list.some(
        ({ node, since, until }) =>
          node === auditor.node && (since ?? 0n) <= measuredAt.latest && measuredAt.earliest <= until,
      );
  const wrong = cluster.certificates.filter(lacksTruth);
  t.false(wrong.every(isUnder(doubts)), 'the ten minutes alone would leave wrong certificates');
  t.true(wrong.every(isUnder(proposed)));
  const before = cluster.certificates.filter(({ at }) => at < cut - 11);
  t.true(before.length > 0 && !before.some(isUnder([...doubts, ...proposed])));
});

for (const [byMs, does, kinds] of [
  [1_000, 'stops the service, and subscribers are told once', ['auditsStopped', 'auditsResumed']],
  [5, 'leaves the service running, and no notice says otherwise', []],
] as const) {
  test(`a reference that is ${byMs} ms off for a while ${does}`, (t) => {
    const cluster = new OutageCluster({ seed: 1, taaStopMs: 50, hasStandards: false, interval: 2 });
    cluster.run(15);
    cluster.referenceErrorMs = byMs;
    cluster.run(15);
    t.is((cluster.certificates.at(-1)?.at ?? 0) > cluster.now - 5, kinds.length === 0);
    cluster.referenceErrorMs = 0;
    cluster.run(15);
    const sent = cluster.records('notice').map((notice) => notice.get('kind'));
    t.deepEqual(
      sent.filter((kind) => kind === 'auditsStopped' || kind === 'auditsResumed'),
      [...kinds],
    );
    // Cluster time has stood still meanwhile.
    for (const { facts } of noticesOf(cluster.records('notice'), 'auditsResumed'))
      t.is(Math.round(secondOf(facts.get('until')) - secondOf(facts.get('since'))), 15);
  });
}
