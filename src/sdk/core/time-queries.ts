/**
 * Tracks the time queries of one session: when to send a query, which query a response belongs to, and whether the node still answers. Time
 * needs no consensus, so a healthy node answers at once. The client leaves a node that does not answer.
 */

import { type DurNs, type MonoNs, NS_PER_MS, NS_PER_S, clamp, durNs, monoNs } from '#base/time/types.js';
import { hexOf } from '#base/bytes.js';
import type { TimeMessage } from '#platform/wire/messages.js';
import { EXCHANGES_NEEDED, type DisciplinedClock } from './disciplined-clock.js';
import type { ExchangeResult } from './time-bound.js';

/**
 * The first queries of a session are sent in a burst, so that time can be served soon. One more would correct the clock during its first
 * audit and make the readings inconsistent.
 */
const BURST = EXCHANGES_NEEDED;
const BURST_SPACING: DurNs = durNs(60n * NS_PER_MS);
const SHORTEST_SPACING: DurNs = durNs(250n * NS_PER_MS);
const LONGEST_SPACING: DurNs = durNs(4n * NS_PER_S);
/** Longest spacing if the TSA has its own clock. Queries then only monitor that clock and the node, and need less precision. */
const LONGEST_MONITORING_SPACING: DurNs = durNs(10n * NS_PER_S);
const MIN_TIMEOUT: DurNs = durNs(NS_PER_S);
const MAX_TIMEOUT: DurNs = durNs(5n * NS_PER_S);

export interface QueryAnswer {
  readonly result: ExchangeResult | 'notServing';
  readonly roundTrip: DurNs;
  readonly sent: MonoNs;
}

export class TimeQueries {
  readonly #clock: DisciplinedClock;
  readonly #longestSpacing: DurNs;
  #spacing: DurNs = SHORTEST_SPACING;
  #timeout: DurNs = MIN_TIMEOUT;
  readonly #open = new Map<string, MonoNs>();
  #asked = 0;
  #next: MonoNs;

  /**
   * @param auditEvery planned time between two audits: the shorter it is, the sooner a silent node is left
   * @param isMonitoringOnly tokens take their time from the TSA's own clock
   */
  constructor(clock: DisciplinedClock, auditEvery: DurNs, isMonitoringOnly: boolean, now: MonoNs) {
    this.#clock = clock;
    this.#longestSpacing = isMonitoringOnly ? LONGEST_MONITORING_SPACING : LONGEST_SPACING;
    this.#next = now;
    this.replan(auditEvery, now);
  }

  /** Derives spacing and timeout from the time between two audits, and makes a query due. */
  replan(auditEvery: DurNs, now: MonoNs): void {
    this.#spacing = clamp(durNs(auditEvery / 4n), SHORTEST_SPACING, this.#longestSpacing);
    this.#timeout = clamp(auditEvery, MIN_TIMEOUT, MAX_TIMEOUT);
    this.#next = now;
  }

  get areAnswered(): boolean {
    return this.#open.size === 0;
  }

  due(now: MonoNs): boolean {
    return now >= this.#next;
  }

  /** Makes the next query due at this instant at the latest. */
  askBy(latest: MonoNs): void {
    if (latest < this.#next) this.#next = latest;
  }

  /** To be called right before the query is sent. */
  asked(nonce: Uint8Array, now: MonoNs): void {
    this.#open.set(hexOf(nonce), now);
    this.#asked += 1;
    this.#next = monoNs(now + (this.#asked < BURST ? BURST_SPACING : this.#spacing));
  }

  /** Null if the answer belongs to no open query. */
  answered(message: TimeMessage, now: MonoNs): QueryAnswer | null {
    const nonce = hexOf(message.nonce);
    const sent = this.#open.get(nonce);
    if (sent === undefined) return null;
    const result = this.#clock.add(sent, now, message);
    // Such a query stays open, so that the node is left like a silent one.
    if (result !== 'impossible') this.#open.delete(nonce);
    if (result === 'agrees' && this.areAnswered && !this.#clock.isSettled(now))
      this.askBy(monoNs(now + BURST_SPACING));
    return { result, roundTrip: durNs(now - sent), sent };
  }

  /** A query has been open for too long. */
  hasTimedOut(now: MonoNs): boolean {
    // A map keeps the order of insertion: the first one is the oldest.
    for (const sent of this.#open.values()) return now - sent > this.#timeout;
    return false;
  }

  /** Sends the next queries in a burst, because the time has to be acquired anew. */
  restartBurst(now: MonoNs): void {
    this.#asked = 1;
    this.#next = now;
  }

  /** The local clocks jumped: the round trips of open queries can no longer be measured. */
  forget(now: MonoNs): void {
    this.#open.clear();
    this.#asked = 0;
    this.#next = now;
  }
}
