/** Simulates the monotonic clock, the uptime and the timers of a TSA's machine. They stand still together while the machine is paused. */

import { monoNs, type MonoNs } from '#base/time/types.js';
import type { Life } from '../simulation/scheduler.js';
import { S } from '../simulation/units.js';
import type { Period } from './oracle/facts.js';
import type { Timeline } from './timeline.js';

export class MachineClock {
  readonly #time: Timeline;
  readonly #pauses: Period[] = [];
  /** While a program makes up a pause, these clocks gain so much each second. */
  readonly #slews: (Period & { readonly rate: number })[] = [];
  /** What `#running` was at the boot. A machine has run for a day when its world begins. */
  #bootedAt = -86_400 * S;

  constructor(time: Timeline) {
    this.#time = time;
  }

  get isPaused(): boolean {
    return this.#time.now < (this.#pauses.at(-1)?.to ?? 0);
  }

  mono(): MonoNs {
    return monoNs(BigInt(Math.floor(this.#running) + S));
  }

  uptime(): bigint {
    return BigInt(Math.floor(this.#running - this.#bootedAt));
  }

  boot(): void {
    this.#bootedAt = this.#running;
  }

  /** @returns its period, which `resume` may cut short */
  pause(length: number): Period {
    const pause = { from: this.#time.now, to: this.#time.now + length };
    this.#pauses.push(pause);
    return pause;
  }

  /** @param rate what the clocks gain, as a share of the time that passes */
  slew(rate: number, length: number): void {
    this.#slews.push({ from: this.#time.now, to: this.#time.now + length, rate });
  }

  resume(): void {
    for (const pause of this.#pauses) pause.to = Math.min(pause.to, this.#time.now);
  }

  /** A timer that ran on during a pause would reveal the pause to the program. @returns a function that cancels it */
  after(life: Life, delay: number, task: () => void): () => void {
    const due = this.#running + delay;
    const arm = (wait: number): (() => void) =>
      this.#time.scheduler.inLife(life, wait, () => {
        if (this.#running + 1 < due) cancel = arm(due - this.#running);
        else task();
      });
    let cancel = arm(delay);
    return () => cancel();
  }

  get #running(): number {
    const { now } = this.#time;
    const passed = ({ from, to }: Period): number => Math.min(now, to) - from;
    const lost = this.#pauses.reduce((sum, pause) => sum + passed(pause), 0);
    const gained = this.#slews.reduce((sum, slew) => sum + slew.rate * passed(slew), 0);
    return now - lost + gained;
  }
}
