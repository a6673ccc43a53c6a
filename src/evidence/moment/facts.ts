/** Derives the facts that every description of an answer about a moment shows, such as the audits' widest limit, and whether two sites audited. */

import { rememberingEach } from '#base/caches/remember.js';
import { max } from '#base/time/arithmetic.js';
import { readMeasurementRecord } from '../log/audit-records.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import type { MomentParts } from './index.js';

/** Each description of an answer asks several times, and many tokens share an audit. */
const measurementOf = rememberingEach(({ receipt }: VerifiedBundle) =>
  readMeasurementRecord(receipt.measurement.leaf),
);

/** The widest offset limit of the audits. The limit is the operator's policy, and may change between them. */
export function widestLimit(...audits: readonly (VerifiedBundle | null)[]): bigint {
  const limits = audits.map((audit): bigint => audit?.statement.limits.offset ?? 0n);
  return limits.reduce(max);
}

/**
 * Whether the audit's record counts restrictions. Audits before state machine version 6 do not, so they cannot rule out a stop that was
 * recorded late.
 */
export const countsRestrictions = (audit: VerifiedBundle): boolean => measurementOf(audit)?.standing != null;

/** Whether the audits before and after the moment were measured at different sites. Null unless both are given. */
export const isFromTwoSites = ({ before, after }: MomentParts): boolean | null =>
  before && after && before.statement.auditor.site !== after.statement.auditor.site;

/** The interval of audits that the record of an audit by token states, in ns. */
export const intervalOf = (audit: VerifiedBundle): bigint => measurementOf(audit)?.tokenAudit?.interval ?? 0n;
