/** The interface of the replicated state machine. Implemented in ./state-machine.ts, driven by src/node/core. */

import type { UnitKey } from '#evidence/moment/unit-match.js';
import type { EvidenceGap } from './audits/conditions.js';
import type { DetachedBody, LeafIndex } from '#audit/types.js';
import type { DistrustedRoot } from './members/distrusted-roots.js';
import type { PersonTlsKey } from './members/tls-keys.js';
import type { RetiredKeys } from './members/retired-keys.js';
import type { LastBackup } from './members/backups.js';
import type { OrderCommand } from './commands/commands.js';
import type { CommandRefusal } from './refusals.js';
import type { ClockReleased } from './state.js';
import type { NoticeKind } from './subscribers/notice-kinds.js';
import type { Notice } from './subscribers/outbox.js';
import type { Mailbox, SubscriberState } from './subscribers/subscribers.js';
import type { TaiInterval, TaiNs } from '#base/time/types.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import type { ExpiryView } from './expiry/view.js';
import type { FormerMember, Member, Membership } from '#evidence/members/membership.js';
import type { RecoveryView } from './recovery/history.js';
import type { RegisterState } from './entries/register-state.js';
import type { DueCoverage } from './subscribers/coverage.js';
import type { DoubtState } from './doubts.js';
import type { ReportsState } from './subscribers/reports.js';
import type { People } from '#evidence/members/people.js';
import type {
  ApprovedLeap,
  Audit,
  AuditPolicy,
  ClockRelease,
  ClusterPolicy,
  Device,
  Judgement,
  MeasurementFacts,
} from './model.js';
import type { Interruption } from './subscribers/interruption-state.js';
import type { Language } from '#base/language.js';
import type { AnchorService } from './anchors.js';
import type { AuditSummary } from './audits/summary.js';
import type { Closing } from '#evidence/doubts/closing.js';

export interface WaitingView {
  /** The leaf of the record that proposed the order. */
  readonly leaf: LeafIndex;
  readonly command: string;
  /** The devices that the order names, and those whose interruption it would end. */
  readonly devices: readonly string[];
  /** The device whose service the order would end for good. */
  readonly endsDevice?: string;
  readonly signer: string;
  readonly approvedBy: readonly string[];
  /** The number of signatures that the order needs now, including the proposer's. */
  readonly signatures: number;
  /** The people who may still approve the order. */
  readonly approvers: readonly string[];
  readonly until: TaiNs;
}

export interface AppliedEntry {
  readonly index: number;
  /** The Raft term. */
  readonly term: number;
  /** Cluster time, TAI ns. */
  readonly time: TaiNs;
  readonly payload: Uint8Array;
  /** The content of a `config` entry of consensus; absent for commands. */
  readonly configuration?: Configuration;
}

/** The consensus participants after a `config` entry. */
export interface Configuration {
  /** In a joint configuration: the new voters. */
  readonly voters: readonly ConfiguredNode[];
  /** In a joint configuration: the old voters; null otherwise. */
  readonly outgoing: readonly string[] | null;
  readonly learners: readonly (ConfiguredNode & { readonly kind: 'staging' | 'standby' })[];
}

export interface ConfiguredNode {
  readonly id: string;
  /** Identifies the node's data directory (16 bytes); null while unknown. */
  readonly incarnation: Uint8Array | null;
}

export interface MembershipView {
  /** The membership in force. */
  readonly current: Membership;
  /** The membership that is ordered; the same as `current` if no change is pending. */
  readonly target: Membership;
  readonly pending: boolean;
  /** A checkpoint attests the last change, so that another one may be ordered. */
  readonly attested: boolean;
  /** Members whose addition was ordered and withdrawn, while consensus may still include them or be about to. */
  readonly withdrawn: readonly Member[];
  /** The preferred site of the leader, even if no node there can lead; null if there is no preference. */
  readonly preferredSite: string | null;
  /** The last configuration that consensus committed; null while the genesis configuration is in force. */
  readonly configuration: {
    readonly index: number;
    readonly payload: Uint8Array;
    readonly incarnations: ReadonlyMap<string, Uint8Array | null>;
  } | null;
}

/** What one applied entry changed. A pure function of the state and the entry. */
export interface Applied {
  /** Encoded records, appended to the tree in this order. */
  readonly leaves: readonly Uint8Array[];
  readonly bodies: readonly DetachedBody[];
  /** The tree ends at a checkpoint boundary: every node cosigns the root reached here. */
  readonly boundary: boolean;
  /** The encoded state from before this entry, if the entry recorded its digest. */
  readonly before?: Uint8Array;
  readonly events: readonly StateMachineEvent[];
}

/** Events that a node may have to act on. Every node sees the same ones. */
export type StateMachineEvent =
  | { readonly kind: 'measured'; readonly audit: Audit }
  | { readonly kind: 'confirmed'; readonly audit: Audit }
  | { readonly kind: 'issued'; readonly audit: Audit; readonly leaf: LeafIndex }
  | { readonly kind: 'voided'; readonly audit: Audit }
  | {
      readonly kind: 'sessionOpened';
      readonly device: Device;
      readonly session: Uint8Array;
      readonly node: string;
    }
  /** A program of this device has said that its owner shuts it down. `at` is cluster time. */
  | { readonly kind: 'shutDown'; readonly deviceId: string; readonly at: bigint }
  | { readonly kind: 'stopOrdered'; readonly device: Device }
  /** `order` is the leaf of the stop order that was lifted. */
  | { readonly kind: 'stopReleased'; readonly device: Device; readonly order: LeafIndex }
  | { readonly kind: 'stopAcknowledged'; readonly device: Device }
  | { readonly kind: 'deviceChanged'; readonly device: Device }
  /** The registration was withdrawn; `device` is its last state. */
  | { readonly kind: 'deviceRemoved'; readonly device: Device }
  | { readonly kind: 'policyChanged'; readonly policy: ClusterPolicy }
  /** An operator released the clock of `node`; `leaf` is the record of it. */
  | {
      readonly kind: 'clockReleased';
      readonly node: string;
      readonly what: ClockRelease;
      readonly leaf: LeafIndex;
    }
  /** A leap-second table was approved, or an announcement entered. */
  | { readonly kind: 'leapChanged' }
  /** A person was appointed, suspended or restored, or has another key. */
  | { readonly kind: 'peopleChanged' }
  /** The members, an order about them, or the configuration of consensus changed. */
  | { readonly kind: 'membershipChanged' }
  /** Consensus committed a configuration that nobody ordered. */
  | { readonly kind: 'membershipAnomaly'; readonly detail: string }
  /** A subscriber has other contacts. */
  | { readonly kind: 'subscriberChanged'; readonly subscriber: string }
  /** A notice was recorded at leaf `notice`, for these subscribers or (null) for all of them. */
  | {
      readonly kind: 'noticed';
      readonly notice: LeafIndex;
      readonly subscribers: readonly string[] | null;
    }
  /** A command was refused. By its `nonce` the proposer recognises it and can answer the caller. */
  | { readonly kind: 'refused'; readonly nonce: Uint8Array; readonly reason: string; readonly detail: string }
  /** A command took effect, now or earlier. The proposer recognises it by its `nonce`. */
  | { readonly kind: 'accepted'; readonly nonce: Uint8Array; readonly leaf: LeafIndex | null };

export interface StateMachine {
  /**
   * `nextLeaf` is the index that the first leaf of this entry will get. Never throws on any payload.
   * @throws StateMachineError STATE_NEWER after the cluster has raised the version beyond what this program knows
   */
  apply(entry: AppliedEntry, nextLeaf: LeafIndex): Applied;
  /** Deterministic encoding of the whole state; equal states give equal bytes. */
  snapshot(): Uint8Array;

  policy(): ClusterPolicy;
  policyFor(device: Device): AuditPolicy;
  leap(): ApprovedLeap;
  /** Interruptions of the service that are planned, in force or final. */
  interruptions(): readonly Interruption[];
  /** Null until an order has closed the cluster. */
  closing(): Closing | null;
  /** The last release of each kind that operators gave the clock of `node`, in the order of their leaves. */
  clockReleases(node: string): readonly ClockReleased[];
  /**
   * Returns the device that a valid stop order names, so that a node can act before the order is committed. Returns null for any other
   * order, and for one that would be refused.
   */
  orderedStop(
    order: OrderCommand,
    now: TaiInterval,
  ): { readonly device: string; readonly reason: string } | null;
  devices(): readonly Device[];
  device(id: string): Device | undefined;
  deviceByIdentity(identity: string): Device | undefined;
  /** The unfinished audits of this node, oldest first. */
  pending(node: string): readonly Audit[];
  /** The next time at which an audit expires or an interruption begins or ends. The first entry after that time makes the change. */
  nextDeadline(): TaiNs | null;
  /** An audit that is pending or among the device's most recent ones. */
  audit(device: string, sequence: number): AuditSummary | undefined;
  /** The audit that a client's (session, request) led to, if it is still remembered. */
  auditOfRequest(device: string, session: Uint8Array, request: number): AuditSummary | undefined;
  /** The units whose tokens an audit by token accepts. */
  unitsInForce(device: Device): readonly UnitKey[];
  /** Why the device's tokens would get no Yes in the present minute of cluster time, or null. */
  evidenceGap(device: string): EvidenceGap | null;
  /** The number of leaves that no checkpoint boundary covers yet. */
  uncovered(): number;

  /** The verdict that apply would reach on these facts now; null for an unknown device. */
  judge(facts: MeasurementFacts): Judgement | null;
  /**
   * The bytes that the issuing key must sign for this audit. Null if its facts give no valid statement; the caller then voids the audit.
   */
  toBeSigned(audit: Audit): Uint8Array | null;
  /** The certificate with this signature, for the issue command. Only after `toBeSigned` returned bytes. */
  assemble(audit: Audit, signature: Uint8Array): Uint8Array;
  /** The subscriber's undelivered notices for each contact and for the SDK, oldest first and at most 100 per list. */
  mailbox(subscriber: string): Mailbox;
  /** The hash of the operators' template for such notices; null if the built-in template is used. */
  noticeText(kind: NoticeKind, language: Language): Uint8Array | null;
  /** The subscribers that have contacts or have acknowledged a notice. */
  subscribers(): ReadonlyMap<string, SubscriberState>;
  /**
   * The notices of the last 30 days, newest first.
   * @param subscriber null for the notices to any subscriber
   */
  notices(subscriber: string | null, most: number): readonly Notice[];
  /** The number under which SDKs and mail servers know the notice at this leaf. It differs from the leaf after a recovery. */
  noticeNumber(leaf: LeafIndex): number;
  /** Oldest first. */
  recoveries(): readonly RecoveryView[];
  /** The leaf of the newest recovery if it was made before version 7, so that nodes must enforce its hold; otherwise null. */
  unenforcedRecovery(): LeafIndex | null;
  /** Whether this statement approves an order that was proposed before such a recovery. */
  approvesEndedOrder(statement: Uint8Array): boolean;
  /**
   * The command that this statement would carry out or propose: for an approval that of the waiting order, or `approveOrder` if no such order
   * waits. Null if the statement cannot be read.
   */
  commandAtStake(statement: Uint8Array): string | null;
  stateMachineVersion(): number;
  /** The program version that a node reported at its last start. */
  programOf(node: string): { readonly version: string; readonly supports: number } | undefined;

  /** The entries and documents of the register. Callers must not modify them. */
  register(): RegisterState;
  /** The recorded monthly reports. Callers must not modify them. */
  reports(): ReportsState;
  /** Empty before version 7. */
  doubts(): DoubtState;
  /** How many devices have opted in to coverage statements. */
  publicDeviceCount(): number;
  /** The size of the smallest checkpoint to which an audit by token may still be bound. */
  smallestRecentCheckpoint(): number;
  /** The coverage statements that nodes should derive now, if any. */
  dueCoverage(): DueCoverage | null;
  /** By node. */
  backups(): ReadonlyMap<string, LastBackup>;
  people(): People;
  /** Orders that wait for the signatures of more people, oldest first. */
  waitingOrders(): readonly WaitingView[];
  /** The order that still waits after this statement was accepted: its own, or the one that it approves. Null if that order took effect. */
  waitingAfter(statement: Uint8Array): WaitingView | null;
  /** Whether this order would be refused now. Changes nothing. */
  checkOrder(order: UnsignedOrder): OrderCheck;
  /** Whether this key was replaced or reported as compromised. */
  isKeyRetired(spki: Uint8Array): boolean;
  retiredKeys(): RetiredKeys;
  /** The outside services that were asked for a time-stamp. The policy may no longer name all of them. */
  anchorServices(): readonly AnchorService[];
  /** In the order of their leaves. */
  distrustedRoots(): readonly DistrustedRoot[];
  /** The separate TLS keys of people, also those that are not in force. */
  tlsKeys(): readonly PersonTlsKey[];
  /** What ends or fills up, and the certificates on record. */
  expiry(): ExpiryView;
  /** The hexadecimal SHA-256 of each retired key whose destruction this node has not yet reported. */
  keysToDestroy(node: string): readonly string[];
  membership(): MembershipView;
  /** A present, ordered or former member. */
  member(id: string): Member | FormerMember | undefined;
  /** The policy for a checkpoint of this size. */
  checkpointPolicy(size: number): CheckpointPolicy;
  /** The changes of the members up to a checkpoint of this size, which a verifier follows from the genesis. */
  membershipSteps(size: number): readonly MembershipStep[];
}

/**
 * The next step of an audit, which only the measuring node can take. It follows from replicated state, so a restarted
 * node continues.
 */
export type IssuanceStep =
  | { readonly kind: 'confirm'; readonly audit: Audit }
  | { readonly kind: 'void'; readonly audit: Audit; readonly reason: string }
  /** Sign these bytes with the issuing key, then build and propose the issue command with the signature. */
  | { readonly kind: 'sign'; readonly audit: Audit; readonly toBeSigned: Uint8Array };

export interface UnsignedOrder {
  readonly statement: Uint8Array;
  /** The detached body that the order names; empty if it names none. */
  readonly body: Uint8Array;
  /** The person who would sign. An order that already waits for approval is checked with its own signer and body instead. */
  readonly signer: string;
  /** The cluster time at which it would be applied. */
  readonly time: TaiNs;
  /** The number of leaves in the log before it. */
  readonly logSize: number;
}

export interface OrderCheck {
  /** Null if the order would be accepted. */
  readonly refusal: CommandRefusal | null;
  /** Whether it needs the approval of other people, and so is carried out later. */
  readonly needsApproval: boolean;
}
