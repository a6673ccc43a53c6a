/**
 * Tests a node's clock on a host that slews its system clock, which changes the rate of the oscillator that the node reads. The node
 * assumes that this rate is wrong by at most a tolerance ρ. A faster slew must be detected before the true time leaves the interval that
 * the node states. A slew within the tolerance must have no effect.
 */
import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import { NS_PER_S } from '#base/time/types.js';
import { SimulatedWorld, symmetricPath } from '../../support/clock/simulated-world.js';

const PPM = 1_000n;
const STEP = NS_PER_S / 100n;

interface Slew {
  readonly ppm: bigint;
  /** One way, nanoseconds. */
  readonly leg: bigint;
  readonly warm: boolean;
}

interface Outcome {
  /** Reference samples from when the error beyond ρ had reached half a round trip to the stop; null if it never did. */
  readonly samplesAfter: number | null;
  readonly stopped: boolean;
  /** Looks at which the truth was outside before the error had reached half of the shortest round trip. */
  readonly outside: number;
}

function slewed({ ppm, leg, warm }: Slew, seed: number): Outcome {
  const world = new SimulatedWorld({ seed, profile: { innovationFloorNs: 1n } });
  world.server().path = symmetricPath(leg, leg / 50n);
  // What a server admits to be off by comes on top, twice: here next to nothing.
  world.server().rootDispersion = 0;
  world.ratePpb = 5n * PPM;
  world.ratePpb = 5n * PPM;
  world.runUntil(() => world.reading().state === 'synchronised');
  world.run((warm ? 100n : 5n) * NS_PER_S);
  const { epoch } = world.reading();
  world.ratePpb = (5n + ppm) * PPM;
  const start = world.mono;
  // What the bound has been wrong by: the rate beyond what it assumes at each moment; it makes up for it when it may.
  let error = 0n;
  let atHalf: number | null = null;
  let outside: number = 0;
  let before = world.reading();
  while (world.mono - start < 60n * NS_PER_S) {
    world.run(STEP);
    const now = world.reading();
    const bound = world.discipline.published().known?.bound;
    if (now.epoch !== epoch || bound === undefined)
      return { samplesAfter: atHalf === null ? null : before.samples - atHalf, stopped: true, outside };
    error += ((world.ratePpb - bound.ratePpb - bound.rhoPpb) * STEP) / NS_PER_S;
    if (error < 0n) error = 0n;
    // Half of the longest round trip of this path.
    if (error > leg + leg / 50n) atHalf ??= now.samples;
    else if (error < leg - leg / 50n && world.truth > now.latest) outside++;
    before = now;
  }
  return { samplesAfter: atHalf === null ? null : before.samples - atHalf, stopped: false, outside };
}

test('slews beyond the bound are caught within three samples of half a round trip, and the truth stays inside', (t) => {
  for (const warm of [true, false]) {
    for (const leg of [100_000n, 1_000_000n, 2_500_000n]) {
      for (const ppm of [100n, 200n, 500n, 2_000n]) {
        for (let seed = 1; seed <= 2; seed++) {
          const name = `${ppm.toString()} ppm, ${leg.toString()} ns one way, ${warm ? 'warm' : 'cold'}`;
          const { samplesAfter, stopped, outside } = slewed({ ppm, leg, warm }, seed);
          t.is(outside, 0, name);
          t.true(samplesAfter === null || (stopped && samplesAfter <= 3), `${name}: ${String(samplesAfter)}`);
        }
      }
    }
  }
});

const HOUR = 3600n * NS_PER_S;

test('a host that turns from one extreme of the allowed slew to the other does not disrupt the clock', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  const world = new SimulatedWorld({ seed: 1, profile: profiles['public-nict'], addresses });
  for (let turn = 0; turn < 24; turn++) {
    world.ratePpb = (turn % 2 === 0 ? 12n : -2n) * PPM;
    world.run(5n * HOUR);
  }
  t.is(world.reading().state, 'synchronised');
  t.is(world.reading().epoch, 1, 'each disruption would have begun another one');
});

test('the reference falls silent just as the slew turns round, after the oscillator has warmed: the truth stays inside', (t) => {
  const world = new SimulatedWorld({ seed: 1, profile: profiles.leased });
  world.server().path = symmetricPath(NS_PER_S / 1000n, 50_000n);
  world.run(HOUR);
  const warmed = 4n * PPM;
  for (let minute = 1n; minute <= 240n; minute++) {
    world.ratePpb = -7n * PPM + (warmed * minute) / 240n;
    world.run(HOUR / 60n);
  }
  world.ratePpb = 7n * PPM + warmed;
  world.server().up = false;
  let outside = 0;
  for (let minute = 0; minute < 30; minute++) {
    world.run(HOUR / 60n);
    const { state, earliest, latest } = world.reading();
    t.is(state, 'holdover');
    if (world.truth < earliest || world.truth > latest) outside++;
  }
  t.is(outside, 0);
});
