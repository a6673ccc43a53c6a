/**
 * What a whole node is made with, and what may be watched of it: the interface between src/node and its host, be
 * that the real one or the simulator.
 */

import type { TreeHead } from '../audit/types.js';
import type { AuthorityEvent } from '../authority/api.js';
import type { Audit } from '../authority/model.js';
import type { StatementCodec } from '../authority/audits/statements.js';
import type { RaftLimits, TimingProfile } from '../raft/driver-api.js';
import type { Entry } from '../raft/types.js';
import type { LeapTable } from '../time/leap-table.js';
import type { DurNs } from '../time/types.js';
import type { Genesis } from '../verify/genesis.js';
import type { SessionRequest } from '../wire/messages.js';
import type { Environment } from './environment.js';

/**
 * What an observer may watch. The simulator checks its invariants here; tests that bring a bug back replace a part.
 * Nothing that ships passes any of these but `fatal`.
 */
export interface NodeCoreHooks {
  readonly applied?: (entry: Entry) => void;
  readonly boundary?: (head: TreeHead) => void;
  readonly event?: (event: AuthorityEvent, entry: Entry) => void;
  readonly role?: (role: string, term: number) => void;
  /** A step of the pipeline is about to be made by this node. */
  readonly step?: (kind: string, audit: Audit) => void;
  readonly published?: (size: number) => void;
  /** This node was taken out of the cluster: what is left to do is to stop. */
  readonly removed?: (detail: string) => void;
  readonly fatal: (error: Error) => void;
}

/** Durations that metrics are made of. */
export interface Observer {
  /** A synced write of the consensus log. */
  readonly synced: (duration: DurNs) => void;
  /** A command of this node, from its submission until applied here. */
  readonly committed: (duration: DurNs) => void;
  /** From the first probe until certificate and receipt were handed to the session. */
  readonly certified: (duration: DurNs) => void;
}

export interface NodeCoreOptions {
  readonly environment: Environment;
  readonly genesis: Genesis;
  readonly node: string;
  /** Of the data directory; 16 bytes. */
  readonly incarnation: Uint8Array;
  readonly timing: TimingProfile;
  /** Seeds the election jitter. */
  readonly seed: number;
  readonly version: string;
  /** How the last process on this data directory ended, as a text; null if nobody knows. */
  readonly lastEnd?: string | null;
  readonly statements: StatementCodec;
  readonly limits?: RaftLimits;
  /** How often the ledger is made durable. */
  readonly ledgerSync?: DurNs;
  /** Bytes a second that are pulled from peers to catch up. */
  readonly pullRate?: number;
  /** What subscribers read: the list of leap seconds for times, and whom they ask. */
  readonly notices?: { readonly leapTable: () => LeapTable; readonly contact: string | null };
  readonly observer?: Observer;
  readonly hooks: NodeCoreHooks;
}

/** A client as the TLS handshake proved it. */
export interface SessionCaller {
  readonly identity: string;
  /** Of the key that it proved to hold. */
  readonly spki: Uint8Array;
  /** Remote address and port. */
  readonly address: string;
}

/** The node's end of one session. `receive` is called as soon as a message has been read from the stream. */
export interface SessionPeer {
  receive(message: SessionRequest): void;
  /** Called once when the stream has ended, for whatever reason, including `end`. Nothing may be sent afterwards. */
  closed(): void;
}

export interface SignedCommandSubmission {
  readonly statement: Uint8Array;
  readonly signer: string;
  readonly algorithm: string;
  readonly signature: Uint8Array;
  readonly body: Uint8Array;
  readonly bodySalt: Uint8Array;
}
