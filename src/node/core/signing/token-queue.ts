/**
 * The queue of signing requests for one PKCS#11 token. A small HSM makes one signature at a time and needs about 150 ms for each, so the
 * order is decided here and not in the token's own queue. Every job ends exactly once, by its deadline at the latest; a later response
 * is dropped.
 */

import { durNs, NS_PER_MS, NS_PER_S, type DurNs, type MonoNs } from '#base/time/types.js';

/** How long a job may wait for its turn. */
export const QUEUE_TIMEOUT = durNs(10n * NS_PER_S);
/** A token that is faster than this gets several jobs at once: otherwise each would wait for a turn of the event loop. */
const FAST = durNs(30n * NS_PER_MS);
const MAX_IN_FLIGHT = 8;

export type SignResult = Uint8Array | Error;

export interface SigningJob {
  /** Runs only while no other job waits. */
  readonly isBackground: boolean;
  /** How long the token may take, once it has the job. */
  readonly timeout: DurNs;
  readonly start: (answer: (result: SignResult) => void) => void;
  /** @param took the time that the token had the job; null if it never got it */
  readonly finish: (result: SignResult, took: DurNs | null) => void;
}

export const secondsText = (duration: DurNs): string => `${Number(duration / NS_PER_MS) / 1000} s`;

export class TokenQueue {
  readonly #mono: () => MonoNs;
  /** Each job with the time at which it was queued, or (in flight) started. Maps keep the order of insertion. */
  readonly #urgent = new Map<SigningJob, MonoNs>();
  readonly #background = new Map<SigningJob, MonoNs>();
  readonly #inFlight = new Map<SigningJob, MonoNs>();
  #latency: DurNs | null = null;
  #isDispatching = false;

  constructor(mono: () => MonoNs) {
    this.#mono = mono;
  }

  /** The moving average of the time that one signature takes; null before the first. */
  get latency(): DurNs | null {
    return this.#latency;
  }

  get length(): number {
    return this.#urgent.size + this.#background.size + this.#inFlight.size;
  }

  add(job: SigningJob): void {
    (job.isBackground ? this.#background : this.#urgent).set(job, this.#mono());
    this.#dispatch();
  }

  /** Ends the jobs whose deadline has passed. */
  tick(): void {
    const now = this.#mono();
    for (const [job, started] of [...this.#inFlight])
      if (now - started > job.timeout)
        this.#finish(job, new Error(`the token did not answer within ${secondsText(job.timeout)}`));
    for (const queue of [this.#urgent, this.#background])
      for (const [job, queued] of [...queue])
        if (now - queued > QUEUE_TIMEOUT && queue.delete(job))
          job.finish(
            new Error(
              `the token is too slow for its load: a signature waited ${secondsText(QUEUE_TIMEOUT)} for its turn`,
            ),
            null,
          );
  }

  #dispatch(): void {
    // A job may be answered at once, and its caller may add the next one.
    if (this.#isDispatching) return;
    this.#isDispatching = true;
    while (this.#inFlight.size < (this.#latency !== null && this.#latency < FAST ? MAX_IN_FLIGHT : 1)) {
      const queue = this.#urgent.size > 0 ? this.#urgent : this.#background;
      const [job] = queue.keys();
      if (job === undefined) break;
      queue.delete(job);
      this.#inFlight.set(job, this.#mono());
      job.start((result) => this.#finish(job, result));
    }
    this.#isDispatching = false;
  }

  #finish(job: SigningJob, result: SignResult): void {
    const started = this.#inFlight.get(job);
    if (started === undefined) return;
    this.#inFlight.delete(job);
    const took = durNs(this.#mono() - started);
    if (!(result instanceof Error))
      this.#latency = this.#latency === null ? took : durNs((3n * this.#latency + took) / 4n);
    job.finish(result, took);
    this.#dispatch();
  }
}
