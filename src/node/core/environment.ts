/**
 * The interface through which a node's logic reaches the outside world, such as its clock, storage and network. `cmd/taad` provides the real
 * implementation. The simulator provides a seeded, simulated one, in which the true time is known, and runs the same node code on it.
 *
 * Nothing here returns a promise: callbacks let the environment control the order of events, so that a seed determines the whole run.
 */

import type { LedgerStore, WitnessStore } from '#audit/storage.js';
import type { ClockRelease } from '#state-machine/model.js';
import type { RaftLogStore } from '#raft/storage.js';
import type { PeerNetwork } from '#platform/wire/peers/peer-network.js';
import { durNs, NS_PER_MS, type ClockReading, type MonoNs, type Timers } from '#base/time/types.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { TsaTransport } from './token-audits/transport.js';
import type { DocumentPiece } from '#platform/wire/node-types.js';

/** The interval of the periodic tasks, which run even when no message arrives: clock gossip, cosigning, snapshots, issuance. */
export const TICK = durNs(100n * NS_PER_MS);

/** Stores records that wait until they can be committed. Items are loaded in the order in which they were appended. */
export interface SpoolStore {
  load(done: (error: Error | null, items?: readonly Uint8Array[]) => void): void;
  /** `done` runs when the item is synced. */
  append(item: Uint8Array, done: (error: Error | null) => void): void;
  clear(done: (error: Error | null) => void): void;
}

/** A file that records name only by its hash, so that it can be erased later. */
export interface Document {
  /** 16 bytes, so that nobody can guess the contents from the hash. */
  readonly salt: Uint8Array;
  readonly bytes: Uint8Array;
}

/**
 * Documents in the data directory: ordinary files, named by SHA-256(salt ‖ bytes). The state lists those that every node keeps
 * (`registerDocument` in src/state-machine/entries/register.ts); the nodes fetch them from each other (./catch-up/documents.ts).
 */
export interface DocumentStore {
  /** `done` runs when the document is on disk. An existing document is left unchanged. */
  put(hash: Uint8Array, document: Document, done: (error: Error | null) => void): void;
  /** Yields null if this node has no document with this hash. A damaged file counts as missing. */
  get(hash: Uint8Array, done: (error: Error | null, document?: Document | null) => void): void;
  has(hash: Uint8Array): boolean;
  /** Removes the file, whoever put it there. */
  erase(hash: Uint8Array, done: (error: Error | null) => void): void;
  /** Appends a piece to a partial document. `done` receives the number of bytes on disk, where the next piece begins. */
  add(hash: Uint8Array, piece: DocumentPiece, done: (error: Error | null, have?: number) => void): void;
  read(
    hash: Uint8Array,
    at: number,
    length: number,
    done: (error: Error | null, piece?: DocumentPiece | null) => void,
  ): void;
  /** Removes old documents that no record ever named. @param isNamed whether a record names this hexadecimal hash */
  tidy(isNamed: (hash: string) => boolean, done: (error: Error | null) => void): void;
}

export interface NodeStorage {
  readonly log: RaftLogStore;
  readonly ledger: LedgerStore;
  readonly witness: WitnessStore;
  readonly spool: SpoolStore;
  /** Set if the log was found damaged: this node must not take part until it is repaired. */
  readonly suspect?: SuspectLog | null;
}

export interface SuspectLog {
  /** What was found and what to do, as sentences; begins with the code. */
  readonly message: string;
  /** Null if the log cannot be repaired: the node must be replaced by one with a new name. */
  readonly repair: {
    /** Committed entries up to this index must be fetched. The entries that the log still holds are intact. */
    readonly until: number;
    finish(done: (error: Error | null) => void): void;
  } | null;
}

export type SigningKey = 'issuing' | 'log';

/** A node's own keys, one purpose each. `done` may run at once (key file) or later (HSM). */
export interface NodeSigner {
  /** Issuing key: signs time-audit statements. ECDSA P-256/SHA-256, DER signature. */
  issue(message: Uint8Array, done: (error: Error | null, signature?: Uint8Array) => void): void;
  /** Whether the signer signs with this key (DER SubjectPublicKeyInfo). Absent if it has only one issuing key. */
  issuesWith?(issuingKey: Uint8Array): boolean;
  /** Log key: cosigns checkpoints. Ed25519. */
  cosign(message: Uint8Array, done: (error: Error | null, signature?: Uint8Array) => void): void;
  /** Log key: signs node commands (src/state-machine/commands/node-signature.ts). Ed25519. */
  signCommand(message: Uint8Array, done: (error: Error | null, signature?: Uint8Array) => void): void;
  /** Names the token that holds the key. Null or absent: the key is in this process, and signs at once. */
  tokenOf?(key: SigningKey): string | null;
}

export interface LogEvent {
  readonly severity: 'info' | 'warning' | 'alarm';
  readonly code: string;
  readonly message: string;
  /** The member, device or file, if the code has a finding for each. */
  readonly about?: string;
  /** The warning is advice, and no problem. */
  readonly isNote?: boolean;
  /** Where a bug threw. */
  readonly stack?: string | undefined;
}

/**
 * Logs events that the operator should see now, such as alarms and refusals to serve. Their records are in the audit log. A warning or
 * alarm is also a finding in the node's status, so declare its code in src/reporting/diagnosis.
 */
export interface Logger {
  notify(event: LogEvent): void;
}

export interface Environment {
  readonly mono: () => MonoNs;
  /** Unpredictable bytes (seeded in the simulator). */
  readonly random: (length: number) => Uint8Array;
  readonly timers: Timers;
  readonly transport: PeerNetwork;
  readonly storage: NodeStorage;
  /** Absent if this node stores no documents. It then accepts no order that names one. */
  readonly documents?: DocumentStore;
  /** Without it, this node audits no TSA by token. */
  readonly tsa?: TsaTransport | undefined;
  readonly signer: NodeSigner;
  readonly verifier: SignatureVerifier;
  readonly clockReading: () => ClockReading;
  /** Requests this many immediate rounds of comparison with the peers' clocks. The reading counts the finished rounds. */
  readonly requestPeerRounds: (rounds: number) => void;
  /** Carries out an operator's committed release of this node's clock. `number` grows with each, so that none is applied twice. */
  readonly releaseClock: (what: ClockRelease, number: number) => void;
  /**
   * Passes on the clock releases that were already on disk at start, in the state or in the log: the previous process may have ended before
   * the clock learned of them. Called before any `releaseClock`.
   */
  readonly releasesOnRecord: (
    releases: readonly { readonly what: ClockRelease; readonly number: number }[],
  ) => void;
  /**
   * The host:port at which TSAs reach a member, as it announced; null while that is not known. This node's own may be a wildcard
   * address. Absent: none is known.
   */
  readonly clientAddressOf?: (node: string) => string | null;
  /** Whether a link of this node is known to pass only small messages. Absent: none is. */
  readonly losesLargeMessages?: () => boolean;
  readonly logger: Logger;
}
