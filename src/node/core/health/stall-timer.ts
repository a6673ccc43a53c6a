/** A timer that detects stuck work in a node: some work has waited for 20 s, and no work has advanced. All checks for stalls use this rule. */

import { type MonoNs, NS_PER_S } from '#base/time/types.js';

/** Well above the few seconds that an election, a membership change or a restart takes. */
export const STALL_SECONDS = 20;
const STALL_TIMEOUT = BigInt(STALL_SECONDS) * NS_PER_S;
/** Work that times out is soon tried again. Such a gap is no progress, so it does not restart the timer. */
const RETRY_GAP = 10n * NS_PER_S;
/** A longer time between two samples is a pause of this process, whose completions may not have been read yet. */
const MAX_STEP = 3n * NS_PER_S;

export interface Progress {
  readonly isWaiting: boolean;
  /** Changes whenever some of the work is done. */
  readonly position: number;
}

export class StallTimer {
  #position = 0;
  /** Null while nothing has waited since the last progress. */
  #waitingAt: MonoNs | null = null;
  #sampledAt: MonoNs | null = null;
  #elapsed = 0n;
  #isStalled = false;

  /** To be called about once a second, or more often. @returns whether the work is stalled */
  sample({ isWaiting, position }: Progress, now: MonoNs): boolean {
    const step = now - (this.#sampledAt ?? now);
    const waitingAt = this.#waitingAt;
    if (waitingAt === null || position !== this.#position || (!isWaiting && now - waitingAt > RETRY_GAP)) {
      this.#waitingAt = null;
      this.#elapsed = 0n;
      this.#isStalled = false;
    } else this.#elapsed += step < MAX_STEP ? step : MAX_STEP;
    this.#position = position;
    this.#sampledAt = now;
    if (isWaiting) {
      this.#waitingAt = now;
      this.#isStalled = this.#elapsed >= STALL_TIMEOUT;
    }
    return this.#isStalled;
  }
}
