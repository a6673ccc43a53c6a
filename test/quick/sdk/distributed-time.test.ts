/** Tests the SDK's estimate of the time that the nodes distribute, against a simulated network path and oscillator whose true time is known. */

import test from 'ava';
import { DisciplinedClock, HOLDOVER_AFTER } from '#sdk/core/disciplined-clock.js';
import { TimeBound } from '#sdk/core/time-bound.js';
import { NS_PER_MS, NS_PER_S, monoNs, taiNs } from '#base/time/types.js';
import type { ClockState, LeapState, MonoNs, TaiNs } from '#base/time/types.js';
import { builtinLeapTable, withLeap } from '#base/time/leap-table.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { InstantMessage, TimeMessage } from '#platform/wire/messages.js';
import { Prng } from '../../support/simulation/prng.js';
import { runs } from '../../support/runs.js';

const START = 1_795_000_000n * NS_PER_S;
const nonce = new Uint8Array(16);

/** A node on a path with random, asymmetric delays, seen by a machine whose oscillator runs `ratePpb` fast. */
class World {
  readonly random: Prng;
  readonly ratePpb: bigint;
  /** Node clock − truth, inside of what the node says of itself. */
  nodeError = 0n;
  uncertainty = 2n * NS_PER_MS;
  now = 0n;

  constructor(seed: number, ratePpb: bigint) {
    this.random = new Prng(seed);
    this.ratePpb = ratePpb;
  }

  get truth(): TaiNs {
    return taiNs(START + this.now);
  }

  get mono(): MonoNs {
    return monoNs(77n * NS_PER_S + this.now + (this.now * this.ratePpb) / 1_000_000_000n);
  }

  between(low: number, high: number): bigint {
    return BigInt(this.random.between(low, high));
  }

  instant(): InstantMessage {
    const best = this.truth + this.nodeError;
    return {
      earliest: taiNs(best - this.uncertainty),
      best: taiNs(best),
      latest: taiNs(best + this.uncertainty),
      taiMinusUtc: 37,
    };
  }

  /** One exchange; time passes while it is under way. */
  exchange(state: ClockState = 'synchronised'): { sent: MonoNs; arrived: MonoNs; message: TimeMessage } {
    const sent = this.mono;
    this.now += this.between(50_000, this.random.chance(0.2) ? 80_000_000 : 2_000_000);
    const received = this.instant();
    this.now += this.between(1_000, 300_000);
    const transmitted = this.instant();
    this.now += this.between(50_000, this.random.chance(0.2) ? 80_000_000 : 2_000_000);
    return {
      sent,
      arrived: this.mono,
      message: {
        kind: 'time',
        nonce,
        received,
        transmitted,
        clockState: state,
        leap: 'none',
        uncertified: false,
      },
    };
  }
}

test('the truth always lies in the bound, and the served time never goes back', (t) => {
  for (let seed = 1; seed <= runs(60); seed += 1) {
    const world = new World(seed, BigInt(seed % 2 === 0 ? 400_000 : -400_000));
    const clock = new DisciplinedClock();
    let last = 0n;
    let reads = 0;
    for (let i = 0; i < 60; i += 1) {
      world.nodeError = world.between(-1_900_000, 1_900_000);
      const { sent, arrived, message } = world.exchange();
      clock.add(sent, arrived, message);
      for (let k = 0; k < 8; k += 1) {
        world.now += world.between(1, 200_000_000);
        const served = clock.now(world.mono);
        if (served.state === 'unsynchronised') continue;
        reads += 1;
        t.true(served.earliest <= world.truth && world.truth <= served.latest, `seed ${seed}`);
        t.true(served.earliest <= served.best && served.best <= served.latest);
        t.true(served.best >= last);
        t.is(served.taiMinusUtc, 37);
        last = served.best;
      }
    }
    t.true(reads > 400);
    const end = clock.now(world.mono);
    t.true(
      end.state === 'synchronised' && end.latest - end.earliest < 20n * NS_PER_MS,
      'and the bound is useful',
    );
  }
});

test('two reads a moment apart differ by that moment within 5 %, also while a correction is slewed', (t) => {
  const world = new World(3, 0n);
  const clock = new DisciplinedClock();
  for (let i = 0; i < 3; i += 1) {
    world.nodeError = 1_500_000n;
    const { sent, arrived, message } = world.exchange();
    clock.add(sent, arrived, message);
  }
  const before = clock.now(world.mono);
  world.nodeError = -1_500_000n;
  const { sent, arrived, message } = world.exchange();
  clock.add(sent, arrived, message);
  let earlier = clock.now(world.mono);
  if (before.state === 'unsynchronised') return t.fail();
  for (let i = 0; i < 100; i += 1) {
    world.now += NS_PER_MS;
    const later = clock.now(world.mono);
    if (later.state === 'unsynchronised' || earlier.state === 'unsynchronised') return t.fail();
    const step = later.best - earlier.best;
    t.true(step >= 950_000n && step <= 1_050_000n, step.toString());
    earlier = later;
  }
});

test('without exchanges the bound grows by the assumed rate error, and the state says holdover', (t) => {
  const world = new World(5, 0n);
  const clock = new DisciplinedClock(1_000_000);
  for (let i = 0; i < 5; i += 1) {
    const { sent, arrived, message } = world.exchange();
    clock.add(sent, arrived, message);
  }
  const first = clock.now(world.mono);
  world.now += HOLDOVER_AFTER + 85n * NS_PER_S;
  const later = clock.now(world.mono);
  if (first.state === 'unsynchronised' || later.state === 'unsynchronised') return t.fail();
  t.is(first.state, 'synchronised');
  t.is(later.state, 'holdover');
  // 1000 ppm of 100 s, on both sides.
  const grown = later.latest - later.earliest - (first.latest - first.earliest);
  t.true(grown >= 200n * NS_PER_MS && grown < 201n * NS_PER_MS);
});

test('an empty intersection is a contradiction, and only the newest exchange is believed', (t) => {
  const world = new World(8, 0n);
  const bound = new TimeBound();
  const add = () => {
    const { sent, arrived, message } = world.exchange();
    return bound.add({ sent, arrived, received: message.received, transmitted: message.transmitted });
  };
  t.is(add(), 'first');
  t.is(add(), 'agrees');
  world.nodeError = 400n * NS_PER_MS;
  t.is(add(), 'contradicts');
  const interval = bound.at(world.mono);
  t.true(interval !== null && interval.earliest > world.truth);
});

test('a clock that was led ahead starts anew when exchanges contradict it or were forgotten', (t) => {
  for (const forgotten of [false, true]) {
    const world = new World(9, 0n);
    const clock = new DisciplinedClock();
    const exchanges = (count: number): void => {
      for (let i = 0; i < count; i += 1) {
        const { sent, arrived, message } = world.exchange();
        clock.add(sent, arrived, message);
      }
    };
    const error = (): bigint | null => {
      const time = clock.now(world.mono);
      return time.state === 'unsynchronised' ? null : time.best - world.truth;
    };
    world.nodeError = 10n * NS_PER_S;
    exchanges(3);
    t.true((error() ?? 0n) > 9n * NS_PER_S);
    world.nodeError = 0n;
    if (forgotten) clock.forget();
    exchanges(2);
    t.is(error(), null);
    exchanges(1);
    const left = error();
    t.true(left !== null && left < 100n * NS_PER_MS && left > -100n * NS_PER_MS);
  }
});

const impossible: readonly { readonly what: string; readonly change: (m: TimeMessage) => TimeMessage }[] = [
  {
    what: 'bounds that are swapped',
    change: (m) => ({
      ...m,
      received: { ...m.received, earliest: m.received.latest, latest: m.received.earliest },
    }),
  },
  {
    what: 'a reply that left before the question came',
    change: (m) => ({ ...m, received: m.transmitted, transmitted: { ...m.received } }),
  },
  {
    what: 'a node that was busy for longer than the exchange took',
    change: (m) => ({
      ...m,
      transmitted: {
        ...m.transmitted,
        earliest: taiNs(m.transmitted.earliest + NS_PER_S),
        best: taiNs(m.transmitted.best + NS_PER_S),
        latest: taiNs(m.transmitted.latest + NS_PER_S),
      },
    }),
  },
];

for (const { what, change } of impossible) {
  test(`an answer is not used: ${what}`, (t) => {
    const world = new World(11, 0n);
    const clock = new DisciplinedClock();
    const { sent, arrived, message } = world.exchange();
    t.is(clock.add(sent, arrived, change(message)), 'impossible');
    t.is(clock.proven(world.mono), null);
    t.is(clock.now(world.mono).state, 'unsynchronised');
  });
}

test('an answer from a node whose clock serves no time is ignored', (t) => {
  const world = new World(12, 0n);
  const clock = new DisciplinedClock();
  for (const state of [
    'unsynchronised',
    'acquiring',
    'outOfTolerance',
    'disrupted',
    'quarantined',
  ] as const) {
    const { sent, arrived, message } = world.exchange(state);
    t.is(clock.add(sent, arrived, message), 'notServing');
  }
  t.is(clock.now(world.mono).state, 'unsynchronised');
});

/** TAI of 2028-01-01T00:00:00 UTC if a second is inserted before it, as only the nodes know. */
const NEW_MIDNIGHT = (BigInt(Date.UTC(2028, 0, 1) / 1000) + 38n) * NS_PER_S;

/** A clock that was told the time by three answers, the last at `tai`, which is 100 s on its monotonic clock. */
function toldAt(tai: bigint, taiMinusUtc: number, leap: LeapState, table?: LeapTable): DisciplinedClock {
  const clock = new DisciplinedClock(undefined, table);
  for (const ago of [20n, 10n, 0n]) {
    const at = tai - ago * NS_PER_MS;
    const instant = { earliest: taiNs(at - 1n), best: taiNs(at), latest: taiNs(at + 1n), taiMinusUtc };
    const arrived = monoNs(100n * NS_PER_S - ago * NS_PER_MS);
    clock.add(monoNs(arrived - 10_000n), arrived, {
      kind: 'time',
      nonce,
      received: instant,
      transmitted: instant,
      clockState: 'synchronised',
      leap,
      uncertified: false,
    });
  }
  return clock;
}

/** What is served so many seconds after the last answer. */
function leapAfter(clock: DisciplinedClock, seconds: bigint): readonly [LeapState, number] | null {
  const time = clock.now(monoNs((100n + seconds) * NS_PER_S));
  return time.state === 'unsynchronised' ? null : [time.leap, time.taiMinusUtc];
}

test('TAI − UTC changes at a leap second that the table lists, between two exchanges', (t) => {
  // 2016-12-31T23:59:60 was the last one: 36 before it, 37 after it.
  const midnight = 1_483_228_800n * NS_PER_S + 37n * NS_PER_S;
  const clock = toldAt(midnight - 2n * NS_PER_S, 36, 'inProgress');
  t.deepEqual(leapAfter(clock, 1n), ['inProgress', 36]);
  t.deepEqual(leapAfter(clock, 3n), ['inProgress', 37]);
  t.deepEqual(leapAfter(toldAt(midnight + NS_PER_MS, 37, 'inProgress'), 1n), ['inProgress', 37]);
});

test('across a leap second that only the nodes know of, the label is in doubt until a node has answered', (t) => {
  const before = toldAt(NEW_MIDNIGHT - 5n * NS_PER_S, 37, 'inProgress');
  t.deepEqual(leapAfter(before, 2n), ['inProgress', 37]);
  t.deepEqual(leapAfter(before, 5n), ['doubtful', 37]);
  t.deepEqual(leapAfter(before, 150n), ['doubtful', 37], 'however long the session is lost');
  const within = toldAt(NEW_MIDNIGHT - NS_PER_S / 2n, 37, 'inProgress');
  t.deepEqual(leapAfter(within, 1n), ['doubtful', 37], 'told during the inserted second');
  t.deepEqual(leapAfter(toldAt(NEW_MIDNIGHT + 2n * NS_PER_S, 38, 'inProgress'), 1n), ['inProgress', 38]);
});

test('a leap second of a later month, which the table lists, puts no midnight before it in doubt', (t) => {
  const july = BigInt(Date.UTC(2028, 6, 1) / 1000);
  const table = withLeap(builtinLeapTable, july, 38, july + 1n, 'newer');
  const clock = toldAt(NEW_MIDNIGHT - 3n * NS_PER_S, 37, 'announced', table);
  t.deepEqual(leapAfter(clock, 3n), ['announced', 37]);
});
