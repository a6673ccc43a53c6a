/**
 * The software clock of a TSA: the time that the nodes distribute, extrapolated with the monotonic clock between two time queries
 * (*exchanges*). Invariants: while time is served, it never goes back; and the served interval contains the true time whenever the intervals
 * of the exchanges do.
 *
 * Corrections are slewed: the served time runs within 5 % of true speed. Only a correction forward by more than 128 ms, or by
 * half of the policy's limit, is a step. During a correction the served time may lie outside of the proven interval, which is then
 * widened to include it.
 *
 * There is one exception. If exchanges contradict each other, or were forgotten after a clock jump, and the served time is more than 128 ms
 * ahead, the clock is set anew: slewing back the error of a node that was 10 s ahead would take minutes. Until new exchanges arrive, the
 * clock is `unsynchronised`, and the interlock stays closed until another audit is passed, so that no token is issued between the two times.
 * The same happens if the served time is proven to be ahead by more than half of the policy's limit.
 */

import { builtinLeapTable, nextLeap, taiMinusUtcAt, type LeapTable } from '#base/time/leap-table.js';
import {
  type DurNs,
  type LeapState,
  type MonoNs,
  type TaiInterval,
  type TaiNs,
  NS_PER_MS,
  NS_PER_S,
  clamp,
  clockReason,
  durNs,
  taiNs,
} from '#base/time/types.js';
import { nextPossibleLeap } from '#base/time/utc-label.js';
import type { TimeMessage } from '#platform/wire/messages.js';
import { TimeBound, carry, type DatedInterval, type ExchangeResult } from './time-bound.js';

/** Distributed time. Instants are nanoseconds since 1970-01-01T00:00:00 TAI. */
export type ServedTime =
  | {
      /** `holdover`: no node has answered for 15 s, and the interval grows by the assumed rate error. */
      readonly state: 'synchronised' | 'holdover';
      /** The true time lies in [earliest, latest]. */
      readonly earliest: TaiNs;
      /** The best estimate, to be used as the time. It never goes back, unless the state was `unsynchronised` in between. */
      readonly best: TaiNs;
      readonly latest: TaiNs;
      /** TAI − UTC at `best`. Unit: s. */
      readonly taiMinusUtc: number;
      /** `doubtful`: `taiMinusUtc` may be wrong by a leap second, so that nothing that contains UTC may be issued. */
      readonly leap: LeapState;
    }
  | {
      readonly state: 'unsynchronised';
      /** Human-readable reason why there is no time. */
      readonly reason: string;
    };

/** The served time is slewed by at most 1/20 of the elapsed time. */
const SLEW_DIVISOR = 20n;
/** A larger correction is not slewed: forward it is a step, backward the clock is set anew. */
const LARGEST_SLEW: DurNs = durNs(128n * NS_PER_MS);
const MAX_MARGIN = 500n * NS_PER_MS;
export const HOLDOVER_AFTER: DurNs = durNs(15n * NS_PER_S);
/** No time is served before this many exchanges, because the first may have been exceptionally slow. */
export const EXCHANGES_NEEDED = 3;
/**
 * After so many round trips in a row that leave the interval wide, the path itself is slow. An audit over it is as wide, so it cannot fail
 * by mistake, and its verdict tells people what is wrong.
 */
const MAX_WIDE_ROUND_TRIPS = 8;

interface LeapKnowledge {
  readonly leap: LeapState;
  readonly taiMinusUtc: number;
  /** The built-in table has the same TAI − UTC as the node, and can therefore be used across a leap second. */
  readonly tableAgrees: boolean;
  /** The instant from which a leap second that the built-in table does not list may have occurred; null if none is announced. */
  readonly doubtfulFrom: TaiNs | null;
}

export class DisciplinedClock {
  readonly #bound: TimeBound;
  readonly #table: LeapTable;
  #exchanges = 0;
  #lastExchange: MonoNs | null = null;
  #leap: LeapKnowledge = { leap: 'infoStale', taiMinusUtc: 0, tableAgrees: false, doubtfulFrom: null };
  /** The correction in progress: served time − best estimate, as of `since`. */
  #residual: { readonly since: MonoNs; readonly amount: bigint } | null = null;
  #lastServed: TaiNs | null = null;
  /** Half of the policy's limit; null until that is known. */
  #tolerance: bigint | null = null;
  /** Whether the time has been settled since the clock was last set. Until then none is served. */
  #isAcquired = false;
  /** The round trips since the interval was last narrow, and when the newest one ended. */
  #wide: { readonly count: number; readonly endedAt: MonoNs } | null = null;
  /** Why the exchanges are not believed; null if they are. */
  #withheld: string | null = null;

  constructor(ratePpb?: number, table: LeapTable = builtinLeapTable) {
    this.#bound = new TimeBound(ratePpb);
    this.#table = table;
  }

  get ratePpb(): bigint {
    return this.#bound.ratePpb;
  }

  /** Half of the policy's limit, for comparisons between sites. It is capped, because the node under comparison names the limit. */
  get margin(): bigint {
    return clamp(this.#tolerance ?? MAX_MARGIN, 0n, MAX_MARGIN);
  }

  get isWithheld(): boolean {
    return this.#withheld !== null;
  }

  /** Serves and proves no time while there is a reason, but goes on taking exchanges (./site-comparison.ts). */
  withhold(reason: string | null): void {
    this.#withheld = reason;
  }

  /** @param limit how far the policy lets the TSA's clock be from UTC(NICT) */
  setLimit(limit: DurNs): void {
    this.#tolerance = limit / 2n;
  }

  /** Whether the time is known well enough for an audit, or as well as the path to the node allows. */
  isSettled(mono: MonoNs): boolean {
    if (this.#exchanges < EXCHANGES_NEEDED) return false;
    return this.#isNarrow(mono) || (this.#wide?.count ?? 0) >= MAX_WIDE_ROUND_TRIPS;
  }

  /** Adds the answer to a time query. It is ignored if the node's clock is in a state in which it serves no time. */
  add(sent: MonoNs, arrived: MonoNs, message: TimeMessage): ExchangeResult | 'notServing' {
    if (clockReason(message.clockState) !== null) return 'notServing';
    const before = this.#lastServed === null ? null : this.#served(arrived);
    const result = this.#bound.add({
      sent,
      arrived,
      received: message.received,
      transmitted: message.transmitted,
    });
    if (result === 'impossible') return result;
    this.#exchanges = result === 'contradicts' ? 1 : this.#exchanges + 1;
    this.#lastExchange = arrived;
    this.#leap = leapKnowledge(message, this.#table);
    const target = this.#bound.best(arrived);
    if (target === null) return result;
    const served = before ?? this.#lastServed;
    if (this.#exchanges === 1) this.#isAcquired = false;
    if (served !== null && this.#isTooFarAhead(served, target, arrived)) this.#startAnew();
    else if (before !== null) this.#correct(arrived, before - target);
    this.#countRoundTrip(sent, arrived);
    this.#isAcquired ||= this.isSettled(arrived);
    return result;
  }

  /** The interval that the exchanges prove, not widened to include the served time; null before the first exchange. */
  proven(mono: MonoNs): TaiInterval | null {
    return this.isWithheld ? null : this.#bound.at(mono);
  }

  /** What the exchanges say, believed or not. It is cut to the best estimate ± `margin`, so that a wide interval hides no false one. */
  claim(mono: MonoNs): TaiInterval | null {
    const bound = this.#bound.at(mono);
    const best = this.#bound.best(mono);
    if (bound === null || best === null || !this.#isAcquired) return bound;
    return {
      earliest: clamp(taiNs(best - this.margin), bound.earliest, best),
      latest: clamp(taiNs(best + this.margin), best, bound.latest),
    };
  }

  carry(interval: DatedInterval, to: MonoNs): TaiInterval {
    return carry(interval, to, this.ratePpb);
  }

  now(mono: MonoNs): ServedTime {
    const bound = this.#bound.at(mono);
    const best = this.#served(mono);
    if (bound === null || best === null || this.#lastExchange === null) {
      return { state: 'unsynchronised', reason: 'no node has told the time yet' };
    }
    if (this.#withheld !== null) return { state: 'unsynchronised', reason: this.#withheld };
    if (this.#exchanges < EXCHANGES_NEEDED) {
      return { state: 'unsynchronised', reason: 'too few exchanges since start or since nodes disagreed' };
    }
    if (!this.#isAcquired) {
      return { state: 'unsynchronised', reason: 'the answers of the node took too long to give the time' };
    }
    this.#lastServed = best;
    const { leap, taiMinusUtc, tableAgrees, doubtfulFrom } = this.#leap;
    return {
      state: mono - this.#lastExchange > HOLDOVER_AFTER ? 'holdover' : 'synchronised',
      earliest: best < bound.earliest ? best : bound.earliest,
      best,
      latest: best > bound.latest ? best : bound.latest,
      taiMinusUtc: tableAgrees ? taiMinusUtcAt(best, this.#table) : taiMinusUtc,
      leap: doubtfulFrom !== null && best >= doubtfulFrom ? 'doubtful' : leap,
    };
  }

  /** Discards all exchanges: this machine was suspended, its clocks jumped, or the node was outvoted. */
  forget(): void {
    this.#bound.forget();
    this.#exchanges = 0;
    this.#residual = null;
  }

  #served(mono: MonoNs): TaiNs | null {
    const best = this.#bound.best(mono);
    if (best === null) return null;
    const served = taiNs(best + this.#remaining(mono));
    return this.#lastServed !== null && served < this.#lastServed ? this.#lastServed : served;
  }

  #isNarrow(mono: MonoNs): boolean {
    const bound = this.#bound.at(mono);
    const served = this.#served(mono);
    const tolerance = this.#tolerance;
    if (bound === null || served === null) return false;
    return tolerance === null || (served - bound.earliest < tolerance && bound.latest - served < tolerance);
  }

  /** Queries that were held up together count once. */
  #countRoundTrip(sent: MonoNs, arrived: MonoNs): void {
    if (this.#exchanges === 1 || this.#isNarrow(arrived)) this.#wide = null;
    else if (this.#wide === null || sent >= this.#wide.endedAt)
      this.#wide = { count: (this.#wide?.count ?? 0) + 1, endedAt: arrived };
  }

  #isTooFarAhead(served: TaiNs, target: TaiNs, mono: MonoNs): boolean {
    if (!this.#isAcquired && served - target > LARGEST_SLEW) return true;
    const bound = this.#bound.at(mono);
    return bound !== null && this.#tolerance !== null && served - bound.latest > this.#tolerance;
  }

  /** No time is served until further exchanges have come, so the interlock closes before the time goes back. */
  #startAnew(): void {
    this.#exchanges = 1;
    this.#isAcquired = false;
    this.#residual = null;
    this.#lastServed = null;
  }

  #correct(at: MonoNs, amount: bigint): void {
    const isStep = -amount > LARGEST_SLEW || -amount > (this.#tolerance ?? LARGEST_SLEW);
    this.#residual = isStep ? null : { since: at, amount };
  }

  #remaining(mono: MonoNs): bigint {
    if (this.#residual === null) return 0n;
    const { since, amount } = this.#residual;
    const done = (mono - since) / SLEW_DIVISOR;
    if (amount >= 0n) return amount > done ? amount - done : 0n;
    return amount + done < 0n ? amount + done : 0n;
  }
}

/**
 * Nodes announce a leap second without saying at the end of which month it comes. The built-in table knows, if it lists one.
 * Otherwise TAI − UTC is in doubt at the end of each month, until a node has answered after it.
 */
function leapKnowledge({ leap, transmitted }: TimeMessage, table: LeapTable): LeapKnowledge {
  const { best, taiMinusUtc } = transmitted;
  const tableAgrees = taiMinusUtcAt(best, table) === taiMinusUtc;
  // An answer from within a second of midnight may be from before or after the leap second.
  const before = taiNs(best - NS_PER_S);
  const expected = leap === 'announced' || leap === 'inProgress';
  const listed = tableAgrees && nextLeap(table, before) !== null;
  // One second earlier, because a leap second may also be negative.
  const doubtfulFrom = taiNs(nextPossibleLeap(before, taiMinusUtc) - NS_PER_S);
  return { leap, taiMinusUtc, tableAgrees, doubtfulFrom: expected && !listed ? doubtfulFrom : null };
}
