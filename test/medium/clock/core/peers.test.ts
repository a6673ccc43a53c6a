/** Tests how the nodes compare their clocks with each other: which clock is believed, which stops serving time, and which waits for an operator. */
import test from 'ava';
import { freshMemory } from '#clock/core/memory.js';
import { PeerMonitor, peerTuning } from '#clock/core/peers.js';
import type { PeersConfig } from '#clock/core/peers.js';
import { THIS_NODE } from '#clock/core/own-view.js';
import { OscillatorTrack, isServing } from '#clock/core/peer-relation.js';
import type { NodeView } from '#clock/core/peer-relation.js';
import { NOTHING_KNOWN } from '#clock/core/packets/peer-packet.js';
import { monoNs, type MonoNs } from '#base/time/types.js';
import type { ClockEvent, TransitionEvent } from '#clock/core/events.js';
import { SimulatedCluster } from '../../../support/clock/simulated-cluster.js';
import { SimulatedWorld } from '../../../support/clock/simulated-world.js';
import { runs } from '../../../support/runs.js';

const ms = 1_000_000n;
const second = 1000n * ms;
/** Everything that takes two rounds happens within this: the first comes at the pace of rest. */
const twoRounds = peerTuning.restNs + peerTuning.roundNs + 2n * peerTuning.windowNs;

/** This node and these: all of them voters. */
const voters = (...names: readonly string[]): PeersConfig => ({
  peers: names.map((name) => ({ name, votes: true })),
  votes: true,
});

const serving = (cluster: SimulatedCluster): boolean =>
  cluster.states().every((state) => state === 'synchronised');

function started(seed: number): SimulatedCluster {
  const cluster = new SimulatedCluster({ seed });
  cluster.names.forEach((name) => {
    cluster.node(name).ratePpb = cluster.random.ns(-15_000n, 15_000n);
  });
  cluster.runUntil(() => serving(cluster));
  cluster.run(2n * second);
  return cluster;
}

const transitions = (events: readonly ClockEvent[]): readonly TransitionEvent[] =>
  events.filter((event): event is TransitionEvent => event.kind === 'transition');

const codes = (world: SimulatedWorld): readonly string[] =>
  world.events.flatMap((event) => (event.kind === 'anomaly' ? [event.code] : []));

test('three honest clocks at the edge of their assumptions agree, two rounds a second, and nobody is accused', (t) => {
  for (let seed = 1; seed <= runs(5, 2); seed++) {
    const cluster = started(seed);
    const before = cluster.names.map((name) => cluster.node(name).reading().peerRounds);
    let looks = 0;
    let outside = 0;
    cluster.run(5n * second, () => {
      for (const name of cluster.names) {
        const { earliest, latest } = cluster.node(name).reading();
        const { truth } = cluster.node(name);
        looks++;
        if (truth < earliest || truth > latest) outside++;
      }
    });
    t.is(outside, 0, `seed ${seed}, ${looks} looks`);
    cluster.names.forEach((name, i) => {
      const world = cluster.node(name);
      t.is(world.reading().peers, 'agree');
      const rounds = world.reading().peerRounds - (before[i] as number);
      t.true(rounds >= 9 && rounds <= 10, `${rounds} rounds in five seconds`);
      t.deepEqual(
        codes(world).filter((code) => code !== 'leapTableExpired'),
        [],
      );
    });
  }
});

test('a disruption abandons the current round, because earlier requests say nothing about the new epoch', (t) => {
  const watch = new PeerMonitor(voters('osaka'), monoNs(0n));
  t.is(watch.beginRoundIfDue(monoNs(0n))?.number, 1);
  watch.reset();
  t.is(
    watch.finishRoundIfOver(monoNs(peerTuning.windowNs), () => t.fail('nothing is left to be judged')),
    null,
  );
  t.is(watch.beginRoundIfDue(monoNs(peerTuning.roundNs))?.number, 2);
});

test('agreeing clocks are compared rarely, often while an answer is missing, and rarely once that peer is known to be silent', (t) => {
  const cluster = started(2);
  const rounds: bigint[] = [];
  const { discipline, askPeers } = cluster.node('tokyo');
  Object.assign(cluster.node('tokyo'), {
    askPeers: (round: number, peers: readonly string[]) => {
      rounds.push(cluster.node('tokyo').mono);
      askPeers(round, peers);
    },
  });
  /** Pauses between rounds, in tenths of a second. */
  const pauses = (ns: bigint): readonly number[] => {
    rounds.length = 0;
    cluster.run(ns);
    return rounds.slice(1).map((at, i) => Math.round(Number(at - (rounds[i] as bigint)) / 1e8));
  };
  t.deepEqual(pauses(3n * second), [5, 5, 5, 5, 5]);
  cluster.silent.add('osaka');
  t.deepEqual(pauses(3n * second).slice(0, 5), [2, 2, 2, 5, 5]);
  t.is(discipline.status().peers.find(({ name }) => name === 'osaka')?.silent, true);
});

test('a peer that polls at the rate of suspicion makes this node check too, and its ordinary polls do not', (t) => {
  const { restNs, roundNs, hurryNs, windowNs } = peerTuning;
  /** Whether a round begins when `b` asks for the second time, after this pause. */
  const looks = (pause: bigint): boolean => {
    const watch = new PeerMonitor(voters('b'), monoNs(0n));
    watch.beginRoundIfDue(monoNs(0n));
    watch.reset();
    const first = windowNs;
    watch.askedBy('b', monoNs(first));
    const now = monoNs(first + pause);
    return watch.askedBy('b', now) && watch.beginRoundIfDue(now) !== null;
  };
  t.deepEqual([hurryNs, roundNs, restNs].map(looks), [false, true, false]);
  const watch = new PeerMonitor(voters('b'), monoNs(0n));
  watch.askedBy('b', monoNs(0n));
  watch.beginRoundIfDue(monoNs(roundNs - hurryNs));
  watch.reset();
  t.false(
    watch.askedBy('b', monoNs(roundNs)),
    'it has just looked: otherwise two would keep each other awake',
  );
});

test('a node whose oscillator jumps is outvoted within two rounds, stops, and comes back by itself; the others go on', (t) => {
  for (const jump of [2n * ms, 5n * ms, 50n * ms]) {
    const cluster = started(7);
    const victim = cluster.node('osaka');
    const epoch = victim.reading().epoch;
    victim.pause(jump);
    cluster.run(jump + twoRounds);
    const last = transitions(victim.events).find(({ to }) => to === 'disrupted');
    t.truthy(last, `${jump.toString()} ns`);
    // The reference may have found it first; both is as it should be.
    t.true(last?.reason === 'outvoted' || last?.reason === 'emptyIntersection', last?.reason);
    t.is(victim.reading().epoch, epoch + 1);
    t.is(cluster.node('tokyo').reading().state, 'synchronised');
    t.is(cluster.node('fukuoka').reading().state, 'synchronised');
    t.true(
      cluster.runUntil(() => serving(cluster)),
      'nobody has to release it',
    );
    cluster.run(2n * second);
    t.true(cluster.names.every((name) => cluster.node(name).reading().peers === 'agree'));
  }
});

test('a witness whose oscillator has drifted far from the others soon agrees with them again', (t) => {
  for (let seed = 1; seed <= runs(10); seed++) {
    const cluster = new SimulatedCluster({ seed });
    // From here two others cannot always be told apart: what one says of the third takes two ways.
    cluster.delay = { least: 100_000n, most: 17n * ms };
    const witness = cluster.node('fukuoka');
    witness.server().up = false;
    const others = ['tokyo', 'osaka'].map((name) => cluster.node(name));
    const agreed = (): boolean => others.every((node) => node.reading().peers === 'agree');
    t.true(cluster.runUntil(agreed), `seed ${seed}`);
    witness.ratePpb = 16_000_000n;
    cluster.run(second);
    witness.ratePpb = 0n;
    cluster.run(20n * second);
    let doubted = 0;
    cluster.run(10n * second, () => void (doubted += agreed() ? 0 : 1));
    t.is(doubted, 0, `seed ${seed}`);
    t.deepEqual(
      others.map((node) => node.reading().epoch),
      [1, 1],
      'the clocks that serve went on',
    );
  }
});

test('an oscillator that was seen to move stays suspect until drift could explain the move', (t) => {
  const track = new OscillatorTrack();
  const view = (name: string, epoch: number, lo: bigint, hi: bigint): NodeView => ({
    name,
    epoch,
    serving: true,
    claim: null,
    oscillator: { lo, hi },
    ratePpb: 0n,
    rhoPpb: 100_000n,
  });
  const look = (at: bigint, lo: bigint, hi: bigint, epoch = 1): boolean =>
    track.update(view(THIS_NODE, 1, 0n, 0n), view('osaka', epoch, lo, hi), monoNs(at)) !== null;
  t.false(look(0n, 0n, ms / 10n));
  t.true(look(second, 2n * ms, 3n * ms), 'it moved by 2 ms');
  t.true(look(2n * second, -5n * ms, 8n * ms), 'a look that shows nothing takes nothing back');
  t.true(look(3n * second, -5n * ms, 2n * ms));
  t.false(
    look(10n * second, -5n * ms, 8n * ms),
    'at 200 ppm between the two it may have come there by itself',
  );
  t.true(look(11n * second, -9n * ms, -8n * ms), 'it moved again');
  t.false(look(12n * second, -9n * ms, -8n * ms, 2), 'a new epoch promises nothing about the one before');
});

test('while the reference is silent, peers detect a jump above one round trip within two rounds', (t) => {
  for (let seed = 20; seed < 20 + runs(12); seed++) {
    const cluster = started(seed);
    for (const name of cluster.names) cluster.node(name).server().up = false;
    cluster.run(second);
    const victim = cluster.node('fukuoka');
    // 0.2 … 0.9 ms there and back, looked at every 0.1 ms: 1.1 ms is above any round trip.
    victim.pause(1_100_000n + cluster.random.ns(0n, 2n * ms));
    cluster.run(twoRounds + 5n * ms);
    t.is(transitions(victim.events).at(-1)?.reason, 'outvoted', `seed ${seed}`);
    t.not(cluster.node('tokyo').reading().state, 'disrupted');
    t.not(cluster.node('osaka').reading().state, 'disrupted');
  }
});

test('a node whose reference lies from the start is kept from serving by the two that agree', (t) => {
  const cluster = new SimulatedCluster({ seed: 3 });
  cluster.node('osaka').server().error = 30n * ms;
  cluster.run(15n * second);
  t.deepEqual(cluster.states(), ['synchronised', 'acquiring', 'synchronised']);
  cluster.node('osaka').server().error = 0n;
  t.true(
    cluster.runUntil(() => serving(cluster)),
    'it finds out by itself that the reference has changed',
  );
});

test('a wrong serving clock stops when a majority agrees against it, and the majority then serves', (t) => {
  const cluster = new SimulatedCluster({ seed: 4 });
  const fukuoka = cluster.node('fukuoka');
  const repaired = ['tokyo', 'osaka'].map((name) => cluster.node(name));
  fukuoka.server().error = 5n * second;
  for (const world of repaired) world.server().up = false;
  t.true(cluster.runUntil(() => fukuoka.reading().state === 'synchronised'));
  for (const world of repaired) world.server().up = true;
  t.true(cluster.runUntil(() => repaired.every((world) => world.reading().state === 'synchronised')));
  t.is(transitions(fukuoka.events).find(({ to }) => to === 'disrupted')?.reason, 'outvoted');
  cluster.run(5n * second);
  t.deepEqual(cluster.states(), ['synchronised', 'synchronised', 'acquiring']);
});

test('a standby decides nothing: while it is down, two voters still find the third one wrong', (t) => {
  const names = ['tokyo', 'osaka', 'fukuoka', 'nagoya'];
  const cluster = new SimulatedCluster({ seed: 6, names, standbys: ['nagoya'] });
  t.true(cluster.runUntil(() => serving(cluster)));
  cluster.run(2n * second);
  t.is(cluster.node('nagoya').reading().peers, 'agree', 'its own clock is compared like any other');
  cluster.silent.add('nagoya');
  cluster.run(second);
  for (const name of names) cluster.node(name).server().up = false;
  cluster.run(second);
  cluster.node('osaka').pause(20n * ms);
  cluster.run(20n * ms + twoRounds);
  t.is(transitions(cluster.node('osaka').events).at(-1)?.reason, 'outvoted');
  t.deepEqual(
    ['tokyo', 'fukuoka'].map((name) => cluster.node(name).reading().peers),
    ['agree', 'agree'],
  );
});

test('a node that its reference drags away slowly is outvoted once the bounds no longer overlap', (t) => {
  const cluster = started(5);
  const osaka = cluster.node('osaka');
  // 60 ppm: inside of what a cold oscillator allows for, so that no sample contradicts the one before.
  let seen = false;
  for (let i = 0; i < 400 && !seen; i++) {
    osaka.server().error += 6_000_000n / 200n;
    cluster.run(500n * ms);
    seen = transitions(osaka.events).some(
      ({ reason }) => reason === 'outvoted' || reason === 'emptyIntersection',
    );
  }
  t.true(seen);
  t.is(cluster.node('tokyo').reading().state, 'synchronised');
  t.is(cluster.node('fukuoka').reading().state, 'synchronised');
  const told = osaka.events.flatMap((event) => (event.kind === 'anomaly' ? [event.detail] : []));
  t.true(
    told.some((detail) => /^\w+ is at least \d+ ns (?:ahead of|behind) /.test(detail)),
    told.join('\n'),
  );
});

test('the last two clocks both stop if they disagree, and resume only after a release and fresh samples', (t) => {
  const cluster = started(11);
  cluster.silent.add('fukuoka');
  cluster.run(second);
  const tokyo = cluster.node('tokyo');
  const osaka = cluster.node('osaka');
  t.is(tokyo.reading().peers, 'agree', 'two of three are a majority');
  for (const world of [tokyo, osaka]) world.server().up = false;
  cluster.run(second);
  osaka.pause(20n * ms);
  cluster.run(20n * ms + twoRounds);
  for (const world of [tokyo, osaka]) {
    t.is(world.reading().state, 'disrupted');
    t.is(transitions(world.events).at(-1)?.reason, 'disputed');
    t.true(world.discipline.memory().disputed, 'kept over a restart');
    world.server().up = true;
  }
  cluster.run(10n * second);
  t.deepEqual(cluster.states().slice(0, 2), ['disrupted', 'disrupted'], 'samples alone decide nothing');
  const restarted = new SimulatedWorld({ seed: 1, memory: tokyo.discipline.memory() });
  restarted.run(10n * second);
  t.is(restarted.reading().state, 'disrupted', 'nor does a restart');
  tokyo.server().up = false;
  tokyo.input({ kind: 'release', what: 'latch', number: 100 });
  cluster.run(5n * second);
  t.is(tokyo.reading().state, 'unsynchronised', 'nor a release without a sample');
  tokyo.server().up = true;
  t.true(cluster.runUntil(() => tokyo.reading().state === 'synchronised'));
  t.is(osaka.reading().state, 'disrupted', 'each is released for itself');
  osaka.input({ kind: 'release', what: 'latch', number: 101 });
  t.true(cluster.runUntil(() => osaka.reading().state === 'synchronised'));
});

test('the last two clocks restart by themselves if their oscillators diverged by less than their bounds', (t) => {
  for (let seed = 70; seed < 70 + runs(10); seed++) {
    const cluster = started(seed);
    const pair = ['tokyo', 'osaka'].map((name) => cluster.node(name));
    const [tokyo, osaka] = pair as [SimulatedWorld, SimulatedWorld];
    cluster.silent.add('fukuoka');
    for (const world of pair) world.server().up = false;
    // Their bounds grow meanwhile, so that what follows is far within them.
    cluster.run(20n * second);
    const epochs = pair.map((world) => world.reading().epoch);
    osaka.pause(1_200_000n);
    cluster.run(twoRounds);
    t.is(tokyo.reading().peers, 'disagree', `seed ${seed}: nothing is confirmed`);
    t.true(isServing(tokyo.reading().state), 'others may find out whose oscillator it was');
    cluster.run(peerTuning.deadlockNs + twoRounds);
    for (const [i, world] of pair.entries()) {
      t.is(transitions(world.events).at(-1)?.reason, 'oscillatorDoubted', `seed ${seed}`);
      t.is(world.reading().epoch, (epochs[i] as number) + 1, 'once each');
      t.is(world.reading().state, 'disrupted');
      t.false(world.discipline.memory().disputed);
      world.server().up = true;
    }
    t.true(
      cluster.runUntil(() => pair.every((world) => world.reading().state === 'synchronised')),
      'samples suffice',
    );
    cluster.run(2n * second);
    t.deepEqual(
      pair.map((world) => world.reading().peers),
      ['agree', 'agree'],
    );
  }
});

test('a release is carried out once: the same one clears no later latch', (t) => {
  const memory = { ...freshMemory, quarantined: true, released: 7 };
  const world = new SimulatedWorld({ seed: 1, memory });
  world.run(second);
  world.input({ kind: 'release', what: 'latch', number: 7 });
  t.is(world.reading().state, 'quarantined');
  world.input({ kind: 'release', what: 'latch', number: 8 });
  t.not(world.reading().state, 'quarantined');
  t.is(world.discipline.memory().released, 8);
});

test('a node that stands still is called silent by its peers within a second and a half, and back when it answers', (t) => {
  for (let seed = 40; seed < 40 + runs(6); seed++) {
    const cluster = started(seed);
    cluster.run(cluster.random.ns(0n, 300n * ms));
    cluster.silent.add('osaka');
    cluster.run(1500n * ms);
    for (const name of ['tokyo', 'fukuoka']) {
      t.true(codes(cluster.node(name)).includes('peerSilent'), `${name}, seed ${seed}`);
      t.is(cluster.node(name).reading().peers, 'agree', 'a majority is left');
    }
    t.is(cluster.node('osaka').reading().peers, 'unknown', 'alone, it says that nobody vouches for it');
    cluster.silent.delete('osaka');
    cluster.run(second);
    t.true(codes(cluster.node('tokyo')).includes('peerBack'));
    t.is(cluster.node('osaka').reading().peers, 'agree');
  }
});

test('rounds that somebody waits for come at once, also when a peer is silent', (t) => {
  const cluster = started(50);
  cluster.silent.add('fukuoka');
  cluster.run(second);
  const tokyo = cluster.node('tokyo');
  const before = tokyo.reading().peerRounds;
  tokyo.input({ kind: 'peerRounds', rounds: 2 });
  cluster.run(20n * ms);
  t.true(tokyo.reading().peerRounds >= before + 2);
});

test('one lost datagram changes nothing, three rounds without a majority end the agreement', (t) => {
  const cluster = started(60);
  const tokyo = cluster.node('tokyo');
  cluster.silent.add('osaka');
  cluster.silent.add('fukuoka');
  cluster.run(peerTuning.roundNs);
  t.is(tokyo.reading().peers, 'agree');
  cluster.run(4n * peerTuning.roundNs);
  t.is(tokyo.reading().peers, 'unknown');
  t.is(tokyo.reading().state, 'synchronised', 'to be alone is no fault');
});

test('a stolen node that keeps claiming a dispute does not stop the others when a datagram is lost', (t) => {
  const cluster = started(61);
  const tokyo = cluster.node('tokyo');
  const osaka = cluster.node('osaka');
  Object.assign(osaka.discipline, {
    ownState: () => {
      const epoch = 1000 + Number(osaka.mono / peerTuning.roundNs);
      return { state: 'disrupted', disputed: epoch % 2 === 0, epoch, ratePpb: 0n, rhoPpb: 15_000n };
    },
    stampAt: (mono: MonoNs) => ({ mono, ...NOTHING_KNOWN }),
  });
  for (let lost = 0; lost < 10; lost++) {
    cluster.run(6n * peerTuning.roundNs);
    cluster.silent.add('fukuoka');
    cluster.run(peerTuning.roundNs);
    cluster.silent.delete('fukuoka');
  }
  t.is(tokyo.reading().state, 'synchronised');
});

test('after a change of members the newcomer is polled at once, leavers are not, and the new majority counts', (t) => {
  const watch = new PeerMonitor(voters('b', 'c'), monoNs(0n));
  const alone: NodeView = {
    name: THIS_NODE,
    epoch: 1,
    serving: false,
    claim: null,
    oscillator: { lo: 0n, hi: 0n },
    ratePpb: 0n,
    rhoPpb: 15_000n,
  };
  let now = 0n;
  /** One round in which nobody answers: who was asked, and who is called silent. */
  const silentRound = () => {
    now += peerTuning.roundNs;
    const due = watch.beginRoundIfDue(monoNs(now));
    now += peerTuning.windowNs;
    const outcome = watch.finishRoundIfOver(monoNs(now), () => alone);
    return {
      asked: due?.peers,
      silent: outcome?.notes.flatMap(({ code, peer }) => (code === 'peerSilent' ? [peer] : [])),
    };
  };
  t.deepEqual(silentRound().asked, ['b', 'c']);
  now += peerTuning.firstAnswerNs;
  silentRound();
  // In the middle of a round: it is given up.
  now += peerTuning.roundNs;
  t.not(watch.beginRoundIfDue(monoNs(now)), null);
  watch.setPeers(voters('c', 'd', 'e'), monoNs(now));
  const first = silentRound();
  t.deepEqual(first.asked, ['c', 'd', 'e']);
  t.deepEqual(first.silent, [], 'c was told before, d and e have not had their time');
  now += peerTuning.firstAnswerNs;
  const later = [silentRound(), silentRound()].flatMap(({ silent }) => silent ?? []);
  t.deepEqual(later.sort(), ['d', 'e']);
  t.deepEqual(
    watch.status().map(({ name }) => name),
    ['c', 'd', 'e'],
  );
});
