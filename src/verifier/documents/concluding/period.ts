/**
 * Decides which documents are left out when the user limits a report to a period. A document belongs to the period in which it was stamped.
 * Anybody can add a copy or another stamp to a check, and that must not move the document out of the period. So even stamps that do not count
 * for the answer count for the period.
 */

import { rememberingEach } from '#base/caches/remember.js';
import { min } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import type { Link } from '../matching/detached.js';
import type { Matches } from '../matching/matches.js';
import type { StampGroup } from '../matching/search.js';
import { isGoodResult, type JudgedDocument } from '../result.js';
import type { DocumentFile } from '../source.js';
import { isStamp, type StampFinding } from '../stamp.js';
import { isStampMismatch } from '../warnings.js';
import { NamedStamps, type NamedStamp } from './named-stamps.js';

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

/** What keeps a document in the period, apart from the stamps that count for it. */
export interface PeriodTies {
  /** The earliest time within the period of a stamp that matches the document. */
  readonly matchingTime: TaiNs | undefined;
  readonly namedStamp: NamedStamp | undefined;
}

/** @returns a function that takes a document, or a stamped ZIP file with the files that share its line */
export function periodTieFinder(
  matches: Matches,
  period: PeriodOptions,
): (files: readonly DocumentFile[], timesOfZip: readonly TaiNs[]) => PeriodTies {
  if ((period.from ?? period.until ?? null) === null)
    return () => ({ matchingTime: undefined, namedStamp: undefined });
  const isWithin = (time: TaiNs): boolean => !isOutside(time, period);
  const earliest = (times: readonly TaiNs[]): readonly TaiNs[] =>
    times.some(isWithin) ? [times.filter(isWithin).reduce(min)] : [];
  const namedStamps = new NamedStamps(matches, isWithin);
  const isExplained = ({ stampFile }: Link): boolean => matches.explained.has(stampFile);
  const timesOf = (links: readonly Link[]): readonly TaiNs[] => earliest(links.flatMap(({ times }) => times));
  // Thousands of identical files may share a group.
  const timesOfGroup = rememberingEach((group: StampGroup) => ({
    all: timesOf(group),
    unexplained: timesOf(group.filter((link) => !isExplained(link))),
  }));
  const timesOfFile = (file: DocumentFile): readonly TaiNs[] => {
    const links = (matches.links.get(file) ?? []).filter(({ hashed }) => hashed !== null);
    // Twelve monthly folders may hold the same report, each with its own token.
    const isSent = ({ container }: Link): boolean => !file.name.startsWith(container?.name ?? '');
    const hasItsToken = links.some((link) => link.isOwn || (isExplained(link) && !isSent(link)));
    const ofGroups = (matches.groups.get(file) ?? []).map(timesOfGroup);
    return [
      ...timesOf(links),
      ...ofGroups.flatMap(({ all, unexplained }) => (hasItsToken ? unexplained : all)),
    ];
  };
  return (files, timesOfZip) => ({
    matchingTime: earliest([...files.flatMap(timesOfFile), ...timesOfZip])[0],
    namedStamp: files.map((file) => namedStamps.findFor(file)).find((found) => found !== undefined),
  });
}

/** Whether the document is left out whatever the verdicts on these stamps are, if their TSAs are known. */
export function liesOutside(
  findings: readonly StampFinding[],
  ties: PeriodTies,
  period: PeriodOptions,
): boolean {
  const isIntactOutside = (one: StampFinding): boolean =>
    isStamp(one) &&
    one.fault === null &&
    (one.later?.verdict ?? 'unchanged') === 'unchanged' &&
    isOutside(one.time, period);
  const isTied = ties.matchingTime !== undefined || ties.namedStamp !== undefined;
  return !isTied && findings.length > 0 && findings.every(isIntactOutside);
}

/** @returns null if the document is left out. If only a stamp file of its name keeps it, its line names that file */
export function withinPeriod(
  judged: JudgedDocument,
  { matchingTime, namedStamp }: PeriodTies,
  period: PeriodOptions,
): JudgedDocument | null {
  if (judged.warnings.some(isStampMismatch) || isStampedWithin(judged, matchingTime, period)) return judged;
  if (namedStamp === undefined) return null;
  return { ...judged, reasons: [...judged.reasons, { code: 'NAMED_STAMP_IN_PERIOD', ...namedStamp }] };
}

function isStampedWithin(
  judged: JudgedDocument,
  matchingTime: TaiNs | undefined,
  period: PeriodOptions,
): boolean {
  const { integrity, answer, time: since, rows } = judged;
  const times = [...rows.map(({ time }) => time), matchingTime ?? null].filter((time) => time !== null);
  const within = times.filter((time) => !isOutside(time, period));
  // Beside a TAA, a sender who withholds evidence can get Valid for any date. So that date counts only if the reader accepts Valid.
  const isDateAccepted = isGoodResult(judged) && (answer !== 'valid' || period.acceptsUnaudited === true);
  // For example, an unknown TSA stamps a PDF in March, and a known one in May. The PDF is unchanged since May, and appears in both months.
  if (isDateAccepted && since !== null) return within.some((time) => time <= since);
  return integrity !== 'matches' || within.length > 0 || !rows.every(isMatchOfKnownTsa);
}

/** Anybody can write a date into a token, so only the date of a TSA that the evidence knows may put a document outside the period. */
function isMatchOfKnownTsa({ integrity, clock, device }: JudgedDocument['rows'][number]): boolean {
  if (clock === null || clock === 'noEvidence' || integrity === 'cannotTell') return false;
  return device !== null || !['notShown', 'inDoubt', 'valid'].includes(clock);
}
