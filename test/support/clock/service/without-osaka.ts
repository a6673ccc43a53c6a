/**
 * Simulates three sites of which one, Osaka, is down, for tests in which the two remaining clocks contradict each other. A test fails if a
 * clock that audits misses the true time.
 */

import type { DisciplineStatus } from '#clock/core/discipline.js';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import type { Site } from '../distant-site.js';
import { setups } from '../overlaps/scenes.js';
import { NOVEMBER_2026, type SimulatedServer } from '../simulated-world.js';
import { withSlowRounds } from '../slow-rounds.js';
import { SurroundedSites } from '../surrounded-sites.js';
import { SITES, type SiteName } from '../three-sites.js';
import { ms } from './stories.js';

export const STEP_NS = 5n * NS_PER_S;
export const BOTH = ['tokyo', 'fukuoka'] as const;

export class WithoutOsaka extends SurroundedSites {
  /** A site that may be false for now. */
  excused: SiteName | null = null;

  constructor(options: Partial<Site> = setups.monitors) {
    super(1, NOVEMBER_2026, options);
    const warmUp = options.profile === undefined ? 70n * MINUTE : 5n * MINUTE;
    withSlowRounds({ restNs: 10n * MINUTE, roundNs: MINUTE }, () => this.step(warmUp));
    this.sites.osaka.isRunning = false;
    this.#hurryRounds();
    this.run(MINUTE);
  }

  get auditing(): readonly SiteName[] {
    return SITES.filter((name) => this.serves(name) && this.sites[name].world.reading().peers !== 'disagree');
  }

  get disputed(): readonly SiteName[] {
    return SITES.filter((name) => this.sites[name].world.discipline.memory().disputed);
  }

  status(name: SiteName): DisciplineStatus {
    return this.sites[name].world.discipline.status();
  }

  /** A negative pause is an oscillator that leaps ahead. */
  pause(name: SiteName, forMs: number): void {
    this.sites[name].migrate(ms(forMs), 0n);
    withSlowRounds({ restNs: MINUTE, roundNs: MINUTE }, () => this.step(ms(Math.abs(forMs))));
    this.#hurryRounds();
  }

  setMonitors(change: Partial<SimulatedServer>): void {
    for (const { world } of Object.values(this.sites))
      for (const name of setups.monitors.monitors) Object.assign(world.server(name), change);
  }

  release(name: SiteName): void {
    this.sites[name].world.input({ kind: 'release', what: 'latch', number: 1 });
  }

  run(ns: bigint): void {
    for (let passed = 0n; passed < ns; passed += STEP_NS) {
      withSlowRounds({ restNs: 30n * NS_PER_S, roundNs: 15n * NS_PER_S }, () => this.step(STEP_NS));
      for (const name of this.auditing.filter((each) => each !== this.excused)) {
        const { world } = this.sites[name];
        const { earliest, latest } = world.reading();
        if (world.truth < earliest || world.truth > latest) throw new Error(`${name} serves a false time`);
      }
    }
  }

  #hurryRounds(): void {
    for (const { isRunning, world } of Object.values(this.sites))
      if (isRunning) world.input({ kind: 'peerRounds', rounds: 6 });
  }
}
