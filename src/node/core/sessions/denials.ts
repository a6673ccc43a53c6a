/**
 * Limits how often refused calls are recorded, because a refused caller retries several times a second and each record costs a log entry.
 * The first refusal is recorded at once, and further refusals once a minute, as a count.
 */

import { type MonoNs, MINUTE } from '#base/time/types.js';

export interface Denial {
  readonly identity: string;
  readonly reason: string;
  /** The caller's remote address, if it is known. */
  readonly address: string | undefined;
}

/** Different denials that are counted at a time. Beyond that, each one is recorded. */
const MAX_DISTINCT = 256;

export class Denials {
  readonly #mono: () => MonoNs;
  readonly #record: (denial: Denial, count: number) => void;
  readonly #period: bigint;
  /** The denials already recorded in this period, each with its latest occurrence and the number of repeats. */
  readonly #known = new Map<string, { last: Denial; count: number }>();
  #periodEnds = 0n;

  /** @param period within it, the first denial is recorded at once and the others are only counted */
  constructor(mono: () => MonoNs, record: (denial: Denial, count: number) => void, period = MINUTE) {
    this.#period = period;
    this.#mono = mono;
    this.#record = record;
  }

  add(denial: Denial): void {
    this.flush();
    const key = JSON.stringify([denial.identity, denial.reason]);
    const known = this.#known.get(key);
    if (known !== undefined) {
      known.last = denial;
      known.count += 1;
      return;
    }
    if (this.#known.size < MAX_DISTINCT) this.#known.set(key, { last: denial, count: 0 });
    this.#record(denial, 1);
  }

  /** Called periodically: once the period is over, records what was only counted. Callers that still try stay known. */
  flush(): void {
    const now = this.#mono();
    if (now < this.#periodEnds) return;
    this.#periodEnds = now + this.#period;
    for (const [key, known] of this.#known) {
      if (known.count === 0) this.#known.delete(key);
      else this.#record(known.last, known.count);
      known.count = 0;
    }
  }
}
