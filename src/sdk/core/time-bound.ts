/**
 * Computes an interval that contains the true time from the time queries (*exchanges*) with nodes. The interval is right if the nodes' own
 * intervals are right, and if the rate error of this machine's monotonic clock is within the assumed bound.
 *
 * Invariant: the interval at a monotonic instant is the intersection of the intervals that each exchange allows there. An empty
 * intersection proves that an assumption is wrong; then only the newest exchange is kept.
 */

import { abs } from '#base/time/arithmetic.js';
import { type DurNs, type MonoNs, type TaiInterval, type TaiNs, durNs, taiNs } from '#base/time/types.js';
import type { InstantMessage } from '#platform/wire/messages.js';

/** One time query and its answer; `sent` and `arrived` are read from this machine's monotonic clock. */
export interface TimeExchange {
  readonly sent: MonoNs;
  readonly arrived: MonoNs;
  readonly received: InstantMessage;
  readonly transmitted: InstantMessage;
}

/** An interval of the time as it was at the monotonic instant `at`. */
export interface DatedInterval extends TaiInterval {
  readonly at: MonoNs;
}

/** `impossible`: the answer contradicts itself and was not used. */
export type ExchangeResult = 'first' | 'agrees' | 'contradicts' | 'impossible';

/**
 * Covers the crystal's own error, and a slew of Linux's monotonic clock by 500 ppm. chronyd keeps to that with `maxslewrate 500`, which
 * ../chrony-slew.ts checks. While another program slews faster, the interval may miss the true time, so ./tokens/assumed-slew.ts confirms
 * no token on this assumption alone.
 */
export const DEFAULT_RATE_ERROR_PPB = 600_000;
const PPB = 1_000_000_000n;
/** Exchanges from which the best estimate is chosen. */
const KEPT = 8;

interface Estimate {
  readonly at: MonoNs;
  readonly tai: TaiNs;
  readonly delay: DurNs;
}

export class TimeBound {
  readonly ratePpb: bigint;
  #bound: DatedInterval | null = null;
  #estimates: Estimate[] = [];

  /** @param ratePpb bound of the monotonic clock's rate error, parts per billion */
  constructor(ratePpb: number = DEFAULT_RATE_ERROR_PPB) {
    this.ratePpb = BigInt(ratePpb);
  }

  add(exchange: TimeExchange): ExchangeResult {
    const { sent, arrived, received, transmitted } = exchange;
    const bound = boundOf(exchange, this.ratePpb);
    if (bound === null) return 'impossible';
    const { earliest, latest } = bound;
    const delay = arrived - sent - (transmitted.best - received.best);
    const estimate: Estimate = {
      at: arrived,
      tai: taiNs(transmitted.best + (delay > 0n ? delay / 2n : 0n)),
      delay: durNs(delay),
    };
    const before = this.at(arrived);
    if (before === null) {
      this.#restart(arrived, earliest, latest, estimate);
      return 'first';
    }
    const low = before.earliest > earliest ? before.earliest : earliest;
    const high = before.latest < latest ? before.latest : latest;
    if (low > high) {
      this.#restart(arrived, earliest, latest, estimate);
      return 'contradicts';
    }
    this.#bound = { at: arrived, earliest: low, latest: high };
    this.#estimates = [...this.#estimates.slice(1 - KEPT), estimate];
    return 'agrees';
  }

  /** The interval that contains the true time at `mono`, not before the last exchange; null before the first exchange. */
  at(mono: MonoNs): TaiInterval | null {
    return this.#bound && carry(this.#bound, mono, this.ratePpb);
  }

  /** The best estimate of the time at `mono`, by the exchange with the smallest error bound (half the delay, and drift since). */
  best(mono: MonoNs): TaiNs | null {
    const bound = this.at(mono);
    if (bound === null) return null;
    const error = (e: Estimate): bigint => e.delay / 2n + driftIn(mono - e.at, this.ratePpb);
    const [first, ...rest] = this.#estimates;
    if (first === undefined) return null;
    const chosen = rest.reduce((best, e) => (error(e) <= error(best) ? e : best), first);
    const tai = chosen.tai + (mono - chosen.at);
    if (tai < bound.earliest) return bound.earliest;
    return tai > bound.latest ? bound.latest : taiNs(tai);
  }

  forget(): void {
    this.#bound = null;
    this.#estimates = [];
  }

  #restart(at: MonoNs, earliest: TaiNs, latest: TaiNs, estimate: Estimate): void {
    this.#bound = { at, earliest, latest };
    this.#estimates = [estimate];
  }
}

/** What one exchange proves; null if the answer contradicts itself. */
export function boundOf(exchange: TimeExchange, ratePpb: bigint): DatedInterval | null {
  const { sent, arrived, received, transmitted } = exchange;
  const elapsed = arrived - sent;
  // It is now later than when the node sent the answer, and at most `elapsed` later than when it received the query.
  const { earliest } = transmitted;
  const latest = taiNs(received.latest + elapsed + driftIn(elapsed, ratePpb));
  if (elapsed < 0n || earliest > latest || transmitted.best < received.best || !ordered(exchange))
    return null;
  return { at: arrived, earliest, latest };
}

/** The same interval at an earlier or later instant. */
export function carry({ at, earliest, latest }: DatedInterval, to: MonoNs, ratePpb: bigint): TaiInterval {
  const elapsed = to - at;
  const drift = driftIn(elapsed, ratePpb);
  return { earliest: taiNs(earliest + elapsed - drift), latest: taiNs(latest + elapsed + drift) };
}

/** By how much `a` is at least ahead of `b`; negative if it is behind, and 0 if they overlap. */
export function gapBetween(a: TaiInterval, b: TaiInterval): bigint {
  if (a.earliest > b.latest) return a.earliest - b.latest;
  return a.latest < b.earliest ? a.latest - b.earliest : 0n;
}

/** The smallest interval that contains both. */
export const hull = (a: TaiInterval, b: TaiInterval): TaiInterval => ({
  earliest: a.earliest < b.earliest ? a.earliest : b.earliest,
  latest: a.latest > b.latest ? a.latest : b.latest,
});

/** Rounded up, so that an interval is never narrower than proven. */
const driftIn = (elapsed: bigint, ratePpb: bigint): bigint => (abs(elapsed) * ratePpb + PPB - 1n) / PPB;

function ordered({ received, transmitted }: TimeExchange): boolean {
  return [received, transmitted].every((i) => i.earliest <= i.best && i.best <= i.latest);
}
