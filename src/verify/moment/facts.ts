/** What every wording of an answer about a moment states beside the answer itself. */

import { readMeasurementRecord } from '../log/audit-records.js';
import type { VerifiedBundle } from '../certificate/bundle.js';

/** The wider limit of both: what an audit passes is the operator's policy, and may change between them. */
export function widestLimit(before: VerifiedBundle | null, after: VerifiedBundle | null): bigint {
  const limits = [before, after].map((audit): bigint => audit?.statement.limits.offset ?? 0n);
  return limits.reduce((a, b) => (a > b ? a : b));
}

/** Audits from before state machine version 6 do not, and so never show that no stop was recorded late. */
export const countsRestrictions = ({ receipt }: VerifiedBundle): boolean =>
  readMeasurementRecord(receipt.measurement.leaf)?.standing != null;
