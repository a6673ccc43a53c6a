/** The files that a visitor gives to the page. They may be thousands of large documents, so only what may be evidence is read here. */

import { latin1Of } from '#base/bytes.js';
import { baseName, isEvidenceName, isSkippedName } from '../documents/names.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import {
  readPrintedCertificate,
  type PrintedEvidence,
  type PrintedFault,
} from '../documents/printed-certificate.js';
import { readBetween, withOpenFile, type ByteSource, type DocumentFile } from '../documents/source.js';
import { MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import { certificatesIn, isDocument, recognise, type FileKind, type GivenFile } from './examination.js';

/** The same limit as `taactl` sets for a genesis and for evidence. */
const MAX_FILE_BYTES = 10_000_000;
/** Enough to recognise a PDF or a ZIP file, whatever its size. */
const HEAD_BYTES = 1_024;

export interface PageFile extends DocumentFile, Omit<GivenFile, 'name'> {
  /** Differs from `name` if another file bore that name already. */
  readonly givenName?: string;
}

const withoutBytes = (kind: FileKind): GivenFile => ({ kind, bytes: new Uint8Array(0) });

export const isInFolder = ({ name }: DocumentFile): boolean => name.includes('/');

/** Never throws. A folder is checked as a whole, so of its files only a genesis is sought. */
export async function readGivenFile(file: DocumentFile): Promise<PageFile> {
  const { name } = file;
  if (isInFolder(file) && !/genesis/i.test(baseName(name))) return { ...file, ...withoutBytes('document') };
  const read =
    (await unlessUnreadable(withOpenFile(file, (source) => recogniseIn(name, source)))) ??
    withoutBytes('unreadable');
  const isForeign = ['unknown', 'tooLarge', 'unreadable'].includes(read.kind) && !isSkippedName(name);
  return { ...file, ...(isForeign ? withoutBytes('document') : read) };
}

async function recogniseIn(name: string, source: ByteSource): Promise<GivenFile> {
  const head = await readBetween(source, 0, HEAD_BYTES);
  if (['%PDF-', 'PK\x03\x04'].some((start) => latin1Of(head).startsWith(start))) return recognise(head);
  return source.size > (isEvidenceName(name) ? MAX_PROOF_BYTES : MAX_FILE_BYTES)
    ? withoutBytes('tooLarge')
    : recognise(await source.read(0, source.size));
}

/** The visitor gets a message for a second certificate or receipt, and for an unrecognised file, which may be a damaged doubts file. */
const besidePrinted: readonly FileKind[] = ['genesis', 'doubts', 'certificate', 'receipt', 'unknown'];

/**
 * The attachments of a printed audit certificate, if the files ask about nothing else. Beside another document or a stamp, or with a stamp
 * inside, the PDF stays a document, so that attaching a certificate to a document never replaces that document's answer. Never throws.
 */
export async function findPrintedCertificate(
  files: readonly PageFile[],
): Promise<PrintedEvidence | PrintedFault | null> {
  const [file, second] = files.filter(({ kind }) => !besidePrinted.includes(kind));
  if (file === undefined || second !== undefined || !isDocument(file)) return null;
  const { evidence, isStamped, holdsOnlyCertificate } = await readPrintedCertificate(file);
  return holdsOnlyCertificate && !isStamped ? evidence : null;
}

/** The certificates in the files that were chosen for an outside date. Empty if one of them has none, so that no file is silently ignored. */
export async function readRoots(files: readonly DocumentFile[]): Promise<readonly Uint8Array[]> {
  const read = await Promise.all(files.map(readGivenFile));
  return read.every(({ kind }) => kind === 'roots') ? read.flatMap(({ bytes }) => certificatesIn(bytes)) : [];
}
