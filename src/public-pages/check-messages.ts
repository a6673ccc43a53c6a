/** The messages of the page that checks time-stamped documents. */

import { hexOf } from '../base/bytes.js';
import { safeText } from '../base/safe-text.js';
import { builtinLeapTable } from '../time/leap-table.js';
import type { TaiNs } from '../time/types.js';
import {
  bilingual,
  joinSentences,
  laboratoryCaveat,
  untranslated,
  wholeSecond,
  type Bilingual,
  type Presentation,
  type Section,
} from '../verify/answer/text.js';
import { MAX_DOUBTS_AGE, type EvidenceJudge } from '../verify/coverage/judge.js';
import { overallResult, type Totals } from '../verify/documents/rows.js';
import { notJudgedNote, totalsText } from '../verify/documents/table.js';
import type { VerifiedGenesis } from '../verify/genesis.js';
import { verifyWords } from './page-messages.js';

export const checkWords = {
  title: bilingual('Check time-stamped documents', 'タイムスタンプ付き文書の一括検証'),
  about: verifyWords.about,
  drop: bilingual(
    'Drop files or a folder here: PDFs, CAdES files, or documents with their .tsr or .tst files.',
    'ファイルまたはフォルダーをここにドロップしてください。PDF、CAdES、.tsr や .tst を添えた文書を検証できます。',
  ),
  choose: verifyWords.choose,
  chooseFolder: bilingual('Choose a folder', 'フォルダーを選択'),
  from: bilingual('First day (UTC, optional)', '開始日（日本時間、任意）'),
  until: bilingual('Last day (UTC, optional)', '終了日（日本時間、任意）'),
  save: bilingual('Save as CSV', 'CSV で保存'),
  shortened: bilingual(
    'The table shows 2,000 rows, first those that need attention. The CSV file has all.',
    '表には、確認が必要なものから順に 2,000 行を表示しています。CSV にはすべての行が入ります。',
  ),
  notJudged: notJudgedNote,
} as const;

/** A browser needs seconds to lay out a longer table. */
export const MAX_ROWS_SHOWN = 2_000;

type Headline = Omit<Presentation, 'sections'>;

export const headlines = {
  waiting: {
    tone: 'plain',
    title: bilingual('No files yet', 'ファイルが選択されていません'),
    lead: bilingual(
      'For each time-stamp, this page says whether the document is unchanged and whether the clock of the TSA was vouched for.',
      'タイムスタンプごとに、文書が改変されていないか、TSA の時計が保証されていたかを判定します。',
    ),
  },
  wrongPeriod: {
    tone: 'doubt',
    title: bilingual('The period ends before it begins', '終了日が開始日より前です'),
    lead: bilingual('Correct or clear one of the two days.', 'どちらかの日付を直すか、消してください。'),
  },
  folderRefused: {
    tone: 'doubt',
    title: bilingual(
      'The browser does not open this dropped folder',
      'ドロップされたフォルダーをブラウザーが開けません',
    ),
    lead: bilingual(
      'Use the button “Choose a folder” instead.',
      '「フォルダーを選択」ボタンを使ってください。',
    ),
  },
  damaged: {
    tone: 'bad',
    title: bilingual('The evidence in this page does not verify', 'このページに含まれる証拠を検証できません'),
    lead: bilingual(
      'The page was damaged or altered. Get it again from the TAA.',
      'ページが破損または改変されています。TAA から入手し直してください。',
    ),
  },
  failed: {
    tone: 'doubt',
    title: bilingual('This page has failed', 'このページでエラーが発生しました'),
    lead: bilingual(
      'That says nothing about your documents. Check them with taactl check.',
      '文書の真偽とは関係ありません。taactl check で検証してください。',
    ),
  },
} as const satisfies Record<string, Headline>;

export const progressHeadline = (done: number, total: number): Headline => ({
  tone: 'plain',
  title: bilingual('Checking …', '検証しています…'),
  lead: bilingual(`${done} of ${total} files`, `${total} ファイル中 ${done} ファイル`),
});

const results = {
  yes: {
    tone: 'good',
    title: bilingual('Every time-stamp gets a Yes', 'すべてのタイムスタンプを確認できました'),
  },
  provisional: { tone: 'doubt', title: bilingual('The result is provisional', '結果は暫定です') },
  incomplete: {
    tone: 'doubt',
    title: bilingual('Not everything could be confirmed', '確認できなかったものがあります'),
  },
  altered: {
    tone: 'bad',
    title: bilingual(
      'A document or a time-stamp was altered',
      '改変された文書またはタイムスタンプがあります',
    ),
  },
} as const;

export const resultHeadline = (totals: Totals, fileCount: number, isLaboratory: boolean): Headline => ({
  ...results[overallResult(totals)],
  lead: joinSentences(totalsText(totals, fileCount), isLaboratory ? laboratoryCaveat : null),
});

const dateOf = (time: TaiNs): Bilingual => wholeSecond(time, builtinLeapTable);

function spanText({ span }: EvidenceJudge): Bilingual {
  if (span === null)
    return bilingual(
      'None yet. A time-stamp is covered within four days.',
      'まだありません。タイムスタンプは 4 日以内に対象になります。',
    );
  const [from, to] = [dateOf(span.earliest), dateOf(span.latest)];
  return bilingual(`${from.en} to ${to.en}`, `${from.ja} から ${to.ja} まで`);
}

export function evidenceSection(
  evidence: EvidenceJudge,
  { genesis, hash }: VerifiedGenesis,
  now: TaiNs,
): Section {
  const { tsa, device, knownAt } = evidence;
  const isOld = now - knownAt > MAX_DOUBTS_AGE;
  const old = bilingual(
    '(more than seven days ago; get this page again)',
    '（7 日以上前です。ページを入手し直してください）',
  );
  return {
    heading: bilingual('The evidence in this page', 'このページに含まれる証拠'),
    lines: [
      { label: untranslated('TSA'), text: untranslated(safeText(tsa ?? '-')), exact: device },
      { label: bilingual('Published days', '公開済みの期間'), text: spanText(evidence) },
      {
        label: bilingual('Doubts as known on', '疑義の基準時点'),
        text: joinSentences(dateOf(knownAt), isOld ? old : null),
        tone: isOld ? 'doubt' : 'plain',
      },
      { label: untranslated('TAA'), text: untranslated(genesis.clusterId) },
      {
        label: bilingual('Hash of the genesis', 'ジェネシスのハッシュ'),
        text: bilingual(
          'Take this page from the TAA, not from whoever gave you the documents.',
          'このページは、文書の提供者からではなく TAA から入手してください。',
        ),
        exact: hexOf(hash),
      },
    ],
  };
}
