/** `taactl cert verify FILE.pdf`: finds the PDF certificate among the arguments, extracts its attachments, and formats the answer. */

import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import { bilingual, type Bilingual, type Line, joinClauses } from '#evidence/messages/text.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readFileOf } from '#operations/operator/trust.js';
import type { PrintedEvidence } from '#verifier/documents/printed-certificate.js';
import {
  describePrintedFault,
  comparisonLines,
  describeAttachedCertificate,
  withoutGreen,
} from '#verifier/documents/output/printed-messages.js';
import { bytesSource } from '#verifier/documents/source.js';
import { isAudit } from '#verifier/examination/audits.js';
import { isEvidenceName } from '#verifier/documents/names.js';
import type { Language } from '#base/language.js';
import type { Json } from '../../../shared/output/output.js';
import { isPdf } from './files.js';
import { readArgument } from './given-files.js';
import type { TerminalAnswer } from './moment-text.js';

export interface PrintedInput extends PrintedEvidence {
  readonly file: string;
  /** The PDF has a time-stamp of its own. */
  readonly isStamped: boolean;
}

interface PrintedFlags {
  readonly receipt?: string | undefined;
  readonly at?: string | undefined;
  readonly token?: string | undefined;
  readonly language: Language;
}

const notForMoment = bilingual(
  'a printed certificate proves one measurement; for a moment, run taactl cert get DEVICE --at TIME --out NAME',
  '印刷用の時刻差証明書が証明するのは、1 回の測定の結果です。時点については、taactl cert get DEVICE --at TIME --out NAME を実行してください',
);

const notForToken = bilingual(
  'a printed certificate proves one measurement; for a token, run taactl cert get --token FILE --out NAME',
  '印刷用の時刻差証明書が証明するのは、1 回の測定の結果です。トークンについては、taactl cert get --token FILE --out NAME を実行してください',
);

const onlyDoubtsBeside = (file: string): Bilingual =>
  bilingual(
    `${file} holds its certificate and its receipt; give only doubts files, evidence files or proof files with it`,
    `${file} には時刻差証明書と受領証が添付されています。あわせて指定できるのは、疑義ファイル、証拠ファイル、証明ファイルだけです`,
  );

/**
 * @returns null if none of the files is a PDF
 * @throws CliError usage if the PDF gives no evidence, or does not go with the other arguments
 */
export async function readPrintedInput(
  named: readonly string[],
  { receipt, at, token, language }: PrintedFlags,
): Promise<PrintedInput | null> {
  const file = named.find(isPrinted);
  if (file === undefined) return null;
  const { readPrintedCertificate } = await import('#verifier/documents/printed-certificate.js');
  const source = bytesSource(readFileOf('FILE', file));
  const { evidence, isStamped } = await readPrintedCertificate({
    name: file,
    open: () => Promise.resolve(source),
  });
  if (!evidence.ok) throw usageError(`${file}: ${joinClauses(...describePrintedFault(evidence))[language]}`);
  if ((at ?? token) !== undefined)
    throw usageError((token === undefined ? notForMoment : notForToken)[language]);
  if (receipt !== undefined || named.some((name) => name !== file && asksOwnQuestion(name)))
    throw usageError(onlyDoubtsBeside(file)[language]);
  return { ...evidence, file, isStamped };
}

/** A PDF that is named like evidence is set aside. */
const isPrinted = (name: string): boolean => !isEvidenceName(name) && isPdf(readFileOf('FILE', name));

function asksOwnQuestion(name: string): boolean {
  const found = readArgument(name);
  return isPrinted(name) || found.kind === 'certificate' || isAudit(found);
}

const stampLine: Line = {
  field: 'stamp of the PDF',
  label: bilingual('Time-stamp of the PDF', 'PDF のタイムスタンプ'),
  text: bilingual(
    'Not judged here. Run taactl check on the PDF.',
    'ここでは判定していません。taactl check でこの PDF を検証してください。',
  ),
};

export function describePrinted(judged: JudgedCertificate, printed: PrintedInput): TerminalAnswer {
  const words = describeAttachedCertificate(judged, printed);
  const lines = [
    ...words.lines,
    ...(printed.isStamped ? [stampLine] : []),
    ...comparisonLines(judged.audit.statement),
  ];
  return { ...words, tone: withoutGreen(words.tone), lines };
}

export const printedJson = ({ file, isStamped, pages }: PrintedInput): Json => ({
  file,
  isStamped,
  pages,
  isTextChecked: false,
});
