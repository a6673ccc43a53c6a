/**
 * Notices that a source gives no usable time any more, so that this is told once with its reason. A single refused response is
 * only counted: there is always one now and then.
 */

import { NS_PER_S, type MonoNs } from '../../../time/types.js';
import type { RejectionTest } from '../events.js';

/** For this long, and for so many responses in a row, none was used. */
const LASTS_NS = 30n * NS_PER_S;
const REFUSALS = 3;
/** Packets get lost more easily than servers change their mind. */
const SILENCES = 8;

export class RefusalWatch {
  #since: MonoNs | null = null;
  #silent = 0;
  #refused = 0;
  /** Reasons that were told since the last sample. */
  readonly #told = new Set<RejectionTest>();

  /** @returns whether this refusal is to be told */
  refused(test: RejectionTest, mono: MonoNs): boolean {
    this.#since ??= mono;
    if (test === 'answered') this.#silent++;
    else this.#refused++;
    // Beside a server that answers, a silent address is not the reason.
    const isReason =
      test === 'answered' ? this.#refused === 0 && this.#silent >= SILENCES : this.#refused >= REFUSALS;
    if (!isReason || mono - this.#since < LASTS_NS || this.#told.has(test)) return false;
    this.#told.add(test);
    return true;
  }

  /** A sample was used. @returns whether that ends what was told */
  accepted(): boolean {
    const ends = this.#told.size > 0;
    this.#since = null;
    this.#silent = 0;
    this.#refused = 0;
    this.#told.clear();
    return ends;
  }
}
