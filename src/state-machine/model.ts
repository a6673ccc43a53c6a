/**
 * The types of the replicated model: devices, policies, and audits with their outcomes. Everything here is a function of the log; nothing
 * depends on a node's own view or configuration.
 */

import type { UnitReport } from '#evidence/device-reports.js';
import type { TaiNs } from '#base/time/types.js';
import type { ConfirmedBy } from '#evidence/certificate/confirmation.js';
import type { LeafIndex } from '#audit/types.js';
import type { UnitClock } from '#evidence/doubts/written-times.js';
import type { DeviceLeases } from './audits/leases.js';
import type { DeviceUnits } from './units.js';
import type { RecordedDeviceHistory } from '#evidence/log/audit-records.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import type { TokenQuota } from '#evidence/token-lists.js';
import type { AuditPolicy, ClusterPolicy } from './policy.js';
import type { factFields, judgementFields } from './records/audits.js';
import type { Written } from './records/fields.js';

export type { AuditPolicy, ClusterPolicy };

/** How certificates name the policy and the time source. */
export type PolicyTerms = Pick<ClusterPolicy, 'policyOid' | 'sourceOid' | 'sourceName'>;

/**
 * What confirms a measurement. `peers`: two later comparison rounds in which a majority of the clocks agrees, or a
 * later sample of the reference, whichever comes first. `reference`: only a later sample of the reference.
 */
export type ConfirmBy = ConfirmedBy;

/** By class of orders (`ApprovalClass`). A class that is absent needs one signature. */
export type Approvals = NonNullable<ClusterPolicy['approvals']>;

/** How many people must sign an order of a class, and which roles may approve another person's proposal. */
export type Approval = NonNullable<Approvals['permits']>;

/**
 * What an administrator can release of a node's clock. `latch`: a quarantine, an absurd rate or a dispute. `highWater`: the highest
 * time served so far. `leap`: a contradiction about a leap second.
 */
export const clockReleases = ['latch', 'highWater', 'leap'] as const;
export type ClockRelease = (typeof clockReleases)[number];

/** A leap-seconds.list that an administrator approved. POSIX seconds. */
export interface ApprovedLeapTable {
  /** The list's checksum, 40 hexadecimal digits. Nodes compare it with that of the list that they use. */
  readonly hash: string;
  readonly updated: bigint;
  /** After this time the list says nothing about new leap seconds. */
  readonly expires: bigint;
  /** The offset in its last line. */
  readonly taiMinusUtc: number;
  readonly source: string;
  readonly leaf: LeafIndex;
}

/** An operator's record of whether a month ends with a leap second. */
export interface LeapEntry {
  /** The 00:00:00 UTC that begins the next month, POSIX seconds. */
  readonly midnight: bigint;
  readonly change: -1 | 0 | 1;
  readonly reference: string;
  readonly leaf: LeafIndex;
}

export interface ApprovedLeap {
  /** Null before the first approval: then every node uses the table that it was built with. */
  readonly table: ApprovedLeapTable | null;
  /** Ascending; at most one per midnight. */
  readonly entries: readonly LeapEntry[];
}

export type AuditVerdict = 'pass' | 'fail' | 'inconclusive';

/** The stage of an audit. Delivery is not replicated: it can be repeated at any time with the same bytes. */
export type AuditStage = 'measured' | 'confirmed' | 'issued';

/** How an audit ended: exactly one outcome per sequence number. */
export type AuditOutcome =
  | { readonly kind: 'certified'; readonly leaf: LeafIndex }
  | { readonly kind: 'failed' }
  | { readonly kind: 'inconclusive'; readonly reason: string }
  | { readonly kind: 'voided'; readonly leaf: LeafIndex; readonly reason: string };

/** One exchange with the audited clock. t1, t4: TAA clock (best estimate); t2, t3: the audited clock's own reading. */
export interface AuditSample {
  readonly t1: TaiNs;
  readonly t2: TaiNs;
  readonly t3: TaiNs;
  readonly t4: TaiNs;
}

/** The facts of one measurement, as the measuring node reports them. ./records/audits.ts declares and explains the fields. */
export type MeasurementFacts = Omit<Written<typeof factFields>, 'samples'> & {
  readonly samples: readonly AuditSample[];
};

/** What apply computes from the facts under the policy in force. */
export type Judgement = Written<typeof judgementFields>;

export interface Audit {
  readonly device: string;
  /** 1…n per device, without a gap except at a recovery (./recovery/numbers.ts). */
  readonly sequence: number;
  readonly node: string;
  /** Leaf of the measurement record: the certificate's serial number. */
  readonly leaf: LeafIndex;
  /** RFC 6962 leaf hash of that record, named in the certificate. */
  readonly leafHash: Uint8Array;
  readonly facts: MeasurementFacts;
  readonly judgement: Judgement;
  readonly policy: AuditPolicy;
  readonly policyVersion: number;
  /** The terms in force at the measurement. The certificate states these, even if the policy has changed since. */
  readonly terms: PolicyTerms;
  /** The cluster time after which the audit is voided. */
  readonly deadline: TaiNs;
  readonly stage: AuditStage;
  /** Null until the audit is confirmed. */
  readonly confirmedBy: ConfirmedBy | null;
  readonly outcome: AuditOutcome | null;
  /** The committed CMS statement, once issued. */
  readonly certificate: Uint8Array | null;
}

export interface Stop {
  /** Leaf of the stop order. */
  readonly leaf: LeafIndex;
  readonly reason: string;
  readonly acknowledgedLeaf: LeafIndex | null;
  /** The interruption of the service that stopped the device (./subscribers/interruptions.ts). */
  readonly service?: LeafIndex | undefined;
  /** The recovery whose hold this stop stands for (./recovery/hold.ts). */
  readonly recovery?: LeafIndex | undefined;
}

export interface Credential {
  /** DER SubjectPublicKeyInfo of the key in the client's TLS certificate; it also signs readings. */
  readonly spki: Uint8Array;
  readonly suspended: boolean;
  /** Set if somebody else may have the key, which is then suspended permanently. */
  readonly compromised?: true | undefined;
}

/** How a TSA that runs nothing of ours is audited. It has no credentials, no session and no interlock. */
export interface TokenDevice {
  readonly url: string;
  /** 16 bytes that its measurements state as their session. They change with the URL. */
  readonly session: Uint8Array;
  /** DER SubjectPublicKeyInfo of each registered time-stamping unit. */
  readonly keys: readonly Uint8Array[];
  /** Overrides the budget in the cluster's policy. */
  readonly maxTokens?: number | undefined;
  /** The number of its last audit that got a token from another signer. */
  readonly lastWrongSigner?: number | undefined;
}

/** A device's newest report of one kind. */
export interface LastReport {
  /** The date that the device gave it, in TAI ns. */
  readonly at: bigint;
  readonly leaf: LeafIndex;
  /** The hour of cluster time in which it was recorded, and how many of its kind were recorded in that hour. */
  readonly hour: number;
  readonly count: number;
}

/** What the state knows of a device's token lists (./audits/token-log.ts). Instants are TAI nanoseconds. */
export interface TokenLog extends TokenQuota {
  /** Cluster time of its last certificate, or of the order for its first recording unit if that is later. */
  readonly certifiedAt: bigint;
  /** The date that the device gave its last list. */
  readonly lastAt: bigint;
  /** When its whole quota is available again. */
  readonly refilledAt: bigint;
  /** The hashes in all its lists. */
  readonly count: number;
  /** Its subscriber agrees that the lists are published. */
  readonly isPublic: boolean;
}

export interface Device {
  /** Opaque id that leaves use; the name stays in a detached body. */
  readonly id: string;
  readonly subscriber: string;
  /** Identity URI of its client certificate: taa://<cluster>/client/<name>. */
  readonly identity: string;
  readonly credentials: readonly Credential[];
  /** Overrides of the cluster's audit policy. */
  readonly policy: Partial<AuditPolicy>;
  readonly stop: Stop | null;
  /** From version 11 on: cluster time of its registration, or of the raise to that version if that is later. */
  readonly registeredAt?: bigint | undefined;
  /** Set while the device has not been released since the last recovery (from version 7 on). */
  readonly held?: true | undefined;
  /** For a device that is audited by token (from version 8 on), or one with a lease whose clock was seen wrong. */
  readonly unitClocks?: readonly UnitClock[];
  readonly lastSequence: number;
  /** From version 8 on: what the device has reported last (./audits/device-reports.ts). */
  readonly tokenFault?: LastReport | undefined;
  readonly unitReport?: (LastReport & UnitReport) | undefined;
  readonly wrongTokens?: LastReport | undefined;
  /** What the device stated in its last audit. */
  readonly interlock?: InterlockReport | undefined;
  /** Present from its first recording unit on. */
  readonly tokenLog?: TokenLog | undefined;
  /** What each measurement records about the device, from version 6 on. Undefined while it has its initial values. */
  readonly standing?: RecordedDeviceHistory | undefined;
  /** Both from version 8 on. */
  readonly units?: DeviceUnits | undefined;
  readonly leases?: DeviceLeases | undefined;
  /** From version 7 on: present if the device is audited by token. */
  readonly tokenAudit?: TokenDevice | undefined;
}
