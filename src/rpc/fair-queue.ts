/**
 * A fair queue for the queries of subscribers. Queries run one at a time, round-robin by subscriber, and together get a fixed share of the
 * node's time. So no subscriber can delay audits, operators or another subscriber.
 */

import { RpcError } from '#platform/wire/rpc-error.js';

export interface FairQueueLimits {
  /** The most queries that may be waiting or running: per subscriber, and in total. */
  readonly each: number;
  readonly together: number;
  /** The share of the time that queries may use, between 0 and 1. */
  readonly share: number;
  /** How much work may run without a pause after an idle period. Unit: ms. */
  readonly burstMs: number;
}

export const fairQueueLimits: FairQueueLimits = { each: 8, together: 512, share: 0.25, burstMs: 2_000 };

export interface FairQueueClock {
  /** Monotonic. Unit: ms. */
  readonly now: () => number;
  readonly pause: (ms: number) => Promise<void>;
}

const realClock: FairQueueClock = {
  now: () => performance.now(),
  pause: (ms) => new Promise((resolve) => setTimeout(resolve, ms).unref()),
};

export class FairQueue {
  readonly #limits: FairQueueLimits;
  readonly #clock: FairQueueClock;
  /** One queue per subscriber, in round-robin order. A query stays in its queue until it is answered. */
  readonly #queues = new Map<string, (() => Promise<void>)[]>();
  #waiting = 0;
  /** The time by which the share will have paid off all work done so far. */
  #paidAt = -Infinity;

  constructor(limits: FairQueueLimits = fairQueueLimits, clock: FairQueueClock = realClock) {
    this.#limits = limits;
    this.#clock = clock;
  }

  /**
   * @param signal the work is skipped if this aborts while it is queued
   * @throws RpcError RATE_LIMITED, OVERLOADED
   */
  async run<T>(subscriber: string, signal: AbortSignal, work: () => T | Promise<T>): Promise<T> {
    const queue = this.#queues.get(subscriber) ?? [];
    if (queue.length >= this.#limits.each)
      throw new RpcError(
        'RATE_LIMITED',
        `${queue.length} questions of this subscriber wait for their answers`,
      );
    if (this.#waiting >= this.#limits.together) throw new RpcError('OVERLOADED');
    const answer = async (): Promise<T> => {
      if (signal.aborted) throw new RpcError('CANCELLED');
      return work();
    };
    return new Promise((resolve, reject) => {
      queue.push(() => answer().then(resolve, reject));
      this.#queues.set(subscriber, queue);
      this.#waiting += 1;
      if (this.#waiting === 1) void this.#serve();
    });
  }

  async #serve(): Promise<void> {
    const { share, burstMs } = this.#limits;
    const { now, pause } = this.#clock;
    // A key that is deleted and set again moves to the end of the Map, where this same loop reaches it.
    for (const [subscriber, queue] of this.#queues) {
      const early = this.#paidAt - now() - burstMs / share;
      if (early > 0) await pause(early);
      const begun = now();
      await queue[0]?.();
      this.#paidAt = Math.max(this.#paidAt, begun) + (now() - begun) / share;
      queue.shift();
      this.#waiting -= 1;
      this.#queues.delete(subscriber);
      if (queue.length > 0) this.#queues.set(subscriber, queue);
    }
  }
}
