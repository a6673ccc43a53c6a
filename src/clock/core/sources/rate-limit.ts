/**
 * Copes with a server that limits its clients' rate without sending RATE. With `restrict … limited`, ntpd answers one request in 8 s on
 * average, or in 16 s with `discard average 4`. It drops every request of a faster client until that client has paused for more than twice
 * that interval, so asking on keeps it silent for ever. The interval is unknown, so each further pause allows for twice as long a one.
 *
 * An outage looks the same at first, and the pauses cost it little. The slower pace is kept only if the same pause has helped twice in short
 * order.
 */

import { NS_PER_S } from '#base/time/types.js';

/** ntpd's `discard average` 3, which is its default, 4 and 5. */
const SERVER_INTERVALS_NS = [8n * NS_PER_S, 16n * NS_PER_S, 32n * NS_PER_S] as const;
const [SHORTEST_NS, , LONGEST_NS] = SERVER_INTERVALS_NS;

const pauseFor = (intervalNs: bigint): bigint => 2n * intervalNs + NS_PER_S;
export const LONGEST_PAUSE_NS = pauseFor(LONGEST_NS);

/** A lost packet and its follow-ups come first. */
const TIMEOUTS_TO_PAUSE = 5;
/**
 * A silence that outlasts the longest pause is an outage, whose end should be noticed soon. So the pauses are short again, and grow only
 * once in this many.
 */
const PAUSES_IN_A_SERIES = 20;
/** ntpd's limit allows fewer fast answers than this in a row. */
const ANSWERS_TO_TRUST = 32;
/** Then the configured pace gets another try, because the limit may have been lifted. */
const SLOW_FOR_NS = 3600n * NS_PER_S;

export class RateLimitDetector {
  #timeouts = 0;
  #pauses = 0;
  #pausedUntil: bigint | null = null;
  /** The server's interval that the present pause allows for; null if there is no pause, or the silence is an outage. */
  #triedNs: bigint | null = null;
  /** The same for the pause that has helped last. */
  #helpedNs: bigint | null = null;
  #answersSincePauseHelped = 0;
  #provenNs: bigint = SHORTEST_NS;
  #slowAnswersLeft = 0n;

  /** The shortest interval that the server seems to allow; 0 if it shows no limit. */
  get intervalNs(): bigint {
    return this.#slowAnswersLeft > 0n ? this.#provenNs : 0n;
  }

  /** @returns the instant before which the server should not be asked */
  timedOut(areAllSilent: boolean, mono: bigint): bigint {
    if (++this.#timeouts < TIMEOUTS_TO_PAUSE || !areAllSilent) return mono;
    if (this.#pausedUntil !== null && mono < this.#pausedUntil) return this.#pausedUntil;
    // Beginning with the limit that is known keeps the hourly try from ending in holdover.
    const growing = SERVER_INTERVALS_NS.filter((intervalNs) => intervalNs >= this.#provenNs);
    const intervalNs = growing[this.#pauses % PAUSES_IN_A_SERIES] ?? SHORTEST_NS;
    this.#triedNs = growing[this.#pauses++] ?? null;
    this.#pausedUntil = mono + pauseFor(intervalNs);
    return this.#pausedUntil;
  }

  answered(): void {
    this.#answersSincePauseHelped++;
    if (this.#slowAnswersLeft > 0n) this.#slowAnswersLeft--;
    if (this.#triedNs !== null) {
      if (this.#triedNs === this.#helpedNs && this.#answersSincePauseHelped < ANSWERS_TO_TRUST) {
        this.#provenNs = this.#triedNs;
        this.#slowAnswersLeft = SLOW_FOR_NS / this.#triedNs;
      }
      this.#helpedNs = this.#triedNs;
      this.#answersSincePauseHelped = 0;
    }
    this.#timeouts = 0;
    this.#pauses = 0;
    this.#pausedUntil = null;
    this.#triedNs = null;
  }
}
