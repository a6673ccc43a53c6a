/** The rows of a check as text, for the terminal, a spreadsheet and the page alike. */

import type { Language } from '../../base/language.js';
import { safeText } from '../../base/safe-text.js';
import { builtinLeapTable } from '../../time/leap-table.js';
import type { TaiNs } from '../../time/types.js';
import { answers, type AnswerWords } from '../answer/messages.js';
import { bilingual, wholeSecond, type Bilingual } from '../answer/text.js';
import type { CheckRow, RowAnswer, StampKind, Totals } from './rows.js';

const headwords: Readonly<Record<RowAnswer, readonly [AnswerWords['tone'], Bilingual]>> = {
  ...answers,
  unstampedBytes: ['doubt', bilingual('Unstamped bytes', '追記あり')],
  noStamp: ['doubt', bilingual('No stamp', 'タイムスタンプなし')],
  contentMissing: ['doubt', bilingual('No document', '文書なし')],
  unreadable: ['doubt', bilingual('Unreadable', '読み取り不可')],
  unsupported: ['doubt', bilingual('Not supported', '未対応')],
  noEvidence: ['doubt', bilingual('No evidence', '証拠なし')],
};

const kindNames: Readonly<Record<StampKind, Bilingual>> = {
  document: bilingual('document time-stamp', '文書タイムスタンプ'),
  signature: bilingual('signature time-stamp', '署名タイムスタンプ'),
  content: bilingual('content time-stamp', 'コンテンツタイムスタンプ'),
  archive: bilingual('archive time-stamp', 'アーカイブタイムスタンプ'),
  token: bilingual('token file', 'トークンファイル'),
};

/** The titles of the columns that `rowCells` fills, in English and Japanese. */
export const columnTitles: readonly Bilingual[] = [
  bilingual('File', 'ファイル'),
  bilingual('Time', '時刻'),
  bilingual('TSA', 'TSA'),
  bilingual('Answer', '判定'),
  bilingual('Reason', '理由'),
];

/** The sentence for a table of results that says what `checkDocuments` does not judge. */
export const notJudgedNote = bilingual(
  'Not judged: who signed a document, and whether a certificate was revoked.',
  '署名者が誰であるか、証明書が失効していないかは判定しません。',
);

export const rowTone = ({ answer }: CheckRow): AnswerWords['tone'] => headwords[answer][0];

const extended = bilingual(
  ' (for the stamped revision; the file was extended later)',
  '（付与時の版についての判定です。その後ファイルに追記されています）',
);

export const reasonText = ({ reason, isExtended }: CheckRow, language: Language): string =>
  reason[language] + (isExtended ? extended[language] : '');

/** In the order of `columnTitles`. A detached stamp is shown as its document with its own extension: `invoice.xml (.tsr)`. */
export function rowCells(row: CheckRow, language: Language): readonly string[] {
  const { file, document, time, tsa, answer } = row;
  return [
    document === null ? file : `${document} (${/\.?[^./\\]*$/.exec(file)?.[0] ?? ''})`,
    time === null ? '-' : wholeSecond(time, builtinLeapTable)[language],
    tsa ?? '-',
    headwords[answer][1][language],
    reasonText(row, language),
  ].map(safeText);
}

export const csvTitles = (language: Language): readonly string[] =>
  ({
    en: ['File', 'Time (UTC)', 'TSA', 'Answer', 'Reason', 'Kind', 'Document', 'Device', 'As known on (UTC)'],
    ja: [
      'ファイル',
      '時刻（日本時間）',
      'TSA',
      '判定',
      '理由',
      '種類',
      '対象の文書',
      '機器',
      '情報の基準時点（日本時間）',
    ],
  })[language];

/** The zone is in the titles, because a spreadsheet reads a time with a zone as text. */
export function csvCells(row: CheckRow, language: Language): readonly string[] {
  const { file, time, tsa, answer, kind, document, device, knownAt } = row;
  const dateCell = (at: TaiNs | null): string =>
    at === null ? '' : wholeSecond(at, builtinLeapTable)[language].replace(/\D+$/, '');
  return [
    file,
    dateCell(time),
    tsa ?? '',
    headwords[answer][1][language],
    reasonText(row, language),
    kind === null ? '' : kindNames[kind][language],
    document ?? '',
    device ?? '',
    dateCell(knownAt),
  ];
}

/** Sums up a check of documents in one line, in English and Japanese. */
export function totalsText(totals: Totals, fileCount: number): Bilingual {
  const counted = Object.entries(headwords).flatMap(([answer, [, { en, ja }]]) => {
    const count = totals[answer as RowAnswer];
    return count === undefined ? [] : [bilingual(`${count} ${en}`, `${ja} ${count} 件`)];
  });
  const parts =
    counted.length > 0 ? counted : [bilingual('no stamps to show', '該当するタイムスタンプはありません')];
  return bilingual(
    `${fileCount} ${fileCount === 1 ? 'file' : 'files'}: ${parts.map(({ en }) => en).join('; ')}.`,
    `${fileCount} ファイル：${parts.map(({ ja }) => ja).join('、')}。`,
  );
}
