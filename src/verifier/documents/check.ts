/** Checks time-stamped documents: is each unchanged, since when, and was the clock of its TSA vouched for? */

import type { TaiNs } from '#base/time/types.js';
import { examineFolder, type ExaminedFile } from './examine-folder.js';
import { openFolder, type Folder } from './folder.js';
import type { TokenJudge } from '#evidence/answer/token-verdict.js';
import { lookAhead } from './look-ahead.js';
import { judgeDocument } from './result.js';
import { isCovered, type CheckRow, type DocumentResult } from './rows.js';
import type { DocumentFile } from './source.js';
import { isStamp, type StampFinding, type FoundStamp } from './stamp.js';

/** The options of `checkDocuments`: the period whose stamps are checked, which stamps count, and a callback for progress. */
export interface CheckOptions {
  /**
   * Leaves out a document that is unchanged since a time before this instant. Any other document is left out only if all its stamps lie
   * before this instant, it matches them, and their TSA is in the evidence.
   */
  readonly from?: TaiNs | null;
  /** The same for the stamps from this instant on. A document stays if a known TSA stamped an earlier version of it within the period. */
  readonly until?: TaiNs | null;
  /**
   * Dates a document by its earliest confirmed stamp. Any other stamp gets `notShown` in place of a yes or a provisional answer, which is
   * also the document's answer if it has no confirmed stamp.
   */
  readonly confirmed?: boolean;
  /** Computes the SHA-256 of each document, which may take a second pass over it. */
  readonly withHashes?: boolean;
  /** @param fileCount includes the files in ZIP files */
  readonly onProgress?: (filesDone: number, fileCount: number) => void;
}

/**
 * Yields a row for each stamp, and for everything that could not be checked. Documents with a stamp beside them come first.
 * @throws only what `judge` throws
 */
export async function* checkDocuments(
  files: readonly DocumentFile[],
  judge: TokenJudge,
  options: CheckOptions = {},
): AsyncGenerator<CheckRow, void> {
  for await (const { rows } of documentResults(files, judge, options)) yield* rows;
}

/**
 * Yields one result for each document, with the rows that `checkDocuments` yields for it.
 * @throws only what `judge` throws
 */
export async function* documentResults(
  files: readonly DocumentFile[],
  judge: TokenJudge,
  options: CheckOptions = {},
): AsyncGenerator<DocumentResult, void> {
  for await (const { result } of checkFolder(await openFolder(files), judge, options))
    if (result !== null) yield result;
}

export interface CheckedDocument {
  readonly file: DocumentFile;
  readonly stamps: readonly FoundStamp[];
  /** Null if the period hides the document. */
  readonly result: DocumentResult | null;
}

export async function* checkFolder(
  folder: Folder,
  judge: TokenJudge,
  options: CheckOptions,
): AsyncGenerator<CheckedDocument, void> {
  const isOutside = (time: TaiNs): boolean =>
    time < (options.from ?? -Infinity) || time >= (options.until ?? Infinity);
  const documents = lookAhead(examineFolder(folder, options), judge, ({ time }) => !isOutside(time));
  for await (const examined of documents) {
    const { file, findings } = examined;
    const stamps = findings.filter(isStamp);
    const areAllOutside =
      stamps.length === findings.length &&
      stamps.every(({ time, fault }) => fault === null && isOutside(time));
    if (areAllOutside && (await needNoVerdict(stamps, judge))) {
      yield { file, stamps, result: null };
      continue;
    }
    const result = await resultOf(examined, judge, options);
    const isHidden =
      result.integrity === 'unchanged' && result.time !== null
        ? datesOf(result.time, result.rows).every(isOutside)
        : areAllOutside && isDated(result);
    yield { file, stamps, result: isHidden ? null : result };
  }
}

/** A document whose own stamps get no yes may get one by the stamp of its ZIP file, as it would by a token beside it. */
async function resultOf(
  examined: ExaminedFile,
  judge: TokenJudge,
  { confirmed }: CheckOptions,
): Promise<DocumentResult> {
  const { file, findings, stampsOfZip = [], contents } = examined;
  const own = await judgeDocument(file.name, examined, judge, confirmed);
  if (contents !== undefined) return { ...own, contents };
  if (isCovered(own.answer) || stampsOfZip.length === 0) return own;
  const withZip = await judgeDocument(
    file.name,
    { ...examined, findings: [...findings, ...stampsOfZip] },
    judge,
    confirmed,
  );
  return isCovered(withZip.answer) ? withZip : own;
}

/** Anybody can write a date into a token, so only that of a known TSA decides about the period. */
const isOfKnownTsa = ({ clock, device }: CheckRow): boolean =>
  clock !== 'noEvidence' && (clock !== 'notShown' || device !== null);

const isDated = ({ integrity, rows }: DocumentResult): boolean =>
  integrity === 'matches' && rows.every(isOfKnownTsa);

/** A stamp that draws on a page gives the document a later date, which must not remove it from the report of its first one. */
const datesOf = (since: TaiNs, rows: readonly CheckRow[]): readonly TaiNs[] => [
  since,
  ...rows.flatMap((row) => (row.time !== null && row.time < since && isOfKnownTsa(row) ? [row.time] : [])),
];

/** Spares a slow judge the documents that the period hides whatever it says. */
async function needNoVerdict(
  stamps: readonly (StampFinding & FoundStamp)[],
  { knowsSigner }: TokenJudge,
): Promise<boolean> {
  for (const { token, later } of stamps)
    if ((later !== undefined && later.verdict !== 'unchanged') || (await knowsSigner?.(token)) !== true)
      return false;
  return true;
}
