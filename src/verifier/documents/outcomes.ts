/** The outcomes that a check of a document can reach without evidence about the TSA's clock, such as Altered. */

import { codeOf } from '#base/thrown.js';
import { DerError } from '#base/der.js';
import type { Reason } from '#evidence/reasons/reason.js';
import type { Container, UnsearchedPart } from '#evidence/reasons/table.js';
import type { TokenFault } from '#evidence/token/faults.js';
import { LimitError } from './limits.js';
import type { Fault, Outcome, RowAnswer } from './rows.js';
import { ReadError } from './source.js';

const outcome = (answer: RowAnswer, ...reasons: readonly Reason[]): Outcome => ({ answer, reasons });

export const unjudged = (cause: Outcome): Fault => ({ ...cause, isUnjudged: true });
const matching = (cause: Fault): Fault => ({ ...cause, hidesNoEdit: true });

const notOpened = (unopened: UnsearchedPart, ...reasons: readonly Reason[]): Fault => ({
  ...outcome('notOpened', ...reasons),
  unopened,
});

const attachment: Reason = { code: 'CONTAINER_NOT_OPENED', container: 'attachment' };

export const outcomes = {
  documentChanged: outcome('altered', { code: 'DOCUMENT_ALTERED' }),
  // LibreOffice writes such files, but a token that was pasted from another document looks the same.
  otherSignature: outcome('notShown', { code: 'STAMP_OF_OTHER_SIGNATURE' }),
  signedAsText: outcome('notShown', { code: 'BINARY_SIGNED_AS_TEXT' }),
  signatureWrong: outcome('altered', { code: 'DOCUMENT_SIGNATURE_WRONG' }),
  rangeWrong: outcome('altered', { code: 'BYTE_RANGE_WRONG' }),
  visibleSignature: outcome('visibleSignature', { code: 'VISIBLE_SIGNATURE_UNSTAMPED' }),
  signedLater: outcome('signedLater', { code: 'VISIBLE_SIGNATURE_STAMPED' }),
  stampedVisibly: outcome('signedLater', { code: 'LATER_STAMP_DRAWS' }),
  fieldDraws: outcome('signedLater', { code: 'LATER_FIELD_DRAWS' }),
  certificateMissing: matching(outcome('notShown', { code: 'SIGNER_CERTIFICATE_MISSING' })),
  keyReplaceable: matching(outcome('notShown', { code: 'SIGNER_KEY_REPLACEABLE' })),
  archiveUnmatched: outcome('notShown', { code: 'ARCHIVE_STAMP_UNMATCHED' }),
  noStamp: outcome('noStamp', { code: 'NO_STAMP' }),
  contentMissing: outcome('contentMissing', { code: 'NO_DOCUMENT' }),
  noEvidence: outcome('noEvidence', { code: 'NO_EVIDENCE' }),
  notPdf: outcome('unreadable', { code: 'NOT_A_PDF' }),
  cutOff: matching(unjudged(outcome('unreadable', { code: 'PDF_CUT_OFF' }))),
  pdfNotOpened: notOpened('closedPdfPart', { code: 'PDF_NOT_OPENED' }),
  plainAttachment: outcome('notOpened', attachment),
  attachmentNotOpened: notOpened('attachment', attachment),
  certificateAttached: notOpened('attachment', attachment, { code: 'PRINTED_CERTIFICATE' }),
  notCades: unjudged(outcome('unreadable', { code: 'NOT_CADES' })),
  officeSignature: notOpened('officeSignature', { code: 'OFFICE_SIGNATURE_NOT_OPENED' }),
  contentsUnreadable: unjudged(outcome('unreadable', { code: 'SIGNATURE_NOT_HEX' })),
  contentsEmpty: unjudged(outcome('noStamp', { code: 'SIGNATURE_EMPTY' })),
} as const;

/** For a stamp on a part of a file whose name calls for another program. Such a stamp shows edits, but gives no date. */
export function misnamed(format: 'pdf' | 'cades', isNamedPdf: boolean): Fault {
  const cause: Reason = isNamedPdf ? { code: 'CADES_NAMED_PDF' } : { code: 'PART_UNDER_OTHER_NAME', format };
  const ending = format === 'pdf' ? '.pdf' : '.p7m';
  return matching(unjudged(outcome('cannotTell', cause, { code: 'RENAME_AND_LOOK', ending })));
}

export const namedAfterOther = (file: string): Outcome =>
  outcome('contentMissing', { code: 'NAMED_AFTER_OTHER_FILE', file });

export const notCountedFor = (file: string): Outcome =>
  outcome('contentMissing', { code: 'STAMP_NOT_COUNTED', file });

export const algorithmNotJudged = (algorithm: string): Fault =>
  matching(unjudged(outcome('notShown', { code: 'ALGORITHM_NOT_JUDGED', algorithm })));

export const unsupported = (format: string): Fault =>
  unjudged(outcome('unsupported', { code: 'FORMAT_NOT_SUPPORTED', format }));

export const containerNotOpened = (container: Container): Fault =>
  notOpened(container, { code: 'CONTAINER_NOT_OPENED', container });

export const unstampedBytes = (count: number): Outcome =>
  outcome('unstampedBytes', { code: 'UNSTAMPED_BYTES', count });

export const outcomeOfFault = (text: TokenFault): Fault =>
  text.fault === 'altered'
    ? outcome('altered', { code: 'TOKEN_ALTERED', text })
    : unjudged(outcome('unreadable', { code: 'NOT_A_TOKEN', text }));

/**
 * A limit is more than an unjudged stamp: a forger could exceed it, so that the stamps which show an edit are never looked at.
 * @throws the error itself unless a file caused it
 */
export function outcomeOfError(error: unknown): Fault {
  if (error instanceof ReadError) return outcome('unreadable', explainReadError(error));
  if (error instanceof DerError)
    return unjudged(outcome('unreadable', { code: 'SIGNATURE_MALFORMED', detail: error.message }));
  if (error instanceof LimitError)
    return outcome('unreadable', { code: 'FILE_EXCEEDS_LIMIT', limit: error.message });
  throw error;
}

function explainReadError({ cause, message }: ReadError): Reason {
  if (codeOf(cause) === 'ENOENT') return { code: 'FILE_NOT_FOUND' };
  // A browser refuses to read a file that has changed since it was chosen.
  if (cause instanceof Error && /^Not(Readable|Found)Error$/.test(cause.name)) return { code: 'FILE_MOVED' };
  return { code: 'FILE_UNREADABLE', detail: message };
}

/** For a search that a bad file must not end. That file gets its row when it is examined. */
export const unlessUnreadable = <T>(work: Promise<T>): Promise<T | undefined> =>
  work.catch((error: unknown) => void outcomeOfError(error));

/** An alteration if there is one, or else the first fault. */
export const gravest = (...faults: readonly (Outcome | null)[]): Outcome | null =>
  faults.find((fault) => fault?.answer === 'altered') ?? faults.find((fault) => fault !== null) ?? null;
