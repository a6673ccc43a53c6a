/**
 * Detects that a source no longer gives usable time, so that this is reported once with its reason. Occasional refused responses are normal
 * and are only counted.
 */

import { NS_PER_S, type MonoNs } from '../../../time/types.js';
import type { RejectionTest } from '../events.js';

/** A source is reported after this long, and this many responses in a row, without a usable one. */
const LASTS_NS = 30n * NS_PER_S;
const REFUSALS = 3;
/** Timeouts have a higher threshold, because packet loss is more common than a change at the server. */
const SILENCES = 8;

export class RefusalWatch {
  #since: MonoNs | null = null;
  #silent = 0;
  #refused = 0;
  /** Reasons that were reported since the last sample. */
  readonly #told = new Set<RejectionTest>();

  /** @returns whether to report this refusal */
  refused(test: RejectionTest, mono: MonoNs): boolean {
    this.#since ??= mono;
    if (test === 'answered') this.#silent++;
    else this.#refused++;
    // Timeouts are not reported as the reason if any address of the source has answered.
    const isReason =
      test === 'answered' ? this.#refused === 0 && this.#silent >= SILENCES : this.#refused >= REFUSALS;
    if (!isReason || mono - this.#since < LASTS_NS || this.#told.has(test)) return false;
    this.#told.add(test);
    return true;
  }

  /** Notes a usable sample. @returns whether that ends a reported problem */
  accepted(): boolean {
    const ends = this.#told.size > 0;
    this.#since = null;
    this.#silent = 0;
    this.#refused = 0;
    this.#told.clear();
    return ends;
  }
}
