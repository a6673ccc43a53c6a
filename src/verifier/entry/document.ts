/** Gives the answer of `Verifier` for one document. The sender's files are laid out as a folder, which is examined as `taactl check` does. */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { min } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import type { Overdue } from '#evidence/age/overdue.js';
import type { Answer } from '#evidence/moment/rules/answer.js';
import { mostUrgentFirst, type NextStep } from '#evidence/answer/next-step.js';
import { gravestFirst } from '#evidence/answer/rankings.js';
import { bidiIsolate, bilingual, type Bilingual } from '#evidence/messages/text.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import type { TaaPools } from '#evidence/proof/taa-pools.js';
import type { ReasonCode } from '#evidence/reasons/reason.js';
import { deservesProof, type CheckedDocument } from '../documents/check.js';
import { MAX_STAMPS_OF_PROOF } from '../documents/limits.js';
import {
  collectMissingLists,
  type DocumentResult,
  type DocumentWarning,
  type Integrity,
  type RowAnswer,
} from '../documents/rows.js';
import { examineDocuments, type DocumentsExamination } from '../examination/documents.js';
import { FileEvidence } from '../examination/file-evidence.js';
import { utcOrNull } from './json.js';
import type { FailedRead, FolderVisit, ReadWarning } from './published/visit.js';
import { layOut, resultWithoutStamp, type SentFolder } from './sent-folder.js';
import { refusalFields, type RefusalFields } from '../documents/output/refusal.js';
import type { CertificateOptions } from '../documents/validity/certificate-gatherer.js';

/** A document, with the files that came with it. */
export interface SentDocument {
  /**
   * The name under which people will open the file, and not one that your service has stored it under. Its
   * ending tells the format, such as `.pdf` or `.zip`, and decides whether a stamp on a part of the file dates it.
   */
  readonly name: string;
  readonly bytes: Uint8Array;
  /** A time-stamp token or a detached CAdES signature, unless the stamp is in the document. */
  readonly token?: Uint8Array | null | undefined;
  /** The document's proof file. One that does not verify is ignored, and named in `refusedEvidence`. */
  readonly proof?: Uint8Array | null | undefined;
}

/** The answer for one file, as plain JSON. Times are in UTC, such as `2026-11-24T12:00:00.000000000Z`. */
export interface FileAnswer {
  /** The name of the document. A file in a ZIP file is named like `march.zip/invoice.pdf`. */
  readonly file: string;
  /** In hexadecimal. Null if the file cannot be unpacked. */
  readonly sha256: string | null;
  /** `clock` if the document matches its stamp, and otherwise what is wrong with the document. */
  readonly answer: RowAnswer;
  /** What to do now. You may rely on the document if this is `none`. */
  readonly next: NextStep;
  /** When to check again. Null unless `next` is `wait`, and a date is known. */
  readonly askAgainAt: string | null;
  /** The names of the lists to fetch, if `next` is `fetchLists`. */
  readonly missingLists: readonly string[];
  /** Why a provisional answer must not be accepted even for the time being, so that `taactl check` exits with 6. Otherwise null. */
  readonly overdue: Overdue | null;
  /** Sentences for people, in English and Japanese. */
  readonly reason: Bilingual;
  /** The same for programs, in the order of the sentences. For example, `TSA_KEY_STOLEN` tells a stolen key from `TSA_STOPPED`. */
  readonly reasonCodes: readonly ReasonCode[];
  readonly integrity: Integrity;
  /** The time that the deciding stamp states. It is proven only with a Yes. */
  readonly time: string | null;
  /** The answer for the token of that stamp alone. */
  readonly clock: Answer | 'noEvidence' | 'valid' | null;
  /** Two sites confirmed the time of that token. Otherwise people are shown a `yes` as "Yes, by audits". */
  readonly isConfirmed: boolean;
  readonly tsa: string | null;
  /**
   * When the TSA's certificate of the newest stamp ends. Have the document stamped again before then, or other validators may refuse it.
   * Null if neither the token nor the evidence holds that certificate.
   */
  readonly certificateEnds: string | null;
  /** Until when the answer `valid` holds, unless a later stamp renews the document. Null for any other answer. */
  readonly validUntil: string | null;
  /** A revocation after this date would not be known. Null unless a CRL or an OCSP response has cleared the deciding stamp. */
  readonly revocationKnownAt: string | null;
  /** The TAA whose evidence decides. `hash` is its fingerprint. */
  readonly taa: { readonly name: string; readonly hash: string } | null;
  /** The answer says nothing of what became known after this. */
  readonly knownAt: string | null;
  /** Signs of an edit before the stamp, or of a revocation. They change no answer, but can make `next` `review` or `fetchEvidence`. */
  readonly warnings: readonly DocumentWarning[];
}

/** The result of `Verifier.checkDocument`. A ZIP file gets the gravest answer and the most urgent step of its `contents`. */
export interface DocumentAnswer extends FileAnswer {
  /** For a ZIP file, the answer for each document in it, and for the ZIP file itself if that is stamped. Otherwise empty. */
  readonly contents: readonly FileAnswer[];
  /** The files in a ZIP file that are neither documents nor evidence, such as `Thumbs.db`. */
  readonly skipped: readonly string[];
  /** The sender's files that were used as evidence. */
  readonly usedEvidence: readonly string[];
  /** The sender's proof files that are for none of the stamps. */
  readonly strayProofs: readonly string[];
  /** The sender's evidence that was not used, and why. */
  readonly refusedEvidence: readonly ({ readonly file: string } & RefusalFields)[];
  /** The published files that `read` has failed to give. The answer then rests on cached copies, or `next` is `fetchEvidence`. */
  readonly failedReads: readonly FailedRead[];
  /** The published files that may lack a recent doubt, although `read` has given them. */
  readonly readWarnings: readonly ReadWarning[];
}

export interface DocumentContext {
  /** They get the sender's evidence, so they must serve no other check. */
  readonly pools: TaaPools;
  readonly visit: FolderVisit;
  readonly now: TaiNs;
  readonly confirmed: boolean;
  readonly certificateOptions: CertificateOptions;
}

interface CheckedFolder extends DocumentsExamination {
  readonly sent: SentFolder;
  readonly checked: readonly CheckedDocument[];
}

async function checkSent(
  document: SentDocument,
  { pools, visit, now, confirmed, certificateOptions }: DocumentContext,
): Promise<CheckedFolder> {
  const sent = await layOut(document);
  const evidence = new FileEvidence(pools, undefined, visit.finder);
  const options = { now, confirmed, withHashes: true, isUnfetched: visit.isUnfetched };
  const examination = await examineDocuments({ ...sent, evidence, ...options, ...certificateOptions });
  const checked: CheckedDocument[] = [];
  for await (const one of examination.documents)
    // A token that is for another file gets a result of its own, about which nobody has asked.
    if (one.file !== sent.token) checked.push(one);
  return { ...examination, sent, checked };
}

export async function answerDocument(
  document: SentDocument,
  context: DocumentContext,
): Promise<DocumentAnswer> {
  const { sent, checked, folder, roles } = await checkSent(document, context);
  const { givenName } = sent;
  const { usedEvidence, strayProofs, refusedEvidence } = roles();
  const results = checked.flatMap(({ result }) => result ?? []);
  const answers = results.map((result) => ({ ...toFileAnswer(result), file: givenName(result.file) }));
  const isZip = folder.zips.size > 0;
  const withRole = new Set([...checked.map(({ file }) => file), ...folder.evidence]);
  return {
    ...(answers[0] ?? toFileAnswer(resultWithoutStamp(document))),
    ...(isZip && sumUpZip(document, answers)),
    contents: isZip ? answers : [],
    skipped: [...folder.skipped]
      .filter((file) => folder.containers.has(file) && !withRole.has(file))
      .map(({ name }) => givenName(name)),
    usedEvidence: usedEvidence.map(givenName),
    strayProofs: strayProofs.map(givenName),
    refusedEvidence: [...refusedEvidence].map(([file, refusal]) => ({
      file: givenName(file),
      ...refusalFields(refusal),
    })),
    failedReads: context.visit.failedReads,
    readWarnings: context.visit.readWarnings,
  };
}

/** No bad file may hide behind a good one, so the gravest answer stands for the ZIP file, with the most urgent step. */
function sumUpZip({ name, bytes }: SentDocument, answers: readonly FileAnswer[]): FileAnswer | undefined {
  const [gravest] = answers.toSorted(
    (a, b) =>
      gravestFirst(a.answer, b.answer) ||
      Number(a.overdue === null) - Number(b.overdue === null) ||
      Number(a.isConfirmed) - Number(b.isConfirmed),
  );
  const [next] = answers.map((one) => one.next).sort(mostUrgentFirst);
  if (gravest === undefined || next === undefined) return undefined;
  const waits = answers.flatMap(({ askAgainAt }) => askAgainAt ?? []).sort();
  const about = bidiIsolate(gravest.file);
  return {
    ...gravest,
    file: name,
    sha256: hexOf(sha256(bytes)),
    next,
    askAgainAt: next === 'wait' ? (waits.at(-1) ?? null) : null,
    missingLists: [...new Set(answers.flatMap(({ missingLists }) => missingLists))].sort(),
    reason: bilingual(`${about}: ${gravest.reason.en}`, `${about}：${gravest.reason.ja}`),
    certificateEnds: certificateEndsOfZip(name, answers),
    validUntil:
      gravest.validUntil && (answers.flatMap(({ validUntil }) => validUntil ?? []).sort()[0] ?? null),
    revocationKnownAt:
      gravest.revocationKnownAt &&
      (answers.flatMap(({ revocationKnownAt }) => revocationKnownAt ?? []).sort()[0] ?? null),
    warnings: answers.flatMap(({ warnings }) => warnings),
  };
}

/** A stamp on the ZIP file renews the stamps in it. Without one, the ZIP file is due when the first of its documents is. */
function certificateEndsOfZip(name: string, answers: readonly FileAnswer[]): string | null {
  const ofZip = answers.find(({ file }) => file === name)?.certificateEnds;
  const [first] = answers.flatMap(({ certificateEnds }) => certificateEnds ?? []).sort();
  return ofZip ?? first ?? null;
}

export function toFileAnswer(result: DocumentResult): FileAnswer {
  const dates = result.rows.flatMap(({ knownAt }) => knownAt ?? []);
  return {
    file: result.file,
    sha256: result.sha256,
    answer: result.answer,
    next: result.next,
    askAgainAt: utcOrNull(result.askAgainAt),
    missingLists: collectMissingLists(result.rows),
    overdue: result.overdue,
    reason: result.reason,
    reasonCodes: result.reasonCodes,
    integrity: result.integrity,
    time: utcOrNull(result.time),
    clock: result.clock,
    isConfirmed: result.isConfirmed,
    tsa: result.tsa,
    certificateEnds: utcOrNull(result.certificateEnds),
    validUntil: utcOrNull(result.validUntil),
    revocationKnownAt: utcOrNull(result.revocationKnownAt),
    taa: result.taa ? { ...result.taa } : null,
    knownAt: utcOrNull(dates.length === 0 ? null : dates.reduce(min)),
    warnings: result.warnings,
  };
}

export async function makeProof(
  document: SentDocument,
  context: DocumentContext,
): Promise<Uint8Array | null> {
  const { checked, partsFor } = await checkSent(document, context);
  const stamps = checked.filter(deservesProof).flatMap((one) => one.stamps);
  if (stamps.length > MAX_STAMPS_OF_PROOF) return null;
  const proven = [];
  for (const { token, bytes } of stamps) {
    const files = await partsFor(token, bytes);
    if (files.length > 0) proven.push({ token, files });
  }
  return proven.length === 0 ? null : encodeProofFile(proven);
}
