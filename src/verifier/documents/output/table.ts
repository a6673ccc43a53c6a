/** Puts the results of a check into the cells of a table. The terminal, the report and the web page all show these cells. */

import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { isCovered, shownAnswer, type Shown } from '#evidence/moment/rules/answer.js';
import { byGravity } from '#evidence/answer/rankings.js';
import { answers } from '#evidence/messages/answer-words.js';
import type { AnswerWords } from '#evidence/messages/answers.js';
import { bilingual, joinSentences, wholeSecond, type Bilingual, type Tone } from '#evidence/messages/text.js';
import { baseName, withoutExtension } from '../names.js';
import {
  isMatching,
  type CheckRow,
  type DocumentResult,
  type Integrity,
  type RowAnswer,
  type ShownTotals,
} from '../rows.js';

export const headwords: Readonly<Record<Shown<RowAnswer>, readonly [AnswerWords['tone'], Bilingual]>> = {
  signedLater: ['good', bilingual('Signed later', '後から署名')],
  yes: answers.yes,
  yesByAudits: answers.yesByAudits,
  yesWithoutInterlock: answers.yesWithoutInterlock,
  provisional: answers.provisional,
  valid: ['doubt', bilingual('Valid, clock not audited', '有効（時刻監査なし）')],
  noStamp: ['doubt', bilingual('No stamp', 'タイムスタンプなし')],
  noEvidence: ['doubt', bilingual('No evidence', '証拠なし')],
  notShown: answers.notShown,
  notOpened: ['doubt', bilingual('Not opened', '未展開')],
  unsupported: ['doubt', bilingual('Not supported', '未対応')],
  contentMissing: ['doubt', bilingual('No document', '文書なし')],
  unreadable: ['doubt', bilingual('Unreadable', '読み取り不可')],
  unstampedBytes: ['doubt', bilingual('Unstamped bytes', '追記あり')],
  cannotTell: ['doubt', bilingual('Cannot tell', '判別不能')],
  visibleSignature: ['doubt', bilingual('Visible signature added', '可視署名の追加あり')],
  inDoubt: answers.inDoubt,
  no: answers.no,
  changed: ['bad', bilingual('Changed after the stamp', '付与後に変更あり')],
  altered: answers.altered,
};

export const integrityWords: Readonly<Record<Integrity, readonly [AnswerWords['tone'], Bilingual]>> = {
  unchanged: ['good', bilingual('Unchanged', '変更なし')],
  matches: ['doubt', bilingual('Matches its stamp', 'タイムスタンプと一致')],
  changed: headwords.changed,
  visibleSignature: headwords.visibleSignature,
  altered: headwords.altered,
  cannotTell: headwords.cannotTell,
  unchecked: ['doubt', bilingual('Not checked', '未検証')],
};

/** The sentence that says what a check has not judged about these documents. */
export function notJudgedNote(documents: readonly Pick<DocumentResult, 'rows'>[]): Bilingual {
  const stamps = documents.flatMap(({ rows }) => rows).filter(({ clock }) => clock !== null);
  if (stamps.length > 0 && stamps.every(({ isRevocationJudged }) => isRevocationJudged))
    return bilingual(
      'Not judged: who signed, and whether the TSA is accredited.',
      '署名者が誰であるか、TSA が認定を受けているかは判定しません。',
    );
  return bilingual(
    'Not judged: who signed, whether the TSA is accredited, and whether a certificate was revoked.',
    '署名者が誰であるか、TSA が認定を受けているか、証明書が失効していないかは判定しません。',
  );
}

export const timeText = (time: TaiNs): Bilingual => wholeSecond(time, builtinLeapTable);

/** For a column whose heading names the zone. */
export const timeWithoutZone = (time: TaiNs, language: Language): string =>
  timeText(time)[language].replace(/\D+$/, '');

export const dayText = (time: TaiNs, language: Language): string =>
  timeText(time)[language].replace(/ .*/, '');

/** A token that is named after its document is shown by its extension alone. */
function stampFileText({ file, document }: CheckRow): string {
  const stem = withoutExtension(file);
  return document !== null && [document, withoutExtension(document)].includes(stem)
    ? file.slice(stem.length)
    : baseName(file);
}

/** The titles of the columns that `documentCells` fills. */
export const documentTitles = (withTaa: boolean): readonly Bilingual[] => [
  bilingual('File', 'ファイル'),
  bilingual('Document', '文書の状態'),
  bilingual('Clock right?', '時計は正確か'),
  bilingual('TSA', 'TSA'),
  bilingual("TSA's certificate ends", 'TSA の証明書の期限'),
  ...(withTaa ? [bilingual('TAA', 'TAA')] : []),
  bilingual('Reason', '理由'),
];

export interface Cell {
  /** The answers with which the cell begins. Pages colour them. */
  readonly answers: readonly (readonly [Tone, string])[];
  /** With the space, comma or colon that joins it to them. */
  readonly text: string;
}

export const cellText = ({ answers, text }: Cell): string =>
  answers.map(([, word]) => word).join('; ') + text;

function integrityDetail({ integrity, time }: DocumentResult): Bilingual | undefined {
  if (time === null) return undefined;
  const { en, ja } = timeText(time);
  if (integrity === 'unchanged') return bilingual(` since ${en}`, ` ${ja}以降`);
  if (integrity === 'matches') return bilingual(`, which claims ${en}`, ` 記載の時刻は ${ja}`);
  return integrity === 'changed' ? bilingual(` of ${en}`, ` 付与は ${ja}`) : undefined;
}

export const isExpired = (
  { certificateEnds }: Pick<DocumentResult, 'certificateEnds'>,
  now: TaiNs,
): boolean => certificateEnds !== null && certificateEnds < now;

export const expired = ['doubt', bilingual('Expired', '期限切れ')] as const;
export const warned = ['doubt', bilingual('Warning', '警告')] as const;

/** The line of one document. Its result is the answer about the clock if the document matches its stamp, and otherwise its state. */
export function documentCells(
  result: DocumentResult,
  language: Language,
  now: TaiNs,
  withTaa = false,
): readonly Cell[] {
  const { file, answer, integrity, tsa, certificateEnds, reason, rows } = result;
  const cell = (text: string, ...words: readonly (readonly [Tone, Bilingual])[]): Cell => ({
    answers: words.map(([tone, word]) => [tone, word[language]]),
    text: safeText(text),
  });
  const beside = [...new Set(rows.filter(({ document }) => document !== null).map(stampFileText))];
  // Where the document itself fails, the clock of a later stamp may be the cause.
  const shown = [result, ...(isMatching(integrity) ? [] : rows)].map((one) =>
    shownAnswer(one.clock, one.isConfirmed),
  );
  const clocks = [...new Set(shown)].filter((one) => one !== null);
  // A right clock must not make a failing document look good.
  const clockWord = (one: Shown<RowAnswer>): readonly [Tone, Bilingual] =>
    headwords[one][0] === 'good' && !isCovered(answer) ? ['plain', headwords[one][1]] : headwords[one];
  const lastDay = certificateEnds === null ? '-' : dayText(certificateEnds, language);
  return [
    cell(beside.length === 0 ? file : `${file} (${beside.join(', ')})`),
    cell(
      integrityDetail(result)?.[language] ?? '',
      isMatching(integrity) ? integrityWords[integrity] : headwords[answer],
    ),
    clocks.length === 0 || integrity === 'altered' ? cell('-') : cell('', ...clocks.map(clockWord)),
    cell(tsa ?? '-'),
    isExpired(result, now) ? cell(` ${lastDay}`, expired) : cell(lastDay),
    ...(withTaa ? [cell(result.taa?.name ?? '-')] : []),
    result.warnings.length === 0
      ? cell(reason[language])
      : cell(bilingual(': ', '：')[language] + joinSentences(result.warningsText, reason)[language], warned),
  ];
}

/** In Japanese, はい needs a question before it. */
const yesWithoutQuestion: Partial<Record<Shown<RowAnswer>, string>> = {
  yes: '問題なし',
  yesByAudits: '問題なし（監査による）',
  yesWithoutInterlock: '問題なし（抜き取り検査）',
};

/** The word of a result where no question stands before it. */
export function resultWord(answer: Shown<RowAnswer>): Bilingual {
  const { en, ja } = headwords[answer][1];
  return bilingual(en, yesWithoutQuestion[answer] ?? ja);
}

/** The answers that occur, from the least to the most grave. */
export const listCounts = (totals: ShownTotals): readonly (readonly [Shown<RowAnswer>, number])[] =>
  byGravity.flatMap((answer) => (totals[answer] === undefined ? [] : [[answer, totals[answer]] as const]));

export function totalsAfter(subject: Bilingual, totals: ShownTotals): Bilingual {
  const counts = listCounts(totals).map(([answer, count]) => {
    const { en, ja } = resultWord(answer);
    return bilingual(`${count} ${en}`, `${ja} ${count} 件`);
  });
  const parts =
    counts.length > 0 ? counts : [bilingual('no stamps to show', '該当するタイムスタンプはありません')];
  return bilingual(
    `${subject.en}: ${parts.map(({ en }) => en).join('; ')}.`,
    `${subject.ja}：${parts.map(({ ja }) => ja).join('、')}。`,
  );
}
