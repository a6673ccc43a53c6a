/**
 * Decides which documents are left out when the user limits a report to a period. A document belongs to the period in which it was stamped.
 * Anybody can add a copy or another stamp to a check, and that must not move the document out of the period. So even stamps that do not count
 * for the answer count for the period.
 */

import { min } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import type { FileWithStamps } from './folder-stamps.js';
import type { CheckRow, DocumentResult } from './rows.js';
import { isStamp } from './stamp.js';
import { isStampMismatch } from './warnings.js';

export interface PeriodOptions {
  /**
   * The start of the period. A document that is unchanged since a time before this instant is left out. Any
   * other document is left out only if it matches its stamps, all its stamps lie before this instant, and
   * their TSA is in the evidence.
   */
  readonly from?: TaiNs | null;
  /**
   * The end of the period, which is not part of it. Documents from this instant on are left out by the same
   * rules as for `from`. A document stays if a known TSA stamped an earlier version of it within the period.
   */
  readonly until?: TaiNs | null;
  /** Whether a Valid stamp is enough for the reader, so that its date may put a document outside the period. */
  readonly acceptsUnaudited?: boolean | undefined;
}

export const isOutside = (time: TaiNs, { from, until }: PeriodOptions): boolean =>
  time < (from ?? -Infinity) || time >= (until ?? Infinity);

/** Of the times of matching stamps, only this one can keep a document in the period. Empty if all lie outside. */
export function earliestWithin(times: readonly TaiNs[], period: PeriodOptions): readonly TaiNs[] {
  const within = times.filter((time) => !isOutside(time, period));
  return within.length === 0 ? [] : [within.reduce(min)];
}

/** Whether the document is left out whatever the verdicts on its stamps are. A slow judge then need not judge it. */
export async function isLeftOutUnjudged(
  examined: FileWithStamps,
  { knowsSigner }: Judge,
  period: PeriodOptions,
): Promise<boolean> {
  if (mayBeEditOfPeriod(examined, period) || !areAllStampsOutside(examined, period)) return false;
  for (const { token, later } of examined.findings.filter(isStamp))
    if ((later !== undefined && later.verdict !== 'unchanged') || (await knowsSigner?.(token)) !== true)
      return false;
  return true;
}

export function isLeftOut(examined: FileWithStamps, result: DocumentResult, period: PeriodOptions): boolean {
  if (mayBeEditOfPeriod(examined, period)) return false;
  const { integrity, answer, time: since, rows } = result;
  // Beside a TAA, a sender who withholds evidence can get Valid for any date. So that date counts only if the reader accepts Valid.
  const isDateAccepted =
    integrity === 'unchanged' || (answer === 'valid' && period.acceptsUnaudited === true);
  if (!isDateAccepted || since === null)
    return integrity === 'matches' && rows.every(isOfKnownTsa) && areAllStampsOutside(examined, period);
  // For example, an unknown TSA stamps a PDF in March, and a known one in May. The PDF is unchanged since May, and appears in both months.
  const stamped = [...rows.flatMap(({ time }) => time ?? []), ...(examined.matchingTimes ?? [])];
  return [since, ...stamped.filter((time) => time < since)].every((time) => isOutside(time, period));
}

/** Whoever edits a document and stamps it again chooses its new date, and so the period in which nobody looks. */
const mayBeEditOfPeriod = (
  { warnings = [], namesakeTimes = [] }: FileWithStamps,
  period: PeriodOptions,
): boolean => warnings.some(isStampMismatch) || namesakeTimes.some((time) => !isOutside(time, period));

const areAllStampsOutside = (
  { findings, matchingTimes = [] }: FileWithStamps,
  period: PeriodOptions,
): boolean =>
  findings.every((one) => isStamp(one) && one.fault === null && isOutside(one.time, period)) &&
  matchingTimes.every((time) => isOutside(time, period));

/** Anybody can write a date into a token, so only the date of a TSA that the evidence knows may put a document outside the period. */
const isOfKnownTsa = ({ clock, device }: CheckRow): boolean =>
  clock !== 'noEvidence' &&
  (device !== null || !(clock === 'notShown' || clock === 'inDoubt' || clock === 'valid'));
