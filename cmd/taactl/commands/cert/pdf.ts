/** `taactl cert verify --pdf`: checks the flags of the printed certificate, and writes the file. */

import { existsSync } from 'node:fs';
import { usageError } from '#operations/cluster-client/errors.js';
import type { CertificateEvidence } from '#operations/auditor/printed-certificate.js';
import type { Language } from '#base/language.js';
import { requireWritable } from '../../../shared/output/output.js';
import { warnerOf, type Session } from '../../cli/settings.js';

/** As long as the longest name that the register takes. */
const MAX_NAME_CHARACTERS = 200;

interface PdfFlags {
  readonly pdf?: string | undefined;
  readonly issuer?: string | undefined;
  readonly subscriberName?: string | undefined;
}

export interface PdfRequest {
  readonly file: string;
  /** The genesis file, which is attached. */
  readonly genesis: Uint8Array;
  readonly taa: string | null;
  readonly subscriber: string | null;
  readonly language: Language;
}

/**
 * @returns null without --pdf
 * @throws CliError usage
 */
export function parsePdfFlags(
  { pdf: file, issuer, subscriberName }: PdfFlags,
  genesis: Uint8Array,
  language: Language,
): PdfRequest | null {
  if (file === undefined) {
    if ((issuer ?? subscriberName) === undefined) return null;
    throw usageError('--issuer and --subscriber-name are for the printed certificate; give --pdf FILE');
  }
  if (file === '') throw usageError('--pdf needs the name of a new file, such as --pdf audit-7.pdf');
  requireWritable('--pdf', file);
  if (existsSync(file)) throw usageError(`${file} exists; choose another --pdf`);
  const taa = parseName('--issuer', issuer);
  const subscriber = parseName('--subscriber-name', subscriberName);
  return { file, genesis, taa, subscriber, language };
}

function parseName(flag: string, given: string | undefined): string | null {
  const name = given?.trim() ?? '';
  if (name.length > MAX_NAME_CHARACTERS)
    throw usageError(`${flag} takes at most ${MAX_NAME_CHARACTERS} characters`);
  return name === '' ? null : name;
}

export async function writePdf(
  { file, genesis, taa, subscriber, language }: PdfRequest,
  evidence: Omit<CertificateEvidence, 'genesis'>,
  session: Session,
): Promise<void> {
  const { printCertificate } = await import('#operations/auditor/printed-certificate.js');
  const { writeTogether } = await import('#operations/operator/new-files.js');
  const names = { taa, subscriber, tsa: null, origin: 'typed' } as const;
  const { pdf, warning } = await printCertificate({ ...evidence, genesis }, names, language);
  writeTogether([{ file, contents: pdf }]);
  if (warning !== null) warnerOf(session)(warning);
}
