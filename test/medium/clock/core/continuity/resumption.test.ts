/** Tests that a node which restarts without a reboot serves time again within seconds, but only a time that its serving peers confirm. */

import test from 'ava';
import type { ClockMemory } from '#clock/core/memory.js';
import { asWaiting, type PeerClockState } from '#clock/core/own-view.js';
import { isServing } from '#clock/core/peer-relation.js';
import { HOUR, MINUTE, NS_PER_MS, NS_PER_S, monoNs, taiNs } from '#base/time/types.js';
import { distantSite } from '../../../../support/clock/distant-site.js';
import { Random } from '../../../../support/clock/random.js';
import { NOVEMBER_2026, type SimulatedWorld } from '../../../../support/clock/simulated-world.js';
import { withSlowRounds } from '../../../../support/clock/slow-rounds.js';
import { SimulatedSite, ThreeSites } from '../../../../support/clock/three-sites.js';
import { runs } from '../../../../support/runs.js';

const serves = ({ world }: SimulatedSite): boolean => isServing(world.reading().state);

const isTrue = ({ world }: SimulatedSite): boolean =>
  world.reading().earliest <= world.truth && world.truth <= world.reading().latest;

const hasResumed = ({ world }: { readonly world: SimulatedWorld }): boolean =>
  world.events.some((event) => event.kind === 'transition' && event.detail.startsWith('resumed from'));

/** Three sites that have served for an hour. */
class Cluster extends ThreeSites<SimulatedSite> {
  /** @param alter what has happened to the state file at a restart */
  constructor(seed = 1, alter = (memory: ClockMemory): ClockMemory => memory) {
    const random = new Random(seed);
    super(
      random,
      NOVEMBER_2026,
      {},
      (_name, boot) =>
        new SimulatedSite(NOVEMBER_2026, random.ns(-20_000n, 20_000n), ({ memory, ...more }) =>
          boot({ ...more, ...(memory && { memory: alter(memory) }) }),
        ),
    );
    this.pass(HOUR);
  }

  pass(ns: bigint): void {
    withSlowRounds({ restNs: 30n * NS_PER_S, roundNs: 10n * NS_PER_S }, () => this.advance(ns));
  }

  setNict(change: { readonly up?: boolean; readonly error?: bigint }): void {
    for (const { world } of this.all) Object.assign(world.server(), change);
  }

  /** Lets the 15 s pass in which a clock must resume. @param stoodStillNs for how long the oscillators did not count meanwhile */
  restart(
    sites: readonly SimulatedSite[],
    { how = 'restart', downNs = 5n * NS_PER_S, stoodStillNs = 0n }: Stop = {},
  ): void {
    for (const site of sites) site.isRunning = false;
    this.pass(downNs);
    for (const site of sites) site.world.pause(stoodStillNs);
    for (const site of sites) site.restart(this.now, how);
    this.advance(15n * NS_PER_S);
  }
}

interface Stop {
  readonly how?: 'restart' | 'reboot';
  readonly downNs?: bigint;
  readonly stoodStillNs?: bigint;
}

test('each restart is over within 15 s, and ten rounds of them leave the requests for starts', (t) => {
  for (let seed = 1; seed <= runs(10); seed++) {
    const cluster = new Cluster(seed);
    for (let round = 0; round < 10; round++)
      for (const site of cluster.all) {
        cluster.restart([site]);
        t.true(serves(site) && isTrue(site), `round ${round} with seed ${seed}`);
        t.is(site.world.reading().peers, 'agree');
        cluster.pass(MINUTE);
      }
    for (const { world, events } of cluster.all) {
      t.true((world.discipline.sourceStatus()[0]?.questionsLeft ?? 0) >= 24, `seed ${seed}`);
      t.is(world.reading().state, 'synchronised');
      t.false(events.some(({ kind }) => kind === 'outageEnded'));
    }
  }
});

test('a resumed clock serves the hull of its earlier bound and a peer’s, and keeps the proven rate', (t) => {
  const cluster = new Cluster();
  const { tokyo, osaka } = cluster.sites;
  const { rhoPpb } = tokyo.world.reading();
  cluster.setNict({ up: false });
  const offsets = ({ world }: SimulatedSite) =>
    [world.reading().earliest - world.truth, world.reading().latest - world.truth] as const;
  const before = offsets(tokyo);
  cluster.restart([tokyo]);
  const [earliest, latest] = offsets(tokyo);
  for (const [lo, hi] of [before, offsets(osaka)]) t.true(earliest <= lo && hi <= latest);
  t.true(rhoPpb < 50_000);
  t.is(tokyo.world.reading().rhoPpb, rhoPpb);
});

test('a clock whose oscillator stood still during the restart never serves a false interval', (t) => {
  const outcomes = [2n, 6n, 9n, 60n, 5_000n].map((ms) => {
    const cluster = new Cluster();
    const { tokyo } = cluster.sites;
    cluster.setNict({ up: false });
    cluster.restart([tokyo], { stoodStillNs: ms * NS_PER_MS });
    t.true(!serves(tokyo) || isTrue(tokyo), `${ms} ms`);
    const resumed = serves(tokyo);
    cluster.setNict({ up: true });
    cluster.pass(5n * MINUTE);
    t.true(serves(tokyo) && isTrue(tokyo), `${ms} ms`);
    return resumed;
  });
  t.deepEqual(outcomes, [true, true, true, false, false]);
});

test('two nodes resume from the third, but after a reboot or a restart of all, the clocks acquire afresh', (t) => {
  const cluster = new Cluster();
  const { tokyo, osaka } = cluster.sites;
  cluster.restart([tokyo, osaka]);
  t.deepEqual(cluster.all.map(serves), [true, true, true]);
  cluster.restart([tokyo], { how: 'reboot' });
  t.false(serves(tokyo));
  cluster.pass(2n * MINUTE);
  cluster.restart(cluster.all);
  t.deepEqual(cluster.all.map(serves), [false, false, false]);
  cluster.pass(2n * MINUTE);
  t.deepEqual(cluster.all.map(serves), [true, true, true]);
});

test('a node that was stopped for half an hour resumes, and records no outage of the reference', (t) => {
  const cluster = new Cluster();
  const { osaka } = cluster.sites;
  cluster.restart([osaka], { downNs: 30n * MINUTE });
  t.true(serves(osaka) && isTrue(osaka));
  cluster.pass(10n * MINUTE);
  t.false(osaka.events.some(({ kind }) => kind === 'outageEnded'));
});

test('in an outage of the reference a clock resumes in holdover, unless its bound is about to reach taaStop', (t) => {
  const cluster = new Cluster();
  const { tokyo } = cluster.sites;
  cluster.setNict({ up: false });
  cluster.pass(20n * MINUTE);
  cluster.restart([tokyo]);
  t.is(tokyo.world.reading().state, 'holdover');
  t.true((tokyo.world.reading().outage?.ageNs ?? 0n) >= 20n * MINUTE);
  const left = (tokyo.world.discipline.status().servesUntilMono ?? 0n) - tokyo.world.mono;
  cluster.pass(left - MINUTE);
  cluster.restart([tokyo]);
  t.false(hasResumed(tokyo));
});

const latches: readonly [string, Partial<ClockMemory>][] = [
  ['a quarantine', { quarantined: true }],
  ['a dispute', { disputed: true }],
  ['an impossible rate', { rateHeld: true }],
  ['a served time far ahead', { highWaterTai: NOVEMBER_2026 + 9n * HOUR }],
];

for (const [name, latch] of latches)
  test(`a restart does not end the wait after ${name}`, (t) => {
    const cluster = new Cluster(1, (memory) => ({ ...memory, ...latch }));
    const { tokyo } = cluster.sites;
    cluster.restart([tokyo]);
    cluster.pass(5n * MINUTE);
    t.false(tokyo.world.events.some((event) => event.kind === 'transition' && isServing(event.to)));
  });

test('a clock that was disrupted before its restart acquires afresh', (t) => {
  const cluster = new Cluster();
  const { tokyo } = cluster.sites;
  const { continuity } = tokyo.world.discipline.memory();
  tokyo.world.server().error = 5n * NS_PER_S;
  // Without peers, a contradiction disrupts the clock, and says nothing against its oscillator.
  for (const site of cluster.all) site.isRunning = site === tokyo;
  while (serves(tokyo)) cluster.pass(NS_PER_S);
  t.deepEqual([continuity?.isTrusted, tokyo.world.discipline.memory().continuity?.isTrusted], [true, true]);
  tokyo.world.server().up = false;
  for (const site of cluster.all) site.isRunning = true;
  cluster.pass(MINUTE);
  cluster.restart([tokyo]);
  t.deepEqual(cluster.all.map(serves), [false, true, true]);
});

for (const [when, downNs] of [
  ['before', 0n],
  ['during', 15n * MINUTE],
] as const)
  test(`a jump of the reference ${when} a restart is not followed`, (t) => {
    const cluster = new Cluster();
    const { tokyo } = cluster.sites;
    cluster.setNict({ error: 40n * NS_PER_MS });
    cluster.pass(15n * MINUTE - downNs);
    cluster.restart([tokyo], { downNs: downNs + NS_PER_S });
    for (let minute = 0; minute < 10; minute++) {
      t.true(!serves(tokyo) || isTrue(tokyo), `after ${minute} minutes`);
      cluster.pass(MINUTE);
    }
    t.false(hasResumed(tokyo));
    t.not(tokyo.world.discipline.status().referenceJumpNs, null);
  });

test('one wrong answer does not make the interval of a resumed clock false', (t) => {
  const cluster = new Cluster();
  const { tokyo } = cluster.sites;
  const { world } = tokyo;
  const before = world.discipline.sourceStatus()[0]?.accepted;
  // Right after a sample, so that the next run resumes before it may ask.
  while (world.discipline.sourceStatus()[0]?.accepted === before) cluster.pass(NS_PER_S);
  world.server().error = 4n * NS_PER_MS;
  cluster.restart([tokyo], { downNs: NS_PER_S });
  t.is(tokyo.world.reading().samples, 1);
  t.true(serves(tokyo) && isTrue(tokyo));
});

test('on another oscillator, a resumed clock assumes the rate of a cold one', (t) => {
  const cluster = new Cluster(1, (memory) => ({ ...memory, driftPpb: null }));
  cluster.restart([cluster.sites.tokyo]);
  t.like(cluster.sites.tokyo.world.reading(), { state: 'synchronised', rhoPpb: 50_000 });
});

const SERVING: PeerClockState = {
  state: 'holdover',
  disputed: false,
  epoch: 1,
  ratePpb: 0n,
  rhoPpb: 50_000n,
};

interface Circumstances {
  /** What the other voters state beside an interval of ±60 ms around the true time. Default: one of them answers, and serves. */
  readonly voters?: readonly PeerClockState[];
  readonly referenceErrorNs?: bigint;
  /** How long the reference's name takes to resolve. The voters answer after one second. */
  readonly lookupNs?: bigint;
  readonly hasJump?: boolean;
}

/** The first ten seconds of a node that was stopped for a quarter of an hour, among voters that say what the test wants. */
function restartedAmong({
  voters = [SERVING],
  referenceErrorNs = 0n,
  lookupNs = 0n,
  hasJump = false,
}: Circumstances) {
  const before = distantSite({ seed: 1, roundTripMs: 3 });
  before.run(HOUR);
  const { continuity, ...memory } = before.discipline.memory(true);
  if (continuity === undefined) throw new Error('the clock has not served');
  const jump = hasJump ? { byNs: NS_PER_S, says: null } : null;
  const world = distantSite({
    seed: 1,
    roundTripMs: 3,
    memory: { ...memory, continuity: { ...continuity, isTrusted: true, jump } },
    start: taiNs(before.truth + 15n * MINUTE),
    mono: monoNs(before.mono + 15n * MINUTE),
    addresses: [],
    peers: { peers: ['0', '1'].map((name) => ({ name, votes: true })), votes: true },
  });
  Object.assign(world.server(), { error: referenceErrorNs, loss: 0 });
  world.inputAt(world.mono + lookupNs, {
    kind: 'addresses',
    source: 'nict',
    addresses: ['192.0.2.1', '192.0.2.2'],
  });
  world.run(NS_PER_S);
  world.askPeers = (round) => {
    const { mono, truth } = world;
    const stamp = { mono, earliest: taiNs(truth - 60n * NS_PER_MS), latest: taiNs(truth + 60n * NS_PER_MS) };
    for (const [peer, state] of voters.entries()) {
      const exchange = { m1: mono, m4: mono, received: stamp, sent: stamp, ...state };
      world.inputAt(mono, { kind: 'peerAnswer', peer: String(peer), round, exchange });
    }
  };
  world.run(9n * NS_PER_S);
  return { world };
}

test('a voter whose interval holds both times of a jump lets no clock resume', (t) => {
  const resumes = (circumstances: Circumstances): boolean => hasResumed(restartedAmong(circumstances));
  t.true(resumes({}));
  t.false(resumes({ voters: [SERVING, asWaiting(SERVING)] }), 'another voter waits');
  t.false(resumes({ hasJump: true }), 'this clock waited before its restart');
  t.false(resumes({ referenceErrorNs: 50n * NS_PER_MS }), 'its first sample shows the jump');
});

test('a reference that answers a little later than the peers has had no outage', (t) => {
  const node = restartedAmong({ lookupNs: 3n * NS_PER_S });
  t.true(hasResumed(node));
  t.false(node.world.events.some(({ kind }) => kind === 'outageEnded'));
});
