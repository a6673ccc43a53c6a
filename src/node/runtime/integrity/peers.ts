/** Sends a node's requests for repair data to its peers, one at a time, and answers the peers' requests. `NodeCore` serves tiles and bundles. */

import { hexOf } from '#base/bytes.js';
import {
  encodeSnapshotMessage,
  type RepairMessage,
  type SnapshotMessage,
} from '../../core/catch-up/snapshot-messages.js';
import type { NodeCore } from '../../core/node.js';
import { readCheckpoints } from '../../store/damage/diagnosis.js';
import type { OpenLedger } from '../../store/ledger/store.js';

const TIMEOUT_MS = 10_000;

export class RepairPeers {
  readonly #core: NodeCore;
  readonly #store: OpenLedger;
  readonly #grantsRebuild: (peer: string) => boolean;
  #awaited: {
    readonly peer: string;
    readonly request: SnapshotMessage;
    readonly settle: (answer: SnapshotMessage | null) => void;
  } | null = null;
  /** The peer that last failed to answer, and is therefore asked last. */
  #silent: string | null = null;
  #isClosed = false;

  constructor(core: NodeCore, store: OpenLedger, grantsRebuild: (peer: string) => boolean) {
    this.#core = core;
    this.#store = store;
    this.#grantsRebuild = grantsRebuild;
    core.onRepairMessage((from, message) => this.#receive(from, message));
  }

  /** The peers in the order in which they are asked. */
  inOrder(): readonly string[] {
    return this.#core.members
      .peers()
      .toSorted((a, b) => Number(a === this.#silent) - Number(b === this.#silent));
  }

  /** Resolves with null if the peer does not answer. Nothing in an answer is verified. */
  ask(peer: string, request: SnapshotMessage): Promise<SnapshotMessage | null> {
    return new Promise((resolve) => {
      const settle = (answer: SnapshotMessage | null): void => {
        clearTimeout(timer);
        this.#awaited = null;
        if (answer === null) this.#silent = peer;
        resolve(answer);
      };
      const timer = setTimeout(settle, TIMEOUT_MS, null);
      this.#awaited = { peer, request, settle };
      if (!this.#send(peer, request)) settle(null);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#awaited?.settle(null);
  }

  #send(to: string, message: SnapshotMessage): boolean {
    const { transport } = this.#core.options.environment;
    return !this.#isClosed && transport.send(to, 'bulk', 'snapshot', encodeSnapshotMessage(message));
  }

  #receive(from: string, message: SnapshotMessage): void {
    if (this.#isClosed) return;
    if ('id' in message && message.kind !== 'repair') this.#serve(from, message);
    else if (this.#awaited?.peer === from && answers(message, this.#awaited.request))
      this.#awaited.settle(message);
  }

  #serve(to: string, request: Exclude<RepairMessage, { kind: 'repair' }>): void {
    const answer = (parts: readonly Uint8Array[] | null): void =>
      void this.#send(to, { kind: 'repair', id: request.id, parts });
    switch (request.kind) {
      case 'askRebuild':
        answer(this.#grantsRebuild(to) ? [] : null);
        return;
      case 'askCheckpoints':
        readCheckpoints(this.#store.databases, request.index).then(answer, () => answer(null));
        return;
      case 'askBody':
        this.#core.options.environment.storage.ledger.readBody(request.hash, (_error, body = null) => {
          const isErased = this.#core.stateMachine.register().names.erased.has(hexOf(request.hash));
          answer(body === null || isErased ? null : [body.salt, body.bytes]);
        });
    }
  }
}

function answers(answer: SnapshotMessage, request: SnapshotMessage): boolean {
  if ('id' in request) return 'id' in answer && answer.id === request.id;
  if (answer.kind === 'none') return answer.to === request.kind;
  return 'index' in answer && 'index' in request && answer.index === request.index;
}
