/** Facts that every description of an answer about a moment states beside the answer itself. */

import { readMeasurementRecord } from '../log/audit-records.js';
import type { VerifiedBundle } from '../certificate/bundle.js';

/** The wider offset limit of the two audits. The limit is the operator's policy, and may change between them. */
export function widestLimit(before: VerifiedBundle | null, after: VerifiedBundle | null): bigint {
  const limits = [before, after].map((audit): bigint => audit?.statement.limits.offset ?? 0n);
  return limits.reduce((a, b) => (a > b ? a : b));
}

/**
 * Whether the audit's record counts restrictions. Audits before state machine version 6 do not, so they cannot rule out a stop that was
 * recorded late.
 */
export const countsRestrictions = ({ receipt }: VerifiedBundle): boolean =>
  readMeasurementRecord(receipt.measurement.leaf)?.standing != null;
