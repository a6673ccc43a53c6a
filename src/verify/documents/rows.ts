/** The result of checking documents: a row for each stamp and for each thing that could not be checked, and their totals. */

import type { TaiNs } from '../../time/types.js';
import type { Answer } from '../answer/answer.js';
import type { Bilingual } from '../answer/text.js';

/** What a time-stamp in or beside a document covers. */
export type StampKind =
  /** A document time-stamp of a PDF. */
  | 'document'
  /** Over the value of a signature, in a PDF or a CAdES file. */
  | 'signature'
  /** Over the document, made before it was signed. */
  | 'content'
  /** Over document, signature and validation data of a CAdES file. */
  | 'archive'
  /** A token in a file of its own. */
  | 'token';

/** The answer in a `CheckRow`: that for a time-stamp, or a finding about the file. */
export type RowAnswer =
  | Answer
  | 'unstampedBytes'
  | 'noStamp'
  | 'contentMissing'
  | 'unreadable'
  | 'unsupported'
  | 'noEvidence';

export interface Outcome {
  readonly answer: RowAnswer;
  /** A short clause without a final stop. */
  readonly reason: Bilingual;
}

/** One result of `checkDocuments`: the answer for a time-stamp, or a finding about a file. */
export interface CheckRow extends Outcome {
  readonly file: string;
  /** The file beside `file` with which the stamp was compared. */
  readonly document: string | null;
  /** Null if the row is not about a stamp. */
  readonly kind: StampKind | null;
  /** The time that the token states. */
  readonly time: TaiNs | null;
  /** Without `device`, this is only the name that the token claims. */
  readonly tsa: string | null;
  readonly device: string | null;
  /** The answer says nothing of what became known after this. */
  readonly knownAt: TaiNs | null;
  /** The answer is for an earlier revision of the PDF. */
  readonly isExtended: boolean;
}

/** The number of rows with each answer. */
export type Totals = Partial<Record<RowAnswer, number>>;

/** Adds the answer of one row to `totals`, in place. */
export function countRow(totals: Totals, { answer }: Outcome): void {
  totals[answer] = (totals[answer] ?? 0) + 1;
}

export const isCovered = (answer: string): boolean =>
  ['yes', 'yesWithoutInterlock', 'provisional'].includes(answer);

/** Sums up a check of documents. A check without any row has shown nothing, and so is `incomplete`. */
export function overallResult(totals: Totals): 'yes' | 'provisional' | 'incomplete' | 'altered' {
  const answers = Object.keys(totals);
  if (answers.includes('altered')) return 'altered';
  if (answers.length === 0 || !answers.every(isCovered)) return 'incomplete';
  return answers.includes('provisional') ? 'provisional' : 'yes';
}
