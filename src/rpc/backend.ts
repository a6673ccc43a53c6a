/**
 * Declares everything that the gRPC services (./services) need from a node. src/node/runtime implements these
 * interfaces, and `NodeBackend` at the end of this file joins them. The services themselves only authenticate
 * and authorise callers, limit requests, and convert messages.
 */

import type { Language } from '#base/language.js';
import type { LastResults } from '#state-machine/audits/device-condition.js';
import type { StateMachine } from '#state-machine/api.js';
import type { AuditPolicy, ClusterPolicy, Device } from '#state-machine/model.js';
import type { SubscriberState } from '#state-machine/subscribers/subscribers.js';
import type { ReportBackground } from '#reporting/reports/core/background.js';
import type { ClockOutage } from '#reporting/history/clock-outages.js';
import type { Concern } from '#reporting/history/concerns/concern.js';
import type { AuditQuery } from '#reporting/history/past-audits.js';
import type { RecordAnswer, RecordQuery } from '#reporting/history/past-records.js';
import type { TrendQuery, TrendStep } from '#reporting/history/trend.js';
import type { People } from '#evidence/members/people.js';
import type { Expiry } from '#state-machine/expiry/expiry.js';
import type { RecordedReport } from '#evidence/report-receipt.js';
import type { ClockReading } from '#base/time/types.js';
import type { GetClockResponse__Output } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import type { SubscriberDeliveries } from '#reporting/history/deliveries.js';
import type { TestMailResponse__Output } from '#platform/wire/gen/taa/v1/TestMailResponse.js';
import type { RevokedUnit } from '#platform/wire/gen/taa/v1/RevokedUnit.js';
import type { GetRecoveryStateResponse } from '#platform/wire/gen/taa/v1/GetRecoveryStateResponse.js';
import type { GetStatusResponse__Output } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import type { RegisterEntry__Output } from '#platform/wire/gen/taa/v1/RegisterEntry.js';
import type { StoredDocument__Output } from '#platform/wire/gen/taa/v1/StoredDocument.js';
import type { Refusal, SessionResponse } from '#platform/wire/messages.js';
import type { DoubtsBackend } from './doubts.js';
import type { AuditSummary } from '#state-machine/audits/summary.js';
import type {
  SignedCommandSubmission,
  SessionPeer,
  DocumentPiece,
  ReplicationProgress,
  ReportedStop,
} from '#platform/wire/node-types.js';
import type { RenderedNotice } from '#reporting/notices/index.js';
import type { Retirement } from '#state-machine/subscribers/retirement.js';
import type { OldState } from '#platform/wire/consistency.js';
import type { StepAside } from './fair-queue.js';

/**
 * A message type in which every field is required. When a field is added to proto/, the compiler then finds
 * each sender that does not set it. `Output` is the generated type of the received message.
 */
type Complete<Output> = Output extends Uint8Array
  ? Uint8Array
  : Output extends object
    ? { [Field in keyof Output]: Complete<Output[Field]> }
    : Output;

/** The authenticated caller, as proven by the TLS handshake. */
export interface Caller {
  /** taa://<cluster>/<role>/<name> */
  readonly identity: string;
  readonly role: string;
  readonly name: string;
  /** DER SubjectPublicKeyInfo of the certificate's key. */
  readonly spki: Uint8Array;
  /** Remote address and port, for records and limits. */
  readonly address: string;
}

/** Opens the session of a TSA that has connected. */
export interface SessionHost {
  /**
   * @param send writes one message at once. It returns false if the session is over, or is ending because the
   *   client does not read
   * @param end ends the stream, with an error or, for null, normally
   */
  open(
    caller: Caller,
    send: (message: SessionResponse) => boolean,
    end: (reason: Refusal | null) => void,
  ): SessionPeer;
}

/** A subscriber with its devices. */
export interface SubscriberView extends SubscriberState {
  readonly id: string;
  readonly devices: readonly string[];
}

export interface LogBackend {
  size(): number;
  /**
   * Resolves when this node has applied everything that had been committed on any node at the time of the call. Rejects with an RpcError:
   * NO_QUORUM without a leader, OVERLOADED if too many such reads wait.
   */
  current(): Promise<void>;
  /**
   * Waits like `current`, but for at most two seconds, and never rejects. If the wait fails, the result
   * describes the state that the node has.
   * @param needsCheckpoint also waits for a checkpoint of that state
   */
  freshness(needsCheckpoint: boolean): Promise<'current' | OldState>;
  /** The newest published checkpoint that covers at least `minSize` leaves; waits for one. Rejects when `signal` aborts. */
  checkpoint(
    minSize: number,
    signal: AbortSignal,
  ): Promise<{ note: Uint8Array; size: number; members: Uint8Array }>;
  entries(start: number, count: number): Promise<readonly Uint8Array[]>;
  inclusionProof(
    leaf: number,
    size: number,
  ): Promise<{ leaf: Uint8Array; path: readonly Uint8Array[]; size: number }>;
  consistencyProof(first: number, second: number): Promise<readonly Uint8Array[]>;
  tile(level: number, index: number): Promise<Uint8Array>;
  body(hash: Uint8Array): Promise<{ salt: Uint8Array; bytes: Uint8Array }>;
  receipt(device: string, sequence: number): Promise<Uint8Array>;
  /** The listener is called with the new size after leaves were appended. Returns a function that removes it. */
  onAppend(listener: (size: number) => void): () => void;
}

/** Indexed queries on past records. All methods reject with CATCHING_UP while the index is being built. */
export interface HistoryBackend {
  /** @returns a ListAuditsResponse, encoded */
  audits(query: AuditQuery, options?: SearchOptions): Promise<Uint8Array>;
  records(query: RecordSearch, options?: SearchOptions): Promise<RecordAnswer & { readonly size: number }>;
  trend(query: TrendQuery, options?: SearchOptions): Promise<readonly TrendStep[]>;
}

/** An `end` of null means the end of the log. */
export type RecordSearch = Omit<RecordQuery, 'end'> & { readonly end: number | null };

export interface SearchOptions {
  /** Aborts when the caller has gone. */
  readonly signal?: AbortSignal;
  /** Answer after a bounded search, even with a short or empty page. */
  readonly isPartial?: boolean;
  /** Wraps each wait for an index that is a few seconds behind the log. */
  readonly stepAside?: StepAside;
}

/** A monthly report that a second node has confirmed. */
export interface ConfirmedReport extends RecordedReport {
  readonly leaf: number;
  /** The hash under which its file is kept among the documents. */
  readonly document: Uint8Array;
  /** The number of leaves from which it was derived. */
  readonly size: number;
  readonly confirmedBy: string;
  readonly confirmedLeaf: number;
}

/** A list of time-stamping units that a device has or had. */
export interface UnitList {
  readonly device: string;
  /** The hash of the detached body with the units' certificates. */
  readonly units: Uint8Array;
}

/**
 * A subscriber's records of any age. While the index is being built, each method waits for a few seconds, and then rejects with
 * CATCHING_UP. So a query in the fair queue must step aside to call one.
 */
export interface SubscriberIndexBackend {
  /** All reports on record, oldest first. */
  reports(subscriber: string): Promise<readonly ConfirmedReport[]>;
  /** What the pages of a report show besides the report's own data, from the first `size` leaves. */
  reportBackground(subscriber: string, size: number): Promise<ReportBackground>;
  /**
   * The restrictions, compromises and incidents that concern the subscriber, in the order in which they were
   * recorded.
   */
  concerns(subscriber: string): Promise<readonly Concern[]>;
  /** Oldest first. They concern every subscriber. */
  clockOutages(): Promise<readonly ClockOutage[]>;
  /**
   * The hashes of the subscriber's detached bodies: the special notes for its reports, and the time-stamping
   * units that these devices ever had.
   */
  bodies(subscriber: string, devices: readonly string[]): Promise<readonly Uint8Array[]>;
  /** The hashes of all lists of time-stamping units that these devices ever had. */
  unitLists(devices: readonly string[]): Promise<readonly UnitList[]>;
  /** @param details the hexadecimal hash of the subscriber's present details */
  deliveries(subscriber: string, details: string): Promise<SubscriberDeliveries>;
}

/** The AdminService responses that the host composes. Their fields are exactly those in proto/. */
export type StatusMessage = Complete<GetStatusResponse__Output>;
export type MailTestResult = TestMailResponse__Output;
export type ClockMessage = Complete<GetClockResponse__Output>;

/** A device's NTP key at one node, and that node's NTP listener. */
export interface IssuedNtpKey {
  readonly host: string;
  readonly port: number;
  readonly keyId: number;
  readonly key: Uint8Array;
}

export interface ClientView extends Partial<Retirement> {
  readonly device: Device;
  /** The audit policy in force for this device: the cluster's policy with the device's own overrides. */
  readonly policy: AuditPolicy;
  readonly connected: boolean;
  /** The code with which the device tells any node that it is closed for a cause of its own. */
  readonly closure?: string | undefined;
  readonly lastAudit: AuditSummary | null;
  readonly evidenceGap?: string | null;
  readonly lastResults?: LastResults;
  /** The most tokens that one audit by token may request from this device. */
  readonly maxTokens?: number;
  /** After a recovery, the device gets no audits until people release it. */
  readonly held?: boolean;
  /** An order that awaits approval would end the service of the device. */
  readonly terminationProposed?: boolean;
  /**
   * What the device has said about its stop order. Undefined if it has not tried to connect to this node
   * since a recovery.
   */
  readonly reportedStop?: ReportedStop | undefined;
}

export interface AdminBackend {
  status(): StatusMessage;
  /**
   * Submits a signed order. Resolves when this node has applied the order. Rejects with an RpcError if the
   * order is refused, if there is no leader or the node is overloaded, or if the outcome is unknown.
   */
  submit(command: SignedCommandSubmission): Promise<{
    leaf: number;
    raftIndex: number;
    /** The order that still needs signatures; null if it took effect. */
    waiting: ReturnType<StateMachine['waitingAfter']>;
  }>;
  checkOrder: StateMachine['checkOrder'];
  clients(device: string | null): readonly ClientView[];
  isKeyRetired: StateMachine['isKeyRetired'];
  /** What this node has found in the CRLs of time-stamping units, as long as its finding or the note of its dismissal stands. */
  revokedUnits(): readonly RevokedUnit[];
  policy(): ClusterPolicy;
  people(): People;
  tlsKeys: StateMachine['tlsKeys'];
  waitingOrders(): ReturnType<StateMachine['waitingOrders']>;
  recoveryState(): GetRecoveryStateResponse;
  subscribers(): readonly SubscriberView[];
  /** Newest first. @param subscriber null for the notices to all subscribers */
  notices(subscriber: string | null, count: number): ReturnType<StateMachine['notices']>;
  /** The notice as this subscriber reads it. If that is null, in `language`, by default English. Rejects with an RpcError NOT_FOUND. */
  notice(leaf: number, subscriber: string | null, language?: Language): Promise<RenderedNotice>;
  /** Sends a test message from this node. Never rejects. @param to null: to the sender's own address */
  testMail(to: string | null): Promise<MailTestResult>;
  /** Null if this node does not serve NTP. Rejects with an RpcError. @param identity of the caller, for the record */
  issueNtpKey(device: string, renew: boolean, identity: string): Promise<IssuedNtpKey | null>;
  interruptions(): ReturnType<StateMachine['interruptions']>;
  closing(): ReturnType<StateMachine['closing']>;
  clock(): ClockMessage;
  genesis(): Uint8Array;
  /** The SHA-256 of the key of each root certificate that is no longer trusted. */
  distrustedRoots(): Uint8Array[];
  /**
   * Hands the Raft leadership over, and resolves with the new leader. Rejects if this node is not the leader,
   * or if nobody took over in time.
   * @param to null for the best candidate
   */
  transferLeadership(to: string | null): Promise<string | null>;
  /**
   * @param identity the caller's identity
   * @returns how many findings of this node have ended
   */
  dismissFindings(code: string, reason: string, identity: string): Promise<number>;
}

/**
 * The register (台帳) of documents, incidents and drills that accreditation requires, and the files of its
 * documents.
 */
export interface RegisterBackend {
  /** By default all entries, with their texts. @param options `start` is an entry number */
  entries(options?: {
    readonly withoutTexts: boolean;
    readonly start: number;
    readonly count: number;
  }): Promise<readonly Complete<RegisterEntry__Output>[]>;
  documents(): Promise<readonly Complete<StoredDocument__Output>[]>;
  /**
   * Reads a piece of a document. Rejects with NOT_FOUND, or with ROLE_NOT_ALLOWED if this caller may not read
   * the document's entry.
   */
  read(hash: Uint8Array, at: number, caller: Caller): Promise<DocumentPiece>;
  /** Stores a piece of a document. Rejects with DOCUMENT_NOT_TAKEN and the reason. */
  write(hash: Uint8Array, piece: DocumentPiece): Promise<ReplicationProgress & { readonly have: number }>;
}

/**
 * Lists what will expire or reach a limit, and supports the renewal of X.509 certificates. All certificates
 * here are in DER.
 */
export interface ExpiryBackend {
  list(): readonly Expiry[];
  /** Notes the TLS certificate with which a caller has connected. Called for each admitted call. */
  presented(identity: string, certificate: Uint8Array): void;
  /**
   * Records the certificates that callers have presented, and takes up this node's own renewed certificate.
   * Never rejects.
   */
  refresh(): Promise<void>;
  /**
   * The certificates that expire before this time.
   * @param time POSIX seconds
   */
  endingBefore(time: number): Promise<Uint8Array[]>;
  /**
   * Puts a renewed certificate on record. Resolves with the reason for a refusal, or with an empty string if
   * the certificate is on record.
   */
  upload(certificate: Uint8Array): Promise<string>;
  /** The newest certificate on record for the caller's name and key; empty if there is none. */
  newest(caller: Caller): Promise<Uint8Array>;
}

export interface LabBackend {
  /** Calls `done` once, after commit and apply on this node, with the first record's leaf index or the reason for refusal. */
  append(
    records: readonly Uint8Array[],
    done: (result: { firstLeaf: number } | { refused: string }) => void,
  ): void;
}

export interface NodeBackend {
  readonly clockReading: () => ClockReading;
  /**
   * False while the node has no quorum, or if it does not measure. The node then still serves time, but says
   * that it cannot certify.
   */
  readonly certified: () => boolean;
  readonly sessions: SessionHost;
  readonly log: LogBackend;
  readonly history: HistoryBackend;
  readonly subscriberIndex: SubscriberIndexBackend;
  readonly doubts: DoubtsBackend;
  readonly admin: AdminBackend;
  readonly register: RegisterBackend;
  readonly expiry: ExpiryBackend;
  /** Null unless the genesis says that this cluster is a laboratory. */
  readonly lab: LabBackend | null;
  /**
   * Why the replicated state does not admit this caller; null if it does. A TSA needs a registered key that
   * is not suspended. A person who is registered needs the registered role and key, and must not be
   * suspended. This is checked at the start of every call, except the calls of nodes, so that a suspension
   * takes effect as soon as it is committed.
   * @param acts true if the call does more than read, or submit signed orders
   */
  readonly admission: (caller: Caller, acts: boolean) => Refusal | null;
  /**
   * Records that the auth interceptor or the node refused a call with PERMISSION_DENIED or UNAUTHENTICATED. The audit log summarises
   * floods. `caller` is null if the certificate contains no identity.
   */
  readonly denied: (caller: Caller | null, identity: string, reason: string) => void;
  /** Records in the audit log, summarised, that a person was admitted to a call that reveals data about others. */
  readonly read: (caller: Caller) => void;
  /**
   * Raises the finding that a call has failed because of a bug.
   * @param caller null if the caller is not known at that point
   */
  readonly failed: (method: string, caller: Caller | null, thrown: unknown) => void;
}
