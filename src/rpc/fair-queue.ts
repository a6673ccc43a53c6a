/**
 * What the questions of subscribers may cost a node. One is answered at a time, of each subscriber in turn, and over any longer period they
 * get a fixed share of the time. So no subscriber can keep audits, operators or another subscriber waiting.
 */

import { RpcError } from '../wire/rpc-error.js';

export interface TurnLimits {
  /** Questions that wait or are being answered: of one subscriber, and of all. */
  readonly each: number;
  readonly together: number;
  /** Of the time, between 0 and 1. */
  readonly share: number;
  /** So much work is done without a pause after a quiet while. Unit: ms. */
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
  /** By subscriber, in the order in which it is their turn. A question stays in its line until it is answered. */
  readonly #lines = new Map<string, (() => Promise<void>)[]>();
  #waiting = 0;
  /** When the work so far will have been paid for at the share. */
  #paidAt = -Infinity;

  constructor(limits: TurnLimits = turnLimits, clock: TurnClock = realClock) {
    this.#limits = limits;
    this.#clock = clock;
  }

  /** @param signal the work is left out if the caller has gone by its turn @throws RpcError RATE_LIMITED, OVERLOADED */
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
    // What is set again comes last, and is reached by this very loop.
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
