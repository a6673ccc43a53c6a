/** The result of a check as an examiner gets it: on a page, on paper, or from `taactl check --report`. */

import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { isCovered } from '#evidence/answer/answer.js';
import { gravestFirst } from '#evidence/answer/rankings.js';
import {
  bidiIsolate,
  bilingual,
  instant,
  joinSentences,
  untranslated,
  type Bilingual,
  type Line,
  type Section,
} from '#evidence/messages/text.js';
import {
  byName,
  contradictionLine,
  countAnswers,
  countShownAnswers,
  documentCount,
  hasSeveralTaas,
  hiddenLine,
  knownOnLine,
  laboratoryLine,
  noteLines,
  sumUpCheck,
  totalsLine,
  unfetchedLine,
  warningsLine,
  withWarnings,
} from '../documents/output/summary.js';
import type { CheckRecord } from '../documents/record.js';
import { needsReview, type DocumentResult } from '../documents/rows.js';
import {
  listCounts,
  documentCells,
  documentTitles,
  headwords,
  isExpired,
  notJudgedNote,
  resultWord,
  timeText,
  warned,
  type Cell,
} from '../documents/output/table.js';
import { legendOf } from './check-legend.js';
import { sectionMarkup, tag, type Headline, type Markup, type Tag } from './markup.js';

export const reportTitle = bilingual('Report on time-stamped documents', 'タイムスタンプ検証報告書');

const results = {
  yes: {
    tone: 'good',
    title: bilingual(
      'Every document is unchanged, and its date is confirmed',
      'すべての文書について、変更がないことと時刻を確認できました',
    ),
  },
  vouched: {
    tone: 'good',
    title: bilingual(
      'Every document is unchanged, and the TAA vouches for its date',
      'すべての文書に変更がなく、その時刻は TAA が保証しています',
    ),
  },
  warnings: {
    tone: 'doubt',
    title: bilingual(
      'The TAA vouches for every date, but read the warnings',
      '時刻はすべて TAA が保証していますが、警告のある文書があります',
    ),
  },
  review: {
    tone: 'doubt',
    title: bilingual('A document shows signs of an edit', '編集の形跡がある文書があります'),
  },
  provisional: { tone: 'doubt', title: bilingual('The result is provisional', '結果は暫定です') },
  incomplete: {
    tone: 'doubt',
    title: bilingual('Not everything could be confirmed', '一部の項目を確認できませんでした'),
  },
  changed: {
    tone: 'bad',
    title: bilingual(
      'A document was changed after its stamp',
      'タイムスタンプの付与後に変更された文書があります',
    ),
  },
  altered: {
    tone: 'bad',
    title: bilingual(
      'A document or a time-stamp was altered',
      '改変された文書またはタイムスタンプがあります',
    ),
  },
} as const;

/** More kinds of results than this make a sentence that nobody reads. The table of totals has them all. */
const MAX_RESULTS_IN_SENTENCE = 2;

function summariseCheck(record: CheckRecord): Bilingual {
  const { documents } = record;
  const open = documents.filter(({ answer }) => !isCovered(answer)).length;
  if (open === 0 || listCounts(countShownAnswers(documents)).length <= MAX_RESULTS_IN_SENTENCE)
    return totalsLine(record);
  const { en, ja } = documentCount(record);
  return joinSentences(
    bilingual(
      `${en}: ${open} ${open === 1 ? 'needs' : 'need'} attention.`,
      `${ja}のうち、確認できなかったものは ${open} 件です。`,
    ),
    warningsLine(record),
    knownOnLine(record),
  );
}

/** For each result. The table has all documents. */
const MAX_NAMES = 3;

/** The first names, and how many more there are. */
export function someNames(files: readonly string[]): Bilingual {
  const names = files.toSorted().slice(0, MAX_NAMES).map(bidiIsolate);
  const more = files.length - names.length;
  return bilingual(
    `${names.join(', ')}${more === 0 ? '' : ` and ${more} more`}`,
    `${names.join('、')}${more === 0 ? '' : ` ほか ${more} 件`}`,
  );
}

function namesLine(word: Bilingual, documents: readonly DocumentResult[]): Bilingual | null {
  if (documents.length === 0) return null;
  const { en, ja } = someNames(documents.map(({ file }) => file));
  return bilingual(`${word.en}: ${en}`, `${word.ja}：${ja}`);
}

/** Names the documents with the gravest results, and those with warnings. */
function attentionLines(record: CheckRecord): readonly (Bilingual | null)[] {
  const { documents } = record;
  const failures = listCounts(countAnswers(documents))
    .filter(([answer]) => !isCovered(answer))
    .slice(-MAX_NAMES)
    .reverse()
    .map(([answer]) =>
      namesLine(
        resultWord(answer),
        documents.filter((one) => one.answer === answer),
      ),
    );
  return [
    ...failures,
    namesLine(warned[1], withWarnings(record)),
    contradictionLine(record),
    unfetchedLine(record),
  ];
}

function chooseTitle(record: CheckRecord): keyof typeof results {
  const totals = countAnswers(record.documents);
  const result = sumUpCheck(record);
  if (result === 'incomplete' && 'changed' in totals) return 'changed';
  if (result === 'incomplete' && record.documents.some(needsReview)) return 'review';
  const hasWarning = withWarnings(record).length > 0 || contradictionLine(record) !== null;
  if (result !== 'yes') return result;
  if (hasWarning) return 'warnings';
  return record.documents.every(({ isConfirmed }) => isConfirmed) ? 'yes' : 'vouched';
}

/** @param advice lines that say which file is wrong, and what to do */
export function resultHeadline(record: CheckRecord, advice: readonly Bilingual[] = []): Headline {
  const condition = bilingual(
    'This holds if the fingerprint of the TAA, below, is the published one.',
    '下記の TAA の識別値が、公表されたものと一致することが前提です。',
  );
  const summary = joinSentences(
    summariseCheck(record),
    record.geneses.some(({ pinned }) => !pinned) ? condition : null,
    laboratoryLine(record),
  );
  const lines = [...attentionLines(record), ...advice, summary].filter((line) => line !== null);
  return {
    ...results[chooseTitle(record)],
    lead: bilingual(lines.map(({ en }) => en).join('\n'), lines.map(({ ja }) => ja).join('\n')),
  };
}

function taaLines({ geneses }: CheckRecord): readonly Line[] {
  const label = untranslated('TAA');
  if (geneses.length === 0)
    return [
      {
        label,
        text: bilingual('No evidence about clocks was given.', '時計についての証拠は指定されていません。'),
      },
    ];
  return geneses.map(({ name, hash }) => ({
    label,
    text: bilingual(`${name}, with the fingerprint`, `${name}（識別値は次のとおり）`),
    exact: hash,
  }));
}

function periodText({ from, until }: CheckRecord): Bilingual {
  const [first, end] = [from, until].map((time) => (time === null ? null : instant(time)));
  if (first && end)
    return bilingual(`From ${first.en} until before ${end.en}`, `${first.ja}から ${end.ja}の直前まで`);
  if (first) return bilingual(`From ${first.en}`, `${first.ja}から`);
  return end ? bilingual(`Before ${end.en}`, `${end.ja}の直前まで`) : bilingual('All dates', '指定なし');
}

function circumstancesSection(record: CheckRecord, version: string): Section {
  return {
    heading: bilingual('About this check', '検証の条件'),
    lines: [
      ...taaLines(record),
      { label: bilingual('Period', '対象期間'), text: periodText(record) },
      { label: bilingual('Checked on', '検証日時'), text: timeText(record.checkedAt) },
      { label: bilingual('Program', '検証プログラム'), text: untranslated(`taa ${version}`) },
    ],
  };
}

function totalsMarkup(record: CheckRecord, language: Language): Tag {
  const { documents } = record;
  const warnings = withWarnings(record).length;
  const row = (title: Markup, count: number): Tag =>
    tag('tr', {}, tag('th', { scope: 'row' }, title), tag('td', {}, count.toLocaleString('en')));
  const rows = listCounts(countShownAnswers(documents)).map(([answer, count]) =>
    row(tag('strong', { class: headwords[answer][0] }, resultWord(answer)[language]), count),
  );
  return tag(
    'section',
    {},
    tag('h3', {}, bilingual('Documents by result', '判定ごとの文書数')[language]),
    tag(
      'table',
      { id: 'totals' },
      tag('tbody', {}, rows),
      tag(
        'tfoot',
        {},
        row(bilingual('Total', '合計')[language], documents.length),
        warnings === 0
          ? []
          : row(
              tag('strong', { class: warned[0] }, bilingual('With a warning', 'うち警告あり')[language]),
              warnings,
            ),
      ),
    ),
  );
}

function notesMarkup(record: CheckRecord, language: Language): Tag {
  const notes = [
    hiddenLine(record),
    ...noteLines(record),
    notJudgedNote,
    record.geneses.length === 0
      ? null
      : bilingual(
          hasSeveralTaas(record)
            ? 'All evidence was checked against the keys of the TAAs that are named above. Compare each fingerprint with the one that its TAA publishes.'
            : 'All evidence was checked against the keys of the TAA that is named above. Compare its fingerprint with the one that the TAA publishes.',
          '証拠はすべて、上記の TAA の鍵に基づいて検証しています。識別値を、TAA の公表値と照合してください。',
        ),
  ].filter((note) => note !== null);
  return tag(
    'section',
    { class: 'notes' },
    tag('h3', {}, bilingual('Notes', '注意事項')[language]),
    tag(
      'ul',
      {},
      notes.map((note) => tag('li', {}, note[language])),
    ),
  );
}

const cellMarkup = ({ answers, text }: Cell): readonly Markup[] => [
  ...answers.map(([tone, word]) => tag('strong', { class: tone }, word)),
  tag('bdi', {}, answers.length === 0 ? text : text.replace(/^[,:：]/, '')),
];

const hashMarkup = (sha256: string): Tag => tag('code', {}, `SHA-256 ${sha256}`);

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

/** The reason and the hash are long, so they get a row of their own. */
function documentMarkup(cells: readonly Cell[], sha256: string | null, titles: readonly string[]): Tag {
  const short = cells
    .slice(0, -1)
    .map((cell, i) =>
      tag(
        'td',
        { 'data-title': titles[i] ?? '', ...(cell.text === '-' && { class: 'none' }) },
        cellMarkup(cell),
      ),
    );
  const long = [...cells.slice(-1).flatMap(cellMarkup), ...(sha256 === null ? [] : [hashMarkup(sha256)])];
  return tag(
    'tbody',
    {},
    tag('tr', {}, short),
    tag('tr', {}, tag('td', { colspan: String(titles.length) }, long)),
  );
}

export interface ReportOptions {
  /** Of the program that made the check. */
  readonly version: string;
  /** How many documents the table lists, and how many files of each ZIP file. */
  readonly maxDocuments?: number;
}

/** The head comes first, and then the documents, beginning with the problems. */
export function reportMarkup(
  record: CheckRecord,
  language: Language,
  { version, maxDocuments = Infinity }: ReportOptions,
): readonly Tag[] {
  const { documents, checkedAt } = record;
  const withTaa = hasSeveralTaas(record);
  const lines = documents
    .toSorted(
      (a, b) =>
        Number(isCovered(a.answer)) - Number(isCovered(b.answer)) ||
        (isCovered(a.answer) ? Math.sign(b.warnings.length) - Math.sign(a.warnings.length) : 0) ||
        gravestFirst(a.answer, b.answer) ||
        Number(isExpired(b, checkedAt)) - Number(isExpired(a, checkedAt)) ||
        byName(a, b),
    )
    .slice(0, maxDocuments)
    .map((result) => ({ result, cells: documentCells(result, language, checkedAt, withTaa) }));
  const titles = documentTitles(withTaa)
    .slice(0, -1)
    .map((title) => title[language]);
  const head = tag(
    'thead',
    {},
    tag(
      'tr',
      {},
      titles.map((title) => tag('th', { scope: 'col' }, title)),
    ),
  );
  const bodies = lines.flatMap(({ result, cells }) => [
    documentMarkup(cells, result.sha256, titles),
    ...contentsMarkup(result, language, maxDocuments, titles.length),
  ]);
  const shortened = bilingual(
    `The table shows ${lines.length} documents, first those that need attention. The printout and the CSV file have all.`,
    `表には、確認が必要なものから順に ${lines.length} 件を表示しています。印刷と CSV には全件を出力します。`,
  );
  const table = tag(
    'section',
    { class: 'results' },
    lines.length < documents.length ? tag('p', {}, shortened[language]) : [],
    tag('table', { id: 'rows' }, head, bodies),
  );
  const words = new Set(
    lines.flatMap(({ cells }) => cells.flatMap(({ answers }) => answers.map(([, word]) => word))),
  );
  const circumstances = sectionMarkup(circumstancesSection(record, version), language);
  return [
    tag('div', { class: 'summary' }, circumstances, totalsMarkup(record, language)),
    notesMarkup(record, language),
    ...(lines.length === 0 ? [] : [table]),
    sectionMarkup(
      legendOf((word) => words.has(word[language]), countShownAnswers(documents)),
      language,
    ),
  ];
}
