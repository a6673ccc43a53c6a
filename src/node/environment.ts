/**
 * Everything that a whole node needs from the world, injected once. `cmd/taad` gives the real one; the simulator runs
 * whole nodes on a simulated one, under one seed, where the truth about time is known.
 *
 * Nothing here returns a promise: callbacks keep the order of events in the hands of the environment, so that one seed
 * is one world.
 */

import type { LedgerStore, WitnessStore } from '../audit/storage.js';
import type { ClockRelease } from '../authority/model.js';
import type { RaftLogStore } from '../raft/storage.js';
import type { PeerNetwork } from './peer-network.js';
import type { ClockReading, MonoNs, Timers } from '../time/types.js';
import type { SignatureVerifier } from '../base/crypto.js';

/** Records that wait until somebody can commit them. Items come back in the order in which they were appended. */
export interface SpoolStore {
  load(done: (error: Error | null, items?: readonly Uint8Array[]) => void): void;
  /** `done` when it is synced. */
  append(item: Uint8Array, done: (error: Error | null) => void): void;
  clear(done: (error: Error | null) => void): void;
}

/** A file that records name only by its hash: it can be erased one day. */
export interface Document {
  /** 16 bytes, so that nobody can guess the contents from the hash. */
  readonly salt: Uint8Array;
  readonly bytes: Uint8Array;
}

/** A part of a document, beginning at byte `at`. */
export interface DocumentPiece {
  readonly salt: Uint8Array;
  /** Of the whole document, bytes. */
  readonly size: number;
  readonly at: number;
  readonly bytes: Uint8Array;
}

/**
 * Documents in the data directory: ordinary files, named by SHA-256(salt ‖ bytes). The state lists those that every node keeps
 * (`nameDocument` in src/authority/entries/register.ts); the nodes fetch them from each other (./catch-up/documents.ts).
 */
export interface DocumentStore {
  /** `done` when it is on disk. One that is there already stays as it is. */
  put(hash: Uint8Array, document: Document, done: (error: Error | null) => void): void;
  /** Null: this node has no document with this hash. What the disk damaged counts as missing. */
  get(hash: Uint8Array, done: (error: Error | null, document?: Document | null) => void): void;
  has(hash: Uint8Array): boolean;
  /** Removes the file, whoever put it there. */
  erase(hash: Uint8Array, done: (error: Error | null) => void): void;
  /** Goes on with one that comes in pieces. `done` is told how many bytes are on disk: the next piece begins there. */
  add(hash: Uint8Array, piece: DocumentPiece, done: (error: Error | null, have?: number) => void): void;
  read(
    hash: Uint8Array,
    at: number,
    length: number,
    done: (error: Error | null, piece?: DocumentPiece | null) => void,
  ): void;
  /** Removes what was put there long ago and never named. @param isNamed by a record; hexadecimal */
  tidy(isNamed: (hash: string) => boolean, done: (error: Error | null) => void): void;
}

export interface NodeStorage {
  readonly log: RaftLogStore;
  readonly ledger: LedgerStore;
  readonly witness: WitnessStore;
  readonly spool: SpoolStore;
  /** The log was found damaged: this node must not take part before it is whole again. Absent: it was found whole. */
  readonly suspect?: SuspectLog | null;
}

export interface SuspectLog {
  /** What was found and what to do, as sentences; begins with the code. */
  readonly message: string;
  /** Null: only a node with a new name can take this one's place. */
  readonly repair: {
    /** Committed entries up to here must be fetched; what the log holds until then is right. */
    readonly until: number;
    finish(done: (error: Error | null) => void): void;
  } | null;
}

/** A node's own keys, one purpose each. `done` may run at once (key file) or later (HSM). */
export interface NodeSigner {
  /** Issuing key: signs time-audit statements. ECDSA P-256/SHA-256, DER signature. */
  issue(message: Uint8Array, done: (error: Error | null, signature?: Uint8Array) => void): void;
  /** Whether it has the private key to this one, DER SubjectPublicKeyInfo, and signs with it. Absent: it has only one. */
  issuesWith?(issuingKey: Uint8Array): boolean;
  /** Log key: signs checkpoint lines. Ed25519. */
  cosign(message: Uint8Array, done: (error: Error | null, signature?: Uint8Array) => void): void;
  /** Log key: signs what the node says in its own name (src/authority/commands/seal.ts). Ed25519. */
  testify(message: Uint8Array, done: (error: Error | null, signature?: Uint8Array) => void): void;
}

/** Something that a person should hear of now: alarms, refusals to serve. The record of it is in the log. */
export interface Notifier {
  notify(notice: {
    readonly severity: 'info' | 'warning' | 'alarm';
    readonly code: string;
    readonly message: string;
  }): void;
}

export interface Environment {
  readonly mono: () => MonoNs;
  /** Unpredictable bytes (seeded in the simulator). */
  readonly random: (length: number) => Uint8Array;
  readonly timers: Timers;
  readonly transport: PeerNetwork;
  readonly storage: NodeStorage;
  /** Absent: this node keeps none, and takes no order that names one. */
  readonly documents?: DocumentStore;
  readonly signer: NodeSigner;
  readonly verifier: SignatureVerifier;
  readonly clockReading: () => ClockReading;
  /** So many rounds among the clocks of the cluster are wanted at once; the reading counts them. */
  readonly requestPeerRounds: (rounds: number) => void;
  /** An operator's committed release of this node's clock; `number` grows with every one, and each is carried out once. */
  readonly releaseClock: (what: ClockRelease, number: number) => void;
  /**
   * Releases of this node's clock that were on its disk when the process started, in the state or in the log: it may have ended
   * before the clock knew of them. Before any `releaseClock`.
   */
  readonly releasesOnRecord: (
    releases: readonly { readonly what: ClockRelease; readonly number: number }[],
  ) => void;
  readonly notifier: Notifier;
}
