/** Builds the report of a check of documents for an examiner. The verification page, `taactl check --report` and `taa/verify` all use this report. */

import type { Language } from '#base/language.js';
import { isCovered, isYes } from '#evidence/moment/rules/answer.js';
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
  abridged,
  contradictionLine,
  countAnswers,
  countShownAnswers,
  documentCount,
  hasSeveralTaas,
  hiddenLine,
  laboratoryLine,
  noteLines,
  sumUpCheck,
  remarksOnTotals,
  unfetchedLine,
  withWarnings,
} from '../summary.js';
import type { CheckRecord } from '../../record.js';
import { needsReview, unmatchedStampFiles, type DocumentResult } from '../../rows.js';
import {
  listCounts,
  documentCells,
  headwords,
  isExpired,
  notJudgedNote,
  resultWord,
  timeText,
  totalsAfter,
  warned,
} from '../table.js';
import { titleOf, type Paper } from '../paper.js';
import { briefTable } from './brief-table.js';
import { detailsMarkup } from './details.js';
import { fullTable } from './full-table.js';
import { legendOf } from './legend.js';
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
  unaudited: {
    tone: 'doubt',
    title: bilingual(
      'Every document has a valid stamp, but not every clock was audited',
      'すべての文書に有効なタイムスタンプがありますが、時刻監査を確認できないものがあります',
    ),
  },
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
  unmatched: {
    tone: 'bad',
    title: bilingual(
      'A document does not match its stamp file',
      'タイムスタンプのファイルと一致しない文書があります',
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

/** One sentence. */
export function countsLine(record: CheckRecord): Bilingual {
  const { documents } = record;
  const counts = countShownAnswers(documents);
  const areAllCovered = documents.every(({ answer }) => isCovered(answer));
  if (areAllCovered || listCounts(counts).length <= MAX_RESULTS_IN_SENTENCE)
    return totalsAfter(documentCount(record), counts);
  // The reader takes the rest for settled, which a provisional answer is not.
  const open = documents.filter(({ answer }) => !isYes(answer)).length;
  const { en, ja } = documentCount(record);
  return bilingual(
    `${en}: ${open} ${open === 1 ? 'needs' : 'need'} attention.`,
    `${ja}のうち、確認が済んでいないものは ${open} 件です。`,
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

function namesLine(paper: Paper, word: Bilingual, documents: readonly DocumentResult[]): Bilingual | null {
  if (documents.length === 0) return null;
  const { en, ja } = someNames(documents.map((result) => titleOf(paper, result)));
  return bilingual(`${word.en}: ${en}`, `${word.ja}：${ja}`);
}

/** Names the documents with the gravest results, and those with warnings. */
export function attentionLines(record: Paper): readonly Bilingual[] {
  const { documents } = record;
  const failures = listCounts(countAnswers(documents))
    .filter(([answer]) => !isCovered(answer))
    .slice(-MAX_NAMES)
    .reverse()
    .map(([answer]) =>
      namesLine(
        record,
        resultWord(answer),
        documents.filter((one) => one.answer === answer),
      ),
    );
  return [...failures, namesLine(record, warned[1], withWarnings(record)), contradictionLine(record)].filter(
    (line) => line !== null,
  );
}

/** Nothing tells an edit from the stamp file of another document, so the title claims neither. */
const failsOnlyStampFile = (document: DocumentResult): boolean =>
  document.reasonCodes.includes('DOCUMENT_ALTERED') &&
  !document.reasonCodes.includes('TOKEN_ALTERED') &&
  unmatchedStampFiles(document).length > 0;

function chooseTitle(record: CheckRecord): keyof typeof results {
  const totals = countAnswers(record.documents);
  const result = sumUpCheck(record);
  const altered = record.documents.filter(({ answer }) => answer === 'altered');
  if (result === 'altered' && altered.every(failsOnlyStampFile)) return 'unmatched';
  if (result === 'incomplete' && 'changed' in totals) return 'changed';
  if (result === 'incomplete' && record.documents.some(needsReview)) return 'review';
  const hasWarning = withWarnings(record).length > 0 || contradictionLine(record) !== null;
  if (result !== 'yes') return result;
  if (hasWarning) return 'warnings';
  return record.documents.every(({ isConfirmed }) => isConfirmed) ? 'yes' : 'vouched';
}

/** A title about every document must not cover those that the period leaves out. */
function titleInPeriod(record: CheckRecord, title: Bilingual): Bilingual {
  const isAboutAll = ['yes', 'unaudited'].includes(sumUpCheck(record));
  if (!isAboutAll || record.hidden.documents === 0) return title;
  return bilingual(`Within the period only: ${title.en}`, `対象期間内のみ：${title.ja}`);
}

export function resultHeadline(record: Paper): Headline {
  const condition = bilingual(
    'This holds if the fingerprint of the TAA, below, is the published one.',
    '下記の TAA の識別値が、公表されたものと一致することが前提です。',
  );
  const summary = joinSentences(
    countsLine(record),
    ...remarksOnTotals(record),
    record.geneses.some(({ pinned }) => !pinned) ? condition : null,
    laboratoryLine(record),
  );
  const lines = [...attentionLines(record), unfetchedLine(record), summary].filter((line) => line !== null);
  const { tone, title } = results[chooseTitle(record)];
  return {
    tone,
    title: titleInPeriod(record, title),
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

const rootLines = ({ roots }: CheckRecord): readonly Line[] =>
  roots === undefined
    ? []
    : [
        {
          label: bilingual('Trusted roots', '信頼するルート証明書'),
          text: untranslated(bidiIsolate(abridged(roots))),
        },
      ];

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
      ...rootLines(record),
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
    notJudgedNote(record.documents),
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

export interface ReportOptions {
  /** Of the program that made the check. */
  readonly version: string;
  /** How many documents the table lists, and how many files of each ZIP file. */
  readonly maxDocuments?: number;
  /** How many documents the table leaves out at its beginning. */
  readonly skippedDocuments?: number;
}

/** Whether the report would be green if it had only this document. */
const isGreen = (record: CheckRecord, result: DocumentResult): boolean =>
  results[chooseTitle({ ...record, documents: [result] })].tone === 'good';

/** The problems come first, beginning with the gravest. */
function sortDocuments(paper: Paper, green: ReadonlySet<DocumentResult>): readonly DocumentResult[] {
  const { documents, checkedAt } = paper;
  return documents.toSorted(
    (a, b) =>
      Number(green.has(a)) - Number(green.has(b)) ||
      Number(isCovered(a.answer)) - Number(isCovered(b.answer)) ||
      (isCovered(a.answer) ? Math.sign(b.warnings.length) - Math.sign(a.warnings.length) : 0) ||
      gravestFirst(a.answer, b.answer) ||
      Number(isExpired(b, checkedAt)) - Number(isExpired(a, checkedAt)) ||
      byName({ file: titleOf(paper, a) }, { file: titleOf(paper, b) }),
  );
}

/**
 * The head comes first, and then the documents. A screen shows each document in full. On paper a good document takes one line, unless
 * the report lists its contents or its audits.
 */
export function reportMarkup(
  paper: Paper,
  language: Language,
  { version, maxDocuments = Infinity, skippedDocuments = 0 }: ReportOptions,
): readonly Tag[] {
  const { documents, checkedAt, details } = paper;
  const green = new Set(documents.filter((result) => isGreen(paper, result)));
  const sorted = sortDocuments(paper, green);
  // A page draws the report again before it prints, and then without a limit.
  const mayBeBrief = maxDocuments === Infinity && details === undefined;
  const lines = sorted.slice(skippedDocuments, skippedDocuments + maxDocuments).map((result) => ({
    result,
    cells: documentCells(result, language, checkedAt, hasSeveralTaas(paper)),
    isBrief: mayBeBrief && green.has(result) && result.contents === undefined,
  }));
  const first = skippedDocuments + 1;
  const last = skippedDocuments + lines.length;
  const shortened = bilingual(
    `The table shows documents ${first} to ${last} of ${documents.length}. Those that need attention come first. The printout and the CSV file have all.`,
    `全 ${documents.length} 件のうち、${first}〜${last} 件目を表示しています（確認が必要なものが先）。印刷と CSV には全件を出力します。`,
  );
  const brief = lines.filter(({ isBrief }) => isBrief).map(({ result }) => result);
  const table = tag(
    'section',
    { class: brief.length === lines.length ? 'results brief' : 'results' },
    lines.length < documents.length ? tag('p', {}, shortened[language]) : [],
    fullTable(paper, lines, language, maxDocuments),
  );
  const words = new Set(
    lines.flatMap(({ cells }) => cells.flatMap(({ answers }) => answers.map(([, word]) => word))),
  );
  const circumstances = sectionMarkup(circumstancesSection(paper, version), language);
  return [
    tag('div', { class: 'summary' }, circumstances, totalsMarkup(paper, language)),
    notesMarkup(paper, language),
    ...(lines.length === 0 ? [] : [table]),
    ...(brief.length === 0 ? [] : [briefTable(paper, brief, language)]),
    ...detailsMarkup(paper, sorted, language),
    sectionMarkup(
      legendOf((word) => words.has(word[language]), countShownAnswers(documents)),
      language,
    ),
  ];
}
