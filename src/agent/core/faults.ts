/** Merges the periods in which the agent saw a wrong clock into a few reports, because the TAA limits the number of reports. No period is left out. */

import { max, min, abs } from '#base/time/arithmetic.js';
import { HOUR, NS_PER_S, clamp } from '#base/time/types.js';
import type { TokenFault, WrongTokens } from '#evidence/device-reports.js';

/** As many as the TAA records in an hour. */
const MAX_WAITING_FAULTS = 12;
/** A report holds 64 bits, and a token can claim the year 9999. */
const MAX_INT64 = (1n << 63n) - 1n;
/** For the digits that `genTime` leaves out, and for drift until the next comparison. */
const MARGIN = 2n * NS_PER_S;
const MAX_ADVANCE = 3n * HOUR;

/** Times that tokens can claim. TAI ns. */
type Period = Pick<TokenFault, 'from' | 'until'>;

export const toInt64 = (value: bigint): bigint => clamp(value, -MAX_INT64, MAX_INT64);

export const spanOf = (a: Period, b: Period): Period => ({
  from: min(a.from, b.from),
  until: max(a.until, b.until),
});
/** Negative if they overlap. */
const gapBetween = (a: Period, b: Period): bigint => max(a.from, b.from) - min(a.until, b.until);

/** Adds a fault to those that wait for their record. Beyond a limit it absorbs the nearest one. */
export function withFault(waiting: readonly TokenFault[], fault: TokenFault): readonly TokenFault[] {
  if (waiting.length < MAX_WAITING_FAULTS) return [...waiting, fault];
  const nearest = waiting.reduce((a, b) => (gapBetween(a, fault) < gapBetween(b, fault) ? a : b));
  return [...waiting.filter((other) => other !== nearest), { ...fault, ...spanOf(nearest, fault) }];
}

export function sumOfWrongTokens(earlier: WrongTokens | null, later: WrongTokens): WrongTokens {
  if (earlier === null) return later;
  const a = earlier.clock;
  const b = later.clock;
  return {
    at: later.at,
    ...spanOf(earlier, later),
    offset: abs(earlier.offset) > abs(later.offset) ? earlier.offset : later.offset,
    count: earlier.count + later.count,
    // What an agent of release 0.5 has stored lacks `clock`. The cluster then assumes the worst.
    ...(a &&
      b && { clock: { from: min(a.from, b.from), low: min(a.low, b.low), high: max(a.high, b.high) } }),
  };
}

/** The times that were reported about one clock whose tokens nobody checks. A lasting fault is reported ever further in advance. */
export class ReportedTimes {
  #periods: readonly Period[] = [];
  /** All that was reported without a gap since the clock was last right. */
  #run: Period | null = null;
  /** The end of its first report. Doubling only the growth since then keeps a small drift from costing a whole lease. */
  #firstUntil = 0n;

  /** @returns the report that is needed to cover this fault; null if earlier ones do */
  cover(fault: TokenFault): TokenFault | null {
    if (this.#periods.some(({ from, until }) => from <= fault.from - NS_PER_S && fault.until <= until))
      return null;
    const run = this.#run !== null && gapBetween(this.#run, fault) <= 0n ? this.#run : null;
    if (run === null) this.#firstUntil = fault.until;
    const advance = clamp(fault.until - this.#firstUntil, 0n, MAX_ADVANCE);
    const from = fault.from - MARGIN;
    const until = fault.until + MARGIN + advance;
    this.#run = spanOf(run ?? fault, { from, until });
    this.#periods = [this.#run, ...this.#periods].slice(0, MAX_WAITING_FAULTS);
    return {
      at: fault.at,
      from: clamp(from, 0n, MAX_INT64),
      until: clamp(until, 0n, MAX_INT64),
      offset: toInt64(fault.offset),
    };
  }

  /** Whether this time lies in what was reported since the clock was last right. */
  includes(time: bigint): boolean {
    return this.#run !== null && this.#run.from <= time && time <= this.#run.until;
  }

  clockAgrees(): void {
    this.#run = null;
  }
}
