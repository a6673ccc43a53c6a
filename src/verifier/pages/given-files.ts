/** Recognises the files that a visitor gives to the verification page. There may be thousands of large documents, so only possible evidence is read. */

import { latin1Of } from '#base/bytes.js';
import { MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import { looksLikeCborMap } from '#evidence/file-kinds.js';
import { openEnvelope } from '#evidence/token/envelope.js';
import { tokenFaults, type TokenFault } from '#evidence/token/faults.js';
import { openFolder } from '../documents/folder.js';
import { recall, type Pause } from '../documents/memory.js';
import { baseName, isEvidenceName, isPdfName, isValidationName, kindByName } from '../documents/names.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import { matchFolder } from '../documents/matching/matches.js';
import {
  readPrintedCertificate,
  type PrintedEvidence,
  type PrintedFault,
} from '../documents/printed-certificate.js';
import { readBetween, withOpenFile, type ByteSource, type DocumentFile } from '../documents/source.js';
import { recognise, recogniseSupporting } from '../examination/kinds.js';
import { claimedDocuments } from '../examination/roles.js';
import { mayBeDocument, findSubject, type FileKind, type GivenFile } from './outcome.js';
import { ReadAhead } from './read-ahead.js';
import { isStatusFile } from './status.js';
import { recogniseValidationData } from '../examination/validation-files.js';

/** The same limit as `taactl` sets for a genesis and for a token. */
export const MAX_FILE_BYTES = 10_000_000;
/** A status has a few kilobytes, and parsed JSON can take many times its size. */
const MAX_STATUS_BYTES = 1 << 20;
/** Enough to recognise a PDF or a ZIP file, whatever its size. */
const HEAD_BYTES = 1_024;

export interface PageFile extends DocumentFile, Omit<GivenFile, 'name'> {}

const withoutBytes = (kind: FileKind): GivenFile => ({ kind, bytes: new Uint8Array(0) });

export const isInFolder = ({ name }: DocumentFile): boolean => name.includes('/');

const ofDocuments: readonly TokenFault[] = [
  tokenFaults.pdf,
  tokenFaults.zip,
  tokenFaults.xml,
  tokenFaults.cades,
  tokenFaults.envelope,
];

/** Adds the two kinds that only the page tells apart: a status, and a document of a known format. */
export function recogniseNamed(name: string, file: Uint8Array): GivenFile {
  if (isEvidenceName(name)) return recogniseSupporting(file);
  if (file.length <= MAX_STATUS_BYTES && isStatusFile(file)) return { kind: 'status', bytes: file };
  const data = looksLikeCborMap(file) ? null : recogniseValidationData(file, isValidationName(name));
  if (data?.certificates.length === 0) return withoutBytes('revocation');
  const found = recognise(file, kindByName(name) !== null || /\.(p7m|anchors)$/i.test(name));
  const opened = found.kind === 'token' ? openEnvelope(file) : null;
  return opened !== null && 'fault' in opened && ofDocuments.includes(opened)
    ? withoutBytes('document')
    : found;
}

/** Never throws. A folder is checked as a whole, so of its files only a genesis is sought. */
export async function readGivenFile(file: DocumentFile): Promise<PageFile> {
  const { name } = file;
  const isDocument = isPdfName(name) || (isInFolder(file) && !/genesis/i.test(baseName(name)));
  if (isDocument) return { ...file, ...withoutBytes('document') };
  const read = await unlessUnreadable(withOpenFile(file, (source) => recogniseIn(name, source)));
  // Only evidence stays in memory.
  return {
    ...file,
    ...(read === undefined || read.kind === 'unknown' ? withoutBytes(read?.kind ?? 'unreadable') : read),
  };
}

/** `readGivenFile` for each file, in their order. */
export async function* readGivenFiles(
  files: readonly DocumentFile[],
  pause: Pause,
): AsyncGenerator<PageFile, void> {
  const reader = new ReadAhead(files, pause);
  for (const file of files) {
    await pause();
    const read = await readGivenFile({ ...file, open: () => reader.open(file) });
    // A check must read the file itself, or it would miss a change.
    yield { ...read, ...file };
  }
}

async function recogniseIn(name: string, source: ByteSource): Promise<GivenFile> {
  const head = await readBetween(source, 0, HEAD_BYTES);
  if (['%PDF-', 'PK\x03\x04'].some((start) => latin1Of(head).startsWith(start)))
    return withoutBytes('document');
  return source.size > (looksLikeCborMap(head) ? MAX_PROOF_BYTES : MAX_FILE_BYTES)
    ? withoutBytes('tooLarge')
    : recogniseNamed(name, await source.read(0, source.size));
}

/** A file that a token matches or is named after is a document, whatever it holds. Never throws. */
export async function withClaimedDocuments(files: readonly PageFile[]): Promise<readonly PageFile[]> {
  // The check of documents sorts the files itself.
  if (findSubject({ files }) === 'documents') return files;
  // People name the certificate and the roots of a token after that token.
  const sorted = files.filter(({ kind }) => !['certificate', 'roots', 'revocation'].includes(kind));
  const folder = await openFolder(sorted);
  const claimed = claimedDocuments(folder, await matchFolder(folder));
  return files.map((file) => (claimed.has(file) ? { ...file, kind: 'document' } : file));
}

/**
 * The attachments of a printed audit certificate, if the files ask about nothing else. Beside another document or a stamp, or with a stamp
 * inside, the PDF stays a document, so that attaching a certificate to a document never replaces that document's answer. Never throws.
 */
export async function findPrintedCertificate(
  files: readonly PageFile[],
): Promise<PrintedEvidence | PrintedFault | null> {
  const [file, second] = files.filter(
    (one) => ['document', 'token'].includes(one.kind) || mayBeDocument(one),
  );
  if (file?.kind !== 'document' || second !== undefined) return null;
  const { evidence, isStamped, holdsOnlyCertificate } = await recall(file, 'printed certificate', () =>
    readPrintedCertificate(file),
  );
  return holdsOnlyCertificate && !isStamped ? evidence : null;
}
