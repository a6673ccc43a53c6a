/** `taactl cert verify FILE.pdf`: finds the printed certificate among the arguments, takes out its attachments, and words the answer. */

import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import type { AnswerWords } from '#evidence/answer/messages.js';
import { bilingual, type Line } from '#evidence/answer/text.js';
import { isDoubtsFile } from '#evidence/moment/files.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readFileOf } from '#operations/operator/trust.js';
import type { PrintedEvidence } from '#verifier/documents/printed-certificate.js';
import { comparisonLines, describeAttachedCertificate } from '#verifier/documents/printed-messages.js';
import { bytesSource } from '#verifier/documents/source.js';
import type { Language } from '#base/language.js';
import type { Json } from '../../../shared/output/output.js';
import { isPdf, readEvidenceFile } from './files.js';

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

/**
 * @returns null if none of the files is a PDF
 * @throws CliError usage if the PDF gives no evidence, or does not go with the other arguments
 */
export async function readPrintedInput(
  named: readonly string[],
  { receipt, at, token, language }: PrintedFlags,
): Promise<PrintedInput | null> {
  const file = named.find((name) => isPdf(readFileOf('FILE', name)));
  if (file === undefined) return null;
  const { readPrintedCertificate } = await import('#verifier/documents/printed-certificate.js');
  const source = bytesSource(readFileOf('FILE', file));
  const { evidence, isStamped } = await readPrintedCertificate({
    name: file,
    open: () => Promise.resolve(source),
  });
  if (!evidence.ok) throw usageError(`${file}: ${evidence.reason[language]}`);
  if ((at ?? token) !== undefined)
    throw usageError(
      'a printed certificate proves one measurement; for a moment, fetch its evidence with taactl cert get --at TIME or --token FILE',
    );
  const further = named.filter((name) => name !== file);
  if (receipt !== undefined || !further.every((name) => isDoubtsFile(readEvidenceFile(name))))
    throw usageError(`${file} holds its certificate and its receipt; give only doubts files with it`);
  return { ...evidence, file, isStamped };
}

const stampLine: Line = {
  field: 'stamp of the PDF',
  label: bilingual('Time-stamp of the PDF', 'PDF のタイムスタンプ'),
  text: bilingual(
    'Not judged here. Run taactl check on the PDF.',
    'ここでは判定していません。taactl check でこの PDF を検証してください。',
  ),
};

export function describePrinted(judged: JudgedCertificate, { isStamped }: PrintedInput): AnswerWords {
  const words = describeAttachedCertificate(judged);
  const lines = [
    ...words.lines,
    ...(isStamped ? [stampLine] : []),
    ...comparisonLines(judged.audit.statement),
  ];
  return { ...words, lines };
}

export const printedJson = ({ file, isStamped }: PrintedInput): Json => ({
  file,
  isStamped,
  isTextChecked: false,
});
