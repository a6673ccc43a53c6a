/**
 * Rebuilds a ledger whose database this program cannot open (`FormerLedger` in src/audit/storage.ts).
 *
 * The node abandons the old ledger only when a peer confirms that the peer has every record. Otherwise, if no node could open its ledger,
 * each would install a snapshot from a peer that also lacks the old records. Until a peer confirms, the node neither leads nor reports a
 * complete ledger. The old ledger is removed once the new one is complete, durable, and agrees with a published checkpoint that covers
 * everything this node had cosigned.
 */

import type { FormerLedger, LedgerStore } from '#audit/storage.js';
import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { Logger } from '../environment.js';
import type { BulkPeers } from './bulk-request.js';
import type { NodeCondition } from '../health/condition.js';
import { encodeSnapshotMessage, type SnapshotMessage } from './snapshot-messages.js';

const ASK_INTERVAL = NS_PER_S;
/** Connections take a moment after a start. After this timeout the operator is told that no peer has the records. */
const SEARCH_TIMEOUT = 10n * NS_PER_S;
/** Only a node with a complete ledger answers a request for the bodies after this hash, of which there are none to send. */
export const LAST_HASH = new Uint8Array(32).fill(0xff);

export interface SearchListener {
  /** Called when a peer has every record, and the old ledger has been abandoned. */
  readonly found: () => void;
  /** Called when no such peer has answered within the timeout. */
  readonly nobody: (remedy: string) => void;
  readonly fatal: (error: Error) => void;
}

/** Searches for a peer that has every record, and then abandons the old ledger. */
export class RecordsSearch {
  readonly #net: Pick<BulkPeers, 'peers' | 'send' | 'mono'>;
  readonly #former: FormerLedger;
  readonly #listener: SearchListener;
  readonly #since: MonoNs;
  #askAt = 0n;
  #isReported = false;

  constructor(
    net: Pick<BulkPeers, 'peers' | 'send' | 'mono'>,
    former: FormerLedger,
    listener: SearchListener,
  ) {
    this.#net = net;
    this.#former = former;
    this.#listener = listener;
    this.#since = net.mono();
  }

  tick(): void {
    const now = this.#net.mono();
    if (now < this.#askAt || this.#former.leave === null) return;
    this.#askAt = now + ASK_INTERVAL;
    const request = encodeSnapshotMessage({ kind: 'askBodies', after: LAST_HASH, size: this.#former.size });
    for (const peer of this.#net.peers()) this.#net.send(peer, request);
    if (this.#isReported || now - this.#since < SEARCH_TIMEOUT) return;
    this.#isReported = true;
    this.#listener.nobody(this.#former.remedy);
  }

  receive(message: SnapshotMessage): void {
    const { found, fatal } = this.#listener;
    if (message.kind !== 'bodies') return;
    this.#former.leave?.((error) => {
      if (error === null) found();
      else fatal(error);
    });
  }
}

/** @param remedy as passed to `SearchListener.nobody`; null if a peer has the records */
export function noteRecordsSought(condition: NodeCondition, node: string, remedy: string | null): void {
  if (remedy === null) condition.clear('CATCHING_UP');
  else
    condition.note(
      'CATCHING_UP',
      `the ledger of ${node} is in a database that does not load here, and no other node has answered that it has all of its records; nothing was changed or lost. ${remedy}. Other nodes then fetch what they lack from this one. A node that still says this afterwards has newer records, so do the same there`,
    );
}

/** The facts about the new ledger that decide whether the old one may be removed. */
export interface NewLedger {
  readonly isWhole: boolean;
  /** Size of the newest published checkpoint that it agrees with. */
  readonly publishedSize: number;
}

/** Removes the old ledger when the new one has all that it had. */
export class FormerLedgerRemoval {
  readonly #store: Pick<LedgerStore, 'former' | 'sync'>;
  readonly #logger: Logger;
  #isBegun = false;

  constructor(store: Pick<LedgerStore, 'former' | 'sync'>, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
  }

  removeIfDue({ isWhole, publishedSize }: NewLedger): void {
    const former = this.#store.former ?? null;
    if (this.#isBegun || former === null || former.leave !== null) return;
    if (!isWhole || publishedSize < Math.max(former.size, 1)) return;
    this.#isBegun = true;
    const report = (message: string): void =>
      this.#logger.notify({ severity: 'info', code: 'LEDGER_MOVED', message });
    this.#store.sync((unsynced) => {
      // A failed sync ends the process elsewhere, and the next start checks again.
      if (unsynced !== null) return;
      former.remove((error) =>
        report(
          `the new ledger is whole and agrees with the published checkpoint of ${publishedSize} records; the old one ${
            error === null ? 'was removed' : `cannot be removed: ${error.message}`
          }`,
        ),
      );
    });
  }
}
