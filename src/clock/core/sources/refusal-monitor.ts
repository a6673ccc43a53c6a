/**
 * Detects that a source no longer gives usable time, so that this is reported once with its reason. Occasional refused responses are normal
 * and are only counted.
 */

import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { RejectionTest } from '../events.js';

/** A source is reported after this long, and this many responses in a row, without a usable one. */
const MIN_DURATION_NS = 30n * NS_PER_S;
const MIN_REFUSALS = 3;
/** Timeouts have a higher threshold, because packet loss is more common than a change at the server. */
const MIN_TIMEOUTS = 8;

export class RefusalMonitor {
  #since: MonoNs | null = null;
  #silent = 0;
  #refused = 0;
  /** Reasons that were reported since the last sample. */
  readonly #reported = new Set<RejectionTest>();

  /** @returns whether to report this refusal */
  refused(test: RejectionTest, mono: MonoNs): boolean {
    this.#since ??= mono;
    if (test === 'answered') this.#silent++;
    else this.#refused++;
    // Timeouts are not reported as the reason if any address of the source has answered.
    const isReason =
      test === 'answered'
        ? this.#refused === 0 && this.#silent >= MIN_TIMEOUTS
        : this.#refused >= MIN_REFUSALS;
    if (!isReason || mono - this.#since < MIN_DURATION_NS || this.#reported.has(test)) return false;
    this.#reported.add(test);
    return true;
  }

  /** Notes a usable sample. @returns whether that ends a reported problem */
  accepted(): boolean {
    const ends = this.#reported.size > 0;
    this.#since = null;
    this.#silent = 0;
    this.#refused = 0;
    this.#reported.clear();
    return ends;
  }
}
