/** What `taactl cert verify` and the verification page say about a printed audit certificate, beside the answer for its attachments. */

import { describeGenuineCertificate, type AnswerWords } from '#evidence/answer/messages.js';
import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import { contradictionClause } from '#evidence/answer/messages/contradiction.js';
import { asSentences } from '#evidence/answer/reason.js';
import {
  bilingual,
  joinSentences,
  untranslated,
  type Bilingual,
  type Line,
  type Tone,
} from '#evidence/answer/text.js';
import { printedValues } from '#evidence/certificate/printed-values.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';

const onlyAttachments = bilingual(
  'This answer is about the attached certificate only. The printed text is not checked.',
  'この判定の対象は、添付の時刻差証明書のみです。書面の記載内容は検証していません。',
);

/** What is known about the PDF to which a certificate is attached. */
export interface Envelope {
  readonly isStamped: boolean;
  readonly pages: number;
}

const noStamp = bilingual(
  'The PDF contains no time-stamp, so a change to its text would not show.',
  'この PDF にはタイムスタンプが含まれていないため、記載内容が変更されていても検出できません。',
);

const severalPages = (pages: number): Bilingual =>
  bilingual(
    `The PDF has ${pages} pages, and none of them is checked.`,
    `この PDF は ${pages} ページあり、どのページも検証していません。`,
  );

const envelopeSentences = ({ isStamped, pages }: Envelope): readonly Bilingual[] => [
  ...(isStamped ? [] : [noStamp]),
  ...(pages > 1 ? [severalPages(pages)] : []),
];

/** Limits an answer or a refusal to the attachments. The sentences join the verdict, because many people read nothing else. */
export const aboutAttachments = (words: AnswerWords, envelope: Envelope): AnswerWords => ({
  ...words,
  scope: joinSentences(words.scope, onlyAttachments, ...envelopeSentences(envelope)),
});

/** Anybody can attach a genuine certificate to any text, so nothing about such a PDF is green. A warning keeps its colour. */
export const withoutGreen = (tone: Tone): Tone => (tone === 'good' ? 'plain' : tone);

const oneMeasurement = bilingual(
  'The certificate proves one measurement, and does not show a later failed audit or stop.',
  'この証明書が証明するのは 1 回の測定の結果であり、その後の不合格や停止の有無は示しません。',
);

export function describeAttachedCertificate(judged: JudgedCertificate, envelope: Envelope): AnswerWords {
  const { serial } = judged.audit.statement;
  const subject = bilingual(
    `the attached certificate no. ${serial}`,
    `添付の時刻差証明書（第 ${serial} 号）`,
  );
  const words = aboutAttachments(describeGenuineCertificate(subject, judged), envelope);
  return { ...words, scope: joinSentences(words.scope, oneMeasurement) };
}

export const askToCompare = bilingual(
  'Compare the printed values with the signed values below',
  '書面の記載を、下記の署名された値と照合してください',
);

/** Stands in place of a Yes, which a reader would take for an answer about the printed text. */
export const onlyAttachmentIsGenuine = (
  { audit, doubts }: JudgedCertificate,
  envelope: Envelope,
): Bilingual =>
  joinSentences(
    bilingual(
      `The attached certificate no. ${audit.statement.serial} is genuine, but anybody can attach it to any PDF. The printed text is not checked.`,
      `添付の時刻差証明書（第 ${audit.statement.serial} 号）は真正ですが、誰でも任意の PDF に添付できます。書面の記載内容は検証していません。`,
    ),
    ...envelopeSentences(envelope),
    doubts.contradiction === undefined ? null : asSentences(contradictionClause(doubts.contradiction)),
  );

const howToCompare: Line = {
  field: 'printed text',
  label: bilingual('Printed text', '書面の記載'),
  tone: 'doubt',
  text: bilingual(
    'Not checked. Compare the sheet with the signed values below, and reject a sheet that differs. Company names are not signed. A sheet in Japanese shows Japan time (UTC+9).',
    '検証していません。以下の署名された値と書面を照合し、異なる場合はその書面を使用しないでください。会社名は署名の対象外です。英語の書面の日時は UTC です。',
  ),
};

/** The signed values with the labels, the order and the digits of the sheet. */
export function comparisonLines(statement: TimeAuditStatement): readonly Line[] {
  const values = printedValues(statement);
  const differences = values.differences.map(({ label, milliseconds }) => ({
    label,
    text: untranslated(`${milliseconds.join(' / ')} ms`),
  }));
  return [
    howToCompare,
    values.number,
    values.taa,
    values.subscriber,
    values.tsa,
    ...(values.unit === null ? [] : [values.unit]),
    values.audit,
    ...differences,
    values.verdict,
    values.validity,
    values.policy,
    values.source,
  ];
}
