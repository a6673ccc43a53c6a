/**
 * Runs clock simulations with many faults at once. *Troubles* are faults that break no assumption of the clock: lying and smearing
 * monitors, wrong leap flags, routes that change, queues, silence, forged packets and garbage, and an oscillator that follows the
 * temperature and ages. The true time must stay in [earliest, latest] through all of them. Each simulation then breaks one assumption of
 * the clock, which the clock must notice in time.
 */

import { encodeNtp, ntpFromPosixNs, refidFromText } from '#clock/core/packets/ntp-packet.js';
import { builtinLeapTable, posixNsFromTai, withLeap } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import type { ClockReading } from '#base/time/types.js';
import { Random } from './random.js';
import { NOVEMBER_2026, SimulatedWorld, admitted } from './simulated-world.js';
import type { SimulatedServer } from './simulated-world.js';

const JULY_2027 = 1_814_400_000n;
const withInsertion = withLeap(builtinLeapTable, JULY_2027, 38, 1_900_000_000n, 'a leap second to come');
/** Six hours before it: close enough for smears, too far for the second itself. */
const EVE = taiNs((JULY_2027 - 6n * 3600n + 37n) * NS_PER_S);

export const troubles = [
  'lyingMonitor',
  'smearingMonitor',
  'wrongLeapFlag',
  'route',
  'queues',
  'silence',
  'forged',
  'garbage',
] as const;
type Trouble = (typeof troubles)[number];

/** What nobody promises anything under; each has to be noticed. */
export const breaches = [
  'referenceStep',
  'machinePause',
  'rateBeyondRho',
  'lyingReference',
  'smearingReference',
] as const;
export type Breach = (typeof breaches)[number];

export interface MixedOutcome {
  worlds: number;
  checks: number;
  served: number;
  outside: number;
  backward: number;
  /** Clocks that stopped without need. */
  alarms: number;
  readonly troubles: Record<Trouble, number>;
  readonly noticed: Record<Breach, number>;
  /** The first that was not as it must be. */
  first: string | null;
}

export const nothingMixed = (): MixedOutcome => ({
  worlds: 0,
  checks: 0,
  served: 0,
  outside: 0,
  backward: 0,
  alarms: 0,
  troubles: zeros(troubles),
  noticed: zeros(breaches),
  first: null,
});

const zeros = <T extends string>(names: readonly T[]): Record<T, number> =>
  Object.fromEntries(names.map((name) => [name, 0])) as Record<T, number>;

/** Troubles, then a breach that is drawn as well. */
export function mixedWorld(seed: number, outcome: MixedOutcome): void {
  outcome.worlds++;
  const draw = new Random(seed ^ 0x317ed);
  const breach = draw.pick(breaches);
  const fails = (what: string): void => {
    outcome.first ??= `seed ${seed}: ${what}`;
  };
  const noticed =
    breach === 'lyingReference'
      ? noticesLyingReference(seed, draw)
      : breach === 'smearingReference'
        ? noticesSmearingReference(seed, draw)
        : new TroubledWorld(seed, draw, outcome, fails).notices(breach);
  if (noticed) outcome.noticed[breach]++;
  else fails(`${breach} was not noticed in time`);
}

/** All that a clock is told by in one direction or both. */
function drawPath(draw: Random): { readonly path: SimulatedServer['path']; readonly longest: bigint } {
  const there = draw.ns(100_000n, 15n * NS_PER_MS);
  const back = draw.ns(100_000n, 15n * NS_PER_MS);
  const jitter = draw.ns(0n, 2n * NS_PER_MS);
  return {
    path: (random) => ({ there: there + random.ns(0n, jitter), back: back + random.ns(0n, jitter) }),
    longest: there + back + 2n * jitter,
  };
}

class TroubledWorld {
  readonly #world: SimulatedWorld;
  readonly #draw: Random;
  readonly #outcome: MixedOutcome;
  readonly #fails: (what: string) => void;
  readonly #eve: boolean;
  readonly #monitors: readonly string[];
  /** The longest round trip of the reference's present route. */
  #longest = 9n * NS_PER_MS;
  /** Beyond what an oscillator does, parts per billion. */
  #excessPpb = 0n;
  #releases = 0;
  #last: ClockReading | null = null;

  constructor(seed: number, draw: Random, outcome: MixedOutcome, fails: (what: string) => void) {
    this.#draw = draw;
    this.#outcome = outcome;
    this.#fails = fails;
    this.#eve = draw.chance(0.5);
    this.#monitors = ['ptb', 'nist', 'npl', 'usno'].slice(0, draw.below(5));
    this.#world = new SimulatedWorld({
      seed,
      monitors: this.#monitors,
      table: withInsertion,
      start: this.#eve ? EVE : NOVEMBER_2026,
      profile: { coldForNs: draw.pick([10n, 3600n]) * NS_PER_S, budgetPerHour: 1_000_000 },
      limits: { syncNs: 40n * NS_PER_MS, holdNs: 100n * NS_PER_MS },
    });
    // Three that agree may confirm an anomaly: two cannot.
    for (const name of this.#monitors.slice(0, 2)) this.#world.server(name).authenticated = true;
    const server = this.#world.server();
    server.rootDispersion = draw.pick([1, 10]);
    server.error = draw.ns(-admitted(server.rootDispersion), admitted(server.rootDispersion));
    this.#oscillate();
  }

  /** Within ±45 ppm all the time, and within ±6 ppm of wherever it is found: temperature in waves, ageing in one direction. */
  #oscillate(): void {
    const base = this.#draw.ns(-38_000n, 38_000n);
    const wave = this.#draw.ns(0n, 5_000n);
    const period = 20 + 200 * this.#draw.unit();
    const ageing = this.#draw.ns(-10n, 10n);
    const begun = this.#world.mono;
    const follow = (): void => {
      const seconds = Number(this.#world.mono - begun) / 1e9;
      const temperature = Math.round(Number(wave) * Math.sin((2 * Math.PI * seconds) / period));
      const aged = BigInt(Math.round(Number(ageing) * seconds));
      this.#world.ratePpb = base + BigInt(temperature) + aged + this.#excessPpb;
    };
    this.#world.adversary = follow;
    follow();
  }

  notices(breach: 'referenceStep' | 'machinePause' | 'rateBeyondRho'): boolean {
    for (let second = 0; second < 30; second++) {
      if (second > 4 && this.#draw.chance(0.5)) this.#trouble(this.#draw.pick(troubles));
      this.#run(NS_PER_S);
    }
    this.#outcome.alarms += this.#stops().length;
    this.#calm();
    if (!this.#synchronises()) return false;
    this.#run(3n * NS_PER_S);
    if (this.#world.reading().state !== 'synchronised' && !this.#synchronises()) return false;
    if (!this.#breaks(breach)) return false;
    // An oscillator that was so far off has left its clock a rate that nobody can vouch for.
    if (breach === 'rateBeyondRho') return true;
    const back = this.#synchronises();
    this.#run(3n * NS_PER_S);
    return back;
  }

  /** @returns whether the clock stopped as soon as its bound allows */
  #breaks(breach: 'referenceStep' | 'machinePause' | 'rateBeyondRho'): boolean {
    const world = this.#world;
    const { earliest, latest, epoch } = world.reading();
    const seen = this.#looks();
    const stopped = (): boolean => world.reading().epoch > epoch;
    this.#last = null;
    if (breach === 'rateBeyondRho') {
      const excess = this.#draw.ns(2_000_000n, 20_000_000n);
      this.#excessPpb = this.#draw.chance(0.5) ? excess : -excess;
      // Three samples after what it is off by exceeds what the bound, and a sample of this route, leave open.
      const open = latest - earliest + this.#longest;
      const within = (open * NS_PER_S) / excess + 3n * (world.profile.pollNs * 2n + this.#longest);
      return world.runUntil(stopped, within);
    }
    // More than the bound and one sample's width, or it could be true.
    const by = latest - earliest + this.#longest + this.#draw.ns(20n * NS_PER_MS, 2n * NS_PER_S);
    const server = world.server();
    const right = server.error;
    if (breach === 'machinePause') world.pause(by);
    else server.error += this.#draw.chance(0.5) ? by : -by;
    const noticed = world.runUntil(stopped, 10n * NS_PER_S) && this.#looks() - seen <= 1;
    server.error = right;
    return noticed;
  }

  /** Answers of the reference that were looked at as samples. */
  #looks(): number {
    return this.#world.events.filter(
      (event) =>
        (event.kind === 'comparison' && event.role === 'reference') ||
        (event.kind === 'sampleRejected' && event.source === 'nict' && event.test === 'innovation'),
    ).length;
  }

  #stops() {
    return this.#world.events.filter(
      (event) => event.kind === 'transition' && (event.to === 'disrupted' || event.to === 'quarantined'),
    );
  }

  #synchronises(): boolean {
    const isSynchronised = (): boolean => this.#world.reading().state === 'synchronised';
    if (this.#world.runUntil(isSynchronised, 15n * NS_PER_S)) return true;
    // Three stops within an hour wait for an operator.
    this.#world.input({ kind: 'release', what: 'latch', number: ++this.#releases });
    return this.#world.runUntil(isSynchronised, 15n * NS_PER_S);
  }

  #calm(): void {
    for (const server of this.#world.servers.values()) {
      server.up = true;
      server.leap = 0;
    }
    for (const name of this.#monitors) this.#world.server(name).error = 0n;
  }

  #trouble(kind: Trouble): void {
    const draw = this.#draw;
    const world = this.#world;
    const reference = world.server();
    const monitor = this.#monitors.length === 0 ? null : world.server(draw.pick(this.#monitors));
    this.#outcome.troubles[kind]++;
    switch (kind) {
      case 'lyingMonitor':
        if (monitor !== null) monitor.error = draw.ns(-5n * NS_PER_S, 5n * NS_PER_S);
        break;
      case 'smearingMonitor':
        if (monitor !== null && this.#eve) monitor.error = -draw.ns(200n * NS_PER_MS, 400n * NS_PER_MS);
        break;
      case 'wrongLeapFlag':
        (monitor !== null && draw.chance(0.5) ? monitor : reference).leap = draw.below(4);
        break;
      case 'route': {
        const { path, longest } = drawPath(draw);
        reference.path = path;
        this.#longest = longest;
        break;
      }
      case 'queues': {
        const { path } = reference;
        reference.path = (random) => {
          const { there, back } = path(random);
          const queue = (): bigint => (random.chance(0.2) ? random.ns(0n, 60n * NS_PER_MS) : 0n);
          return { there: there + queue(), back: back + queue() };
        };
        this.#longest += 120n * NS_PER_MS;
        break;
      }
      case 'silence':
        reference.up = !reference.up;
        break;
      case 'forged':
        for (let i = draw.below(20); i >= 0; i--) this.#receive(this.#forgery());
        break;
      case 'garbage':
        for (let i = draw.below(20); i >= 0; i--) this.#receive(draw.bytes(draw.below(120)));
        break;
    }
  }

  /** A well-made answer with a false time, of somebody who does not know what was asked. */
  #forgery(): Uint8Array {
    const { truth, labels } = this.#world;
    const says = taiNs(truth + this.#draw.ns(-NS_PER_S, NS_PER_S));
    const stamp = ntpFromPosixNs(posixNsFromTai(says, labels));
    return encodeNtp({
      leap: 0,
      version: 4,
      mode: this.#draw.pick([4, 4, 4, 2, 5]),
      stratum: 1,
      poll: 0,
      precision: -29,
      rootDelay: 0,
      rootDispersion: 1,
      refid: refidFromText('NICT'),
      reference: stamp,
      origin: this.#draw.ns(1n, 2n ** 52n),
      receive: stamp,
      transmit: stamp,
    });
  }

  #receive(bytes: Uint8Array): void {
    const m4 = this.#world.mono;
    const nonce = this.#draw.ns(1n, 2n ** 52n);
    const exchange = { m1: m4, m4, nonce, bytes, authentication: 'none' } as const;
    this.#world.input({ kind: 'answer', source: 'nict', address: '192.0.2.1', exchange });
  }

  #run(ns: bigint): void {
    this.#world.run(ns, (reading) => this.#look(reading), 40);
  }

  #look(reading: ClockReading): void {
    const { truth } = this.#world;
    const serving = reading.state === 'synchronised' || reading.state === 'holdover';
    this.#outcome.checks++;
    if (serving) this.#outcome.served++;
    if (reading.earliest > truth || reading.latest < truth) {
      this.#outcome.outside++;
      this.#fails(
        `truth − earliest ${truth - reading.earliest}, latest − truth ${reading.latest - truth} ns`,
      );
    }
    const last = this.#last;
    if (last !== null && serving && last.epoch === reading.epoch && reading.best < last.best) {
      this.#outcome.backward++;
      this.#fails('the served time went back');
    }
    this.#last = serving ? reading : null;
  }
}

/** Wrong from the first sample on, so that nothing at the node contradicts it: three authenticated monitors do. */
function noticesLyingReference(seed: number, draw: Random): boolean {
  const monitors = ['ptb', 'nist', 'npl'];
  const world = new SimulatedWorld({ seed, monitors });
  for (const name of monitors) {
    const server = world.server(name);
    server.authenticated = true;
    server.path = drawPath(draw).path;
  }
  const error = draw.ns(80n * NS_PER_MS, 5n * NS_PER_S);
  world.server().error = draw.chance(0.5) ? error : -error;
  // Three rounds of three monitors, the slowest of which takes part once its first question is answered.
  return world.runUntil(() => world.reading().state === 'quarantined', 8n * world.profile.pollNs);
}

/** Each sample agrees with the one before within ρ; only the rate, which no oscillator changes so, gives it away. */
function noticesSmearingReference(seed: number, draw: Random): boolean {
  const world = new SimulatedWorld({
    seed,
    table: withInsertion,
    start: taiNs((JULY_2027 - 26n * 3600n + 37n) * NS_PER_S),
    profile: {
      pollNs: 20n * NS_PER_S,
      startPollNs: NS_PER_S,
      staleAfterNs: 120n * NS_PER_S,
      coldForNs: 600n * NS_PER_S,
    },
  });
  world.ratePpb = draw.ns(-30_000n, 30_000n);
  world.run(7_200n * NS_PER_S);
  if (world.reading().state !== 'synchronised') return false;
  const begin = world.truth;
  const hour = begin + 3_600n * NS_PER_S;
  while (world.reading().state !== 'quarantined' && world.truth < hour) {
    world.server().error = -(world.truth - begin) / 86_400n;
    world.run(20n * NS_PER_S);
  }
  return world.reading().state === 'quarantined';
}
