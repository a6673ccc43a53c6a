/**
 * A fair queue for the queries of subscribers. Queries run one at a time, round-robin by subscriber, and together get a fixed share of the
 * node's time. So no subscriber can delay audits, operators or another subscriber.
 */

import { RpcError } from '../wire/rpc-error.js';

export interface TurnLimits {
  /** The most queries that may be waiting or running: per subscriber, and in total. */
  readonly each: number;
  readonly together: number;
  /** The share of the time that queries may use, between 0 and 1. */
  readonly share: number;
  /** How much work may run without a pause after an idle period. Unit: ms. */
  readonly burstMs: number;
}

export const turnLimits: TurnLimits = { each: 8, together: 512, share: 0.25, burstMs: 2_000 };

export interface TurnClock {
  /** Monotonic. Unit: ms. */
  readonly now: () => number;
  readonly pause: (ms: number) => Promise<void>;
}

const realClock: TurnClock = {
  now: () => performance.now(),
  pause: (ms) => new Promise((resolve) => setTimeout(resolve, ms).unref()),
};

export class Turns {
  readonly #limits: TurnLimits;
  readonly #clock: TurnClock;
  /** One queue per subscriber, in round-robin order. A query stays in its queue until it is answered. */
  readonly #lines = new Map<string, (() => Promise<void>)[]>();
  #waiting = 0;
  /** The time by which the share will have paid off all work done so far. */
  #paidAt = -Infinity;

  constructor(limits: TurnLimits = turnLimits, clock: TurnClock = realClock) {
    this.#limits = limits;
    this.#clock = clock;
  }

  /**
   * @param signal the work is skipped if this aborts while it is queued
   * @throws RpcError RATE_LIMITED, OVERLOADED
   */
  async take<T>(subscriber: string, signal: AbortSignal, work: () => T | Promise<T>): Promise<T> {
    const line = this.#lines.get(subscriber) ?? [];
    if (line.length >= this.#limits.each)
      throw new RpcError(
        'RATE_LIMITED',
        `${line.length} questions of this subscriber wait for their answers`,
      );
    if (this.#waiting >= this.#limits.together) throw new RpcError('OVERLOADED');
    const answer = async (): Promise<T> => {
      if (signal.aborted) throw new RpcError('CANCELLED');
      return work();
    };
    return new Promise((resolve, reject) => {
      line.push(() => answer().then(resolve, reject));
      this.#lines.set(subscriber, line);
      this.#waiting += 1;
      if (this.#waiting === 1) void this.#serve();
    });
  }

  async #serve(): Promise<void> {
    const { share, burstMs } = this.#limits;
    const { now, pause } = this.#clock;
    // A key that is deleted and set again moves to the end of the Map, where this same loop reaches it.
    for (const [subscriber, line] of this.#lines) {
      const early = this.#paidAt - now() - burstMs / share;
      if (early > 0) await pause(early);
      const begun = now();
      await line[0]?.();
      this.#paidAt = Math.max(this.#paidAt, begun) + (now() - begun) / share;
      line.shift();
      this.#waiting -= 1;
      this.#lines.delete(subscriber);
      if (line.length > 0) this.#lines.set(subscriber, line);
    }
  }
}
