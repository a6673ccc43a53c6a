/**
 * Checks a set of time-stamped documents, for `taactl check`, the verification page in the browser, and users
 * of `taa/verify`. For each document it answers three questions: is the document unchanged, since when, and
 * do audits vouch for the clock of its TSA?
 *
 * ./examine-folder.ts finds the stamps of each document, a `Judge` from the examination gives the answer for
 * each time-stamp token, and ./result.ts combines the answers. This file connects those steps, and leaves out
 * the documents that lie outside the period that the caller asks for.
 */

import type { TaiNs } from '#base/time/types.js';
import { isCovered } from '#evidence/answer/answer.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import { examineFolder, type ExaminedFile } from './examine-folder.js';
import type { Folder } from './folder.js';
import { lookAhead } from './look-ahead.js';
import { wordResult } from './output/result-words.js';
import { judgeDocument, type JudgedDocument } from './result.js';
import { collectMissingLists, isGood, type CheckRow, type DocumentResult } from './rows.js';
import type { DocumentFile } from './source.js';
import { hasClockJudged, isStamp, type StampFinding, type FoundStamp } from './stamp.js';
import { withEvidenceUnfetched, type IsUnfetched } from './unfetched.js';
import type { CertificateJudge } from './validity/certificate-judge.js';
import { isStampMismatch } from './warnings.js';

/** The options of a check: the period whose stamps are checked, which stamps count, and a callback for progress. */
export interface CheckOptions {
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
  /**
   * Counts only confirmed stamps, whose time two sites have agreed with. A document is then dated by its
   * earliest confirmed stamp. Any other stamp gets `notShown` in place of a yes or a provisional answer, and
   * so does a document without a confirmed stamp.
   */
  readonly confirmed?: boolean;
  /** The present time. Without it, the `next` of a result is `wait` even if its `askAgainAt` has passed. */
  readonly now?: TaiNs;
  /** Whether a Valid stamp is enough for the reader, so that its date may put a document outside the period. */
  readonly acceptsUnaudited?: boolean | undefined;
  /** Adds what certificates and their revocation say to the answers of the judge. */
  readonly certificates?: CertificateJudge;
  /** Computes the SHA-256 of each document, which may take a second pass over it. */
  readonly withHashes?: boolean;
  /** @param fileCount includes the files in ZIP files */
  readonly onProgress?: (filesDone: number, fileCount: number) => void;
}

export interface CheckedDocument {
  readonly file: DocumentFile;
  readonly stamps: readonly FoundStamp[];
  /** Those of the stamped ZIP file in which the document lies. If they count for the document, their rows follow its own rows. */
  readonly stampsOfZip: readonly FoundStamp[];
  /** Null if the document is left out because it lies outside the period. */
  readonly result: DocumentResult | null;
}

/** An altered document gets no proof file, and neither does one that was not compared with a stamp. */
export const deservesProof = ({ result }: CheckedDocument): boolean =>
  result !== null && result.integrity !== 'altered' && result.integrity !== 'unchecked';

/**
 * Yields each document with its result. Documents with a stamp beside them come first.
 * @throws only what `judge` throws
 */
export async function* checkFolder(
  folder: Folder,
  judge: Judge,
  options: CheckOptions,
  isUnfetched?: IsUnfetched,
): AsyncGenerator<CheckedDocument, void> {
  const isOutside = (time: TaiNs): boolean =>
    time < (options.from ?? -Infinity) || time >= (options.until ?? Infinity);
  const willBeJudged = (stamp: FoundStamp): boolean => hasClockJudged(stamp) && !isOutside(stamp.time);
  const documents = lookAhead(examineFolder(folder, judge, options), judge, willBeJudged);
  for await (const examined of documents) {
    const { file, findings } = examined;
    const stamps = findings.filter(isStamp);
    const stampsOfZip = (examined.stampsOfZip ?? []).filter(isStamp);
    // Whoever edits a document and stamps it again chooses its new date, and so the period in which nobody looks.
    const isInEveryPeriod = examined.warnings?.some(isStampMismatch) === true;
    const areAllOutside =
      !isInEveryPeriod &&
      (examined.claimedTimes ?? []).every(isOutside) &&
      stamps.length === findings.length &&
      stamps.every(({ time, fault }) => fault === null && isOutside(time));
    if (areAllOutside && (await needNoVerdict(stamps, judge))) {
      yield { file, stamps, stampsOfZip, result: null };
      continue;
    }
    const judged = await judgeWithZip(examined, judge, options);
    const tokens = [...stamps, ...stampsOfZip].map(({ token }) => token);
    const rowsOfStamps = judged.rows.filter(({ kind }) => kind !== null);
    const unrecorded = tokens.filter((_, i) => rowsOfStamps[i]?.recordedAt === null);
    const lacksFiles = isUnfetched?.(tokens, collectMissingLists(judged.rows), unrecorded) === true;
    const result = wordResult(lacksFiles ? withEvidenceUnfetched(judged) : judged, options.now);
    const isHidden =
      hasAcceptedDate(result, options) && result.time !== null
        ? datesForPeriod(result.time, result.rows, examined.claimedTimes).every(isOutside)
        : areAllOutside && isDated(result);
    yield { file, stamps, stampsOfZip, result: isHidden && !isInEveryPeriod ? null : result };
  }
}

/**
 * Judges one document. If its own stamps give no yes or provisional answer, or an overdue one, the stamp on the ZIP file that
 * contains the document may give one, just as a token beside the document would.
 */
async function judgeWithZip(
  examined: ExaminedFile,
  judge: Judge,
  { confirmed, now, certificates }: CheckOptions,
): Promise<JudgedDocument> {
  const { file, findings, stampsOfZip = [], contents } = examined;
  const own = await judgeDocument(file.name, examined, judge, confirmed, now, certificates);
  if (contents !== undefined) return { ...own, contents };
  if (isAcceptable(own) || stampsOfZip.length === 0) return own;
  const withZip = await judgeDocument(
    file.name,
    { ...examined, findings: [...findings, ...stampsOfZip] },
    judge,
    confirmed,
    now,
    certificates,
  );
  if (isCovered(own.answer)) return isAcceptable(withZip) ? withZip : own;
  return isGood(withZip.answer) ? withZip : own;
}

const isAcceptable = ({ answer, overdue }: JudgedDocument): boolean => isCovered(answer) && overdue === null;

/**
 * Whether the evidence knows the TSA that signed this stamp. Anybody can write a date into a token, so only
 * the date of a known TSA may put a document outside the period.
 */
const isOfKnownTsa = ({ clock, device }: CheckRow): boolean =>
  clock !== 'noEvidence' &&
  (device !== null || !(clock === 'notShown' || clock === 'inDoubt' || clock === 'valid'));

/** Beside a TAA, a sender who withholds evidence can get Valid for any date. So that date counts only if the reader accepts Valid. */
const hasAcceptedDate = (
  { integrity, answer }: DocumentResult,
  { acceptsUnaudited }: CheckOptions,
): boolean => integrity === 'unchanged' || (answer === 'valid' && acceptsUnaudited === true);

const isDated = ({ integrity, rows }: DocumentResult): boolean =>
  integrity === 'matches' && rows.every(isOfKnownTsa);

/**
 * The dates that decide whether an unchanged document lies in the period: the time since which it is unchanged, and all its earlier stamps.
 * Anybody can stamp the same bytes again, and that must not take a document out of the period that its own stamp claims. For example, a
 * PDF is stamped in March by an unknown TSA, and in May by a known one. The PDF is unchanged since May, but appears in the report for March too.
 */
const datesForPeriod = (
  since: TaiNs,
  rows: readonly CheckRow[],
  claimed: readonly TaiNs[] = [],
): readonly TaiNs[] => [
  since,
  ...[...rows.flatMap(({ time }) => time ?? []), ...claimed].filter((time) => time < since),
];

/**
 * For a document whose stamps all lie outside the period: whether the document is left out whatever the
 * verdicts are. A slow judge then need not judge it.
 */
async function needNoVerdict(
  stamps: readonly (StampFinding & FoundStamp)[],
  { knowsSigner }: Judge,
): Promise<boolean> {
  for (const { token, later } of stamps)
    if ((later !== undefined && later.verdict !== 'unchanged') || (await knowsSigner?.(token)) !== true)
      return false;
  return true;
}
