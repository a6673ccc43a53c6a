/**
 * Schedules the agent's rounds of probes, and decides whether the agent may send a *check*: a single request that only shows whether the TSA
 * is down (./availability.ts). Each token costs the TSA a signature, and perhaps its operator a fee.
 *
 * Invariants: whatever clients do, the agent gets no more tokens in 24 hours than its daily budget of tokens allows. Only the check that
 * ends a real outage may exceed the budget. Checks use only the part of the budget that the rounds leave unused, so they delay no round.
 */

import { abs, max, min } from '#base/time/arithmetic.js';
import { DAY, HOUR, NS_PER_S } from '#base/time/types.js';
import type { Symptom } from './availability.js';

/** Each probe halves the interval, so these narrow a second to a few milliseconds. */
export const MAX_PROBES = 10;
/** An hour's share of it must pay for two whole rounds. */
export const LEAST_DAILY_BUDGET = 48 * MAX_PROBES;
const PAUSE_WHEN_SUSPECTED = NS_PER_S;
const PAUSE_WHEN_UNCONFIRMED = 5n * NS_PER_S;
/** A TSA that the agent has just started needs a moment. After so many rounds, each pause is twice the last. */
const QUICK_RETRIES = 3;
/** So many doublings of a second exceed the longest pause that the configuration allows. */
const MAX_DOUBLINGS = 12;

/**
 * How many checks may be unpaid when one more is sent. A client that keeps provoking refusals thus leaves checks for a TSA that hangs. No
 * client can provoke a refused connection.
 */
const CREDIT: Readonly<Record<Exclude<Symptom, 'noConnection'>, bigint>> = {
  refusal: 5n,
  delay: 7n,
  noResponse: 9n,
};
const MAX_UNPAID = CREDIT.noResponse + 1n;
/** Where the rounds leave nothing unused, one check an hour is still sent. A day touches 25 hours. */
const RESERVED_FOR_CHECKS = MAX_UNPAID + 25n;

/** A round with a right clock takes one to three probes. @param every the pause between two rounds, in ns */
export const defaultDailyBudget = (every: bigint): number =>
  Math.max(LEAST_DAILY_BUDGET, Number((4n * DAY) / max(every, NS_PER_S)));

const doubled = (pause: bigint, times: number): bigint => pause << BigInt(Math.min(times, MAX_DOUBLINGS));

/** Instants are TAI ns. */
export class ProbeSchedule {
  readonly #every: bigint;
  /** The budget is a token bucket that holds an hour's share. This is the time in which it gains one probe. */
  readonly #refill: bigint;
  readonly #capacity: bigint;
  /** When the bucket will be full again. */
  budgetFullAt = 0n;
  #endedAt: bigint | null = null;
  #unconfirmedRounds = 0;
  #isSuspected = false;
  /** The rounds that have begun since the probes made the host unhealthy for their signer; null unless they do. */
  #roundsWithWrongSigner: number | null = null;
  /** The cost of the checks as refill time, which only a full bucket pays off. */
  #unpaid = { cost: 0n, at: 0n };
  #checkedAt = 0n;

  constructor(every: bigint, maxPerDay = defaultDailyBudget(every), hasChecks = false) {
    this.#every = every;
    this.#capacity = BigInt(maxPerDay) / 24n;
    this.#refill = DAY / (BigInt(maxPerDay) - this.#capacity - (hasChecks ? RESERVED_FOR_CHECKS : 0n)) + 1n;
  }

  suspect(): void {
    this.#isSuspected = true;
  }

  /**
   * Only a probe can end the 503 that probes with a wrong signer have caused, because a balancer then sends no clients. So rounds follow
   * each other at doubling pauses meanwhile. A fixed short pause would spend the budget on a fault that lasts.
   */
  setSignerWrong(isWrong: boolean): void {
    this.#roundsWithWrongSigner = isWrong ? (this.#roundsWithWrongSigner ?? 0) : null;
  }

  probeSent(now: bigint, isFirstOfRound: boolean): void {
    this.#unpaid = { cost: this.#unpaidAt(now), at: now };
    this.budgetFullAt = max(this.budgetFullAt, now) + this.#refill;
    if (isFirstOfRound) this.#roundBegan();
  }

  /** The TSA is down, and has signed nothing. */
  probeFailed(): void {
    this.#roundBegan();
  }

  #roundBegan(): void {
    this.#isSuspected = false;
    if (this.#roundsWithWrongSigner !== null) this.#roundsWithWrongSigner += 1;
  }

  /** The TSA is back, so the pauses that grew while it was down end. */
  resume(): void {
    this.#unconfirmedRounds = 0;
    if (this.#roundsWithWrongSigner !== null) this.#roundsWithWrongSigner = 0;
    this.#isSuspected = true;
  }

  mayCheck(now: bigint, reason: Symptom | 'repeat'): boolean {
    if (reason === 'repeat' || reason === 'noConnection') return true;
    return this.#unpaidAt(now) <= CREDIT[reason] * this.#refill || abs(now - this.#checkedAt) >= HOUR;
  }

  /** A check that has failed costs nothing. */
  checkAnswered(now: bigint): void {
    this.#unpaid = { cost: min(this.#unpaidAt(now) + this.#refill, MAX_UNPAID * this.#refill), at: now };
    this.#checkedAt = now;
  }

  #unpaidAt(now: bigint): bigint {
    const { cost, at } = this.#unpaid;
    return max(0n, cost - max(0n, now - max(at, this.budgetFullAt)));
  }

  roundEnded(now: bigint, isConfirmed: boolean): void {
    this.#endedAt = now;
    this.#unconfirmedRounds = isConfirmed ? 0 : this.#unconfirmedRounds + 1;
  }

  nextRoundAt(now: bigint): bigint {
    // Distributed time may have been set back.
    this.budgetFullAt = min(this.budgetFullAt, now + this.#capacity * this.#refill);
    const dueAt =
      this.#endedAt === null || this.#endedAt > now + NS_PER_S ? now : this.#endedAt + this.#pause();
    return max(dueAt, this.budgetFullAt - (this.#capacity - BigInt(MAX_PROBES)) * this.#refill);
  }

  #pause(): bigint {
    let pause = this.#every;
    if (this.#isSuspected || this.#unconfirmedRounds > 0) {
      const first = this.#isSuspected ? PAUSE_WHEN_SUSPECTED : PAUSE_WHEN_UNCONFIRMED;
      pause = min(pause, doubled(first, Math.max(0, this.#unconfirmedRounds - QUICK_RETRIES)));
    }
    if (this.#roundsWithWrongSigner !== null)
      pause = min(pause, doubled(PAUSE_WHEN_SUSPECTED, this.#roundsWithWrongSigner));
    return pause;
  }
}
