/** The table of a report that shows each document in full: its answers, its reason and its hash. */

import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { bilingual } from '#evidence/messages/text.js';
import type { DocumentResult } from '../../rows.js';
import type { Paper } from '../paper.js';
import { hasSeveralTaas } from '../summary.js';
import { documentTitles, type Cell } from '../table.js';
import { headRow, tag, type Markup, type Tag } from './markup.js';

export interface TableLine {
  readonly result: DocumentResult;
  /** Of `documentCells`. */
  readonly cells: readonly Cell[];
  /** On paper, the document is in the table of good documents instead. */
  readonly isBrief: boolean;
}

/** @param maxFiles how many files of each ZIP file are listed */
export function fullTable(
  paper: Paper,
  lines: readonly TableLine[],
  language: Language,
  maxFiles: number,
): Tag {
  const headings = documentTitles(hasSeveralTaas(paper))
    .slice(0, -1)
    .map((title) => title[language]);
  const bodies = lines.flatMap((line) => [
    documentMarkup(paper, line, headings, language),
    ...contentsMarkup(line.result, language, maxFiles, headings.length),
  ]);
  return tag('table', { id: 'rows' }, tag('thead', {}, headRow(headings)), bodies);
}

const cellMarkup = ({ answers, text }: Cell): readonly Markup[] => [
  ...answers.map(([tone, word]) => tag('strong', { class: tone }, word)),
  tag('bdi', {}, answers.length === 0 ? text : text.replace(/^[,:：]/, '')),
];

const hashMarkup = (sha256: string): Tag => tag('code', {}, `SHA-256 ${sha256}`);

/** The reason and the hash are long, so they get a row of their own. */
function documentMarkup(paper: Paper, line: TableLine, headings: readonly string[], language: Language): Tag {
  const { result, cells, isBrief } = line;
  const [file, ...answers] = cells.slice(0, -1) as [Cell, ...Cell[]];
  const title = paper.titles?.get(result);
  const name = title === undefined ? file : { answers: [], text: safeText(title) };
  const short = [name, ...answers].map((cell, i) =>
    tag(
      'td',
      { 'data-title': headings[i] ?? '', ...(cell.text === '-' && { class: 'none' }) },
      cellMarkup(cell),
    ),
  );
  const own = (paper.columns ?? []).map(({ heading, texts }) => ({ heading, text: texts.get(result) ?? '' }));
  // A title is only the caller's word, and whoever checks again needs the file.
  if (title !== undefined && title !== result.file) own.push({ heading: headings[0] ?? '', text: file.text });
  const long = [
    ...ownFieldsMarkup(own, language),
    ...cells.slice(-1).flatMap(cellMarkup),
    ...(result.sha256 === null ? [] : [hashMarkup(result.sha256)]),
  ];
  return tag(
    'tbody',
    isBrief ? { class: 'brief' } : {},
    tag('tr', {}, short),
    tag('tr', {}, tag('td', { colspan: String(headings.length) }, long)),
  );
}

function ownFieldsMarkup(
  fields: readonly { readonly heading: string; readonly text: string }[],
  language: Language,
): readonly Tag[] {
  const colon = bilingual(': ', '：')[language];
  const filled = fields
    .filter(({ text }) => text !== '')
    .map(({ heading, text }) =>
      tag('span', {}, tag('bdi', {}, safeText(heading)), colon, tag('bdi', {}, safeText(text)), ' '),
    );
  return filled.length === 0 ? [] : [tag('p', { class: 'own' }, filled)];
}

/** The files in a stamped ZIP file. Each has a row, so that a long list can run over printed pages. */
function contentsMarkup(
  { contents = [] }: DocumentResult,
  language: Language,
  maxFiles: number,
  columns: number,
): readonly Tag[] {
  if (contents.length === 0) return [];
  const row = (...children: readonly Markup[]): Tag =>
    tag('tr', {}, tag('td', { colspan: String(columns) }, children));
  const notUnpacked = tag('code', {}, bilingual('not unpacked', '未展開')[language]);
  const rows = contents
    .slice(0, maxFiles)
    .map(({ file, sha256 }) =>
      row(tag('bdi', {}, safeText(file)), sha256 === null ? notUnpacked : hashMarkup(sha256)),
    );
  const rest = contents.length - rows.length;
  const more = bilingual(`${rest} more are in the printout.`, `残りの ${rest} 個は、印刷時に出力されます。`);
  return [tag('tbody', { class: 'contents' }, rows, rest === 0 ? [] : row(more[language]))];
}
