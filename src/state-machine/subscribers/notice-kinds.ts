/**
 * The kinds of notices and their facts. A notice states in plain values what happened; its text is rendered when it is sent, in the
 * recipient's language (src/reporting/notices). All values are stored in the log, so none of them may name a person or a client.
 */

import type { TaiNs } from '#base/time/types.js';
import type { AuditPolicy, Device } from '../model.js';

/** The scope of a suspension, an interruption or a termination. An absent field means all sites or all devices. */
export interface NoticeScope {
  readonly site?: string | undefined;
  readonly device?: string | undefined;
}

/** Certificates in doubt: those of a device, those that a node issued, or all. An absent end of the period is open. */
interface DoubtFacts {
  readonly doubt: number;
  readonly cause: string;
  readonly device?: string | undefined;
  readonly node?: string | undefined;
  readonly since?: TaiNs | undefined;
  readonly until?: TaiNs | undefined;
}

/** Present only for a TSA that is audited by token: nothing but its owner can stop it. */
interface InterlockFact {
  readonly interlock?: 'none';
}

export const interlockFact = (device: Device | undefined): InterlockFact =>
  device?.tokenAudit === undefined ? {} : { interlock: 'none' };

/** Audits by token that ended in the same way. `outcome` is their error reason, such as TSA_WRONG_SIGNER. */
interface TokenOutcomeFacts {
  readonly device: string;
  readonly outcome: string;
  readonly since: TaiNs;
  readonly failures: number;
}

/** The facts that each kind of notice adds to the record that it is about. */
export interface NoticeFacts {
  /** The audit policy changed for one device, or for all without overrides. Only the changed values are listed. */
  readonly termsChanged: {
    readonly device?: string | undefined;
    readonly was: Partial<AuditPolicy>;
    readonly now: Partial<AuditPolicy>;
  };
  readonly deviceStopped: InterlockFact & { readonly device: string };
  readonly deviceReleased: { readonly device: string };
  /** Sent at the device's first failed audit. */
  readonly deviceFailing: InterlockFact & { readonly device: string; readonly since: TaiNs };
  /** Sent daily while the device keeps failing, with the number of failed audits so far. */
  readonly deviceStillFailing: InterlockFact & {
    readonly device: string;
    readonly since: TaiNs;
    readonly failures: number;
  };
  readonly deviceRecovered: {
    readonly device: string;
    readonly since: TaiNs;
    readonly until: TaiNs;
    readonly failures: number;
  };
  /** A clock of the TAA left its stated accuracy, so that its node measures nothing. */
  readonly clockOut: { readonly node: string; readonly site: string; readonly since: TaiNs };
  readonly clockBack: {
    readonly node: string;
    readonly site: string;
    readonly since: TaiNs;
    readonly until: TaiNs;
  };
  /** A clock has not heard its reference since `since`, and stops at `until` unless it does. */
  readonly holdoverRunsOut: NoticeFacts['clockBack'];
  /** That clock hears its reference again, which does not contradict it. */
  readonly referenceBack: NoticeFacts['clockBack'];
  /** No site can audit any more, because too many clocks have stopped or lost their reference. */
  readonly auditsStopped: { readonly since: TaiNs };
  readonly auditsResumed: { readonly since: TaiNs; readonly until: TaiNs };
  /** When somebody expects an interruption to end, or a clock to serve again. */
  readonly recoveryExpected: NoticeScope & { readonly until: TaiNs };
  /** Announced before it begins. */
  readonly interruptionPlanned: NoticeScope & { readonly from: TaiNs; readonly until: TaiNs };
  /** What the TAA discloses, such as its practice statement, changes. */
  readonly disclosureChanged: { readonly from: TaiNs };
  readonly serviceSuspended: NoticeScope & {
    readonly from: TaiNs;
    /** When the service is expected to resume. */
    readonly until?: TaiNs | undefined;
    readonly emergency: boolean;
  };
  readonly serviceResumed: NoticeScope & { readonly from: TaiNs };
  readonly serviceTerminated: NoticeScope & { readonly from: TaiNs };
  readonly serviceClosed: { readonly from: TaiNs };
  readonly incidentOpened: {
    readonly incident: string;
    readonly since: TaiNs;
    readonly expected?: TaiNs | undefined;
  };
  /** The expected time of recovery has changed. */
  readonly incidentChanged: { readonly incident: string; readonly expected?: TaiNs | undefined };
  readonly incidentClosed: { readonly incident: string; readonly since: TaiNs; readonly until: TaiNs };
  /** The report of a month, YYYY-MM, and its number. `correction` counts those that replace an earlier one, from 1. */
  readonly reportMade: {
    readonly month: string;
    readonly number: number;
    readonly correction?: number | undefined;
  };
  /** A key of the subscriber's device, or of a node of the TAA, may be in somebody else's hands. */
  readonly keyCompromised: {
    readonly device?: string | undefined;
    readonly node?: string | undefined;
    /** Present if it is not the key with which the device connects. */
    readonly key?: 'unitKey' | undefined;
    readonly since?: TaiNs | undefined;
  };
  /** `root` is the hexadecimal SHA-256 of the key of that root CA. */
  readonly rootDistrusted: { readonly root: string };
  /** The certificate with which the device connects ends soon, or has ended. */
  readonly certificateEnds: { readonly device: string; readonly until: TaiNs };
  readonly unitCertificateEnds: { readonly device: string; readonly until: TaiNs };
  readonly keySuspended: { readonly device: string };
  readonly keyRestored: { readonly device: string };
  /** With the period that applies while the doubt awaits a decision. */
  readonly doubtProposed: DoubtFacts;
  readonly doubtRaised: DoubtFacts;
  /** With the period that applies from now on. */
  readonly doubtCorrected: DoubtFacts;
  readonly doubtWithdrawn: DoubtFacts;
  /** The cluster was recovered. The records of this period are lost, and all devices are held. */
  readonly recordsLost: {
    readonly incident?: string | undefined;
    readonly since: TaiNs;
    readonly until: TaiNs;
  };
  /** How many of the subscriber's devices were released from that hold; a single one is named. */
  readonly holdReleased: { readonly device?: string | undefined; readonly released: number };
  /** A TSA that is audited by token gave no usable token. Sent at the first such audit, and daily while it goes on. */
  readonly tokensUnusable: TokenOutcomeFacts;
  /** The tokens that a TSA issues now would get no Yes (../audits/evidence-gap.ts). */
  readonly evidenceMissing: { readonly device: string; readonly gap: string; readonly since: TaiNs };
  readonly evidenceResumed: { readonly device: string; readonly since: TaiNs; readonly until: TaiNs };
  /** A TSA that gave no usable token has passed an audit again. */
  readonly tokensUsable: TokenOutcomeFacts & { readonly until: TaiNs };
  /** The gate withheld tokens with a wrong time, and no probe was answered. Sent at most once a day. */
  readonly wrongTokens: {
    readonly device: string;
    readonly since: TaiNs;
    readonly until: TaiNs;
    readonly count: number;
  };
}

export type NoticeKind = keyof NoticeFacts;

const sinceVersion7 = [
  'keySuspended',
  'keyRestored',
  'doubtRaised',
  'doubtCorrected',
  'doubtWithdrawn',
  'recordsLost',
  'holdReleased',
  'rootDistrusted',
  'tokensUnusable',
  'tokensUsable',
] as const;

const sinceVersion8 = [
  'certificateEnds',
  'unitCertificateEnds',
  'evidenceMissing',
  'evidenceResumed',
] as const;

const sinceVersion9 = ['doubtProposed', 'wrongTokens'] as const;

const sinceVersion10 = ['holdoverRunsOut', 'referenceBack'] as const;

const sinceVersion11 = ['auditsStopped', 'auditsResumed', 'serviceClosed'] as const;

/** Orders name these kinds, so a later state machine version may only append to the list. */
export const noticeKinds = [
  'termsChanged',
  'deviceStopped',
  'deviceReleased',
  'deviceFailing',
  'deviceStillFailing',
  'deviceRecovered',
  'clockOut',
  'clockBack',
  'recoveryExpected',
  'interruptionPlanned',
  'disclosureChanged',
  'serviceSuspended',
  'serviceResumed',
  'serviceTerminated',
  'incidentOpened',
  'incidentChanged',
  'incidentClosed',
  'reportMade',
  'keyCompromised',
  ...sinceVersion7,
  ...sinceVersion8,
  ...sinceVersion9,
  ...sinceVersion10,
  ...sinceVersion11,
] as const satisfies readonly NoticeKind[];

/** The first version of the state machine that records notices of this kind. */
export function versionOfNotice(kind: NoticeKind): number {
  const isIn = (kinds: readonly NoticeKind[]): boolean => kinds.includes(kind);
  if (isIn(sinceVersion11)) return 11;
  if (isIn(sinceVersion10)) return 10;
  return isIn(sinceVersion9) ? 9 : isIn(sinceVersion8) ? 8 : isIn(sinceVersion7) ? 7 : 6;
}
