/** Selects the audits that answer for a moment, and finds a failed audit between them. */

import type { TaiInterval } from '../../time/types.js';
import type { MeasurementRecord } from '../log/audit-records.js';
import type { Evidence, FailedAudit, PassedAudit } from './evidence.js';

export interface AuditsAround {
  /** The last passed audit before the moment, and the next one after it. */
  readonly before: PassedAudit | null;
  readonly after: PassedAudit | null;
  /** The last audit certified before the moment. It may be older than `before`, and it alone gave permission at that time. */
  readonly inForce: PassedAudit | null;
}

export function auditsAround({ passes }: Evidence, { earliest, latest }: TaiInterval): AuditsAround {
  const before = passes.findLast(({ measured }) => measured.earliest <= earliest) ?? null;
  const isNext = ({ sequence, measured }: PassedAudit): boolean =>
    sequence > (before?.sequence ?? 0) && measured.latest >= latest;
  return {
    before,
    after: passes.find(isNext) ?? null,
    inForce: passes.findLast(({ issued }) => issued <= earliest) ?? null,
  };
}

/**
 * Whether an audit may have been measured between the audits with these numbers. An audit by token is numbered when it is recorded, and
 * its node may have been cut off while other nodes audited.
 */
export const mayLieBetween = (
  { sequence, tokenAudit }: MeasurementRecord,
  from: number,
  to: number,
): boolean => sequence > from && (sequence < to || (tokenAudit !== null && tokenAudit.begunAfter < to));

/**
 * The first failed audit between two passes, or null. Each measurement names the last failure before it, so a failure whose record was
 * omitted is still found, only without its time.
 */
export function failureBetween(
  { failures, histories }: Evidence,
  from: PassedAudit | null,
  to: PassedAudit | null,
): FailedAudit | null {
  const [low, high] = [from?.sequence ?? 0, to?.sequence ?? Infinity];
  const recorded = failures.filter((failure) => mayLieBetween(failure, low, high));
  const named = histories.map(({ lastFailure }) => lastFailure).filter((one) => low < one && one < high);
  const first = Math.min(...recorded.map(({ sequence }) => sequence), ...named);
  if (first === Infinity) return null;
  return { sequence: first, time: recorded.find(({ sequence }) => sequence === first)?.time ?? null };
}
