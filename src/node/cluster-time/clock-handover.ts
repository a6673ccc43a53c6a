/**
 * The leader stamps the time of every entry. One whose clock is not trusted stamps none, and the cluster's time stands still:
 * after a while it hands leadership over to a node whose clock serves. Where none does it goes on leading, so that an
 * operator's release can still be committed.
 */

import { NS_PER_S, type ClockReading, type MonoNs } from '../../time/types.js';
import { isServing } from '../../clock/core/peer-relation.js';

/** Most disruptions are over by then; also the pause between two attempts. */
const PATIENCE = 10n * NS_PER_S;

export class ClockHandover {
  /** Since when this node leads without a time, or tried last to change that. */
  #since: MonoNs | null = null;
  #attempts = 0;

  /**
   * Called at every tick.
   * @param candidates full members whose clocks serve; asked for only when one is wanted
   * @returns the one that should lead; each time another, as one may not be able to
   */
  successor(
    leads: boolean,
    { state, mono }: ClockReading,
    candidates: () => readonly string[],
  ): string | null {
    if (!leads || isServing(state)) {
      this.#since = null;
      return null;
    }
    this.#since ??= mono;
    if (mono - this.#since < PATIENCE) return null;
    this.#since = mono;
    const found = candidates();
    return found[this.#attempts++ % found.length] ?? null;
  }
}
