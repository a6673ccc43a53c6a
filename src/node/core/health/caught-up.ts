/** Detects when a restarted node has applied all entries that were committed while the node was down. */

import type { Raft } from '#raft/driver-api.js';

export class CaughtUp {
  readonly #raft: Pick<Raft, 'readIndex'>;
  #state: 'no' | 'asked' | 'yes' = 'no';

  /** @param raft the Raft instance of the current components */
  constructor(raft: Pick<Raft, 'readIndex'>) {
    this.#raft = raft;
  }

  get isReached(): boolean {
    return this.#state === 'yes';
  }

  /** Starts a linearizable read, which is ready once all earlier commits are applied. The next call retries a failed one. */
  check(): void {
    if (this.#state !== 'no') return;
    this.#state = 'asked';
    this.#raft.readIndex(({ status }) => (this.#state = status === 'ready' ? 'yes' : 'no'));
  }
}
