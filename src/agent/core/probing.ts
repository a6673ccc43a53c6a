/**
 * Judges the TSA's clock from the tokens of the agent's own probes. Audits see only the host's clock, and a single token with whole seconds
 * can hide an error of almost a second. A round of probes is timed around the tick of the TSA's second, which reveals that error.
 *
 * Invariant: a wrong token *closes* the agent (forbids issuing) only if a probe got that token, because a client's token may come from a
 * cache. The agent then stays closed until one round has bounded the offset inside the limit on both sides, or as closely as the TSA's
 * response time allows.
 *
 * Without a gate, closing stops the TSA itself, which then answers no probe. So the next start of the agent lets the TSA run *on trial*.
 * Unless a round confirms the TSA's clock during the trial, the agent closes again, and reports the times that the clock may have written
 * into tokens.
 */

import { abs, max, min } from '#base/time/arithmetic.js';
import { HOUR, MINUTE, NS_PER_S, clamp } from '#base/time/types.js';
import type { TokenFault } from '#evidence/device-reports.js';
import { earliestBoot, type Uptime } from '#evidence/host-report.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { ReportedTimes, spanOf, toInt64 } from './faults.js';
import { MAX_PROBES, ProbeSchedule } from './probe-schedule.js';
import { CLOSING_TIME, isNearLeapSecond, type Open } from './status.js';
import { contradiction, offsetBounds, type OffsetBounds, type TokenTime } from './tokens.js';

/** After a longer interruption, the earlier probes of a round say too little about the clock. */
const MAX_INTERRUPTION = 5n * NS_PER_S;
/** Enough for an application server to start. */
const TRIAL = 3n * MINUTE;

/** In nanoseconds. */
export interface ProbingSettings {
  /** The pause between two rounds. */
  readonly every: bigint;
  /** The longest that the agent waits for the TSA. */
  readonly timeout: bigint;
  readonly maxPerDay?: number;
  /** True by default. */
  readonly hasGate?: boolean;
  readonly uptime?: Uptime | undefined;
}

/** What must outlast a restart. Instants are TAI ns. */
export interface ProbingState {
  readonly isClosed: boolean;
  /** When the last round began that confirmed the clock or, before the first, when the agent first opened. */
  readonly trustedAt: bigint | null;
  /** While closed: what the last wrong probe has shown. */
  readonly error?: OffsetBounds | undefined;
  /** While closed: a round has confirmed the clock since, and the agent only waits for the reported times to pass. */
  readonly isConfirmed?: true;
  readonly trialSince?: bigint | undefined;
  readonly budgetFullAt?: bigint;
  /** Identifies the settings of the probes, once one with these settings has got a token. */
  readonly grantedProbe?: string | undefined;
}

/**
 * `consistent`: the TSA answers too slowly for proof, but writes times between request and response. `undecided`: the offset is too near
 * the limit. `failed`: the TSA gave no token for the probe.
 */
export type RoundResult = 'good' | 'consistent' | 'wrong' | 'undecided' | 'failed';

export const confirmsClock = (result: RoundResult | null): boolean =>
  result === 'good' || result === 'consistent';

export const wrongProbeField = ({ error, isConfirmed }: ProbingState): Pick<InterlockReport, 'wrongProbe'> =>
  error === undefined || isConfirmed === true
    ? {}
    : { wrongProbe: { low: toInt64(error.low), high: toInt64(error.high) } };

interface Round extends OffsetBounds {
  readonly beganAt: bigint;
  readonly probes: number;
  readonly nextAt: bigint;
  /** The shortest of its probes. */
  readonly responseTime: bigint;
}

export class TsaProbing {
  readonly schedule: ProbeSchedule;
  readonly #timeout: bigint;
  readonly #hasGate: boolean;
  readonly #uptime: Uptime | undefined;
  readonly #reported = new ReportedTimes();
  #state: ProbingState = { isClosed: false, trustedAt: null };
  #round: Round | null = null;
  #lastResult: RoundResult | null = null;
  #lastOffset: OffsetBounds | null = null;
  /** That of the last round or, while closed, of the last wrong probe. A TSA must not hide an error by being slow for a moment. */
  #usualResponseTime: bigint | null = null;
  #firstOpenAt: bigint | null = null;
  #lastWrongAt: bigint | null = null;

  constructor({ every, timeout, maxPerDay, hasGate = true, uptime }: ProbingSettings, stored?: ProbingState) {
    this.#timeout = timeout;
    this.#hasGate = hasGate;
    this.#uptime = uptime;
    this.schedule = new ProbeSchedule(every, maxPerDay, hasGate);
    if (stored !== undefined) this.restore(stored);
  }

  restore(stored: ProbingState): void {
    this.#state = this.#hasGate ? { ...stored, trialSince: undefined } : stored;
    this.schedule.budgetFullAt = stored.budgetFullAt ?? 0n;
  }

  get state(): ProbingState {
    return this.#state;
  }

  get isClosed(): boolean {
    return this.#state.isClosed;
  }

  /** Null before the first round has ended. */
  get lastResult(): RoundResult | null {
    return this.#lastResult;
  }

  /** What the last round found; null if it got no token, or a wrong one. */
  get lastOffset(): OffsetBounds | null {
    return this.#lastOffset;
  }

  get isInRound(): boolean {
    return this.#round !== null;
  }

  /**
   * From when a clock that is found wrong now may have been wrong: since it was last confirmed, but not before the host's boot. Otherwise a
   * standby that was off for days would put all those days in doubt, for its partner too.
   */
  unconfirmedSince({ time: { earliest } }: Open): bigint {
    return clamp(this.#state.trustedAt ?? earliest, earliestBoot(earliest, this.#uptime?.()), earliest);
  }

  /** Brings the next round forward, because something was wrong with a client's token. */
  suspect(): void {
    this.schedule.suspect();
  }

  /** @returns nanoseconds; 0 if a probe is due */
  waitBeforeProbe(now: Open): bigint {
    const { best, earliest } = now.time;
    if (this.#firstOpenAt === null) this.#opened(earliest);
    if (isNearLeapSecond(now.time)) return NS_PER_S;
    if (this.#round === null) return max(0n, this.schedule.nextRoundAt(best) - best);
    // A longer wait means that distributed time was set back.
    return this.#round.nextAt - best > MAX_INTERRUPTION ? 0n : max(0n, this.#round.nextAt - best);
  }

  /**
   * @param token it must repeat the nonce of the probe
   * @returns what to report to the TAA
   */
  answered(token: TokenTime, before: Open, after: Open): TokenFault | null {
    if (isNearLeapSecond(before.time) || isNearLeapSecond(after.time)) {
      this.discarded(before);
      return null;
    }
    this.schedule.probeSent(before.time.best, this.#round === null);
    const bounds = offsetBounds(token, before, after);
    if (contradiction(token, before, after) !== null) return this.#close(bounds, before, after);
    const round = this.#extendRound(bounds, before, after);
    const result = this.#resultOf(round, after.limit);
    this.#round = round;
    // Tokens of a time that was reported in advance would be in doubt, so the TSA stays stopped until that has passed.
    if (confirmsClock(result) && !this.#reported.includes(after.time.earliest)) {
      this.#state = { isClosed: false, trustedAt: round.beganAt };
      this.#lastWrongAt = null;
      this.#reported.clockAgrees();
    } else if (confirmsClock(result)) this.#state = { ...this.#state, isConfirmed: true };
    if (result === null) return null;
    if (!this.isClosed) this.#usualResponseTime = round.responseTime;
    this.#endRound(result, after, { low: round.low, high: round.high });
    return null;
  }

  /** The probe got no token, or one that answers another request. */
  failed(now: Open): void {
    this.schedule.probeSent(now.time.best, true);
    this.#endRound('failed', now);
  }

  /** The probe has found the TSA down, which costs none of the budget. */
  foundDown(now: Open): void {
    this.schedule.probeFailed();
    this.#endRound('failed', now);
  }

  /** The response cannot be judged, so the round begins again. The probe has cost a token all the same. */
  discarded(before: Open): void {
    this.schedule.probeSent(before.time.best, false);
    this.#round = null;
  }

  /** @returns what to report to the TAA, if a trial has just run out */
  endTrialIfDue(now: Open): TokenFault | null {
    const { trialSince, error = { low: 0n, high: 0n } } = this.#state;
    if (
      trialSince === undefined ||
      this.#firstOpenAt === null ||
      now.time.earliest < this.#firstOpenAt + TRIAL
    )
      return null;
    this.#state = { ...this.#state, trialSince: undefined };
    this.#lastWrongAt = now.time.earliest;
    return this.#reported.cover(uncheckedFault(error, trialSince, now));
  }

  #opened(now: bigint): void {
    const { isClosed, trustedAt, trialSince = now } = this.#state;
    this.#firstOpenAt = now;
    this.#state = {
      ...this.#state,
      trustedAt: trustedAt ?? now,
      ...(isClosed && !this.#hasGate && { trialSince }),
    };
  }

  /** Null if the round goes on. */
  #resultOf({ low, high, probes, responseTime }: Round, limit: bigint): RoundResult | null {
    const isWithin = (bound: bigint): boolean => -bound < low && high <= bound;
    if (isWithin(limit)) return 'good';
    const { error } = this.#state;
    const isCorrected = error !== undefined && (high <= error.low || error.high <= low);
    const allowance = isCorrected ? responseTime : min(responseTime, this.#usualResponseTime ?? responseTime);
    // Nobody knows when the TSA read its clock, so the bounds are never closer together than its response time. Only half of the limit
    // is added to that, so that a clock at the edge does not close and open in turn.
    const canProve = responseTime < limit && probes < MAX_PROBES / 2;
    if (!canProve && isWithin(allowance + limit / 2n)) return 'consistent';
    return probes < MAX_PROBES ? null : 'undecided';
  }

  #extendRound(bounds: OffsetBounds, before: Open, after: Open): Round {
    const round = this.#round;
    // Earlier probes say nothing about a clock that has been stepped since, or that had time to drift while the agent was closed.
    const isContinued =
      round !== null &&
      bounds.low < round.high &&
      round.low < bounds.high &&
      before.time.best - round.nextAt < MAX_INTERRUPTION;
    const low = isContinued ? max(round.low, bounds.low) : bounds.low;
    const high = isContinued ? min(round.high, bounds.high) : bounds.high;
    // The next probe arrives when the TSA's second would tick if its offset were in the middle of the interval.
    const { best } = after.time;
    const responseTime = best - before.time.best;
    const reading = best + responseTime / 2n + (low + high) / 2n;
    return {
      low,
      high,
      beganAt: isContinued ? round.beganAt : before.time.earliest,
      probes: (round?.probes ?? 0) + 1,
      nextAt: best + NS_PER_S - (reading % NS_PER_S),
      responseTime: min(responseTime, round?.responseTime ?? responseTime),
    };
  }

  #close(error: OffsetBounds, before: Open, after: Open): TokenFault | null {
    const { isClosed, trustedAt, trialSince } = this.#state;
    const { earliest } = before.time;
    const since = clamp(trialSince ?? this.#lastWrongAt ?? this.unconfirmedSince(before), 0n, earliest);
    this.#state = { isClosed: true, trustedAt, error };
    this.#lastWrongAt = earliest;
    this.#usualResponseTime = after.time.best - before.time.best;
    this.#endRound('wrong', after);
    // Without a gate, a TSA that still answers the agent may answer clients too.
    if (!this.#hasGate) return this.#reported.cover(uncheckedFault(error, since, after));
    if (isClosed) return null;
    // The gate has passed no token that claims a time further from its request than this.
    return {
      at: after.time.earliest,
      from: since - this.#timeout - after.limit - NS_PER_S,
      until: min(after.time.latest + after.limit, after.time.earliest + HOUR),
      offset: leastError(error),
    };
  }

  #endRound(result: RoundResult, now: Open, offset: OffsetBounds | null = null): void {
    this.#round = null;
    this.#lastResult = result;
    this.#lastOffset = offset;
    this.schedule.roundEnded(now.time.best, confirmsClock(result));
    this.#state = { ...this.#state, budgetFullAt: this.schedule.budgetFullAt };
  }
}

const leastError = ({ low, high }: OffsetBounds): bigint => toInt64(clamp(0n, low, high));

/** The times that a clock with this error can write from `since` to the end of the lease. */
function uncheckedFault(error: OffsetBounds, since: bigint, { time, leaseLeft }: Open): TokenFault {
  const offset = leastError(error);
  const written = { from: since + error.low, until: time.latest + leaseLeft + CLOSING_TIME + error.high };
  // A small error may have grown by drift, through all smaller values.
  const period = abs(offset) < MINUTE ? spanOf(written, { from: since, until: time.latest }) : written;
  return { at: time.earliest, ...period, offset };
}
