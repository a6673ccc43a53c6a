/**
 * Tracks the times that the TSA may have written into tokens if its virtual machine was paused and resumed with its clocks behind. A pause is
 * suspected when one node, or the TSA's own clock, is ahead of the SDK's time. Only the replies of two sites can prove the pause
 * (./unconfirmed-times.ts), and a restart loses the clock readings that the proof needs. So the suspected times are saved to disk meanwhile,
 * and are reported to the TAA as a fault if the program restarts first. ./tokens/confirmation.ts handles the same suspicion for each recorded
 * token.
 */

import type { MonoNs, TaiInterval } from '#base/time/types.js';
import type { TokenFault } from '#evidence/device-reports.js';
import { errorOfCheck, type TimeCheck } from './tokens/token-entry.js';
import { withMargin } from './unconfirmed-times.js';

export class SuspectedPause {
  readonly #ratePpb: bigint;
  /** What the TSA's clock read while the interlock was open, since a node last had no objection, and the last check of that clock. */
  #written: { readonly from: bigint; readonly until: bigint; readonly check: TimeCheck } | null = null;
  #fault: TokenFault | null = null;

  /** @param ratePpb bound of the monotonic clock's rate error */
  constructor(ratePpb: bigint) {
    this.#ratePpb = ratePpb;
  }

  /** The same object for as long as the suspicion lasts. */
  get fault(): TokenFault | null {
    return this.#fault;
  }

  /** The interlock is open, and the TSA's clock reads `own`. */
  add(own: bigint, check: TimeCheck): void {
    if (this.#fault === null) this.#written = { from: this.#written?.from ?? own, until: own, check };
  }

  /** Nodes say that it is `time` now. */
  compared(time: TaiInterval, now: MonoNs): void {
    if (this.#written === null) return;
    const { check } = this.#written;
    const { low, high } = errorOfCheck(check, { ...time, at: now }, this.#ratePpb);
    if (high < -check.limit) this.suspect();
    // Time alone widens the interval until it contradicts nothing, which must end no suspicion.
    else if (this.#fault === null || low >= -check.limit) this.take();
  }

  /** The fault claims the least error that counts, and takes no date from a clock that may be the wrong one. */
  suspect(): void {
    if (this.#written === null) return;
    const { from, until } = withMargin(this.#written);
    const { limit } = this.#written.check;
    this.#fault ??= { at: until + limit + 1n, from, until, offset: -limit };
  }

  /** Begins anew. @returns the suspicion that nothing has cleared */
  take(): TokenFault | null {
    const fault = this.#fault;
    this.#written = this.#fault = null;
    return fault;
  }
}
