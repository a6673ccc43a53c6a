/**
 * Copes with a server that limits its clients' rate without sending RATE. With `restrict … limited`, ntpd answers one request in 8 s on
 * average. It drops every request of a faster client until that client has paused for more than 16 s, so asking on keeps it silent for ever.
 *
 * An outage looks the same at first, and the pause costs it little. The slower pace is kept only if a pause has helped twice in short order.
 */

import { NS_PER_S } from '#base/time/types.js';

export const RATE_LIMITED_POLL_NS = 8n * NS_PER_S;
export const PAUSE_NS = 17n * NS_PER_S;

/** A lost packet and its follow-ups come first. */
const TIMEOUTS_TO_PAUSE = 5;
/** ntpd's limit allows fewer fast answers than this in a row. */
const ANSWERS_TO_TRUST = 32;
/** About an hour. Then the configured pace gets another try, because the limit may have been lifted. */
const SLOW_ANSWERS = 450;

export class RateLimitDetector {
  #timeouts = 0;
  #pauses = 0;
  #answersSincePauseHelped = Infinity;
  #slowAnswersLeft = 0;

  get isLimited(): boolean {
    return this.#slowAnswersLeft > 0;
  }

  /** @returns whether to pause before the next request */
  timedOut(areAllSilent: boolean): boolean {
    if (++this.#timeouts < TIMEOUTS_TO_PAUSE || !areAllSilent) return false;
    this.#pauses++;
    return true;
  }

  answered(): void {
    this.#answersSincePauseHelped++;
    if (this.isLimited) this.#slowAnswersLeft--;
    if (this.#pauses === 1) {
      if (this.#answersSincePauseHelped < ANSWERS_TO_TRUST) this.#slowAnswersLeft = SLOW_ANSWERS;
      this.#answersSincePauseHelped = 0;
    }
    this.#timeouts = 0;
    this.#pauses = 0;
  }
}
