/** The optional additions to the report and the CSV file of a check: the caller's titles and columns for each document, and each stamp's audits. */

import type { CheckRecord } from '../record.js';
import type { DocumentResult } from '../rows.js';
import type { StampDetails } from './details/document.js';

/** A further column, such as the supplier or the amount. Its texts are the caller's, and only ever become text. */
export interface OwnColumn {
  readonly heading: string;
  readonly texts: ReadonlyMap<DocumentResult, string>;
}

export interface Paper extends CheckRecord {
  /** What people call each document. A document without a title goes by the name of its file. */
  readonly titles?: ReadonlyMap<DocumentResult, string> | undefined;
  readonly columns?: readonly OwnColumn[];
  /** The evidence behind each stamp, for the documents that match their stamps. Absent unless the reader has asked for it. */
  readonly details?: ReadonlyMap<DocumentResult, readonly StampDetails[]> | undefined;
}

export const titleOf = ({ titles }: Paper, result: DocumentResult): string =>
  titles?.get(result) ?? result.file;
