/** Tests that a node's clock does not follow a sudden jump of the reference, and compares its own time with the reference after every outage. */

import test from 'ava';
import type { Bound } from '#clock/core/bound.js';
import { decodeMemory, encodeMemory, type ClockMemory } from '#clock/core/memory.js';
import { NOTHING_KNOWN } from '#clock/core/packets/peer-packet.js';
import { profiles } from '#clock/core/profile.js';
import { builtinLeapTable, withLeap } from '#base/time/leap-table.js';
import { HOUR, MINUTE, monoNs, NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { distantSite, type Site } from '../../../support/clock/distant-site.js';
import { SimulatedCluster } from '../../../support/clock/simulated-cluster.js';
import { withSlowRounds } from '../../../support/clock/slow-rounds.js';

const PEERS = ['osaka', 'fukuoka'];
const JUMP = 200n * NS_PER_MS;

/** A site with the generated configuration. Its two peers have perfect oscillators, and serve what the test says. */
function siteWithPeers(options: Partial<Site> = {}) {
  const peers = { peers: PEERS.map((name) => ({ name, votes: true })), votes: true };
  const world = distantSite({ seed: 1, roundTripMs: 11, peers, ...options });
  const run = world.run.bind(world);
  world.run = (...given) =>
    withSlowRounds({ restNs: 30n * NS_PER_S, roundNs: 30n * NS_PER_S }, () => run(...given));
  const others = { answer: true, error: 0n as bigint | null };
  world.askPeers = (round, asked) => {
    for (const peer of others.answer ? asked : []) {
      const time = world.truth + (others.error ?? 0n);
      const claim = { earliest: taiNs(time - 9n * NS_PER_MS), latest: taiNs(time + 9n * NS_PER_MS) };
      const stamp = { mono: monoNs(world.truth), ...(others.error === null ? NOTHING_KNOWN : claim) };
      const state = others.error === null ? 'acquiring' : 'synchronised';
      const said = { state, disputed: false, epoch: 1, ratePpb: 0n, rhoPpb: 15_000n } as const;
      const exchange = { m1: world.mono, m4: world.mono, received: stamp, sent: stamp, ...said };
      world.input({ kind: 'peerAnswer', peer, round, exchange });
    }
  };
  const serves = (): boolean => ['synchronised', 'holdover'].includes(world.reading().state);
  return {
    world,
    others,
    serves,
    jump: () => world.discipline.status().referenceJumpNs,
    outages: () => world.events.filter((event) => event.kind === 'outageEnded'),
    disruptions: () =>
      world.events.filter((event) => event.kind === 'transition' && event.to === 'disrupted').length,
    /** Runs, and returns whether a time was served that is not the true one. */
    servesWrongTime(ns: bigint): boolean {
      let isWrong = false;
      world.run(
        ns,
        ({ earliest, latest }) => (isWrong ||= serves() && (world.truth < earliest || world.truth > latest)),
        0.02,
      );
      return isWrong;
    },
    /** The next process on the same host, or with `rebooted` on one that counts anew. Each world begins at the same count. */
    restart(rebooted = false) {
      const memory = decodeMemory(encodeMemory(world.discipline.memory(true))) as ClockMemory;
      const start = distantSite({ seed: 1, roundTripMs: 11 }).mono;
      const next = siteWithPeers({
        ...options,
        start: world.truth,
        memory: rebooted ? memory : shifted(memory, world.mono - start),
      });
      Object.assign(next.others, others);
      Object.assign(next.world.server(), { error: world.server().error, up: world.server().up });
      return next;
    },
  };
}

function shifted({ continuity, ...memory }: ClockMemory, by: bigint): ClockMemory {
  if (continuity === undefined) return memory;
  const shift = (bound: Bound | null) =>
    bound && { ...bound, mono: monoNs(bound.mono - by), lo: bound.lo + by, hi: bound.hi + by };
  const { bound, jump, wallOffsetNs } = continuity;
  const moved = { bound: shift(bound), jump: jump && { ...jump, says: shift(jump.says) } };
  return { ...memory, continuity: { ...continuity, ...moved, wallOffsetNs: wallOffsetNs + by } };
}

function serving(options: Partial<Site> = {}) {
  const site = siteWithPeers(options);
  site.world.run(40n * MINUTE);
  if (!site.serves()) throw new Error('the site does not serve');
  return site;
}

/** The peers have stopped for the jump, too. */
function afterJump(options: Partial<Site> = {}) {
  const site = serving(options);
  site.world.server().error = JUMP;
  site.others.error = null;
  site.world.run(15n * MINUTE);
  return site;
}

function inOutage(lengthNs: bigint) {
  const site = serving();
  site.world.server().up = false;
  site.world.run(lengthNs);
  site.others.error = null;
  return site;
}

const isNear = (value: bigint | null | undefined, expected: bigint): boolean =>
  typeof value === 'bigint' && value > expected - 20n * NS_PER_MS && value < expected + 20n * NS_PER_MS;

test('a clock does not follow a jump, even after its earlier bound has grown over it, and doubts no earlier time', (t) => {
  const site = afterJump();
  t.true(isNear(site.jump(), JUMP));
  t.false(site.servesWrongTime(5n * HOUR));
  t.false(site.serves());
  t.is(site.disruptions(), 0);
  t.is(site.world.discipline.status().toSynchronisationNs, null);
});

test('a reference that comes back ends the wait, however often it has moved meanwhile', (t) => {
  const site = afterJump();
  for (const error of [-JUMP, 5n * JUMP, 0n]) {
    t.not(site.jump(), null);
    site.world.server().error = error;
    t.false(site.servesWrongTime(40n * MINUTE));
  }
  t.true(site.serves());
  t.is(site.disruptions(), 0);
});

test('the wait and the earlier bound outlast a restart', (t) => {
  const site = afterJump().restart();
  t.false(site.servesWrongTime(30n * MINUTE));
  t.not(site.jump(), null);
  site.world.server().error = 0n;
  site.world.run(40n * MINUTE);
  t.true(site.serves());
});

test('after a reboot the wait lasts until a majority serves the time of the reference', (t) => {
  const site = afterJump().restart(true);
  site.world.server().error = 0n;
  site.world.run(30n * MINUTE);
  t.false(site.serves());
  site.others.error = 0n;
  site.world.run(3n * MINUTE);
  t.true(site.serves());
});

test('a release ends the wait at once, but one that came before the jump does not', (t) => {
  const site = inOutage(3n * HOUR);
  site.world.input({ kind: 'release', what: 'latch', number: 1 });
  Object.assign(site.world.server(), { up: true, error: NS_PER_S });
  t.false(site.servesWrongTime(30n * MINUTE));
  site.world.input({ kind: 'release', what: 'latch', number: 2 });
  site.world.run(MINUTE);
  t.true(site.serves());
});

test('a restart during an outage does not make the clock follow a reference that returns a second wrong', (t) => {
  const site = inOutage(3n * HOUR).restart();
  site.world.run(10n * MINUTE);
  Object.assign(site.world.server(), { up: true, error: NS_PER_S });
  t.false(site.servesWrongTime(HOUR));
  t.true(isNear(site.jump(), NS_PER_S));
  t.like(site.outages(), [{ contradicted: true }]);
});

for (const [what, isFollowed, errors] of [
  ['two named monitors that agree with the reference end the wait', true, [JUMP, JUMP]],
  ['one monitor that agrees with the reference does not end the wait', false, [JUMP, 0n]],
] as const)
  test(what, (t) => {
    const site = afterJump({ monitors: ['a', 'b'], operators: { a: 'A', b: 'B' } });
    t.not(site.jump(), null);
    for (const [at, name] of ['a', 'b'].entries())
      Object.assign(site.world.server(name), { authenticated: true, error: errors[at] });
    site.world.run(10n * MINUTE);
    t.is(site.serves(), isFollowed);
  });

test('a reference that comes back does not lift the quarantine that monitors have caused', (t) => {
  const site = afterJump({ monitors: ['a', 'b'], operators: { a: 'A', b: 'B' } });
  for (const name of ['a', 'b']) site.world.server(name).authenticated = true;
  site.world.run(15n * MINUTE);
  site.world.server().error = 0n;
  site.world.run(HOUR);
  t.is(site.world.reading().state, 'quarantined');
});

test('a leap second that the list lacked ends the wait once it is learnt', (t) => {
  const midnight = 1_796_083_200n;
  const labels = withLeap(builtinLeapTable, midnight, 38, builtinLeapTable.expiresPosix, 'a test');
  const site = serving({ labels, start: taiNs((midnight + 37n) * NS_PER_S - HOUR) });
  site.others.error = null;
  site.world.run(40n * MINUTE);
  t.true(isNear(site.jump(), -NS_PER_S));
  site.world.input({ kind: 'leapKnowledge', leap: { list: labels, entries: [] } });
  t.is(site.jump(), null);
  t.false(site.servesWrongTime(40n * MINUTE));
  t.true(site.serves());
});

test('a clock whose own oscillator has jumped follows the reference', (t) => {
  const site = serving();
  site.others.error = null;
  site.world.pause(JUMP);
  site.world.run(15n * MINUTE);
  t.true(site.serves());
  t.is(site.jump(), null);
});

test('a clock that hears no peers waits after a jump, until a majority serves the new time', (t) => {
  const site = serving();
  site.others.answer = false;
  site.world.run(2n * MINUTE);
  site.world.server().error = JUMP;
  t.false(site.servesWrongTime(15n * MINUTE));
  t.true(isNear(site.jump(), JUMP));
  Object.assign(site.others, { answer: true, error: JUMP });
  site.world.run(3n * MINUTE);
  t.true(site.serves());
});

test('a clock whose other voters were removed follows the reference, because its oscillator may have jumped', (t) => {
  const site = serving();
  site.world.input({ kind: 'peers', peers: { peers: [{ name: 'osaka', votes: false }], votes: true } });
  site.world.run(2n * MINUTE);
  site.others.error = null;
  site.world.server().error = JUMP;
  t.true(site.servesWrongTime(15n * MINUTE));
  t.is(site.jump(), null);
});

test('the vote of a single address proves a jump although every third packet is lost', (t) => {
  const site = serving({ profile: profiles.leased, addresses: ['192.0.2.1'] });
  let requests = 0;
  site.world.send = () => requests++ % 3 !== 0;
  site.world.server().error = JUMP;
  site.world.run(5n * MINUTE);
  t.true(isNear(site.jump(), JUMP));
});

test('the release of a quarantine approves no jump that the clock has not shown', (t) => {
  const site = serving({ monitors: ['a', 'b'], operators: { a: 'A', b: 'B' } });
  for (const name of ['a', 'b'])
    Object.assign(site.world.server(name), { authenticated: true, error: -JUMP });
  site.world.run(20n * MINUTE);
  t.is(site.world.reading().state, 'quarantined');
  for (const name of ['a', 'b']) site.world.server(name).up = false;
  site.world.server().error = JUMP;
  site.others.error = null;
  site.world.input({ kind: 'release', what: 'latch', number: 1 });
  t.false(site.servesWrongTime(15n * MINUTE));
  t.true(isNear(site.jump(), JUMP));
});

test('a wrong address among right ones is no jump', (t) => {
  const site = serving();
  site.world.server().errorAt.set('192.0.2.1', NS_PER_S);
  t.false(site.servesWrongTime(2n * HOUR));
  t.true(site.serves());
  t.false(site.world.events.some((event) => event.kind === 'anomaly' && event.code === 'referenceJumped'));
});

test('three clocks wait together after a jump, and serve again once two are released', (t) => {
  const cluster = new SimulatedCluster({ seed: 1 });
  const allAre = (state: string) => (): boolean => cluster.states().every((each) => each === state);
  t.true(cluster.runUntil(allAre('synchronised')));
  cluster.run(2n * NS_PER_S);
  for (const name of cluster.names) cluster.node(name).server().error = JUMP;
  cluster.run(4n * NS_PER_S);
  cluster.node('tokyo').input({ kind: 'release', what: 'latch', number: 1 });
  cluster.run(2n * NS_PER_S, () => t.true(allAre('acquiring')()));
  cluster.node('osaka').input({ kind: 'release', what: 'latch', number: 1 });
  t.true(cluster.runUntil(allAre('synchronised'), 5n * NS_PER_S));
});

for (const [what, lengthNs, isRestarted] of [
  ['that the clock has served through', 30n * MINUTE, false],
  ['in which the clock has stopped', 3n * HOUR, false],
  ['in which the node has restarted', 3n * HOUR, true],
] as const)
  test(`an outage ${what} ends with one comparison of the carried time`, (t) => {
    const first = inOutage(lengthNs);
    const site = isRestarted ? first.restart() : first;
    const silenced = site.world.truth - lengthNs;
    site.world.server().up = true;
    site.world.run(30n * MINUTE);
    const [outage, ...more] = site.outages();
    t.deepEqual(more, []);
    t.false(outage?.contradicted);
    t.true(isNear(outage?.comparison?.offset, 0n));
    t.true((outage?.comparison?.bound ?? 0n) > (lengthNs * 15n) / 1_000_000n);
    const before = silenced - (outage?.lastSample ?? 0n);
    t.true(before >= 0n && before < 10n * MINUTE);
    t.true(site.serves());
  });

test('after a reboot the end of the outage is reported without a comparison', (t) => {
  const site = inOutage(HOUR).restart(true);
  site.world.server().up = true;
  site.world.run(10n * MINUTE);
  t.like(site.outages(), [{ comparison: null, contradicted: false }]);
});

test('one forged answer does not contradict the carried time', (t) => {
  const site = inOutage(HOUR);
  Object.assign(site.world.server(), { up: true, error: NS_PER_S });
  t.true(site.world.runUntil(() => site.world.reading().isQuestioned === true));
  site.world.server().error = 0n;
  site.world.run(15n * MINUTE);
  t.like(site.outages(), [{ contradicted: false }]);
  t.true(site.serves());
});

test('a node that was switched off for an hour reports no outage', (t) => {
  const { world } = serving();
  const site = siteWithPeers({ memory: world.discipline.memory(true), start: taiNs(world.truth + HOUR) });
  site.world.run(20n * MINUTE);
  t.true(site.serves());
  t.deepEqual(site.outages(), []);
});

test('a process that stood still for an hour reports no outage', (t) => {
  const site = serving();
  const { world } = site;
  const woken = { mono: monoNs(world.mono + HOUR), wallNs: world.truth + HOUR };
  world.discipline.handle({ kind: 'paused', forNs: HOUR, ...woken });
  t.false(world.discipline.memory().continuity?.isInOutage);
  world.discipline.handle({ kind: 'tick', ...woken, mono: monoNs(woken.mono + HOUR) });
  t.true(world.discipline.memory().continuity?.isInOutage);
});
