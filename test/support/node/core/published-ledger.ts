/** Builds the complete ledger of a test node, whose state a published checkpoint proves. It also answers the requests of nodes that are catching up. */

import type { RecordedState } from '#audit/kept-snapshot.js';
import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../audit/memory-ledger-store.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import type { DetachedBody } from '#audit/types.js';
import { decodeSnapshotMessage, type SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { SnapshotServer } from '#node/core/catch-up/snapshot-server.js';
import { monoNs } from '#base/time/types.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { ORIGIN, signedNote } from '../../evidence/log-keys.js';
import { text } from '../../evidence/random.js';

/** The last entry that the recorded state holds, and its cluster time. */
export const APPLIED = 2000;
const TIME = 5n;

export interface Contents {
  /** Leaves before the record of the state. */
  readonly size: number;
  readonly state: Uint8Array;
  readonly bodies?: readonly DetachedBody[];
  /** What the records say; two ledgers of other words are two trees. */
  readonly words?: string;
  /** Whose lines stand under the checkpoint; a quorum by default. */
  readonly signers?: readonly string[];
  /** Term that the record of the state names; by default none, as before state machine version 5. */
  readonly term?: number;
  /** It began with a snapshot itself, and has yet to fetch the tiles and bundles before it. */
  readonly beingFilled?: boolean;
}

export class PublishedLedger {
  readonly store = new MemoryLedgerStore();
  readonly ledger = Ledger.restore(null, this.store);
  readonly snapshot: LedgerSnapshot;
  readonly recorded: RecordedState;
  readonly checkpoint: { readonly size: number; readonly note: Uint8Array };
  readonly #server: SnapshotServer;
  readonly #answers: (SnapshotMessage | null)[] = [];

  constructor(contents: Contents) {
    const { size, state, bodies = [], words = 'record', signers = ['tokyo', 'osaka'] } = contents;
    const { beingFilled = false, term = 1 } = contents;
    const { ledger, store } = this;
    for (let index = 0; index < size; index++) ledger.append(text(`${words} ${index}`));
    this.snapshot = ledger.snapshot(APPLIED, TIME, state);
    const at = { index: APPLIED + 1, time: TIME, term };
    const leaf = encode({ v: 1, type: 'stateDigest', ...at, size, state: sha256(state) });
    const leafIndex = ledger.append(leaf);
    this.recorded = { ...this.snapshot, index: APPLIED, term: 1, leaf, leafIndex };
    for (let more = 0; more < 20; more++) ledger.append(text(`${words} later ${more}`));
    const note = signedNote({ origin: ORIGIN, ...ledger.head() }, signers, signers);
    this.checkpoint = { size: ledger.size, note };
    const full = beingFilled ? { bundles: [], tiles: [] } : ledger.takeWrites();
    store.write({ ...full, bodies, checkpoints: [this.checkpoint] }, () => undefined);
    this.#server = new SnapshotServer({
      ledger: Ledger.restore(ledger.snapshot(APPLIED + 1, TIME, state), store),
      store,
      newest: () => this.checkpoint,
      members: () => [],
      log: () => ({ firstIndex: APPLIED, appliedIndex: APPLIED + 1 }),
      readLog: () => undefined,
      complete: () => !beingFilled,
      hasBodies: () => true,
      send: (_to, message) => void this.#answers.push(decodeSnapshotMessage(message)),
      wanted: () => undefined,
      mono: () => monoNs(0n),
    });
    this.#server.keep(this.recorded);
  }

  answer(asked: SnapshotMessage): SnapshotMessage {
    this.#server.receive('n1', asked);
    const answer = this.#answers.pop();
    if (answer == null) throw new Error(`no answer to ${asked.kind}`);
    return answer;
  }
}
