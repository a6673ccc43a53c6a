/**
 * Checks a set of time-stamped documents, for `taactl check`, the verification page in the browser, and users
 * of `taa/verify`. For each document it answers three questions: is the document unchanged, since when, and
 * do audits vouch for the clock of its TSA?
 *
 * ./folder-stamps.ts finds the stamps of each document, a `Judge` that ../examination builds from the evidence gives the answer for each
 * time-stamp token, and ./result.ts combines the answers. This file connects those steps, and leaves out the documents that ./period.ts finds
 * outside the period that the user asked for.
 */

import type { TaiNs } from '#base/time/types.js';
import { isCovered } from '#evidence/answer/answer.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import { findStampsInFolder, type FileWithStamps } from './folder-stamps.js';
import type { Folder } from './folder.js';
import { lookAhead } from './look-ahead.js';
import { wordResult } from './output/result-words.js';
import { isLeftOut, isLeftOutUnjudged, isOutside, type PeriodOptions } from './period.js';
import { judgeDocument, type JudgedDocument } from './result.js';
import { collectMissingLists, isGood, type DocumentResult } from './rows.js';
import type { DocumentFile } from './source.js';
import { hasClockJudged, isStamp, type FoundStamp } from './stamp.js';
import { withEvidenceUnfetched, type IsUnfetched } from './unfetched.js';
import type { CertificateJudge } from './validity/certificate-judge.js';

/** The options of a check: the period whose stamps are checked, which stamps count, and a callback for progress. */
export interface CheckOptions extends PeriodOptions {
  /**
   * Counts only confirmed stamps, whose time two sites have agreed with. A document is then dated by its
   * earliest confirmed stamp. Any other stamp gets `notShown` in place of a yes or a provisional answer, and
   * so does a document without a confirmed stamp.
   */
  readonly confirmed?: boolean;
  /** The present time. Without it, the `next` of a result is `wait` even if its `askAgainAt` has passed. */
  readonly now?: TaiNs;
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
  const willBeJudged = (stamp: FoundStamp): boolean =>
    hasClockJudged(stamp) && !isOutside(stamp.time, options);
  const documents = lookAhead(findStampsInFolder(folder, judge, options), judge, willBeJudged);
  for await (const examined of documents) {
    const { file, findings } = examined;
    const stamps = findings.filter(isStamp);
    const stampsOfZip = (examined.stampsOfZip ?? []).filter(isStamp);
    if (await isLeftOutUnjudged(examined, judge, options)) {
      yield { file, stamps, stampsOfZip, result: null };
      continue;
    }
    const judged = await judgeWithZip(examined, judge, options);
    const tokens = [...stamps, ...stampsOfZip].map(({ token }) => token);
    const rowsOfStamps = judged.rows.filter(({ kind }) => kind !== null);
    const unrecorded = tokens.filter((_, i) => rowsOfStamps[i]?.recordedAt === null);
    const lacksFiles = isUnfetched?.(tokens, collectMissingLists(judged.rows), unrecorded) === true;
    const result = wordResult(lacksFiles ? withEvidenceUnfetched(judged) : judged, options.now);
    yield { file, stamps, stampsOfZip, result: isLeftOut(examined, result, options) ? null : result };
  }
}

/**
 * Judges one document. If its own stamps give no yes or provisional answer, or an overdue one, the stamp on the ZIP file that
 * contains the document may give one, just as a token beside the document would.
 */
async function judgeWithZip(
  examined: FileWithStamps,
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
