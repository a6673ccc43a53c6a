/** Node commands: the commands that a node proposes in its own name, and their limits. See ./encode.ts and ./decode.ts. */

import type { ClockState, DurNs, LeapState, PeerVerdict, TaiNs } from '../../time/types.js';
import type { SignedDeviceReport } from '../../verify/device-reports.js';
import type { Month } from '../../time/month.js';
import type { BackupMade } from '../members/backups.js';
import type { MeasurementFacts } from '../model.js';
import type { TlsCertificateReport } from '../expiry/commands.js';
import type { NodeReport, RecordedRole } from '../members/node-report.js';
import type { NtpKeyIssue, NtpSummary } from '../ntp.js';
import type { AnchorAttempt } from '../anchors.js';

export type { BackupMade };

/** A reading of the node's own clock: the true time lies in [earliest, latest]. */
export interface ReportedClockReading {
  readonly earliest: TaiNs;
  readonly best: TaiNs;
  readonly latest: TaiNs;
  readonly epoch: number;
  readonly samples: number;
  readonly rhoPpb: number;
  readonly taiMinusUtc: number;
  readonly leap: LeapState;
  readonly unmonitored: boolean;
  readonly peers: PeerVerdict;
}

/** A clock serves time although its reference is silent. */
export interface Holdover {
  /** The last sample of the reference, and the time of this report. */
  readonly lastSample: TaiNs;
  readonly at: TaiNs;
  /** When the clock stops unless a sample comes. */
  readonly servesUntil: TaiNs;
  /** The largest bound of the served time in this outage so far. */
  readonly halfWidth: DurNs;
  /** The assumed bound of the rate error of the frequency standard; absent unless one carries the clock. */
  readonly standardPpb?: number | undefined;
}

/** The reference answers again. */
export interface EndedOutage {
  readonly lastSample: TaiNs;
  /** By the reference, which may be wrong. */
  readonly ended: TaiNs;
  readonly source: string;
  readonly address: string;
  /** The carried time − the reference lies within offset ± uncertainty. Absent if no time was carried, as after a reboot. */
  readonly comparison?: Readonly<{ offset: DurNs; uncertainty: DurNs; bound: DurNs }> | undefined;
  /** Several answers agree that the reference lies outside the bound that was carried. */
  readonly contradicted: boolean;
}

export type NodeCommand =
  | { readonly kind: 'measure'; readonly facts: MeasurementFacts }
  /** An audit by token that found a wrong clock or signer. Unlike `measure`, it is recorded however late it comes. */
  | { readonly kind: 'tokenFailure'; readonly facts: MeasurementFacts }
  /** A later sample of the reference, or later rounds among the nodes, agreed with the clock in the same run and epoch. */
  | {
      readonly kind: 'confirm';
      readonly device: string;
      readonly sequence: number;
      readonly run: Uint8Array;
      readonly epoch: number;
      readonly samples: number;
      readonly peerRounds: number;
    }
  | { readonly kind: 'issue'; readonly device: string; readonly sequence: number; readonly der: Uint8Array }
  | { readonly kind: 'void'; readonly device: string; readonly sequence: number; readonly reason: string }
  | {
      readonly kind: 'sessionOpen';
      readonly device: string;
      readonly session: Uint8Array;
      readonly software: string;
      /** Remote address and port. */
      readonly address?: string | undefined;
    }
  | {
      readonly kind: 'sessionClose';
      readonly device: string;
      readonly session: Uint8Array;
      readonly reason: string;
    }
  /** The client's signed acknowledgement of the stop order at leaf `order`. */
  | {
      readonly kind: 'stopAcknowledged';
      readonly device: string;
      readonly order: number;
      readonly statement: Uint8Array;
      readonly signature: Uint8Array;
    }
  | {
      readonly kind: 'clockTransition';
      readonly from: ClockState;
      readonly to: ClockState;
      /** The cause and its evidence; present only if the clock itself reported the change. */
      readonly reason?: string | undefined;
      readonly detail?: string | undefined;
      readonly clock: ReportedClockReading;
    }
  /** A measurement of TAA − source, which lies within offset ± uncertainty. */
  | {
      readonly kind: 'clockComparison';
      readonly source: string;
      readonly address: string;
      readonly role: RecordedRole;
      readonly authenticated: boolean;
      readonly offset: DurNs;
      readonly uncertainty: DurNs;
      readonly delay: DurNs;
      readonly state: ClockState;
      readonly sample: number;
      /**
       * How far the served time could be from the true time; the policy's limits apply to this. Absent if the clock did not know the time.
       */
      readonly halfWidth?: DurNs | undefined;
    }
  | ({ readonly kind: 'clockHoldover' } & Holdover)
  | ({ readonly kind: 'clockOutage' } & EndedOutage)
  | {
      readonly kind: 'clockAnomaly';
      readonly code: string;
      readonly source: string;
      readonly detail: string;
    }
  /** What a node's clock did about a possible leap second. */
  | {
      readonly kind: 'leapCheck';
      readonly phase: (typeof leapPhases)[number];
      /** The 00:00:00 UTC after the possible leap second. */
      readonly midnight: TaiNs;
      /** +1 inserted, −1 left out, 0 neither or not decided. */
      readonly change: number;
      /** The three inputs of the decision (src/time/leap-votes.ts). */
      readonly list: string;
      readonly indicator: string;
      readonly operator: string;
      /** The checksum of the leap-second list that the node uses. */
      readonly table: string;
      /** Days until that list expires; negative afterwards. */
      readonly daysLeft: number;
      /** The node's clock reading at the time of the check. */
      readonly clock: ReportedClockReading;
    }
  | {
      readonly kind: 'accessDenied';
      readonly identity: string;
      readonly reason: string;
      /** The number of denials that this command reports; at least 1. */
      readonly count: number;
      readonly address?: string | undefined;
    }
  /** Records that a person read log records about others. */
  | {
      readonly kind: 'logRead';
      readonly identity: string;
      /** The number of calls that this command reports; at least 1. */
      readonly count: number;
      readonly address?: string | undefined;
    }
  | {
      readonly kind: 'nodeStarted';
      readonly run: Uint8Array;
      readonly version: string;
      /** Highest stateMachineVersion that the program can apply. */
      readonly supports: number;
      /** How the previous process ended. Absent if that is not known. */
      readonly ended?: string | undefined;
    }
  | { readonly kind: 'nodeStopping'; readonly run: Uint8Array }
  /** Once a day: what is installed and configured at this node. */
  | { readonly kind: 'nodeReport'; readonly report: NodeReport }
  | ({ readonly kind: 'deviceReport'; readonly device: string } & SignedDeviceReport)
  | ({ readonly kind: 'backupMade' } & BackupMade)
  | ({ readonly kind: 'tlsCertificate' } & TlsCertificateReport)
  | ({ readonly kind: 'ntpKeyIssued' } & NtpKeyIssue)
  | ({ readonly kind: 'anchor' } & AnchorAttempt)
  | { readonly kind: 'ntpServed'; readonly summaries: readonly NtpSummary[] }
  /** The node has destroyed its copy of the replaced or compromised key with this SHA-256. */
  | { readonly kind: 'keyDestroyed'; readonly key: Uint8Array }
  /** The node's own tree differs from the published one. */
  | { readonly kind: 'diverged'; readonly detail: string }
  | ({ readonly kind: 'storageDamage' } & StorageDamage)
  | ({ readonly kind: 'findingDismissed' } & FindingDismissal)
  /** A peer has signed another tree than this node; `evidence` is the checkpoint with its signature. */
  | { readonly kind: 'forkEvidence'; readonly detail: string; readonly evidence: Uint8Array }
  /** The delivery results of notices to subscribers. */
  | { readonly kind: 'noticesSent'; readonly results: readonly NoticeSent[] }
  /** The client's signed acknowledgement of the notice at leaf `notice`. */
  | {
      readonly kind: 'noticeAcknowledged';
      readonly device: string;
      readonly notice: number;
      readonly statement: Uint8Array;
      readonly signature: Uint8Array;
    }
  /** The report of a subscriber on one month, derived from the log (src/report). */
  | ({ readonly kind: 'report' } & DerivedReportSummary)
  /** The hash of the same report as another node derived it. */
  | ({ readonly kind: 'reportDerived' } & Pick<
      DerivedReportSummary,
      'subscriber' | 'month' | 'number' | 'hash'
    >)
  /** A published checkpoint that names membership `version`. */
  | { readonly kind: 'membershipAttested'; readonly version: number; readonly note: Uint8Array }
  /** The file of `taad recover`, see src/verify/members/recovery.ts. From version 7 on, `at` says when it was carried out. */
  | { readonly kind: 'recovery'; readonly file: Uint8Array; readonly at?: TaiNs | undefined }
  /** Makes a checkpoint boundary at the present end of the tree; makes no record. */
  | { readonly kind: 'checkpoint' }
  /** Records the digest of the state as it was before this entry. */
  | { readonly kind: 'stateDigest' }
  /** Records the root of the doubt lists with the present time. */
  | { readonly kind: 'doubtRoot' }
  /** The detached body of units that were registered before version 8. */
  | {
      readonly kind: 'enterUnits';
      readonly device: string;
      readonly salt: Uint8Array;
      readonly body: Uint8Array;
    }
  /** The coverage statements of the day that is due, as this node derived them. */
  | { readonly kind: 'coverage'; readonly statements: readonly Uint8Array[] }
  /** Laboratories only: each item becomes a record of its own. */
  | { readonly kind: 'labAppend'; readonly items: readonly Uint8Array[] };

/** The result of delivering one notice to one contact. */
export interface NoticeSent {
  readonly subscriber: string;
  /** The hash of the subscriber details that list the contact; `contact` is its position there, from 0. */
  readonly details: Uint8Array;
  readonly contact: number;
  /** Leaf of the notice. */
  readonly notice: number;
  readonly outcome: (typeof noticeOutcomes)[number];
  /** The reply of the subscriber's server without its text, which may repeat addresses. */
  readonly reply: string;
}

/** `deferred`: the notice has not been delivered yet and stays queued. */
export const noticeOutcomes = ['delivered', 'refused', 'deferred'] as const;

export interface DerivedReportSummary {
  readonly subscriber: string;
  readonly month: Month;
  /** Starts at 1, and increases with each correction. */
  readonly number: number;
  /** SHA-256 of the file. */
  readonly hash: Uint8Array;
  /** The hash of the report's content; see `contentHash`. */
  readonly says: Uint8Array;
  /** The number of leaves from which the report was derived. */
  readonly size: number;
  /** The hash under which `DocumentStore` keeps the file. */
  readonly document: Uint8Array;
}

export type NodeCommandKind = NodeCommand['kind'];

export const nodeCommandKinds = [
  'measure',
  'confirm',
  'issue',
  'void',
  'sessionOpen',
  'sessionClose',
  'stopAcknowledged',
  'clockTransition',
  'clockComparison',
  'clockAnomaly',
  'leapCheck',
  'accessDenied',
  'logRead',
  'nodeStarted',
  'nodeStopping',
  'nodeReport',
  'backupMade',
  'keyDestroyed',
  'diverged',
  'storageDamage',
  'forkEvidence',
  'noticesSent',
  'noticeAcknowledged',
  'report',
  'reportDerived',
  'membershipAttested',
  'recovery',
  'checkpoint',
  'stateDigest',
  'labAppend',
  'doubtRoot',
  'ntpKeyIssued',
  'ntpServed',
  'anchor',
  'deviceReport',
  'tlsCertificate',
  'enterUnits',
  'coverage',
  'tokenFailure',
  'findingDismissed',
  'clockHoldover',
  'clockOutage',
] as const satisfies readonly NodeCommandKind[];

/** The first state machine version of each kind that version 5 does not know. */
export const nodeCommandSince: Partial<Record<NodeCommandKind, number>> = {
  logRead: 6,
  nodeReport: 6,
  backupMade: 6,
  keyDestroyed: 6,
  storageDamage: 8,
  noticesSent: 6,
  noticeAcknowledged: 6,
  report: 6,
  reportDerived: 6,
  doubtRoot: 7,
  ntpKeyIssued: 7,
  ntpServed: 7,
  anchor: 7,
  deviceReport: 8,
  tlsCertificate: 8,
  enterUnits: 8,
  coverage: 8,
  tokenFailure: 9,
  findingDismissed: 10,
  clockHoldover: 10,
  clockOutage: 10,
};

export const damagePhases = ['found', 'repaired'] as const;

/** Damage in a node's own ledger or documents. */
export interface StorageDamage {
  readonly phase: (typeof damagePhases)[number];
  readonly detail: string;
}

/** A person has ended the node's findings with this code. */
export interface FindingDismissal {
  readonly code: string;
  readonly identity: string;
  /** The person's reason. */
  readonly detail: string;
}

export const leapPhases = ['dailyCheck', 'preset', 'executed', 'doubtful'] as const;

export const MAX_SAMPLES = 64;
export const MAX_CERTIFICATE = 16_384;
export const MAX_CLIENT_STATEMENT = 16_384;
/** The number of delivery results that fit into one record. */
export const MAX_NOTICES_SENT = 100;
/** A record with an item of this size still fits into one leaf (65,535 bytes). */
export const MAX_LAB_ITEM = 65_000;
export const MAX_LAB_ITEMS = 4_096;
/** Free texts, with the length in UTF-16 code units to which they are truncated when they are written. */
export const textLimits = {
  software: 64,
  version: 64,
  code: 64,
  source: 128,
  address: 128,
  identity: 400,
  detail: 1000,
} as const;
