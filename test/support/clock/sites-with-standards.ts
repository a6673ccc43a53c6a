/**
 * Simulates three sites (./three-sites.ts), each with its own frequency standard. Every minute an oracle that knows the true time checks
 * each clock's reading.
 */

import { builtinLeapTable, posixNsFromTai, type LeapTable } from '#base/time/leap-table.js';
import { HOUR, MINUTE, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { Random } from './random.js';
import { NOVEMBER_2026, type WorldOptions } from './simulated-world.js';
import { withSlowRounds } from './slow-rounds.js';
import { SimulatedSite, ThreeSites, type Boot } from './three-sites.js';

const SLOW_ROUNDS = { restNs: 10n * MINUTE, roundNs: 30n * NS_PER_S };

/** A free-running clock whose rate is within the declared 100 ppb, and whose time is hours off. */
export class SimulatedStandard {
  /** It steps back at an inserted leap second of this table, as a server that shows UTC does. Null: it counts on. */
  follows: LeapTable | null = null;
  #since: TaiNs;
  #offset: bigint;
  #ratePpb: bigint;

  constructor(since: TaiNs, offset: bigint, ratePpb: bigint) {
    this.#since = since;
    this.#offset = offset;
    this.#ratePpb = ratePpb;
  }

  #errorAt(tai: TaiNs): bigint {
    return this.#offset + ((tai - this.#since) * this.#ratePpb) / NS_PER_S;
  }

  readonly count = (tai: TaiNs): bigint =>
    posixNsFromTai(taiNs(tai + this.#errorAt(tai)), this.follows ?? builtinLeapTable);

  step(ns: bigint): void {
    this.#offset += ns;
  }

  setRate(now: TaiNs, ppb: bigint): void {
    this.#offset = this.#errorAt(now);
    this.#since = now;
    this.#ratePpb = ppb;
  }
}

export class Site extends SimulatedSite {
  /** Minutes at which the clock served no time, served an interval without the true time, and was not confirmed by its peers. */
  minutes = { stopped: 0, wrong: 0, unconfirmed: 0 };
  wentBack = false;
  readonly standard: SimulatedStandard;
  #lastServed = 0n;

  constructor(random: Random, start: TaiNs, boot: Boot) {
    const standard = new SimulatedStandard(start, random.ns(-5n * HOUR, 5n * HOUR), random.ns(-30n, 30n));
    super(start, random.ns(-20_000n, 20_000n), (more) => {
      const world = boot(more);
      Object.assign(world.server('standard'), { count: standard.count, loss: 0.001 });
      return world;
    });
    this.standard = standard;
  }

  /** The anomalies that concern the standard. */
  get findings(): readonly string[] {
    return this.events.flatMap((event) =>
      event.kind === 'anomaly' && /^standardD/.test(event.code) ? [event.code] : [],
    );
  }

  /** How long the clock says that it would go on serving. */
  get promised(): bigint {
    return (this.world.discipline.status().servesUntilMono ?? this.world.mono) - this.world.mono;
  }

  /** chronyd slews now and then, and the temperature changes. */
  wander(): void {
    this.driftBy(this.world.random.ns(-2_000n, 2_000n));
  }

  check(): void {
    const { state, earliest, best, latest, peers } = this.world.reading();
    if (!this.isRunning || (state !== 'synchronised' && state !== 'holdover')) {
      this.minutes.stopped++;
      return;
    }
    if (this.world.truth < earliest || this.world.truth > latest) this.minutes.wrong++;
    if (peers !== 'agree') this.minutes.unconfirmed++;
    this.wentBack ||= best < this.#lastServed;
    this.#lastServed = best;
  }
}

export class SitesWithStandards extends ThreeSites<Site> {
  #minute = 0;

  constructor(seed: number, { start = NOVEMBER_2026, ...options }: Partial<WorldOptions> = {}) {
    const random = new Random(seed);
    const withStandard = { standardSlowdown: 6n, ...options, standardPpb: 100n };
    super(random, start, withStandard, (_name, boot) => new Site(random, start, boot));
  }

  /** Runs while NICT answers, and forgets the minutes of the start. */
  observe(ns: bigint): this {
    this.run(ns);
    for (const site of this.all) site.minutes = { ...site.minutes, stopped: 0, unconfirmed: 0 };
    return this;
  }

  setNict(change: { readonly up: boolean; readonly error?: bigint }): void {
    for (const { world } of this.all) Object.assign(world.server(), change);
  }

  /** Stops these nodes for a minute. `meanwhile` happens while nothing observes their standards. */
  restart(sites: readonly Site[], how: 'restart' | 'reboot', meanwhile = (): void => undefined): void {
    for (const site of sites) site.isRunning = false;
    meanwhile();
    this.run(MINUTE);
    for (const site of sites) site.restart(this.now, how);
  }

  /** @param pace of the peer rounds; a faster one takes effect after the next round */
  run(ns: bigint, pace = SLOW_ROUNDS): void {
    withSlowRounds(pace, () => {
      for (let passed = 0n; passed < ns; passed += MINUTE) this.#runMinute();
    });
  }

  #runMinute(): void {
    this.advance(MINUTE);
    for (const site of this.all) site.check();
    if (++this.#minute % 60 === 0) for (const site of this.all) if (site.isRunning) site.wander();
  }
}
