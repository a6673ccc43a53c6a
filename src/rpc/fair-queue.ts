/**
 * A fair queue for the queries of subscribers. Queries run one at a time, round-robin by subscriber, and together get a fixed share of the
 * node's time. So no subscriber can delay audits, operators or another subscriber. A query that must wait for an index steps aside, and
 * the others go on.
 */

import { RpcError } from '#platform/wire/rpc-error.js';

export interface FairQueueLimits {
  /** The most queries that may be queued, running or aside: per subscriber, and in total. */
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

/**
 * Ends the query's turn, and gives the result of `wait` in the query's next turn. The time between the turns delays nobody, and does not
 * count against the share. A query has one turn at a time, so it must await the result before it steps aside again or ends.
 */
export type StepAside = <T>(wait: () => Promise<T>) => Promise<T>;

export class FairQueue {
  readonly #limits: FairQueueLimits;
  readonly #clock: FairQueueClock;
  /** The turns of each subscriber, in round-robin order. A turn stays in its queue until it ends. */
  readonly #queues = new Map<string, (() => Promise<void>)[]>();
  /** The number of unanswered queries, by subscriber and in total. */
  readonly #openOf = new Map<string, number>();
  #open = 0;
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
  async run<T>(
    subscriber: string,
    signal: AbortSignal,
    work: (stepAside: StepAside) => T | Promise<T>,
  ): Promise<T> {
    const own = this.#openOf.get(subscriber) ?? 0;
    if (own >= this.#limits.each)
      throw new RpcError('RATE_LIMITED', `${own} questions of this subscriber wait for their answers`);
    if (this.#open >= this.#limits.together) throw new RpcError('OVERLOADED');
    this.#count(subscriber, 1);
    let endTurn = await this.#nextTurn(subscriber);
    const stepAside: StepAside = async (wait) => {
      endTurn();
      try {
        return await wait();
      } finally {
        endTurn = await this.#nextTurn(subscriber);
      }
    };
    try {
      if (signal.aborted) throw new RpcError('CANCELLED');
      return await work(stepAside);
    } finally {
      this.#count(subscriber, -1);
      endTurn();
    }
  }

  #count(subscriber: string, change: 1 | -1): void {
    const own = (this.#openOf.get(subscriber) ?? 0) + change;
    if (own === 0) this.#openOf.delete(subscriber);
    else this.#openOf.set(subscriber, own);
    this.#open += change;
  }

  /** Resolves when the turn begins, with the function that ends the turn. */
  #nextTurn(subscriber: string): Promise<() => void> {
    return new Promise((begin) => {
      const isIdle = this.#queues.size === 0;
      this.#queues.getOrInsert(subscriber, []).push(() => new Promise((end) => begin(end)));
      if (isIdle) void this.#serve();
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
      this.#queues.delete(subscriber);
      if (queue.length > 0) this.#queues.set(subscriber, queue);
    }
  }
}
