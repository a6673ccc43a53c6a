/**
 * Takes the evidence out of a printed audit certificate, for `taactl cert verify` and the verification page.
 *
 * The PDF is only an envelope. Anybody can attach genuine evidence to any text, or attach a genesis of their own. So the caller verifies
 * the attachments under a genesis that the reader trusts, and vouches for nothing that the PDF shows.
 */

import type { Reason } from '#evidence/reasons/reason.js';
import { findStampsOfDocument } from './document-stamps.js';
import { LimitError, PRINTED_LIMITS } from './limits.js';
import { certificatePartOf, isReceiptName, type CertificatePart } from './names.js';
import { outcomeOfError, outcomes } from './outcomes.js';
import { Digests } from './matching/digests.js';
import { isPlainName, listAttachments, readAttachment, type Attachment } from './pdf/attachments.js';
import { PdfError } from './pdf/errors.js';
import { PdfFile } from './pdf/file.js';
import { Revision } from './pdf/revision.js';
import { readStructure } from './pdf/structure.js';
import { withOpenFile, type ByteSource, type DocumentFile } from './source.js';
import { isAltered, type Found, type StampFinding } from './stamp.js';

/** The attachments of a printed certificate. None of them is verified yet. */
export interface PrintedEvidence {
  readonly ok: true;
  /** Null if it was removed. The receipt holds the certificate too. */
  readonly certificate: Uint8Array | null;
  readonly receipt: Uint8Array;
  readonly doubts: readonly Uint8Array[];
  readonly genesis: Uint8Array | null;
  /** Of the PDF. Merging two sheets gives a PDF with both pages, and with the attachments of only one. */
  readonly pages: number;
}

/** Why a PDF gives no evidence. It is no verdict on any certificate. */
export interface PrintedFault {
  readonly ok: false;
  readonly code:
    | 'noCertificate'
    | 'severalCertificates'
    | 'encrypted'
    | 'unusual'
    | 'changed'
    | 'limit'
    | 'unreadable';
  /** Which limit the PDF exceeds, or why it is unreadable. Empty for the other codes. */
  readonly reasons: readonly Reason[];
}

export interface PrintedCertificate {
  readonly evidence: PrintedEvidence | PrintedFault;
  /** The PDF has a time-stamp of its own, whose clock only the check of documents judges. */
  readonly isStamped: boolean;
  /** The PDF has attachments that are named like those of a certificate, and no further ones that could hold stamps. */
  readonly holdsOnlyCertificate: boolean;
}

const fault = (code: PrintedFault['code'], ...reasons: readonly Reason[]): PrintedFault => ({
  ok: false,
  code,
  reasons,
});

/** Never throws, whatever the file holds. */
export async function readPrintedCertificate(file: DocumentFile): Promise<PrintedCertificate> {
  const { evidence, names } = await withOpenFile(file, openAttachments).catch((error: unknown) => ({
    evidence: faultOfError(error),
    names: [],
  }));
  if (!names.some(isReceiptName)) return { evidence, isStamped: false, holdsOnlyCertificate: false };

  const examination = { file, links: [], isSearched: true, withHash: false };
  const { findings, signatures = [] } = await findStampsOfDocument(examination, new Digests());
  const isStamped = !findings.every(isAboutAttachments);
  // An altered contract must not get a green answer because somebody has attached a genuine certificate to it.
  if ([...findings, ...signatures].some(mayBeChanged))
    return { evidence: fault('changed'), isStamped, holdsOnlyCertificate: false };
  const holdsOnlyCertificate = names.every((name) => certificatePartOf(name) !== null || isPlainName(name));
  return { evidence, isStamped, holdsOnlyCertificate };
}

const isAboutAttachments = (finding: StampFinding): boolean =>
  finding === outcomes.certificateAttached || finding === outcomes.attachmentNotOpened;

const mayBeChanged = (found: Found): boolean =>
  isAltered(found) || found.later?.verdict === 'changed' || found.later?.verdict === 'cannotTell';

/** @throws PdfError if not even the names of the attachments can be read; ReadError */
async function openAttachments(
  source: ByteSource,
): Promise<{ readonly evidence: PrintedEvidence | PrintedFault; readonly names: readonly string[] }> {
  const revision = await Revision.last(new PdfFile(source));
  const attachments = await listAttachments(revision);
  const evidence = await readEvidence(revision, attachments).catch(faultOfError);
  return { evidence, names: attachments.map(({ name }) => name) };
}

/** Opens only the attachments with a certificate's names. @throws PdfError, LimitError, ReadError */
async function readEvidence(
  revision: Revision,
  attachments: readonly Attachment[],
): Promise<PrintedEvidence | PrintedFault> {
  const named = (part: CertificatePart): readonly Attachment[] =>
    attachments.filter(({ name }) => certificatePartOf(name) === part);
  const [receipt] = named('receipt');
  const [certificate] = named('p7m');
  const [genesis] = named('genesis');
  if (receipt === undefined) return fault('noCertificate');
  if (named('receipt').length > 1 || named('p7m').length > 1 || named('genesis').length > 1)
    return fault('severalCertificates');
  if (named('doubts').length > PRINTED_LIMITS.doubtsFiles)
    throw new LimitError(`${PRINTED_LIMITS.doubtsFiles} attached doubts files`);

  const read = async (attachment: Attachment): Promise<Uint8Array> => {
    const bytes = await readAttachment(revision, attachment);
    if (bytes.length <= PRINTED_LIMITS.attachmentBytes) return bytes;
    throw new LimitError(`${PRINTED_LIMITS.attachmentBytes / 1e6} MB for an attachment`);
  };
  const doubts: Uint8Array[] = [];
  for (const attachment of named('doubts')) doubts.push(await read(attachment));
  return {
    ok: true,
    certificate: certificate === undefined ? null : await read(certificate),
    receipt: await read(receipt),
    doubts,
    genesis: genesis === undefined ? null : await read(genesis),
    pages: (await readStructure(revision)).pages.length,
  };
}

/** @throws the error itself unless the file caused it */
function faultOfError(error: unknown): PrintedFault {
  if (!(error instanceof PdfError))
    return fault(error instanceof LimitError ? 'limit' : 'unreadable', ...outcomeOfError(error).reasons);
  // The reasons of these two codes speak of comparing revisions, which nobody has asked for here.
  if (error.code === 'encrypted') return fault('encrypted');
  if (error.code === 'ambiguous') return fault('unusual');
  return fault(error.code === 'limit' ? 'limit' : 'unreadable', error.reason);
}
