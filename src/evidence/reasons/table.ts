/**
 * Every reason that an answer can have: its code, its values and its next step. docs/reference/reason-codes.md is generated from the rows'
 * comments, and a `///` comment begins a section there. ../messages/sentences has the sentences for users.
 *
 * A released code keeps its name and its meaning, because programs read it.
 */

import type { LeapTable } from '#base/time/leap-table.js';
import type { Bilingual } from '#base/language.js';
import type { TaiNs } from '#base/time/types.js';
import type { Answer, Shown } from '../moment/rules/answer.js';
import type { Doubt } from '../doubts/doubt.js';
import type { Contradiction } from '../doubts/histories.js';
import type { AuditAnchor } from '../moment/anchors.js';
import type { Basis } from '../moment/basis.js';
import type { Restriction } from '../moment/restriction.js';
import type { Reason, Refusal } from './reason.js';
import { advice, cause, opening, prospect, uncoded } from './row.js';
import type { PathFault } from '../validity/path.js';
import type { RevocationReason } from '../validity/status.js';

/** An audit may state a leap second that this program does not know, so an instant comes with the table that makes it UTC. */
export interface At {
  readonly at: TaiNs;
  readonly leapTable?: LeapTable;
}

/** The number of an audit; null if the evidence lacks that audit. */
type Audit = number | null;

/** The name in a certificate. It is a stranger's text. */
export interface Signer {
  readonly signer: string;
}

/** Where a certificate says that a file is published. It is a stranger's text. */
export interface Address {
  readonly address: string | null;
}

/** The name of the CA that has issued a certificate. It is a stranger's text. */
export interface Issuer {
  readonly issuer: string;
}

export interface Revoked extends At {
  readonly revocation: RevocationReason | null;
}

export type Unaccepted = Extract<
  PathFault,
  { readonly fault: 'purpose' | 'constraint' | 'algorithm' | 'criticalExtension' }
>;

export interface Between {
  readonly before: Audit;
  readonly after: Audit;
}

/** An audit, and the end of its lease or its validity. */
export interface Until {
  readonly audit: Audit;
  readonly end: TaiNs | null;
  readonly leapTable: LeapTable;
}

export interface Reported extends Pick<Doubt, 'node' | 'reported' | 'since' | 'until'> {
  readonly leapTable: LeapTable;
}

export interface Prohibited extends At {
  /** The cluster had no time when it made the record, so the prohibition began at `at` or earlier. */
  readonly isUndated: boolean;
  readonly leaf: number;
  /** What the operator wrote. */
  readonly text: string;
}

export interface OfGroup {
  readonly count: number;
  readonly device: string;
  /** The reasons of that device. */
  readonly because: readonly Reason[];
}

export interface Certified {
  readonly audit: number;
  /** Present if the certificate is attached to a printed one, which a reader must not take for verified. */
  readonly attachedSerial?: number | undefined;
}

export interface Taa {
  readonly taa: string;
}

export interface Closed {
  readonly closedAt: TaiNs | null;
}

/** Reasons that the sentence quotes, and that do not hold for this token. */
export interface Quoting {
  readonly quoted: readonly Reason[];
}

/** What a later revision may add to a PDF without changing the document. */
export type Addition =
  | 'stamp'
  | 'signature'
  | 'visibleSignature'
  | 'visibleStamp'
  /** It can draw on a page like a signature, but holds none that was compared with the document. */
  | 'visibleField'
  | 'signatureField'
  | 'validationData'
  | 'metadata';

export type Container = 'email' | 'innerZip' | 'archive' | 'envelope' | 'signedFile' | 'attachment';

export type UnsearchedPart = Container | 'closedPdfPart' | 'officeSignature' | 'packedFile';

export const reasonTable = {
  /// Why the answer is Yes
  /** Two sites confirmed the time of the token. */
  TIME_CONFIRMED: cause<Closed>(),
  /** Audits vouch for the clock. */
  CLOCK_VOUCHED: cause<Closed>(),
  /** Audits by token vouch for the clock of a TSA that has no interlock. */
  CLOCK_SPOT_CHECKED: cause<Closed>(),
  /** The token is on record, so a later theft of its key does not touch it. */
  TOKEN_ON_RECORD: cause<At>(),
  /** What ties an unrecorded token to the audited clock. The key `basis` has the value. */
  YES_BASIS: cause<{ readonly basis: Basis }>(),
  /** A wrong clock was reported for the same key, but for another time. */
  WRONG_CLOCK_REPORTED: cause<At>(),
  /** An audit shows that the clock was worse than the token states. */
  ACCURACY_DISPROVED: cause(),
  /** An audit of the token's day shows that the clock was worse than the token states. */
  ACCURACY_DISPROVED_THAT_DAY: cause(),
  /** Published evidence is too coarse to check the accuracy that the token states. */
  ACCURACY_UNCHECKED: cause(),

  /// Why the answer is Provisional
  /** The evidence is genuine, but has grown old. */
  EVIDENCE_GENUINE: opening<At & { readonly answer: Shown<Answer> }>(),
  /** The evidence lacks records that have been due for more than seven days. */
  EVIDENCE_UNSETTLED: cause(),
  /** No list of doubts is given. */
  DOUBTS_NOT_GIVEN: cause(),
  /** The list of doubts is more than seven days old. */
  DOUBTS_TOO_OLD: cause(),
  /** The list of doubts is from before the answer could become final. */
  AWAITS_DOUBTS: cause(),
  /** The evidence lacks a part, such as a supplement. */
  NEEDS_MORE_EVIDENCE: cause(),
  /** The TAA has closed, and this evidence is from before the answer became final. */
  EVIDENCE_BEFORE_FINAL: cause(),
  /** The TAA has closed and the token is not on record, so nobody can rule out a stolen key. */
  THEFT_UNREPORTABLE: cause<At>(),
  /** The node that was asked cannot prove that it knows the newest doubts. */
  NODE_POSSIBLY_OLD: cause<{ readonly node: string }>(),
  /** Which Yes the answer can become at best. */
  CAN_BECOME_YES: prospect<{ readonly answer: 'yes' | 'yesByAudits' | 'yesWithoutInterlock' }>(),

  /// Doubts
  /** The key that signs the TSA's tokens was reported stolen. */
  TSA_KEY_STOLEN: cause<Reported>(),
  /** The key with which the TSA's device takes part in audits was reported stolen. */
  DEVICE_KEY_STOLEN: cause<Reported>(),
  /** The issuing key of a node of the TAA was reported stolen. */
  NODE_KEY_STOLEN: cause<Reported>(),
  /** The clock of a node of the TAA was reported faulty. */
  NODE_CLOCK_FAULTY: cause<Reported>(),
  /** The TSA's clock was found to be wrong. */
  TSA_CLOCK_WRONG: cause<Reported>(),
  /** The TAA has confirmed a report against the TSA's tokens of that time. */
  TOKENS_QUESTIONED: cause<Reported>(),
  /** A report that is only proposed questions a clock of the TSA or of a node. */
  CLOCK_QUESTIONED: cause<Reported>(),
  /** The cluster was recovered, and its records of that time are lost. */
  RECORDS_LOST: cause<Reported>(),
  /** The TAA has yet to decide about the doubt. */
  DOUBT_AWAITS_DECISION: cause(),
  /** Two lists of doubts from one TAA contradict each other. */
  DOUBTS_CONTRADICT: cause<{ readonly contradiction: Contradiction; readonly taa?: string }>(),
  /** Only an earlier list has the doubt, because a recovery has lost the doubt, or the newest list omits it. */
  DOUBT_OF_EARLIER_LIST: cause<{ readonly file: string | null }>(),
  /** The evidence shows a theft of the device's key, and no list of doubts says since when. */
  THEFT_UNEXPLAINED: cause(),
  /** The evidence shows a recovery, and no list of doubts says which records are lost. */
  RECOVERY_UNEXPLAINED: cause(),

  /// The audits of the clock
  /** An audit had failed before the moment. */
  AUDIT_FAILED: cause<At & { readonly audit: Audit }>(),
  /** An audit failed within the moment, or close before it. */
  AUDIT_FAILED_NEARBY: cause<At & { readonly audit: Audit }>(),
  /** The next audit failed, and nothing shows when the clock went wrong. */
  AUDIT_FAILED_LATER: cause<At & { readonly audit: Audit }>(),
  /** An audit failed, and the evidence does not show when. */
  AUDIT_FAILED_UNDATED: cause<{ readonly audit: Audit }>(),
  /** An audit failed that had begun before the next pass was known. */
  AUDIT_FAILED_CONCURRENTLY: cause<{ readonly audit: Audit; readonly after: Audit }>(),
  /** No passed audit before the moment is given. */
  NO_AUDIT_BEFORE: cause(),
  /** The moment is after the lease of the last audit that is given. */
  NO_AUDIT_AFTER: cause<Until>(),
  /** No passed audit by token after the moment is given. */
  NO_SPOT_CHECK_AFTER: cause(),
  /** The certificate of the audit before the moment was no longer valid. */
  CERTIFICATE_ENDED: cause<Until & { readonly after: Audit }>(),
  /** The cluster was recovered between the audits around the moment. */
  RECOVERY_BETWEEN: cause<Between>(),
  /** The TSA was stopped or released, or one of its keys was refused, between those audits. */
  RESTRICTED_BETWEEN: cause<Between>(),
  /** Other time-stamping units were registered between those audits. */
  UNITS_CHANGED: cause<Between>(),
  /** Those audits are from before state machine version 6, and vouch for their leases only. */
  AUDITS_TOO_OLD: cause<Between>(),
  /** The TSA answered with an unregistered key between those audits. */
  WRONG_SIGNER_BETWEEN: cause<Between>(),
  /** Those audits did not both measure the unit that signed the token. */
  UNIT_NOT_AUDITED: cause<Between>(),
  /** Those audits are too far apart for a TSA without interlock. */
  AUDITS_TOO_FAR_APART: cause<Between & { readonly interval: bigint | null }>(),

  /// The permission to issue
  /** A stop order stood. */
  TSA_STOPPED: cause<Prohibited>(),
  /** The TSA was stopped, and the evidence lacks the order. */
  TSA_STOPPED_UNDATED: cause(),
  /** A stop had been lifted, and no audit had been passed since. */
  RELEASED_WITHOUT_PASS: cause<Prohibited>(),
  /** The TSA had been stopped, perhaps released, and no audit had been passed since. */
  STOPPED_WITHOUT_PASS: cause<Prohibited>(),
  /** The key of the device was suspended. */
  DEVICE_KEY_SUSPENDED: cause<Prohibited>(),
  /** The key of the device was refused as stolen. */
  DEVICE_KEY_REFUSED: cause<Prohibited>(),
  /** A stop, a release or the refusal of a key lies so close to the moment that their order is unknown. */
  RESTRICTION_NEARBY: cause<
    At & Pick<Restriction, 'kind' | 'leaf'> & { readonly latest: TaiNs | null; readonly lacksDate: boolean }
  >(),
  /** The same happened before the next audit, and the evidence does not show when. */
  RESTRICTION_UNDATED: cause<{ readonly after: Audit }>(),
  /** The lease had ended. */
  LEASE_ENDED: cause<Until>(),
  /** The last lease that the device ever had was over. */
  LAST_LEASE_ENDED: cause(),
  /** The lease had ended, and no audit is given that renewed it for the whole moment. */
  LEASE_NOT_RENEWED: cause<Until>(),
  /** The audit gave no lease, as is usual for a plain clock. */
  NO_LEASE_GIVEN: cause<{ readonly audit: Audit }>(),
  /** The audit before the moment was certified only after the moment. */
  NOT_YET_CERTIFIED: cause<{ readonly audit: Audit }>(),
  /** The evidence shows a prohibition, but not whether it still applied. */
  PROHIBITION_MAY_HAVE_ENDED: cause<
    Quoting & { readonly evidence: 'ofAnotherMoment' | 'tooOld' | 'silent' }
  >(),
  /** The answer would be No if the evidence were shown to be complete. */
  MAY_BE_FORBIDDEN: cause(),

  /// The signer and the record
  /** The signature of the token is wrong. */
  TOKEN_SIGNATURE_WRONG: cause('askSender'),
  /** The token is signed with an algorithm that is not judged. */
  TOKEN_ALGORITHM_NOT_JUDGED: cause<{ readonly algorithm: string }>(),
  /** No registered unit of the device signed the token. */
  ANOTHER_SIGNER: cause(),
  /** The certificate of the unit was not valid when the token was made. */
  UNIT_NOT_VALID: cause(),
  /** A registered key signed the token, but its registered certificate may not have been valid. */
  VALIDITY_UNCLEAR: cause(),
  /** The signer is not shown to have been registered for the whole moment. */
  REGISTRATION_UNCLEAR: cause(),
  /** No unit was registered for the device. */
  NO_UNITS: cause(),
  /** Only receipts are given, which lack the certificates of the units. */
  UNITS_NOT_GIVEN: cause(),
  /** No audit before the token is given, which would name the units. */
  UNITS_NOT_NAMED: cause(),
  /** Nothing shows that the device of this evidence had the token's key. */
  KEY_NOT_SHOWN: cause(),
  /** The subscriber has registered the unit, but none of its TSAs had the unit at that time. */
  UNIT_NOT_HELD: cause('askForProof'),
  /** The list that would show the token's record is not given. */
  LIST_NOT_GIVEN: cause(),
  /** The unit records every token, but this token is not on record. */
  NOT_ON_RECORD: cause(),
  /** The token is so recent that its record may still be on its way. */
  NOT_ON_RECORD_YET: cause(),
  /** The token was recorded with a key that may have been stolen by then. */
  LIST_IN_DOUBT: cause(),
  /** The token was recorded too long before or after the time that it claims. */
  RECORD_OUTSIDE_WINDOW: cause(),

  /// Several devices with one key
  /** The evidence of a device that shares the key is not given. */
  GROUP_EVIDENCE_MISSING: cause<{ readonly count: number; readonly absent: readonly string[] }>(),
  /** No device of the group was permitted to issue. The codes of one device follow. */
  NO_DEVICE_PERMITTED: cause<OfGroup>(),
  /** The token does not tell which device made it. The codes of the device that decides follow. */
  DEVICE_UNKNOWN: cause<OfGroup>(),
  /** This device was forbidden to issue, but another device may have had the key. */
  OTHER_DEVICE_POSSIBLE: cause<Quoting>(),
  /** One device, taken alone, was permitted to issue, and its clock was vouched for. */
  DEVICE_VOUCHED: cause(),
  /** One device, taken alone, was permitted to issue, and the token's time was confirmed. */
  DEVICE_CONFIRMED: cause(),
  /** Audits by token vouch for the clock of one device, taken alone. */
  DEVICE_SPOT_CHECKED: cause<{ readonly isFromTwoSites: boolean }>(),

  /// The evidence
  /** No evidence about the token's TSA is given. */
  NO_EVIDENCE: cause('askForProof'),
  /** The TAA's server has failed and no recent copy stands in, or the token has no record and the server's evidence is over seven days old. `next` is then `fetchEvidence`, even after a Yes, unless the document is at fault or gets No. */
  EVIDENCE_NOT_FETCHED: cause(),
  /** The evidence does not verify. */
  EVIDENCE_NOT_VERIFIED: cause<{ readonly refusal: Refusal }>(),
  /** The evidence for the token's day is not published yet. */
  NOT_PUBLISHED_YET: cause(),
  /** The published periods do not cover the token. */
  NOT_COVERED: cause(),
  /** The token states an accuracy of more than 2 s, which published evidence does not cover. */
  ACCURACY_TOO_WIDE: cause(),
  /** The log holds no audit around that time. */
  NO_AUDITS_IN_LOG: cause(),
  /** No checkpoint covers the token's audits yet. */
  AUDITS_NOT_PUBLISHED: cause(),
  /** The search for the token's audits ended at its limit. */
  SEARCH_CUT_SHORT: cause(),
  /** Several devices had the token's unit, and the log cannot be asked about all of them. */
  SEVERAL_DEVICES: cause(),
  /** The nodes are still building the index of the log. */
  INDEX_NOT_READY: cause<{ readonly progress: { readonly read: number; readonly size: number } | string }>(),
  /** A part of the log that could show a removed unit cannot be read. */
  LOG_UNREADABLE: cause(),

  /// Why a file is not used as evidence
  /** The file is empty, as after a failed download. */
  FILE_EMPTY: cause(),
  /** The file is a web page, such as a login page that was saved in place of the evidence. */
  FILE_IS_WEB_PAGE: cause(),
  /** The file is no evidence, is cut off, or is of a newer version. */
  FILE_IS_NO_EVIDENCE: cause(),
  /** The file holds more items than any genuine evidence. */
  FILE_HAS_TOO_MANY_ITEMS: cause(),
  /** A signature or a proof in the file does not hold, or the file does not belong to the others. */
  FILE_NOT_PROVEN: cause<{ readonly refusal: Refusal }>(),
  /** No trusted TAA has signed the file. */
  FILE_OF_UNKNOWN_TAA: cause<{ readonly taa: string | null }>(),
  /** The file is the genesis of a TAA that the reader has not named. */
  GENESIS_NOT_TRUSTED: cause(),
  /** The file is named like a genesis, but is none. */
  GENESIS_UNREADABLE: cause(),
  /** The log is of a TAA whose genesis is not given. */
  LOG_OF_UNKNOWN_TAA: cause<Taa & { readonly fingerprint: string }>(),
  /** The ZIP file holds more evidence than fits into memory. */
  ZIP_HOLDS_TOO_MUCH_EVIDENCE: cause(),

  /// Audit certificates
  /** The certificate is genuine, and its audit was passed. */
  CERTIFIED_PASS: cause<Certified>(),
  /** The certificate is genuine, and its audit failed. */
  CERTIFIED_FAILURE: cause<Certified>(),
  /** The certificate is genuine, and its audit decided nothing. */
  CERTIFIED_INCONCLUSIVE: cause<Certified>(),

  /// Demands of the reader
  /** A confirmed stamp was demanded, and this stamp is not confirmed. */
  NOT_CONFIRMED: cause(),
  /** Which answer the stamp would get without that demand. */
  ANSWER_WITHOUT_DEMAND: cause<{ readonly answer: Shown<Answer> }>(),
  /** An outside service saw the token's record in time. */
  OUTSIDE_DATE: cause<Pick<AuditAnchor, 'time' | 'signer'>>(),
  /** An outside service saw the token's record more than two days after the token's time. */
  OUTSIDE_DATE_LATE: cause<Pick<AuditAnchor, 'time' | 'signer'>>(),
  /** An outside service saw the token's record before the token's time. */
  OUTSIDE_DATE_EARLY: cause<Pick<AuditAnchor, 'time' | 'signer'>>(),
  /** The outside time-stamp in the evidence does not count, for example because of its root. */
  OUTSIDE_DATE_REFUSED: cause<{ readonly detail: string }>(),
  /** The outside time-stamp is not due yet. */
  AWAITS_OUTSIDE_DATE: cause(),
  /** The evidence has no outside time-stamp from within two days. */
  NO_OUTSIDE_DATE: cause(),
  /** The key does not record its tokens, so they get no outside date. */
  KEY_DOES_NOT_RECORD: cause(),

  /// Several TAAs
  /** What another TAA answers. The key `otherTaas` has the answer. */
  OTHER_TAA_ANSWERS: cause<Taa & Quoting & { readonly answer: Answer }>(),
  /** Another TAA is not shown to have served the TSA then, so its answer has no weight. */
  OTHER_TAA_NOT_SERVING: cause<Taa & { readonly answer: Answer }>(),
  /** There is no evidence from another TAA that the check trusts. */
  OTHER_TAA_NOT_HEARD: cause<Taa>(),
  /** The list of doubts of another TAA is missing. */
  OTHER_TAA_DOUBTS_MISSING: cause<Taa>(),
  /** The list of doubts of another TAA is so old that it may hide a theft. */
  OTHER_TAA_DOUBTS_OLD: cause<Taa & At>(),
  /** The token's record at one TAA counts for another TAA too. */
  RECORD_COUNTS_FOR_OTHER_TAA: cause<Taa>(),
  /** No TAA shows the token's record, so a theft that one of them knows counts. */
  NO_TAA_HAS_RECORD: cause(),

  /// The document
  /** Only in a row: the document is unchanged since this stamp. A document has the key `integrity` instead. */
  DOCUMENT_UNCHANGED: cause(),
  /** Only in a row: the document matches this stamp, whose time is only claimed. */
  DOCUMENT_MATCHES: cause(),
  /** Only in a row: a later revision of the PDF changed the document. */
  DOCUMENT_CHANGED: cause('askSender'),
  /** The document is not the one that was stamped. */
  DOCUMENT_ALTERED: cause('askSender'),
  /** The document differs from the stamped one only in its line ends. */
  LINE_ENDS_DIFFER: cause<{ readonly lineEnd: string }>(),
  /** The stamped signature does not verify for the document. */
  DOCUMENT_SIGNATURE_WRONG: cause('askSender'),
  /** The stamped byte range does not fit the PDF. */
  BYTE_RANGE_WRONG: cause('askSender'),
  /** Bytes were added after the last stamp. */
  UNSTAMPED_BYTES: cause<{ readonly count: number }>('askSender'),
  /** The content of the token does not have the digest that was signed. */
  TOKEN_ALTERED: cause<{ readonly text: Bilingual }>('askSender'),
  /** The file is no time-stamp token, or is cut off. */
  NOT_A_TOKEN: cause<{ readonly text: Bilingual }>('askSender'),
  /** No time-stamp was found in the file or beside it. */
  NO_STAMP: cause('askSender'),
  /** No file matches the stamp. */
  NO_DOCUMENT: cause('askSender'),
  /** The stamp does not match the file after which it is named, and that file has another stamp. */
  NAMED_AFTER_OTHER_FILE: cause<{ readonly file: string }>('askSender'),
  /** The stamp is for the same bytes as a document, but does not count, because that document has other stamps. */
  STAMP_NOT_COUNTED: cause<{ readonly file: string }>('askSender'),
  /** Another file matches the stamp that is named after this one. */
  OTHER_FILE_MATCHES: cause<{ readonly file: string }>(),
  /** The stamp that is named after this file is for another file. */
  STAMP_OF_OTHER_FILE: cause<{ readonly stampFile: string; readonly file: string }>(),
  /** The document is listed because a stamp file of the period bears its name, and does not match it. */
  NAMED_STAMP_IN_PERIOD: cause<{ readonly stampFile: string; readonly at: TaiNs }>(),
  /** The stamp covers only a part of a PDF or of a CAdES file, and the name of that file calls for another program. */
  PART_UNDER_OTHER_NAME: cause<{ readonly format: 'pdf' | 'cades' }>(),
  /** Give the file the ending of its format, look at it, and check it again. */
  RENAME_AND_LOOK: advice<{ readonly ending: string }>('review'),
  /** The stamp is not for the signature that holds it. */
  STAMP_OF_OTHER_SIGNATURE: cause('askSender'),
  /** The document was signed as text, so its line ends do not count. */
  SIGNED_AS_TEXT: cause(),
  /** A binary file was signed as text, which leaves some of its bytes unsigned. */
  BINARY_SIGNED_AS_TEXT: cause('askSender'),
  /** The file lacks the signer's certificate, which ties the stamp to the document. */
  SIGNER_CERTIFICATE_MISSING: cause('askSender'),
  /** The signature does not cover its certificate, so the stamp could be of another document. */
  SIGNER_KEY_REPLACEABLE: cause('askSender'),
  /** The data under an archive time-stamp could not be reconstructed. */
  ARCHIVE_STAMP_UNMATCHED: cause('askSender'),
  /** The stamp or its signature rests on an algorithm that is not judged. */
  ALGORITHM_NOT_JUDGED: cause<{ readonly algorithm: string }>(),
  /** The stamp on the ZIP file around the document gives the answer. */
  STAMP_OF_ZIP: cause(),
  /** How many files a stamped ZIP file holds. */
  ZIP_CONTENTS: cause<{ readonly count: number }>(),
  /** Some files in a stamped ZIP file could not be unpacked. */
  ZIP_PARTLY_UNPACKED: cause(),
  /** The document has another stamp, with another answer. That stamp has its own row. */
  ANOTHER_STAMP: cause<At & Quoting>(),
  /** The document has another stamp or signature, which cannot be judged. */
  ANOTHER_SIGNATURE: cause<Quoting>(),
  /** A later stamp covers the present version of the document. */
  PRESENT_VERSION_STAMPED: cause<At>(),

  /// Later revisions of a PDF
  /** Later revisions add only what changes no page, such as validation data. */
  LATER_ADDITIONS: cause<{ readonly additions: readonly Addition[] }>(),
  /** A visible signature was added, and no stamp with a Yes covers it. */
  VISIBLE_SIGNATURE_UNSTAMPED: cause(),
  /** A visible signature was added, and a later stamp covers it. */
  VISIBLE_SIGNATURE_STAMPED: cause(),
  /** A visible signature was added after an earlier stamp or signature. */
  VISIBLE_SIGNATURE_ADDED: cause<{ readonly after: TaiNs | null }>(),
  /** Which bytes of the file are the earlier version. */
  EARLIER_VERSION: cause<{ readonly length: number; readonly stampedAt: TaiNs | null }>(),
  /** A later time-stamp draws on a page. */
  LATER_STAMP_DRAWS: cause(),
  /** A later signature field can draw on a page. */
  LATER_FIELD_DRAWS: cause(),
  /** A page differs from the stamped revision. */
  PAGE_DIFFERS: cause<{ readonly page: number }>(),
  /** The order of the pages, or a setting that they share, differs. */
  PAGE_TREE_DIFFERS: cause(),
  /** The form differs. */
  FORM_DIFFERS: cause(),
  /** The encryption differs. */
  ENCRYPTION_DIFFERS: cause(),
  /** A setting of the whole document differs, such as its attachments or layers. */
  CATALOG_DIFFERS: cause(),
  /** The PDF is malformed. */
  PDF_MALFORMED: cause<{ readonly detail: string }>(),
  /** Some bytes of the PDF are part of no revision. */
  PDF_STRAY_BYTES: cause<{ readonly offset: number }>(),
  /** Viewers may read the later revisions differently. */
  PDF_AMBIGUOUS: cause<{ readonly detail: string }>(),
  /** A font was added to resources that the form and the pages share. */
  PDF_SHARED_FONT_ADDED: cause(),
  /** The parts that must be compared need a password. */
  PDF_NEEDS_PASSWORD: cause(),
  /** The parts that must be compared are encrypted in an unusual or wrong way. */
  PDF_NOT_DECRYPTED: cause(),
  /** The PDF exceeds a limit of the reader. */
  PDF_EXCEEDS_LIMIT: cause<{ readonly limit: string }>(),

  /// Files that cannot be checked
  /** The file does not exist. */
  FILE_NOT_FOUND: cause('askSender'),
  /** The file was changed or moved after it was added to the page. */
  FILE_MOVED: cause('askSender'),
  /** The file cannot be read. */
  FILE_UNREADABLE: cause<{ readonly detail: string }>('askSender'),
  /** The file exceeds a limit. */
  FILE_EXCEEDS_LIMIT: cause<{ readonly limit: string }>('askSender'),
  /** The format of the signature is not supported, such as XAdES. */
  FORMAT_NOT_SUPPORTED: cause<{ readonly format: string }>('askSender'),
  /** The file holds other files, as an e-mail does, and was not opened. */
  CONTAINER_NOT_OPENED: cause<{ readonly container: Container }>('askSender'),
  /** The attachments of the PDF are named like those of a printed audit certificate. */
  PRINTED_CERTIFICATE: cause(),
  /** No time-stamp was found, but parts of the PDF could not be opened. */
  PDF_NOT_OPENED: cause('askSender'),
  /** The signature of an office document was not opened. */
  OFFICE_SIGNATURE_NOT_OPENED: cause('askSender'),
  /** The file is named like a PDF, but is none. */
  NOT_A_PDF: cause('askSender'),
  /** The PDF lacks its end, as after an interrupted download. */
  PDF_CUT_OFF: cause('askSender'),
  /** The file is named like a PDF, but is a CAdES signature. */
  CADES_NAMED_PDF: cause(),
  /** The file is named like a CAdES signature, but is none. */
  NOT_CADES: cause('askSender'),
  /** A signature is malformed. */
  SIGNATURE_MALFORMED: cause<{ readonly detail: string }>('askSender'),
  /** The value of a signature in the PDF is no hexadecimal string. */
  SIGNATURE_NOT_HEX: cause('askSender'),
  /** The space for a signature or a time-stamp in the PDF is empty. */
  SIGNATURE_EMPTY: cause('askSender'),

  /// The TSA's certificate
  /** The stamp is valid under the reader's roots until a certain time, as far as revocations were known on a certain date. No TAA vouches for its clock. */
  VALID_UNTIL: cause<At & { readonly revocationKnownAt: TaiNs | null }>(),
  /** A later good stamp covers this one, and so shows that it existed before a revocation, or before the end of its certificate. */
  COVERED_BY_LATER_STAMP: cause<At>(),
  /** The CA has revoked the TSA's certificate for a compromise, or without a reason. */
  TSA_KEY_REVOKED: cause<Revoked>(),
  /** The TSA's certificate was revoked for another reason before the stamp, or the certificate of a CA above it was revoked. */
  CERTIFICATE_REVOKED: cause<Revoked & Signer>(),
  /** The stamp claims a date before the revocation of its CA, but only a later stamp from before that revocation can prove it. */
  REVOKED_AFTER_STAMP: cause(),
  /** The TSA's certificate leads to none of the reader's roots. The sentence names the certificate that is missing or not trusted. */
  NO_TRUSTED_ROOT: cause<Signer & Address & { readonly isAtHand: boolean }>('askSender'),
  /** A certificate among the reader's roots has issued the path, but is not marked as that of a CA. */
  ROOT_IS_NO_CA: cause<Signer>('review'),
  /** Neither the stamp nor any given file holds the TSA's certificate. */
  TSA_CERTIFICATE_MISSING: cause('askSender'),
  /** A certificate of the path has another purpose, breaks a constraint, or has an algorithm or a critical extension that is not judged. */
  CERTIFICATE_NOT_ACCEPTED: cause<{ readonly found: Unaccepted }>('askSender'),
  /** A certificate of the path was not valid at the date of the stamp. */
  CERTIFICATE_NOT_VALID_THEN: cause<Signer>('askSender'),
  /** A certificate of the path has expired, and no valid stamp from before its end covers this one. */
  CERTIFICATE_EXPIRED: cause<Signer & At>('askSender'),
  /** The stamp is dated later than the reader's clock. */
  STAMP_IN_FUTURE: cause('askSender'),
  /** No CRL or OCSP response is recent enough to clear a certificate of the path. */
  REVOCATION_UNKNOWN: cause<Signer>(),
  /** A certificate of the path names neither a CRL nor an OCSP responder. */
  NO_REVOCATION_SOURCE: cause<Signer>(),
  /** A current CRL was to be fetched, and could not be had. */
  CRL_NOT_FETCHED: cause<Signer & Address>(),
  /** A current list was fetched, but it does not cover the certificate, or another key or an algorithm that is not judged has signed it. */
  CRL_NOT_USABLE: cause<Signer & Address>(),
  /** A `Verifier` has not asked for the CRL of an audited unit, because the unit's certificate leads to none of the reader's roots. */
  CRL_NOT_ASKED: cause<Signer>(),
  /** No CRL or OCSP response can be verified or asked for without the certificate of the CA. */
  ISSUER_MISSING: cause<Signer>(),
  /** A CRL or an OCSP response lists the certificate, and cannot be verified without the certificate of its CA. */
  CA_CERTIFICATE_MISSING: cause<Signer>(),
  /** A CRL or an OCSP response lists the certificate, but another key or an algorithm that is not judged has signed that list. */
  LIST_NOT_VERIFIABLE: cause<Signer & Issuer & { readonly algorithm: string | null }>(),

  /// Files of certificates, CRLs and OCSP responses
  /** The file holds none of them. */
  NO_VALIDATION_DATA: cause('askSender'),
  /** A part of the file is cut off, damaged or in another encoding, so a revocation may be missing. */
  VALIDATION_FILE_DAMAGED: cause<{ readonly count: number }>('askSender'),
  /** The file exceeds a limit, alone or with the others of its ZIP file, so a revocation may be among what was not read. */
  TOO_MUCH_VALIDATION_DATA: cause('askSender'),
  /** A file of roots holds no certificate, or is a time-stamp or a signature. */
  NO_ROOT_IN_FILE: cause(),
  /** The files of roots mark all their certificates as rejected for time-stamping. */
  ROOTS_REJECTED: cause(),

  /// Advice
  /** Check again with the CA's current CRL. */
  ADD_CRL: advice<Issuer & Address>('fetchEvidence'),
  /** The flag `--fetch-crls`, or `fetchCrl` of a `Verifier`, would fetch that CRL. */
  USE_FETCH_CRLS: advice('fetchEvidence'),
  /** The certificate names no HTTP address, so a person must get the CRL, for example by LDAP. */
  ADD_CRL_BY_HAND: advice<Issuer & Address>('review'),
  /** Get a CRL from the CA, or add the certificate itself to the roots. */
  ADD_CRL_OR_TRUST: advice<Issuer>('review'),
  /** Check again with the certificate of the CA. */
  CHECK_WITH_CA_FILES: advice<Issuer & Address>('fetchEvidence'),
  /** Ask the CA whether it has revoked the certificate. */
  ASK_CA: advice<Issuer>('review'),
  /** The certificate has ended, and today's CRL says nothing about it. Ask the sender for a CRL of its time. */
  ASK_FOR_OLD_CRL: advice('askSender'),
  /** Check again with newer evidence. */
  CHECK_AGAIN: advice('fetchEvidence'),
  /** Check again after the time at which the answer can become final. */
  CHECK_AGAIN_AFTER: advice<At>('fetchEvidence'),
  /** Check again once the evidence is published, or ask for a proof file. */
  CHECK_AGAIN_OR_ASK: advice<At & Taa>('fetchEvidence'),
  /** Check again with evidence from a certain time or later. */
  CHECK_WITH_LATER_EVIDENCE: advice<At>('fetchEvidence'),
  /** Check again with newer evidence, if the TAA still runs. */
  GET_NEWER_EVIDENCE: advice('fetchEvidence'),
  /** Add a current evidence file or proof file, if the TAA still runs. */
  ADD_CURRENT_DOUBTS: advice('fetchEvidence'),
  /** Add the final evidence file of a TAA that has closed. */
  ADD_FINAL_EVIDENCE: advice('fetchEvidence'),
  /** Check again later. */
  CHECK_AGAIN_LATER: advice('wait'),
  /** Check again when the cluster has a quorum. */
  AWAIT_QUORUM: advice('wait'),
  /** Ask the TSA or its TAA for a proof file. */
  ASK_FOR_PROOF: advice<Taa>('askForProof'),
  /** Ask another trusted TAA for a proof file. If that TAA did not serve the TSA, check without it. */
  ASK_OTHER_TAA: advice<Taa>('askForProof'),
  /** Get a proof file from the TSA, or from the keeper of the archive of a TAA that has closed. */
  GET_GAP_PROOF: advice('askForProof'),
  /** Get a new proof file, which holds the outside time-stamp if there is one. */
  GET_PROOF_WITH_OUTSIDE_DATE: advice('askForProof'),
  /** Get the evidence again, because this copy does not verify. */
  GET_EVIDENCE_AGAIN: advice('askForProof'),
  /** Get the evidence of the TSA that made the token. */
  GET_EVIDENCE_OF_SIGNER: advice('askForProof'),
  /** Get a bracket or a proof file for this very token or moment. */
  GET_OWN_BRACKET: advice<{ readonly subject: 'moment' | 'token' }>('askForProof'),
  /** Include the supplement of that bracket. */
  INCLUDE_SUPPLEMENT: advice('askForProof'),
  /** Add the TSA's list of tokens for that hour. */
  ADD_LIST: advice('askForProof'),
  /** Only the TAA's log decides, so check against its cluster or its archive. */
  CHECK_AGAINST_LOG: advice('askForProof'),
  /** Check against an archive. */
  CHECK_AGAINST_ARCHIVE: advice('askForProof'),
  /** Ask about one device with `taactl cert get`. */
  NAME_THE_DEVICE: advice('askForProof'),
  /** Ask the TAA's staff to check the document, because only they see all TSAs. */
  ASK_TAA_TO_CHECK: advice('askForProof'),
  /** Prove with `taactl cert get` that one TSA did not have the unit. */
  PROVE_UNIT_NOT_HELD: advice('askForProof'),
  /** Ask the TSA whether it issued the token. */
  ASK_TSA: advice('askSender'),
  /** Have the document stamped again by a TSA that records its tokens. */
  STAMP_AGAIN_WITH_RECORD: advice('askSender'),
  /** Have the document stamped again, and check that the new stamp is confirmed. */
  STAMP_AGAIN_CONFIRMED: advice('askSender'),
  /** No evidence is known to change the answer, so look for other proof of the date. */
  SEEK_OTHER_PROOF: advice('askSender'),

  // Programs do not get the codes from here on. A warning has a code of its own.
  SIGNATURE_MISMATCH: uncoded(),
  CHANGED_AFTER_SIGNATURE: uncoded<Quoting>(),
  STAMP_MISMATCH: uncoded<{ readonly file: string }>(),
  NOT_COMPARED: uncoded(),
  NOT_SEARCHED: uncoded<{ readonly part: UnsearchedPart }>(),
  STAMP_MAY_COVER_TEXT: uncoded(),
  FIELD_MAY_COVER_TEXT: uncoded(),
  STOLEN_KEY_MAY_BE_REFUSED: uncoded<At>(),
  STAMPED_AFTER_THEFT: uncoded(),
  REVOCATION_NOT_JUDGED: uncoded(),
  REVOKED_KEY_MAY_BE_REFUSED: uncoded<At>(),
  KEEP_PROOF_FILE: uncoded(),
  IN_PACKED_FILES: uncoded<Quoting & { readonly file: string; readonly others: number }>(),
} as const;
