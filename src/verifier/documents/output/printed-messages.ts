/**
 * The messages of `taactl cert verify` and the verification page about an audit certificate in PDF form, shown beside the answer for its
 * attached evidence.
 */

import { certifiedReason, type JudgedCertificate } from '#evidence/answer/certificate.js';
import { contradictionReasons } from '#evidence/answer/doubt-reasons.js';
import { describeGenuineCertificate, type AnswerWords } from '#evidence/messages/answers.js';
import { asClauses, asSentences } from '#evidence/messages/render.js';
import {
  bilingual,
  joinSentences,
  untranslated,
  type Bilingual,
  type Line,
  type Tone,
} from '#evidence/messages/text.js';
import { printedValues } from '#evidence/messages/printed-values.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import type { PrintedFault } from '../printed-certificate.js';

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

export function describeAttachedCertificate(
  judged: JudgedCertificate,
  envelope: Envelope,
  tsa: string | null = null,
): AnswerWords {
  const words = aboutAttachments(
    describeGenuineCertificate(judged, certifiedReason(judged, true), tsa),
    envelope,
  );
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
    doubts.contradiction === undefined
      ? null
      : asSentences(contradictionReasons(doubts.contradiction), 'auditor'),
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

const askForOriginal = bilingual(
  'ask the sender for the PDF as it was first written',
  '作成時のままの PDF を、提供者から入手してください',
);

const printedFaults: Readonly<
  Record<Exclude<PrintedFault['code'], 'limit' | 'unreadable'>, readonly Bilingual[]>
> = {
  noCertificate: [
    bilingual(
      'no audit certificate with its receipt is attached to the PDF',
      'この PDF には、時刻差証明書とその受領証が添付されていません',
    ),
    bilingual(
      'a scan or a reprint loses the attachments, so ask the sender for the original PDF; for a time-stamped document, run taactl check --details',
      'スキャンや再印刷では添付ファイルが失われるため、元の PDF を提供者から入手してください。タイムスタンプ付きの文書は、taactl check --details で検証してください',
    ),
  ],
  severalCertificates: [
    bilingual(
      'the files of several audit certificates are attached to the PDF',
      'この PDF には、複数の時刻差証明書のファイルが添付されています',
    ),
    bilingual('give one PDF for each certificate', '時刻差証明書ごとの PDF を、1 つずつ検証してください'),
  ],
  encrypted: [
    bilingual(
      'the PDF needs a password, or is encrypted in an unusual way',
      'この PDF は、パスワードか、一般的でない方式で暗号化されています',
    ),
    bilingual('give a copy without encryption', '暗号化されていない PDF を指定してください'),
  ],
  unusual: [
    bilingual(
      'the PDF stores its attachments in an unusual way',
      'この PDF の添付ファイルは、一般的でない方式で格納されています',
    ),
    askForOriginal,
  ],
  changed: [
    bilingual(
      'the PDF has a time-stamp or a signature, and is not shown to be unchanged since then',
      'この PDF にはタイムスタンプまたは署名があり、その後に変更されていないことを確認できません',
    ),
    bilingual('run taactl check on the PDF', 'taactl check でこの PDF を検証してください'),
  ],
};

/** Two clauses: why the PDF gives no evidence, and what to do. */
export const describePrintedFault = ({ code, reasons }: PrintedFault): readonly Bilingual[] =>
  code === 'limit' || code === 'unreadable'
    ? [asClauses(reasons, 'holder'), askForOriginal]
    : printedFaults[code];
