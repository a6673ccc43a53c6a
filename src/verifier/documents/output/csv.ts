/** Writes the result of a check as CSV. Each stamp has a row that repeats the circumstances of the check, so that a filtered sheet keeps them. */

import { csvOf } from '#base/csv.js';
import { languages, type Language } from '#base/language.js';
import type { TaiNs } from '#base/time/types.js';
import { basisNames } from '#evidence/messages/sentences/covered.js';
import { bilingual, joinSentences, type Bilingual } from '#evidence/messages/text.js';
import { titleOf, type Paper } from './paper.js';
import { hasSeveralTaas, laboratoryLine, unfetchedLine } from './summary.js';
import type { CheckRecord } from '../record.js';
import type { CheckRow, DocumentResult, StampKind } from '../rows.js';
import { headwords, integrityWords, notJudgedNote, resultWord, timeWithoutZone } from './table.js';

const kindNames: Readonly<Record<StampKind, Bilingual>> = {
  document: bilingual('document time-stamp', '文書タイムスタンプ'),
  signature: bilingual('signature time-stamp', '署名タイムスタンプ'),
  content: bilingual('content time-stamp', 'コンテンツタイムスタンプ'),
  archive: bilingual('archive time-stamp', 'アーカイブタイムスタンプ'),
  token: bilingual('token file', 'トークンファイル'),
};

type Value = Bilingual | TaiNs | string | null;
type Column = readonly [
  en: string,
  ja: string,
  value: (row: Required<CheckRow>, result: DocumentResult, record: CheckRecord) => Value,
];

/** People's formulas count columns, so new ones go at the end. The zone is in the titles, because a time with a zone is read as text. */
const columns: readonly Column[] = [
  ['File', 'ファイル', (row) => row.file],
  ['Time (UTC)', '時刻（日本時間）', (row) => row.time],
  ['TSA', 'TSA', (row) => row.tsa],
  ['Answer', '判定', (row) => headwords[row.answer][1]],
  ['Reason', '理由', (row) => row.reason],
  ['Kind', '種類', ({ kind }) => kind && kindNames[kind]],
  ['Document', '対象の文書', (row) => row.document],
  ['Device', '機器', (row) => row.device],
  ['As known on (UTC)', '情報の基準時点（日本時間）', (row) => row.knownAt ?? row.revocationKnownAt],
  ['State of the document', '文書の状態', (_, { integrity }) => integrityWords[integrity][1]],
  [
    'Unchanged since (UTC)',
    '変更なしの起点（日本時間）',
    (_, { integrity, time }) => (integrity === 'unchanged' ? time : null),
  ],
  ['Clock right?', '時計は正確か', ({ clock }) => clock && headwords[clock][1]],
  ['Basis', '根拠', ({ basis }) => basis && basisNames[basis]],
  ['On record since (UTC)', '記録された時刻（日本時間）', (row) => row.recordedAt],
  ['Ask again after (UTC)', '再検証できる時刻（日本時間）', (row) => row.askAgainAt],
  ['Certificate ends (UTC)', '証明書の期限（日本時間）', (row) => row.certificateEnds],
  // Without the prefix, a spreadsheet would round a serial number that has only digits.
  ['Serial number', 'シリアル番号', ({ serial }) => serial && `0x${serial}`],
  ['SHA-256 of the document', '文書の SHA-256', (_, result) => result.sha256],
  ['Checked on (UTC)', '検証日時（日本時間）', (_row, _result, record) => record.checkedAt],
  ['Period from (UTC)', '期間の開始（日本時間）', (_row, _result, record) => record.from],
  [
    'Period ends before (UTC)',
    '期間の終了（この時刻を含まない、日本時間）',
    (_row, _result, record) => record.until,
  ],
  [
    'Hash of the genesis',
    'TAA の識別値（ジェネシスのハッシュ）',
    (row, _result, record) => (hasSeveralTaas(record) ? row.taa : record.geneses[0])?.hash ?? null,
  ],
  [
    'Caveats',
    '注意事項',
    (_row, result, record) =>
      joinSentences(unfetchedLine({ documents: [result] }), laboratoryLine(record), notJudgedNote([result])),
  ],
  ['Result of the document', '文書の総合判定', (_, { answer }) => resultWord(answer)],
  ['Warning', '警告', (_, result) => result.warningsText],
];

const taaColumn: Column = ['TAA', 'TAA', ({ taa }) => taa?.name ?? null];

/** The caller's title and columns come last, so that the other columns keep their places. */
function ownColumns(paper: Paper): readonly Column[] {
  const title: Column = ['Title', '文書名', (_, result) => titleOf(paper, result)];
  const further = (paper.columns ?? []).map(({ heading, texts }): Column => [
    heading,
    heading,
    (_, result) => texts.get(result) ?? null,
  ]);
  return paper.titles === undefined ? further : [title, ...further];
}

/** Whether the file begins with the titles that `csvOfCheck` writes. */
export function isCsvOfCheck(head: string): boolean {
  const titles = columns.slice(0, 5).map(([en, ja]) => bilingual(en, ja));
  return languages.some((language) => head.startsWith(titles.map((title) => title[language]).join()));
}

export function csvOfCheck(record: Paper, language: Language): string {
  const format = (value: Value): string => {
    if (typeof value === 'bigint') return timeWithoutZone(value, language);
    return typeof value === 'string' ? value : (value?.[language] ?? '');
  };
  const shown = [...columns, ...(hasSeveralTaas(record) ? [taaColumn] : []), ...ownColumns(record)];
  return csvOf([
    shown.map(([en, ja]) => format({ en, ja })),
    ...record.documents.flatMap((result) =>
      result.rows.map((row) => shown.map(([, , value]) => format(value(row, result, record)))),
    ),
  ]);
}
