/** Simulates a site's frequency standard: a free-running clock whose own time is hours off. */
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { Scheduler } from '../scheduler.js';
import { S, WORLD_START_TAI } from '../units.js';

export const STANDARD = { name: 'rubidium', address: '192.0.2.9', declaredPpb: 100n } as const;

export class SimulatedStandard {
  readonly #scheduler: Scheduler;
  #walk: { readonly since: number; readonly ppb: number } | null = null;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /** While it walks, the clock that it carries promises nothing. */
  get walks(): boolean {
    return this.#walk !== null;
  }

  /** From now on it runs at this rate error, as if something steered it. */
  walk(ppb: number): void {
    this.#walk = { since: this.#scheduler.now, ppb };
  }

  now(): TaiNs {
    const { now } = this.#scheduler;
    const { since = now, ppb = 0 } = this.#walk ?? {};
    return taiNs(WORLD_START_TAI + BigInt(Math.floor(now + 7_200 * S + ((now - since) * ppb) / 1e9)));
  }
}
