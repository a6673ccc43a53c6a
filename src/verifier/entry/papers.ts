/** Asks the caller of `FilesCheck.report` and `FilesCheck.csv` for the title and the further columns of each document. */

import { languages } from '#base/language.js';
import type { Paper } from '../documents/output/paper.js';
import type { DocumentResult } from '../documents/rows.js';
import { requireObject } from './arguments.js';
import { toFileAnswer, type FileAnswer } from './document.js';

/** Gives your own text about a document, which you find by `answer.file`. The text never becomes markup or a formula. */
export type DescribeFile = (answer: FileAnswer) => string | number | null | undefined;

/** The options of the report and of the CSV file. */
export interface PaperOptions {
  /** `en` shows times in UTC, and `ja` in Japan time. By default `en`. */
  readonly language?: 'en' | 'ja' | undefined;
  /** What people call the document, such as the number of an invoice. By default the name of its file. */
  readonly title?: DescribeFile | undefined;
  /** Further columns by their headings, as in `{ Supplier: ({ file }) => suppliers.get(file) }`. */
  readonly columns?: Readonly<Record<string, DescribeFile>> | undefined;
}

/** @throws TypeError */
export function requirePaperOptions(options: PaperOptions): void {
  requireObject({ options });
  const { language, title, columns = {} }: Partial<Record<keyof PaperOptions, unknown>> = options;
  if (language !== undefined && !languages.some((known) => known === language))
    throw new TypeError(`language must be ${languages.join(' or ')}`);
  if (title !== undefined && typeof title !== 'function')
    throw new TypeError('title must be a function, such as ({ file }) => titles.get(file)');
  const isRecord = Object.prototype.toString.call(columns) === '[object Object]';
  if (!isRecord || Object.values(columns as object).some((one) => typeof one !== 'function'))
    throw new TypeError('columns must have a function for each heading, as in { Supplier: ({ file }) => … }');
}

/** @throws TypeError, and whatever the caller's functions throw */
export function withOwnTexts(paper: Paper, { title, columns = {} }: PaperOptions): Paper {
  const collectTexts = (describe: DescribeFile): ReadonlyMap<DocumentResult, string> => {
    const texts = new Map<DocumentResult, string>();
    for (const result of paper.documents) {
      const text: unknown = describe(toFileAnswer(result)) ?? '';
      if (typeof text !== 'string' && typeof text !== 'number')
        throw new TypeError(
          'title and each of columns must return a string, a number or null, and no promise',
        );
      if (text !== '') texts.set(result, String(text));
    }
    return texts;
  };
  return {
    ...paper,
    titles: title && collectTexts(title),
    columns: Object.entries(columns).map(([heading, describe]) => ({
      heading,
      texts: collectTexts(describe),
    })),
  };
}
