/**
 * The context in which one entry is applied: what apply may read, and the records, bodies and events that it produces.
 * Apart from changes of the state, everything that apply does goes through here.
 */

import { MAX_LEAF_BYTES } from '#audit/tiles.js';
import type { DetachedBody, LeafIndex } from '#audit/types.js';
import { saltedHash } from '#base/salted-hash.js';
import type { TaiNs } from '#base/time/types.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import type { AppliedEntry, StateMachineEvent } from './api.js';
import type { Happened } from './commands/commands.js';
import { encodeLabItems, encodeRecord, leafRandom, type RecordFields, type RecordType } from './records.js';
import type { State } from './state.js';
import type { StatementCodec } from './audits/statements.js';
import type { DelayFields } from './records/declaration.js';
import type { Exact } from './records/fields.js';
import type { ApplyProgress } from './apply-failure.js';

export interface StateMachineDeps {
  readonly verifier: SignatureVerifier;
  readonly statements: StatementCodec;
}

/** The record of a command does not fit into a leaf. The command is refused. */
export class RecordTooLong extends Error {
  constructor(length: number) {
    super(`its record would have ${length} bytes, and a leaf of the log holds ${MAX_LEAF_BYTES}`);
  }
}

export class ApplyContext {
  readonly state: State;
  readonly genesis: Genesis;
  readonly deps: StateMachineDeps;
  readonly time: TaiNs;
  /** SHA-256 of the entry's payload. */
  readonly digest: Uint8Array;
  /** The proposing node; empty until the envelope has been read. */
  node = '';
  /** When the event happened, if it could not be committed at that time. */
  happened: Happened | undefined = undefined;
  /** Only for the message of a failure. */
  progress: ApplyProgress = { at: 'deadlines' };
  readonly leaves: Uint8Array[] = [];
  readonly bodies: DetachedBody[] = [];
  readonly events: StateMachineEvent[] = [];
  /** Index and term of the entry in the consensus log. */
  readonly index: number;
  readonly term: number;
  readonly #firstLeaf: LeafIndex;

  constructor(
    state: State,
    genesis: Genesis,
    deps: StateMachineDeps,
    entry: AppliedEntry,
    digest: Uint8Array,
    firstLeaf: LeafIndex,
  ) {
    this.state = state;
    this.genesis = genesis;
    this.deps = deps;
    this.time = entry.time;
    this.digest = digest;
    this.index = entry.index;
    this.term = entry.term;
    this.#firstLeaf = firstLeaf;
  }

  /** The fields that mark a record as delayed; none if it is not. */
  get delay(): DelayFields {
    return this.happened === undefined ? {} : { delayed: true, happened: { ...this.happened } };
  }

  /** Wraps data that a record names only by its salted hash, so that the data is stored outside the log and can be erased. */
  detached(bytes: Uint8Array): DetachedBody {
    const salt = this.digest.slice(16);
    return { hash: saltedHash(salt, bytes), salt, bytes };
  }

  /** Position that the next record will have. */
  get nextLeaf(): LeafIndex {
    return this.#firstLeaf + this.leaves.length;
  }

  /**
   * Appends a record and returns its position. If the record contains data of the command, call this before changing the state:
   * a record that is too long refuses the command, and a refused command must not have changed anything.
   * @throws RecordTooLong
   */
  record<T extends RecordType, F extends RecordFields<T>>(
    type: T,
    fields: F & Exact<F, RecordFields<T>>,
  ): LeafIndex {
    const leaf = this.nextLeaf;
    const rnd = leafRandom(this.digest, this.index, this.leaves.length);
    const record = encodeRecord({ type, time: this.time, index: this.index, node: this.node, rnd }, fields);
    if (record.length > MAX_LEAF_BYTES) throw new RecordTooLong(record.length);
    this.leaves.push(record);
    return leaf;
  }

  recordLabItems(items: readonly Uint8Array[]): LeafIndex {
    const leaf = this.nextLeaf;
    const head = { time: this.time, index: this.index, node: this.node };
    this.leaves.push(...encodeLabItems(head, this.digest, this.leaves.length, items));
    return leaf;
  }
}
