/** The interface between src/node/core and its host, real or simulated: the options of a node, and the hooks that observe it. */

import type { TreeHead } from '#audit/types.js';
import type { StateMachineEvent } from '#state-machine/api.js';
import type { StatementCodec } from '#state-machine/audits/statements.js';
import type { RaftLimits, TimingProfile } from '#raft/driver-api.js';
import type { Entry } from '#raft/types.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { DurNs } from '#base/time/types.js';
import type { Genesis } from '#evidence/genesis.js';
import type { Environment } from './environment.js';
import type { AuditSummary } from '#state-machine/audits/summary.js';

/** Hooks that observe a node. The simulator checks its invariants here, and tests that reintroduce a bug replace a component. */
export interface NodeCoreHooks {
  readonly applied?: (entry: Entry) => void;
  readonly boundary?: (head: TreeHead) => void;
  readonly event?: (event: StateMachineEvent, entry: Entry) => void;
  readonly role?: (role: string, term: number) => void;
  /** Called before this node takes a step of the issuance pipeline. */
  readonly step?: (kind: string, audit: AuditSummary) => void;
  readonly published?: (size: number) => void;
  /** Called when this node has been removed from the cluster. The host should stop it. */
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
  /** An audit by token has ended on this node. @param outcome `pass`, `fail`, `abandoned`, or the reason why it is inconclusive */
  readonly tokenAudit?: (outcome: string, requests: number) => void;
  /** The number of outside services that have given no time-stamp for 30 hours. */
  readonly anchorsOverdue?: (count: number) => void;
}

export interface NodeCoreOptions {
  readonly environment: Environment;
  readonly genesis: Genesis;
  readonly node: string;
  /** The id of the data directory; 16 bytes. */
  readonly incarnation: Uint8Array;
  readonly timing: TimingProfile;
  /** Seeds the election jitter. */
  readonly seed: number;
  readonly version: string;
  /** How the last process on this data directory ended, as text; null if unknown. */
  readonly lastEnd?: string | null;
  readonly statements: StatementCodec;
  readonly limits?: RaftLimits;
  /** How often the ledger is made durable. */
  readonly ledgerSync?: DurNs;
  /** Bytes a second that are pulled from peers to catch up. */
  readonly pullRate?: number;
  /** For notices to subscribers: the leap-second table with which times are formatted, and the operator's contact. */
  readonly notices?: { readonly leapTable: () => LeapTable; readonly contact: string | null };
  readonly observer?: Observer;
  readonly hooks: NodeCoreHooks;
}

/** A client, as authenticated by the TLS handshake. */
export interface SessionCaller {
  readonly identity: string;
  /** The public key that the client proved to hold, as DER SubjectPublicKeyInfo. */
  readonly spki: Uint8Array;
  /** Remote address and port. */
  readonly address: string;
}
