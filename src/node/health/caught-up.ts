/**
 * Whether a restarted node has applied everything that was committed
 * while it was down. From then on it applies entries as they come.
 */

import type { Raft } from '../../raft/driver-api.js';

export class CaughtUp {
  readonly #raft: Pick<Raft, 'readIndex'>;
  #state: 'no' | 'asked' | 'yes' = 'no';

  /** @param raft of one life of the node's parts */
  constructor(raft: Pick<Raft, 'readIndex'>) {
    this.#raft = raft;
  }

  get isSo(): boolean {
    return this.#state === 'yes';
  }

  /** A linearizable read is ready when everything is applied that was committed when it began. One that fails is asked again. */
  look(): void {
    if (this.#state !== 'no') return;
    this.#state = 'asked';
    this.#raft.readIndex(({ status }) => (this.#state = status === 'ready' ? 'yes' : 'no'));
  }
}
