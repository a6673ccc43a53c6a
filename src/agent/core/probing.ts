/**
 * When the gate asks its TSA for tokens of its own, and what they prove. Audits see only the host's clock, and a single token with whole
 * seconds can hide an error of almost a second. A round of probes is timed around the tick of the TSA's second, which reveals it.
 *
 * Invariant: only a probe closes the gate, because a client's token may come from a cache. The gate then stays closed until one round has
 * bounded the offset inside the limit on both sides.
 */

import { builtinLeapTable, nextLeap } from '../../time/leap-table.js';
import { HOUR, NS_PER_S, clamp, taiNs } from '../../time/types.js';
import type { TokenFault } from '../../verify/device-reports.js';
import type { Open } from './status.js';
import { contradiction, offsetBounds, type OffsetBounds, type TokenTime } from './tokens.js';

/** Each probe halves the interval, so these narrow a second to a few milliseconds. */
const MAX_PROBES = 10;
/** The shortest pause between two rounds, so that clients cannot make the gate flood its TSA. */
const PAUSE_WHEN_SUSPECTED = NS_PER_S;
const PAUSE_WHEN_CLOSED = 5n * NS_PER_S;
const QUICK_RETRIES = 3;
/** So close to a leap second, a right clock may repeat a second. */
const LEAP_MARGIN = 5n * NS_PER_S;
/** As many as the TAA records in an hour. */
const MAX_WAITING_FAULTS = 12;
/** A report holds 64 bits, and a token can claim the year 9999. */
const MAX_OFFSET = 1n << 62n;

/** In nanoseconds. */
export interface ProbingSettings {
  /** The pause between two rounds. */
  readonly every: bigint;
  /** The longest that the gate waits for the TSA. */
  readonly timeout: bigint;
}

/** What must outlast a restart. */
export interface ProbingState {
  readonly isClosed: boolean;
  /** When the last good round began or, before the first, when the agent first opened. TAI ns. */
  readonly trustedAt: bigint | null;
}

/** `undecided`: the offset is too near the limit, or the TSA answers too slowly. `failed`: it gave no token for the probe. */
export type RoundResult = 'good' | 'wrong' | 'undecided' | 'failed';

interface Round extends OffsetBounds {
  readonly beganAt: bigint;
  readonly probes: number;
  readonly nextAt: bigint;
}

export class TsaProbing {
  readonly #settings: ProbingSettings;
  #state: ProbingState;
  #round: Round | null = null;
  #last: { readonly result: RoundResult; readonly endedAt: bigint } | null = null;
  #isSuspected = false;
  /** Rounds in a row that got no token. */
  #failures = 0;

  constructor(settings: ProbingSettings, stored: ProbingState = { isClosed: false, trustedAt: null }) {
    this.#settings = settings;
    this.#state = stored;
  }

  get state(): ProbingState {
    return this.#state;
  }

  get isClosed(): boolean {
    return this.#state.isClosed;
  }

  /** Null before the first round has ended. */
  get lastResult(): RoundResult | null {
    return this.#last?.result ?? null;
  }

  /** Brings the next round forward, because something was wrong with a client's token. */
  suspect(): void {
    this.#isSuspected = true;
  }

  /** @returns nanoseconds; 0 if a probe is due */
  waitBeforeProbe(now: Open): bigint {
    const { best, earliest } = now.time;
    const { every } = this.#settings;
    if (this.#state.trustedAt === null) this.#state = { ...this.#state, trustedAt: earliest };
    if (isNearLeapSecond(now)) return NS_PER_S;
    // A TSA that the agent has just started needs a moment; one that refuses every probe is not pressed.
    const isUrgent = this.isClosed || (this.#failures > 0 && this.#failures <= QUICK_RETRIES);
    const pause = this.#isSuspected ? PAUSE_WHEN_SUSPECTED : isUrgent ? PAUSE_WHEN_CLOSED : every;
    const dueAt =
      this.#round?.nextAt ?? (this.#last === null ? best : this.#last.endedAt + clamp(pause, 0n, every));
    // A longer wait means that distributed time was set back.
    return dueAt > best && dueAt - best <= every + NS_PER_S ? dueAt - best : 0n;
  }

  /**
   * @param token it must repeat the nonce of the probe
   * @returns what to report to the TAA, if this probe closes the gate
   */
  answered(token: TokenTime, before: Open, after: Open): TokenFault | null {
    if (isNearLeapSecond(before) || isNearLeapSecond(after)) return null;
    if (this.#round === null) this.#isSuspected = false;
    const offset = contradiction(token, before, after);
    if (offset !== null) return this.#close(offset, before, after);
    const round = this.#extendRound(offsetBounds(token, before, after), before, after);
    if (round.low + after.limit > 0n && round.high <= after.limit) {
      this.#state = { isClosed: false, trustedAt: round.beganAt };
      this.#endRound('good', after);
    } else if (round.probes >= MAX_PROBES) this.#endRound('undecided', after);
    else this.#round = round;
    return null;
  }

  /** The probe got no token, or one that answers another request. */
  failed(now: Open): void {
    this.#isSuspected = false;
    this.#endRound('failed', now);
  }

  #extendRound(bounds: OffsetBounds, before: Open, after: Open): Round {
    const round = this.#round;
    // Earlier probes say nothing about a clock that has been stepped since, or that had time to drift while the agent was closed.
    const isContinued =
      round !== null &&
      bounds.low < round.high &&
      round.low < bounds.high &&
      before.time.best - round.nextAt < PAUSE_WHEN_CLOSED;
    const low = isContinued && round.low > bounds.low ? round.low : bounds.low;
    const high = isContinued && round.high < bounds.high ? round.high : bounds.high;
    // The next probe arrives when the TSA's second would tick if its offset were in the middle of the interval.
    const { best } = after.time;
    const reading = best + (best - before.time.best) / 2n + (low + high) / 2n;
    return {
      low,
      high,
      beganAt: isContinued ? round.beganAt : before.time.earliest,
      probes: (round?.probes ?? 0) + 1,
      nextAt: best + NS_PER_S - (reading % NS_PER_S),
    };
  }

  #close(offset: bigint, before: Open, after: Open): TokenFault | null {
    const { isClosed, trustedAt } = this.#state;
    this.#state = { isClosed: true, trustedAt };
    this.#endRound('wrong', after);
    if (isClosed) return null;
    const since = clamp(trustedAt ?? before.time.earliest, 0n, before.time.earliest);
    // The gate has passed no token that claims a time further from its request than this.
    return {
      at: after.time.earliest,
      from: since - this.#settings.timeout - after.limit - NS_PER_S,
      until: clamp(after.time.latest + after.limit, 0n, after.time.earliest + HOUR),
      offset: clamp(offset, -MAX_OFFSET, MAX_OFFSET),
    };
  }

  #endRound(result: RoundResult, now: Open): void {
    this.#round = null;
    this.#failures = result === 'failed' ? this.#failures + 1 : 0;
    this.#last = { result, endedAt: now.time.best };
  }
}

/** Adds a fault to those that wait for their record. Beyond a limit the last one is extended, so no token is ever left out. */
export function withFault(waiting: readonly TokenFault[], fault: TokenFault): readonly TokenFault[] {
  const last = waiting[MAX_WAITING_FAULTS - 1];
  return last === undefined ? [...waiting, fault] : [...waiting.slice(0, -1), { ...fault, from: last.from }];
}

function isNearLeapSecond({ time }: Open): boolean {
  const leap = nextLeap(builtinLeapTable, taiNs(time.best - LEAP_MARGIN));
  return time.leap === 'inProgress' || (leap !== null && leap.at - time.best < LEAP_MARGIN);
}
