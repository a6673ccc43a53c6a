/** The result of checking documents: a row for each stamp and for each thing that could not be checked, and their totals. */

import type { TaiNs } from '#base/time/types.js';
import type { Overdue } from '#evidence/age/overdue.js';
import { isCovered, shownAnswer, type Answer, type Shown } from '#evidence/moment/rules/answer.js';
import type { NextStep } from '#evidence/answer/next-step.js';
import type { Bilingual } from '#evidence/messages/text.js';
import type { OtherTaa, TaaName } from '#evidence/answer/token-verdict.js';
import type { Closing } from '#evidence/doubts/closing.js';
import type { Contradiction } from '#evidence/doubts/histories.js';
import type { AuditAnchor } from '#evidence/moment/anchors.js';
import type { Basis } from '#evidence/moment/basis.js';
import type { Reason, ReasonCode } from '#evidence/reasons/reason.js';
import type { UnsearchedPart } from '#evidence/reasons/table.js';

/** What a time-stamp in or beside a document covers. */
export type StampKind =
  /** A document time-stamp of a PDF. */
  | 'document'
  /** Over the value of a signature, in a PDF or a CAdES file. */
  | 'signature'
  /** Over the document, made before it was signed. */
  | 'content'
  /** Over document, signature and validation data of a CAdES file. */
  | 'archive'
  /** A token in a file of its own. */
  | 'token';

/** The answer in a `CheckRow`: that for a time-stamp, or a finding about the file. */
export type RowAnswer =
  | Answer
  /** A later revision of the PDF changed the document. */
  | 'changed'
  /** The later revisions of the PDF are not understood. */
  | 'cannotTell'
  /** Nothing changed, except that a visible signature was added, which can show anything. */
  | 'visibleSignature'
  /** The same, but a good stamp covers that signature too. The document is unchanged since that stamp. */
  | 'signedLater'
  | 'notOpened'
  | 'unstampedBytes'
  | 'noStamp'
  | 'contentMissing'
  | 'unreadable'
  | 'unsupported'
  | 'noEvidence'
  /** The stamp is valid under the reader's roots, and no TAA vouches for its clock. */
  | 'valid';

/** A Yes, an answer that can become one, or Valid. */
export const isGood = (answer: string): boolean => isCovered(answer) || answer === 'valid';

export interface Outcome {
  readonly answer: RowAnswer;
  readonly reasons: readonly Reason[];
}

/** An answer with its reasons, for people and for programs. */
export interface Explained {
  readonly answer: RowAnswer;
  /** Sentences for people. */
  readonly reason: Bilingual;
  /** The same for programs, in the order of the sentences. */
  readonly reasonCodes?: readonly ReasonCode[];
}

/** What was found out without evidence. */
export interface Fault extends Outcome {
  /** It says only that one stamp or signature cannot be judged, and so nothing against the document. */
  readonly isUnjudged?: true;
  /** The digest of the document was compared nevertheless. */
  readonly hidesNoEdit?: boolean;
  /** The part of the file in which no stamps were sought. */
  readonly unopened?: UnsearchedPart;
}

/** A sign that a document was edited before its stamp, a reason why such an edit would not be seen, or a stolen key. It changes no answer. */
export interface DocumentWarning {
  readonly code:
    /** A signature without a time-stamp does not match the document. */
    | 'signatureMismatch'
    /** A revision after such a signature changed the PDF. */
    | 'changedAfterSignature'
    /** A stamp file beside the document bears its full name, but does not match it or was altered. */
    | 'stampMismatch'
    /** Another stamp or signature is damaged, or cannot be compared for another reason. */
    | 'notCompared'
    /** A part of the file, such as an attachment, may hold stamps. */
    | 'notSearched'
    /** A document time-stamp draws on a page that was stamped or signed before. */
    | 'visibleStamp'
    /** A signature field can do the same, and holds no signature that could be compared. */
    | 'visibleField'
    /** The key of a good stamp was reported stolen, or revoked as stolen. Only the token's record, or a later stamp, still proves its date. */
    | 'stolenKey'
    /** A CRL or an OCSP response among the files lists the TSA's certificate, and cannot be verified, for example without the certificate of its CA. */
    | 'unverifiedRevocation'
    /** The CRL of an audited TSA was to be fetched, and could not be had. */
    | 'revocationNotFetched';
  /** Present if a revocation may be hidden, so that you must take this step before you rely on the document. */
  readonly next?: 'review' | 'fetchEvidence';
  /** Clauses without a final stop. */
  readonly text: Bilingual;
}

const signsOfEdit: readonly DocumentWarning['code'][] = [
  'signatureMismatch',
  'changedAfterSignature',
  'stampMismatch',
];

/** Whether a warning shows that the document is not what somebody signed or stamped. Only a person can tell an honest cause from a forgery. */
export const needsReview = ({
  warnings,
}: {
  readonly warnings: readonly Pick<DocumentWarning, 'code'>[];
}): boolean => warnings.some(({ code }) => signsOfEdit.includes(code));

/** Whether a document is the one that was stamped. */
export type Integrity =
  /** Since a stamp whose answer is yes or provisional. */
  | 'unchanged'
  /** It matches a stamp whose time is only claimed. */
  | 'matches'
  /** The stamped revision is intact, but a later one shows something else. */
  | 'changed'
  /** The stamped revision is intact, and a later one adds only a visible signature. */
  | 'visibleSignature'
  | 'altered'
  | 'cannotTell'
  /** There is no stamp to compare it with, or it cannot be read. */
  | 'unchecked';

/** Whether the document, as people see it now, is the one that was stamped. */
export const isMatching = (integrity: Integrity): integrity is 'unchanged' | 'matches' =>
  integrity === 'unchanged' || integrity === 'matches';

/** One row of a check: the answer for a time-stamp, or a finding about a file. It sets the optional keys too. */
export interface CheckRow extends Explained {
  readonly file: string;
  /** The file beside `file` with which the stamp was compared. */
  readonly document: string | null;
  /** Null if the row is not about a stamp. */
  readonly kind: StampKind | null;
  /** The time that the token states. */
  readonly time: TaiNs | null;
  /** Without `device`, this is only the name that the token claims. */
  readonly tsa: string | null;
  readonly device: string | null;
  /** The answer says nothing of what became known after this. */
  readonly knownAt: TaiNs | null;
  /** The stamp covers an earlier revision of the PDF. */
  readonly isExtended: boolean;
  readonly integrity?: Integrity;
  /** The answer for the token alone; null if it was not judged. */
  readonly clock?: Answer | 'noEvidence' | 'valid' | null;
  /** Two sites confirmed the time of the token. Only then is a `clock` of `yes` shown as a plain "Yes". It is no answer by itself. */
  readonly isConfirmed?: boolean;
  /** The serial number of the token, in hexadecimal. */
  readonly serial?: string | null;
  /** When the certificate of the token's signer ends; null if neither token nor evidence holds it. */
  readonly certificateEnds?: TaiNs | null;
  /** Until when a stamp with the `clock` `valid` stays so, unless a later stamp renews it. */
  readonly validUntil?: TaiNs | null;
  /** A CRL or an OCSP response has shown whether the certificate of the token's signer was revoked. */
  readonly isRevocationJudged?: boolean;
  /** The date of the oldest list on which a clean result rests. A later revocation would not be known. */
  readonly revocationKnownAt?: TaiNs | null;
  readonly basis?: Basis | null;
  /** Since when the token is on record. */
  readonly recordedAt?: TaiNs | null;
  /** When evidence that is still to come can be had. */
  readonly askAgainAt?: TaiNs | null;
  /** Why a provisional `clock` cannot just wait; otherwise null. */
  readonly overdue?: Overdue | null;
  readonly awaitsDecision?: boolean;
  /** When a wrong clock with this key was last reported, if the answer rests on sampling. */
  readonly wrongClockReportedAt?: TaiNs | null;
  readonly isAccuracyDisproved?: boolean;
  readonly isAccuracyUnchecked?: boolean;
  /** The lists of tokens that were needed, but not given. */
  readonly missingLists?: readonly string[] | null;
  /** Null unless the TAA that decided `clock` has closed. */
  readonly closed?: Closing | null;
  /** Null unless two doubts files of a TAA contradict each other. */
  readonly contradiction?: Contradiction | null;
  /** By when an outside service saw the token's record. Null unless an outside date was demanded and found. */
  readonly outsideDate?: AuditAnchor | null;
  /** The TAA whose evidence decided `clock`. */
  readonly taa?: TaaName | null;
  /** What each other TAA of the check says. */
  readonly otherTaas?: readonly OtherTaa[];
}

/** A file in a stamped ZIP file. */
export interface PackedFile {
  /** Its path within the ZIP file. */
  readonly file: string;
  /** In hexadecimal. Null unless `withHashes` was set and the file can be unpacked. */
  readonly sha256: string | null;
}

/** The one result of a document. `answer` is `clock` if the document is unchanged or matches its stamp, and otherwise says what is wrong with it. */
export interface DocumentResult extends Required<Explained> {
  readonly file: string;
  /** In hexadecimal. Null unless `withHashes` was set and the file can be read. */
  readonly sha256: string | null;
  readonly integrity: Integrity;
  /** The time that the deciding stamp states: the earliest with a yes, the last before a change, or the one that fails the document. */
  readonly time: TaiNs | null;
  /** The answer for the token of that stamp. */
  readonly clock: Answer | 'noEvidence' | 'valid' | null;
  /** Two sites confirmed the time of that token. It is no answer by itself. */
  readonly isConfirmed: boolean;
  /** Why a provisional `answer` cannot just wait; otherwise null. Do not accept such a document. */
  readonly overdue: Overdue | null;
  readonly tsa: string | null;
  /** The TAA whose evidence decided `clock`. */
  readonly taa?: TaaName | null;
  /** Whether to wait, to let a person look, to fetch something or to ask the sender. */
  readonly next: NextStep;
  /** When the wait ends. Null unless `next` is `wait`, and a date is known. */
  readonly askAgainAt: TaiNs | null;
  /** Null unless the answer is `valid`. */
  readonly validUntil: TaiNs | null;
  /** A revocation after this date would not be known. Null unless a list has cleared the deciding stamp. */
  readonly revocationKnownAt: TaiNs | null;
  /** Of the newest stamp. */
  readonly certificateEnds: TaiNs | null;
  readonly rows: readonly Required<CheckRow>[];
  /** At most one of each kind. Empty unless the document is unchanged or matches its stamp. */
  readonly warnings: readonly DocumentWarning[];
  /** All warnings as sentences. Empty without warnings. */
  readonly warningsText: Bilingual;
  /** Only for a stamped ZIP file: all files in it. */
  readonly contents?: readonly PackedFile[];
}

/** The number of rows, or of documents, with each answer. */
export type Totals = Partial<Record<RowAnswer, number>>;

/** The same for people, who are shown a yes of an unconfirmed token apart. */
export type ShownTotals = Partial<Record<Shown<RowAnswer>, number>>;

export const shownResult = ({ answer, isConfirmed }: DocumentResult): Shown<RowAnswer> =>
  shownAnswer(answer, isConfirmed);

/** Adds the answer of one row to `totals`, in place. */
export function countRow(totals: Totals, { answer }: Pick<Explained, 'answer'>): void {
  totals[answer] = (totals[answer] ?? 0) + 1;
}

/** Sums up the totals of a check. A check without any document has shown nothing, and so is `incomplete`. */
export function overallResult(
  totals: Totals,
): 'yes' | 'provisional' | 'unaudited' | 'incomplete' | 'altered' {
  const answers = Object.keys(totals).filter((answer) => answer !== 'signedLater');
  if (answers.includes('altered')) return 'altered';
  if (answers.length === 0 || !answers.every(isGood)) return 'incomplete';
  if (answers.includes('valid')) return 'unaudited';
  return answers.includes('provisional') ? 'provisional' : 'yes';
}

export const unmatchedStampFiles = ({ rows }: DocumentResult): readonly string[] =>
  rows.filter(({ document, answer }) => document !== null && answer === 'altered').map(({ file }) => file);

export const collectMissingLists = (rows: readonly Pick<CheckRow, 'missingLists'>[]): readonly string[] =>
  [...new Set(rows.flatMap(({ missingLists }) => missingLists ?? []))].sort();
