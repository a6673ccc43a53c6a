/**
 * Delays a read until the node has applied Raft's read index and, for some reads, has a checkpoint that covers that index. A read never
 * fails here. After a short wait the node answers anyway, and says that its state may be old.
 */

import type { Raft } from '#raft/driver-api.js';
import { durNs, NS_PER_S, type DurNs, type MonoNs } from '#base/time/types.js';
import { readWhenCurrent, type ReadingNode } from './linearizable-read.js';

const MAX_WAIT = durNs(2n * NS_PER_S);
/** Longer than an election. After so long a failure, waiting would only make each command of an outage slow. */
const OUTAGE_AFTER = 5n * NS_PER_S;

export interface BarrierNode extends ReadingNode {
  readonly raft: () => Pick<Raft, 'readIndex' | 'status'> | null;
  readonly logSize: () => number;
  readonly publishedSize: () => number;
  /** @returns a function that stops waiting */
  readonly whenPublished: (size: number, done: () => void) => () => void;
}

/** With `late`, another attempt may succeed. With `outage`, the node has stopped waiting. */
export type BarrierOutcome = 'current' | 'late' | 'outage';

export class ReadBarrier {
  readonly #node: BarrierNode;
  /** When the first read began that has failed since the last success. */
  #failingSince: MonoNs | null = null;
  #confirmedAt: MonoNs | null = null;
  #leader: string | null = null;
  /** The first checkpoint that did not come in time. */
  #missed: { readonly size: number; readonly since: MonoNs } | null = null;

  constructor(node: BarrierNode) {
    this.#node = node;
  }

  /** @param done runs once, within two seconds */
  wait(needsCheckpoint: boolean, done: (outcome: BarrierOutcome) => void): void {
    const { mono, timers, logSize, whenPublished } = this.#node;
    if (this.#isOutage(needsCheckpoint)) {
      done('outage');
      return;
    }
    const since = mono();
    let awaited: { readonly size: number; readonly cancel: () => void } | null = null;
    let isDone = false;
    const finish = (outcome: BarrierOutcome): void => {
      isDone = true;
      cancelTimer();
      done(outcome);
    };
    const cancelTimer = timers.after(MAX_WAIT, () => {
      awaited?.cancel();
      if (awaited === null) this.#noteFailure(since);
      else this.#missed ??= { size: awaited.size, since };
      finish(this.#isOutage(needsCheckpoint) ? 'outage' : 'late');
    });
    this.#confirm(MAX_WAIT, () => {
      if (isDone) return;
      const size = logSize();
      if (needsCheckpoint) awaited = { size, cancel: whenPublished(size, () => finish('current')) };
      else finish('current');
    });
  }

  /** To be called each second, so that the beginning and the end of an outage are known without a reader. */
  probe(): void {
    this.#followLeader();
    if (this.#leader === null || this.#failingSince !== null) this.#confirm(durNs(0n), () => undefined);
  }

  #confirm(timeout: DurNs, onCurrent: () => void): void {
    const since = this.#node.mono();
    readWhenCurrent(this.#node, timeout, (status) => {
      if (status !== 'ready') {
        this.#noteFailure(since);
        return;
      }
      this.#failingSince = null;
      this.#confirmedAt = this.#node.mono();
      onCurrent();
    });
  }

  #noteFailure(since: MonoNs): void {
    if (this.#confirmedAt === null || since >= this.#confirmedAt) this.#failingSince ??= since;
  }

  /** A new leader ends an outage at once. Otherwise the first read after it would be called old. */
  #followLeader(): void {
    const leader = this.#node.raft()?.status().leader ?? null;
    if (leader !== null && leader !== this.#leader) {
      this.#failingSince = null;
      this.#missed = null;
    }
    this.#leader = leader;
  }

  #isOutage(needsCheckpoint: boolean): boolean {
    const { raft, mono, publishedSize } = this.#node;
    if (raft() === null) return true;
    this.#followLeader();
    if (this.#missed !== null && publishedSize() >= this.#missed.size) this.#missed = null;
    const lasts = (since: MonoNs | null): boolean => since !== null && mono() - since >= OUTAGE_AFTER;
    return lasts(this.#failingSince) || (needsCheckpoint && lasts(this.#missed?.since ?? null));
  }
}
