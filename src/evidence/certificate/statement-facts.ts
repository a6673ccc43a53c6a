/**
 * The contents of a time-audit statement (docs/reference/formats.md). Durations are whole nanoseconds; differences are *audited −
 * auditor*.
 */

import { durNs, taiNs, type ClockState, type DurNs, type LeapState, type TaiNs } from '#base/time/types.js';
import type { ClockConfirmation } from './confirmation.js';
import type { StatedOutage } from './outage.js';
import type { TokenAudit } from './token-audit.js';
import { CodedError } from '#base/errors.js';

/** A difference of two clocks, known to lie in [low, high]. */
export interface Difference {
  readonly low: DurNs;
  /** Best estimate, inside the interval. */
  readonly offset: DurNs;
  readonly high: DurNs;
  /** Half-width around the offset: the larger of `high − offset` and `offset − low`. */
  readonly uncertainty: DurNs;
}

export const verdicts = ['pass', 'fail', 'inconclusive'] as const;
export type StatementVerdict = (typeof verdicts)[number];

/** An instant with its UTC label. The label is for people; the TAI count is authoritative. */
export interface LabelledInstant {
  readonly tai: TaiNs;
  /** `2026-12-31T23:59:60.000000000Z`. */
  readonly utc: string;
}

export interface StatementExtension {
  readonly oid: string;
  /** A verifier that does not know a critical extension refuses the statement. */
  readonly critical: boolean;
  readonly value: Uint8Array;
}

/** What one certificate says about one audit. */
export interface TimeAuditStatement {
  readonly clusterId: string;
  /** The policy in force at the audit. A laboratory always has the test OID. */
  readonly policy: { readonly oid: string; readonly version: number };
  /** Leaf index of the measurement record in the audit log. */
  readonly serial: number;
  /** RFC 6962 leaf hash of that record. */
  readonly measurementLeafHash: Uint8Array;
  /** What the auditor's clock is traceable to. The OID is absent where none is published. */
  readonly source: { readonly oid: string | null; readonly name: string };
  readonly auditor: { readonly node: string; readonly site: string };
  /** Opaque ids. The distinguished name is that of the audited time-stamping unit, if the subscriber wants it shown. */
  readonly audited: {
    readonly device: string;
    readonly subscriber: string;
    readonly distinguishedName: string | null;
  };
  /** 1…n per device without a gap. */
  readonly sequence: number;
  /** The time of the measurement in TAI, with the UTC label of its midpoint (rounded down) and the TAI − UTC in force there. */
  readonly measuredAt: {
    readonly earliest: TaiNs;
    readonly latest: TaiNs;
    readonly taiMinusUtc: number;
    readonly utc: string;
  };
  /** TSA − UTC(NICT): the sum of both legs. */
  readonly result: Difference;
  readonly legs: {
    readonly tsaMinusTaa: Difference & {
      /** The shortest round-trip delay; its sample decided the audit. */
      readonly delay: DurNs;
      readonly samples: number;
      /** Timescale in which the audited clock answered. */
      readonly timescale: 'tai' | 'utc';
    };
    readonly taaMinusUtc: Difference;
  };
  readonly limits: { readonly offset: DurNs; readonly delay: DurNs };
  readonly verdict: StatementVerdict;
  /** Assumed bound of the oscillators' rate error, parts per billion. The intervals hold only if it does. */
  readonly assumptions: { readonly rhoPpb: number };
  /** The auditor's clock while it measured. */
  readonly clock: {
    readonly state: ClockState;
    readonly epoch: number;
    readonly leap: LeapState;
    /** No monitor source could vouch for the reference. */
    readonly unmonitored: boolean;
  };
  /** What confirmed the measurement and the auditor's clock. Null if the statement does not say it. */
  readonly confirmation: ClockConfirmation | null;
  /** Present if the audit was by time-stamp tokens. Such a TSA has no interlock, and `lease` is zero. */
  readonly tokenAudit?: TokenAudit;
  /** Present if the auditor's clock had no recent sample of its reference. */
  readonly outage?: StatedOutage;
  /** Evidence validity: from ≤ t < to. */
  readonly validity: { readonly from: LabelledInstant; readonly to: LabelledInstant };
  /** How long the statement permits the device to issue, on its own monotonic clock. Zero unless the verdict is pass. */
  readonly lease: DurNs;
  /** Extensions that have no field of their own here. */
  readonly extensions: readonly StatementExtension[];
}

export type StatementErrorCode =
  | 'STATEMENT_MALFORMED'
  | 'STATEMENT_VERSION'
  | 'STATEMENT_INCONSISTENT'
  | 'UNKNOWN_CRITICAL_EXTENSION';

/** Thrown when a time-audit statement is not valid. Its `code` says why. */
export class StatementError extends CodedError<StatementErrorCode> {
  override readonly name = 'StatementError';
}

/** The difference known to lie in [low, high], with the midpoint (rounded down) as its best estimate. */
export function differenceOf(low: DurNs, high: DurNs): Difference {
  const offset = durNs((low + high) >> 1n);
  return { low, offset, high, uncertainty: durNs(high - offset) };
}

/** The instant that the label of an interval names. */
export const midpoint = (interval: { readonly earliest: TaiNs; readonly latest: TaiNs }): TaiNs =>
  taiNs((interval.earliest + interval.latest) >> 1n);
