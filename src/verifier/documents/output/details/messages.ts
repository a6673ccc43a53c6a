/** The titles and lines of `taactl check --details`, in English and Japanese. */

import { outsideDateReason } from '#evidence/answer/explain-token.js';
import {
  bidiIsolate,
  bilingual,
  counted,
  untranslated,
  type Bilingual,
  type Line,
} from '#evidence/messages/text.js';
import { evidenceLines } from '#evidence/messages/answers.js';
import { asSentences } from '#evidence/messages/render.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { checkSignature } from '#evidence/time-stamp-token.js';
import type { CheckRow } from '../../rows.js';
import { headwords, timeText } from '../table.js';
import { clockWord } from './differences.js';
import { isForDocument, type JudgedStamp, type TaaDetails } from './stamps.js';

/** Names one stamp of a document, and gives the check's answer for that stamp. @param position counted from 1 */
export function stampTitle(
  document: string,
  row: Required<CheckRow>,
  position: number,
  count: number,
): Bilingual {
  const time = row.time === null ? untranslated('-') : timeText(row.time);
  const word = isForDocument(row) ? clockWord(row) : headwords[row.answer][1];
  const which =
    count === 1
      ? bilingual('stamp', 'タイムスタンプ')
      : bilingual(`stamp ${position} of ${count},`, `タイムスタンプ ${position}/${count}`);
  return bilingual(
    `Details of ${document}, ${which.en} of ${time.en}: ${word.en}`,
    `${document} の詳細、${time.ja}の${which.ja}：${word.ja}`,
  );
}

const line = (label: Bilingual, text: Bilingual): Line => ({ label, text });

const labels = {
  difference: bilingual('why it differs', '判定が異なる理由'),
  covers: bilingual('stamp covers', 'タイムスタンプの対象'),
  reason: bilingual('reason', '理由'),
  audits: bilingual('audits', '時刻監査'),
  doubts: bilingual('doubts', '疑義'),
  outsideDate: bilingual('outside date', '外部による日付の証明'),
} as const;

/** What the evidence of one TAA shows about a stamp. @param proofFile that of the document */
export function linesOfDetails(judged: JudgedStamp, details: TaaDetails, proofFile: string): readonly Line[] {
  const { taa, difference, reasons, moment } = details;
  const { row } = judged;
  const shown =
    typeof moment === 'string'
      ? [
          line(labels.reason, asSentences(reasons, 'holder')),
          line(labels.audits, noAudits(moment, proofFile)),
        ]
      : linesOfMoment(moment);
  const outsideDate = taa.hash === row.taa?.hash ? row.outsideDate : null;
  return [
    ...(difference === null ? [] : [line(labels.difference, difference)]),
    ...coverLines(judged),
    ...shown,
    ...(outsideDate === null
      ? []
      : [line(labels.outsideDate, asSentences([outsideDateReason(outsideDate)], 'holder'))]),
  ];
}

function linesOfMoment(moment: JudgedMoment): readonly Line[] {
  const lines = evidenceLines(moment);
  // Silence about doubts would read as if there were none.
  return moment.doubts.state === 'current' ? lines : [...lines, line(labels.doubts, doubtsUnknown)];
}

const doubtsUnknown = bilingual(
  'This evidence has no current list of doubts, so it would not show a recent report of a stolen key, a faulty clock or lost records.',
  'この証拠には最新の疑義の一覧がないため、鍵の盗難、時計の異常、記録の喪失が最近報告されていても、反映されません。',
);

/** Empty if the stamp covers the document as it is. */
function coverLines({ row, isOfZip }: JudgedStamp): readonly Line[] {
  if (isOfZip) return [line(labels.covers, coversZip)];
  return row.integrity === 'visibleSignature' ? [line(labels.covers, coversEarlierVersion)] : [];
}

const coversZip = bilingual('The ZIP file in which the document lies.', 'この文書を含む ZIP ファイルです。');

const coversEarlierVersion = bilingual(
  'An earlier version of the document, before a visible signature or stamp was added.',
  '可視署名または可視タイムスタンプが追加される前の版です。',
);

const absences = {
  coverageStatement: bilingual(
    "This evidence is the TAA's published statement about a whole day, which names no single audits.",
    'この証拠は TAA が公開した 1 日分の記録で、個々の時刻監査は含まれていません。',
  ),
  unverified: bilingual('The audits in this evidence do not verify.', 'この証拠の時刻監査は検証できません。'),
  noEvidence: bilingual(
    'The evidence of this check has no audits for this stamp.',
    'この検証に使った証拠には、このタイムスタンプについての時刻監査がありません。',
  ),
} as const;

/** A proof file that is saved from published evidence has no single audits either, so the advice names the source. */
function noAudits(absence: keyof typeof absences, proofFile: string): Bilingual {
  const { en, ja } = absences[absence];
  return bilingual(
    `${en} Ask the TSA or its TAA for a new proof file ${proofFile}, saved from the TAA's log with taactl check --save-proof. A proof file that was saved before the answer became final is not enough.`,
    `${ja}TAA のログから taactl check --save-proof で新しく保存した証明ファイル ${proofFile} を、TSA または TAA に請求してください。判定が確定する前に保存した証明ファイルでは足りません。`,
  );
}

export function linesWithoutEvidence({ row, stamp }: JudgedStamp, proofFile: string): readonly Line[] {
  const reason = line(labels.reason, row.reason);
  // No proof file helps a token whose algorithm is not judged.
  if (typeof checkSignature(stamp.token, []) === 'object') return [reason];
  return [reason, line(labels.audits, noAudits('noEvidence', proofFile))];
}

/** For a check that trusts no TAA, so that even a proof file beside the document shows nothing. */
export const linesWithoutGenesis = (row: CheckRow, proofFile: string): readonly Line[] => [
  line(labels.reason, row.reason),
  line(
    labels.audits,
    bilingual(
      `Evidence counts only with the TAA's genesis. Put the proof file ${proofFile} beside the document, and add --genesis. The TSA or its TAA can give you the proof file, but take the genesis from the TAA itself.`,
      `証拠を検証するには、TAA のジェネシスが必要です。証明ファイル ${proofFile} を文書と同じ場所に置き、--genesis を指定してください。証明ファイルは TSA または TAA に請求できます。ジェネシスは TAA から直接入手してください。`,
    ),
  ),
];

/** For a stamp that is not shown to be for the document, although another stamp is. */
export const linesOfForeignStamp = (row: CheckRow): readonly Line[] => [line(labels.reason, row.reason)];

/** @param failure a clause that says why the log gave no evidence */
export const linesOfFailure = ({ en, ja }: Bilingual): readonly Line[] => [
  line(
    labels.audits,
    bilingual(
      `The audits could not be fetched: ${bidiIsolate(en)}.`,
      `時刻監査を取得できませんでした：${bidiIsolate(ja)}。`,
    ),
  ),
];

export const withoutDetailsLine = (documents: number): Bilingual =>
  bilingual(
    `No details for ${counted(documents, 'document')}. Only a document that matches its stamp gets details.`,
    `文書 ${documents} 件の詳細は表示しません。詳細を表示するのは、タイムスタンプと一致する文書だけです。`,
  );
