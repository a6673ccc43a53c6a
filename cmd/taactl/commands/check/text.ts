/** Formats the result of `taactl check` for each document as text. Even a narrow terminal gets every column, because any column may hold an answer. */

import type { Language } from '#base/language.js';
import { shownAnswer } from '#evidence/moment/rules/answer.js';
import { byName, hasSeveralTaas } from '#verifier/documents/output/summary.js';
import type { CheckRecord } from '#verifier/documents/record.js';
import type { DocumentResult } from '#verifier/documents/rows.js';
import {
  cellText,
  documentCells,
  documentTitles,
  resultWord,
  warned,
} from '#verifier/documents/output/table.js';
import { wrapProse } from '../../../shared/output/prose.js';
import { printable, renderFields, renderTable, widthOf, withMaxWidth } from '../../../shared/output/table.js';

type Field = readonly [title: string, text: string];

/** The file, its state, and the answer about its clock. */
const MAIN_FIELDS = 3;

const colons = { en: ': ', ja: '：' };

const isFilled = ([, text]: Field): boolean => text !== '' && text !== '-';

function fieldsOf(
  result: DocumentResult,
  record: CheckRecord,
  language: Language,
  withTaa: boolean,
): readonly Field[] {
  const cells = documentCells(result, language, record.checkedAt, withTaa).map(cellText);
  return documentTitles(withTaa).map((title, i) => [title[language], cells[i] ?? '']);
}

/** One document, with its answer first. */
export function documentCard(result: DocumentResult, record: CheckRecord, language: Language): string {
  const [file, ...fields] = fieldsOf(result, record, language, hasSeveralTaas(record));
  const answer = resultWord(shownAnswer(result.answer, result.isConfirmed))[language];
  const warning = result.warnings.length === 0 ? '' : ` (${warned[1][language]})`;
  return `${answer}${warning}${colons[language]}${file?.[1] ?? ''}\n\n${renderFields(fields.filter(isFilled))}\n`;
}

/**
 * If the table is too wide, each file keeps its answers on its line, so that grep finds them together. The rest moves below.
 * @param isWrapped a terminal would break a longer line, perhaps inside an answer, so such a line is broken between its cells
 */
export function documentTable(
  record: CheckRecord,
  language: Language,
  width: number,
  isWrapped: boolean,
): string {
  const withTaa = hasSeveralTaas(record);
  const rows = record.documents.toSorted(byName).map((result) => fieldsOf(result, record, language, withTaa));
  const columns = documentTitles(withTaa).map((title, i) => ({
    title: title[language],
    value: (fields: readonly Field[]) => fields[i]?.[1] ?? '',
  }));
  const tableOf = (count: number): string =>
    withMaxWidth(Infinity, () => renderTable(columns.slice(0, count), rows));
  const fits = (table: string): boolean => table.split('\n').every((line) => widthOf(line) <= width);
  const whole = tableOf(columns.length);
  if (fits(whole)) return whole;
  const main = tableOf(MAIN_FIELDS);
  const [head = '', ...lines] = (fits(main) ? main : main.replaceAll(/ {3,}/g, '  ')).split('\n');
  const below = (fields: readonly Field[]): readonly string[] =>
    [
      fields
        .slice(MAIN_FIELDS, -1)
        .filter(isFilled)
        .map((field) => field.join(colons[language]))
        .join('; '),
      fields.at(-1)?.[1] ?? '',
    ]
      .filter((text) => text !== '')
      .flatMap((text) => wrapProse(`  ${text}`, width, '  '));
  const mainLines = (line: string, fields: readonly Field[]): readonly string[] => {
    if (!isWrapped || fits(line)) return [line];
    const [file = '', ...answers] = fields.slice(0, MAIN_FIELDS).map(([, text]) => printable(text));
    const together = `  ${answers.join('  ')}`;
    return [file, ...(fits(together) ? [together] : answers.map((text) => `  ${text}`))];
  };
  return [
    head,
    ...rows.flatMap((fields, i) => [...mainLines(lines[i] ?? '', fields), ...below(fields)]),
    '',
  ].join('\n');
}
