/**
 * Runs simulations at the edge of the clock's assumptions: the oscillator's rate is at the end of its tolerance (f ± ρ), the server is off
 * by its whole stated error, and all delay is in one direction. truth.test.ts runs a few of these simulations, and `npm run clock-worlds`
 * many.
 */

import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import type { ClockReading } from '#base/time/types.js';
import { Random } from './random.js';
import { SimulatedWorld, admitted } from './simulated-world.js';
import type { SimulatedServer } from './simulated-world.js';

/** All delay in one direction, both, none beside the least, or now and then a lot. */
const paths: readonly SimulatedServer['path'][] = [
  (random) => ({ there: 0n, back: random.ns(0n, 8_000_000n) }),
  (random) => ({ there: random.ns(0n, 8_000_000n), back: 0n }),
  (random) => ({ there: random.chance(0.5) ? 0n : 6_000_000n, back: random.chance(0.5) ? 0n : 6_000_000n }),
  (random) => ({ there: 1_000n, back: random.chance(0.1) ? 60_000_000n : 1_000n }),
  (random) => ({ there: random.ns(0n, 500_000n), back: random.ns(0n, 500_000n) }),
];

export interface Outcome {
  checks: number;
  served: number;
  outside: number;
  backward: number;
  /** Disruptions, although nothing broke an assumption. */
  alarms: number;
  first: string | null;
  /** Half of latest − earliest, by the least δ / 2 + ρ·age + e, of every reading while serving. */
  readonly ratios: number[];
}

/**
 * One world at the edge of its assumptions: the rate is at f ± ρ of what the clock assumes at each moment (ρ divided by
 * `claimed`, so that 0.9 is a clock that promises too much), the server is off by exactly what it admits.
 */
export function edgeWorld(seed: number, claimed: number, outcome: Outcome): void {
  const draw = new Random(seed ^ 0x5eed);
  const rhoCold = 50_000n;
  const world = new SimulatedWorld({
    seed,
    profile: {
      rhoColdPpb: BigInt(Math.round(Number(rhoCold) * claimed)),
      rhoFloorPpb: BigInt(Math.round(15_000 * claimed)),
      coldForNs: draw.pick([5n, 60n, 3600n]) * NS_PER_S,
      pollNs: draw.pick([250n, 1000n, 4000n]) * NS_PER_MS,
      innovationFloorNs: 5n * NS_PER_MS,
      budgetPerHour: 1_000_000,
    },
  });
  const server = world.server();
  server.path = draw.pick(paths);
  server.rootDispersion = draw.pick([1, 10]);
  server.error = draw.pick([-1n, 0n, 1n]) * admitted(server.rootDispersion);
  const habit = draw.below(3);
  world.adversary = () => {
    const bound = world.discipline.published().known?.bound;
    const [f, rho] =
      bound === undefined
        ? [0n, rhoCold]
        : [bound.ratePpb, BigInt(Math.floor(Number(bound.rhoPpb) / claimed))];
    const up = habit === 0 || (habit === 1 ? false : draw.chance(0.5));
    // An oscillator beyond 150 ppm would rightly be called absurd: there the drift turns round.
    world.ratePpb = (up && f + rho <= 150_000n) || f - rho < -150_000n ? f + rho : f - rho;
  };
  world.adversary();
  const best = new BestSample(world);
  let last: ClockReading | null = null;
  const look = (reading: ClockReading): void => {
    const serving = reading.state === 'synchronised' || reading.state === 'holdover';
    outcome.checks++;
    if (serving) outcome.served++;
    const ideal = serving ? best.halfWidth(reading) : null;
    if (ideal !== null) outcome.ratios.push(Number(reading.latest - reading.earliest) / 2 / Number(ideal));
    if (reading.earliest > world.truth || reading.latest < world.truth) {
      outcome.outside++;
      outcome.first ??= `seed ${seed}: truth − earliest ${(world.truth - reading.earliest).toString()}, latest − truth ${(reading.latest - world.truth).toString()} ns`;
    }
    if (last !== null && serving && last.epoch === reading.epoch && reading.best < last.best)
      outcome.backward++;
    last = serving ? reading : null;
  };
  world.run(20n * NS_PER_S, look, 20);
  server.up = false;
  world.run(20n * NS_PER_S, look, 10);
  server.up = true;
  world.run(20n * NS_PER_S, look, 20);
  outcome.alarms += world.events.filter((e) => e.kind === 'transition' && e.to === 'disrupted').length;
}

/**
 * What the best single sample of the epoch promises by itself: the least δ / 2 + ρ·age + e of all of them. The paths here keep
 * their shortest round trips rare on purpose, so the age is that of the sample, not of the last one.
 */
class BestSample {
  readonly #world: SimulatedWorld;
  #seen = 0;
  #samples: { readonly mono: bigint; readonly half: bigint; readonly epoch: number }[] = [];

  constructor(world: SimulatedWorld) {
    this.#world = world;
  }

  halfWidth(reading: ClockReading): bigint | null {
    const { events, mono } = this.#world;
    const e = admitted(this.#world.server().rootDispersion) + 2_000n;
    for (const event of events.slice(this.#seen)) {
      if (event.kind !== 'comparison') continue;
      this.#samples.push({ mono: event.mono, half: event.delay / 2n + e, epoch: event.epoch });
    }
    this.#seen = events.length;
    const rho = BigInt(reading.rhoPpb);
    const now = (sample: { mono: bigint; half: bigint }): bigint =>
      sample.half + ((mono - sample.mono) * rho) / NS_PER_S;
    this.#samples = this.#samples.filter(({ epoch }) => epoch === reading.epoch);
    const widths = this.#samples.map(now);
    return widths.length === 0 ? null : widths.reduce((a, b) => (a < b ? a : b));
  }
}

export const nothingYet = (): Outcome => ({
  checks: 0,
  served: 0,
  outside: 0,
  backward: 0,
  alarms: 0,
  first: null,
  ratios: [],
});

export function percentileOf(values: readonly number[], part: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length * part)] ?? Infinity;
}
