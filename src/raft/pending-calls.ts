/**
 * The callbacks of callers that wait for a result. Each request has a number, and each callback runs exactly once: with the result or, if
 * consensus ends first, with "unknown".
 */

import type { ChangeResult, ProposeResult, ReadResult } from './driver-api.js';
import type { Effect } from './core/effects.js';

type Caller<Result> = (result: Result) => void;

/** The effects that answer a caller's request. */
export type AnswerEffect = Extract<Effect, { kind: 'answer' | 'changed' | 'read' | 'transferred' }>;

export class PendingCalls {
  #next = 1;
  readonly #proposals = new Map<number, Caller<ProposeResult>>();
  readonly #transfers = new Map<number, Caller<boolean>>();
  readonly #changes = new Map<number, Caller<ChangeResult>>();
  readonly #reads = new Map<number, Caller<ReadResult>>();

  addProposal(done: Caller<ProposeResult>): number {
    return this.#add(this.#proposals, done);
  }

  addTransfer(done: Caller<boolean>): number {
    return this.#add(this.#transfers, done);
  }

  addChange(done: Caller<ChangeResult>): number {
    return this.#add(this.#changes, done);
  }

  addRead(done: Caller<ReadResult>): number {
    return this.#add(this.#reads, done);
  }

  answer(effect: AnswerEffect): void {
    switch (effect.kind) {
      case 'answer':
        take(this.#proposals, effect.request)?.(effect.result);
        return;
      case 'changed':
        take(this.#changes, effect.request)?.(effect.result);
        return;
      case 'transferred':
        take(this.#transfers, effect.request)?.(effect.transferred);
        return;
      case 'read':
        for (const request of effect.requests) take(this.#reads, request)?.(effect.result);
        return;
    }
  }

  /** Answers all requests when consensus has ended: they may or may not have taken effect. */
  end(): void {
    // Remove them all before any callback runs, because a callback may make a new request.
    const proposals = drain(this.#proposals);
    const transfers = drain(this.#transfers);
    const changes = drain(this.#changes);
    const reads = drain(this.#reads);
    for (const done of proposals) done({ status: 'unknown' });
    for (const done of transfers) done(false);
    for (const done of changes) done({ status: 'unknown' });
    for (const done of reads) done({ status: 'unknown' });
  }

  #add<Result>(callers: Map<number, Caller<Result>>, done: Caller<Result>): number {
    const request = this.#next++;
    callers.set(request, done);
    return request;
  }
}

function take<Result>(callers: Map<number, Caller<Result>>, request: number): Caller<Result> | undefined {
  const done = callers.get(request);
  callers.delete(request);
  return done;
}

function drain<Result>(callers: Map<number, Caller<Result>>): readonly Caller<Result>[] {
  const waiting = [...callers.values()];
  callers.clear();
  return waiting;
}
