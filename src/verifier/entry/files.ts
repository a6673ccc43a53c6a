/** Implements `Verifier.checkFiles`, which checks many files by the same examination as `taactl check`. */

import type { TaiNs } from '#base/time/types.js';
import { mostUrgentFirst, type NextStep } from '#evidence/answer/next-step.js';
import { csvOfCheck } from '../documents/output/csv.js';
import { gatherDetails, type StampDetails } from '../documents/output/details/document.js';
import type { Paper } from '../documents/output/paper.js';
import { reportPage } from '../documents/output/report/html.js';
import { CheckRecorder, type TrustedTaa } from '../documents/record.js';
import type { DocumentResult } from '../documents/rows.js';
import { examineDocuments } from '../examination/documents.js';
import { FileEvidence } from '../examination/file-evidence.js';
import { toFileAnswer, type DocumentAnswer, type DocumentContext, type FileAnswer } from './document.js';
import { layOutFiles, type FileToCheck } from './given-files.js';
import { requirePaperOptions, withOwnTexts, type PaperOptions } from './papers.js';
import { refusalFields } from '../documents/output/refusal.js';

/**
 * The options of `Verifier.checkFiles`. Give each date its zone: `new Date('2026-10-01T00:00+09:00')` is midnight in Japan, but
 * `new Date('2026-10-01')` is 09:00 there.
 */
export interface FilesOptions {
  /** The start of the period. Only the date of a TSA that the evidence knows puts a document outside the period. */
  readonly from?: Date | null | undefined;
  /** The end of the period, which is not part of it. For October to December, give midnight of 1 January. */
  readonly until?: Date | null | undefined;
  /** Adds the audits behind each stamp to the report, as `taactl check --details` does. That takes a page or two for each stamp. */
  readonly details?: boolean | undefined;
}

/** What a check of many files says beside its answers, as plain JSON. */
export interface FilesSummary extends Omit<DocumentAnswer, keyof FileAnswer | 'contents' | 'skipped'> {
  /** The most urgent step of any document. Null if there is no document, so that an empty folder does not pass for a good one. */
  readonly next: NextStep | null;
  /** The number of documents that got an answer. */
  readonly documents: number;
  /** The number of documents that got none, because they lie outside the period. */
  readonly outsidePeriod: number;
  /** The files that are neither documents nor evidence, such as `Thumbs.db`, and the system's folders, such as a recycle bin. */
  readonly skipped: readonly string[];
}

/**
 * A check of many files. Iterate over it with `for await` to get each answer as soon as it is known, in no particular order. The check
 * works only while you ask it for something, and judges each document once. A second loop gets the same answers.
 */
export interface FilesCheck extends AsyncIterable<FileAnswer> {
  /** Like `report` and `csv`, it judges the remaining documents first. */
  summary(): Promise<FilesSummary>;
  /** The report of `taactl check --report`: one HTML file without a script, which a browser prints. */
  report(options?: PaperOptions): Promise<string>;
  /** The file of `taactl check --csv-file`, with a row for each stamp. Write it as UTF-8. */
  csv(options?: PaperOptions): Promise<string>;
}

export interface FilesContext extends DocumentContext {
  readonly from: TaiNs | null;
  readonly until: TaiNs | null;
  readonly geneses: readonly TrustedTaa[];
  readonly demandsOutsideDate: boolean;
  readonly withDetails: boolean;
}

export class RunningCheck implements FilesCheck {
  readonly #context: FilesContext;
  readonly #judging: AsyncGenerator<DocumentResult, Paper>;
  readonly #results: DocumentResult[] = [];
  /** The latest step, which gives the record once all is judged. A failed step fails all later ones, so no summary lacks a document. */
  #progress: Promise<Paper | null> = Promise.resolve(null);

  constructor(files: readonly FileToCheck[], context: FilesContext) {
    this.#context = context;
    this.#judging = judgeFiles(files, context);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<FileAnswer, void> {
    for (let i = 0; ; i++) {
      if (i === this.#results.length) await this.#judgeNext();
      const result = this.#results[i];
      if (result === undefined) return;
      yield toFileAnswer(result);
    }
  }

  async summary(): Promise<FilesSummary> {
    const record = await this.#judgeAll();
    const { documents, hidden, skipped, skippedFolders = [], usedEvidence = [], strayProofs = [] } = record;
    const [mostUrgent] = documents.map(({ next }) => next).sort(mostUrgentFirst);
    return {
      next: mostUrgent ?? null,
      documents: documents.length,
      outsidePeriod: hidden.documents,
      skipped: [...skipped, ...skippedFolders],
      usedEvidence,
      strayProofs,
      refusedEvidence: [...record.refusedEvidence].map(([file, refusal]) => ({
        file,
        ...refusalFields(refusal),
      })),
      failedReads: this.#context.visit.failedReads,
      readWarnings: this.#context.visit.readWarnings,
    };
  }

  async report(options: PaperOptions = {}): Promise<string> {
    requirePaperOptions(options);
    return reportPage(withOwnTexts(await this.#judgeAll(), options), options.language ?? 'en');
  }

  async csv(options: PaperOptions = {}): Promise<string> {
    requirePaperOptions(options);
    return csvOfCheck(withOwnTexts(await this.#judgeAll(), options), options.language ?? 'en');
  }

  #judgeNext(): Promise<Paper | null> {
    this.#progress = this.#progress.then(async (record) => {
      if (record !== null) return record;
      const step = await this.#judging.next();
      if (step.done === true) return step.value;
      this.#results.push(step.value);
      return null;
    });
    return this.#progress;
  }

  async #judgeAll(): Promise<Paper> {
    let record: Paper | null = null;
    while (record === null) record = await this.#judgeNext();
    return record;
  }
}

async function* judgeFiles(
  files: readonly FileToCheck[],
  context: FilesContext,
): AsyncGenerator<DocumentResult, Paper> {
  const { pools, visit, now, confirmed, from, until, geneses, demandsOutsideDate, withDetails } = context;
  const { folder, skippedFolders } = await layOutFiles(files);
  const examination = await examineDocuments({
    ...context.certificateOptions,
    folder,
    evidence: new FileEvidence(pools, undefined, visit.finder),
    now,
    confirmed,
    from,
    until,
    withHashes: true,
    isUnfetched: visit.isUnfetched,
  });
  const recorder = new CheckRecorder(examination.folder);
  const details = new Map<DocumentResult, readonly StampDetails[]>();
  const source = {
    folder,
    hasGenesis: true,
    demands: { confirmed, outsideDate: demandsOutsideDate },
    evidence: { partsFor: examination.partsFor, newPlainPools: () => pools.withoutEvidence({}) },
  };
  for await (const document of examination.documents) {
    recorder.add(document);
    if (document.result === null) continue;
    const stamps = withDetails ? await gatherDetails(document, source) : null;
    if (stamps !== null) details.set(document.result, stamps);
    yield document.result;
  }
  const record = recorder.record({
    checkedAt: now,
    from,
    until,
    geneses,
    skippedFolders,
    demandsOutsideDate,
    demandsConfirmed: confirmed,
    ...examination.roles(),
  });
  return withDetails ? { ...record, details } : record;
}
