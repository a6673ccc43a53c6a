/**
 * Derives advice from the results of a check of documents: which file the user should add, remove or wait for. The advice is data, which
 * ../pages/banner/advice.ts puts into words.
 */

import { max } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import { mostUrgentFirst, type NextStep } from '#evidence/answer/next-step.js';
import { publishedBy } from '#evidence/coverage/judge.js';
import type { Reason, ReasonCode } from '#evidence/reasons/reason.js';
import {
  addTo,
  baseName,
  cached,
  isTokenName,
  isValidationName,
  PROOF_EXTENSION,
  stemsOf,
  unnumberedPath,
  withoutExtension,
} from '../documents/names.js';
import type { CheckRecord, RefusedEvidence } from '../documents/record.js';
import {
  collectMissingLists,
  isMatching,
  needsReview,
  unmatchedStampFiles,
  type DocumentResult,
} from '../documents/rows.js';
import { isStampMismatch } from '../documents/warnings.js';

export type FileProblem =
  /** A document has no stamp. Its stamp file may have been forgotten. */
  | 'noStamp'
  /** A document has no stamp, and a proof file has no token. The token was probably forgotten. */
  | 'stampFileMissing'
  /**
   * A document has no stamp, and a stamp file of its name matches no document. That file may show an edit, but
   * it lies in another folder, or has got the number of a namesake.
   */
  | 'stampFileOfNamesake'
  /** A stamp file is empty or cut off. */
  | 'stampFileUnreadable'
  /** A document does not match its stamp file, and the proof file of that document is for another stamp. */
  | 'otherStampFile'
  /** A stamp file bears the name of a document that only another stamp matches. It was added by mistake, or shows an edit. */
  | 'mismatchedStampFile'
  /** A stamp file is empty or cut off, and another stamp matches its document. */
  | 'spareStampFileUnreadable'
  /** A stamp file matches no document. */
  | 'documentMissing'
  /** A file of certificates or a CRL is damaged, or exceeds its limit. */
  | 'caFileUnreadable'
  /** A document cannot be read. */
  | 'documentUnreadable'
  /** Every document has its stamp, and a proof file is for none of them. */
  | 'strayProof'
  | 'evidenceUnreadable'
  | 'evidenceForeign'
  | 'evidencePartlyForeign'
  /** A file does not verify, but every document is Yes or Valid without that file. */
  | 'evidenceNotNeeded';

/** Why a step is needed, where the step alone does not say what to do. Equally urgent steps are given in this order. */
const stepCauses = [
  /** The reader has demanded an outside date, and the stamp has none under the reader's roots. */
  'outsideDate',
  /** The stamp lacks the certificate of its TSA. */
  'tsaCertificate',
  /** No evidence knows the TSA, and its certificate leads to none of the reader's roots. */
  'otherRoot',
  /** No evidence knows the TSA, and the reader has given no roots. */
  'unknownTsa',
  /** The stamp is in doubt, unless an hourly list has its record. */
  'doubtWithoutRecord',
  /** A warning shows signs of an edit. */
  'edit',
  'other',
  /** The stamp file does not match the document. The reader may have taken the wrong one. */
  'stampFile',
  /** The TSA's evidence file will cover the stamp only later. */
  'publication',
  /** The document matches its stamp, so the sender has no other original to give. */
  'date',
  /** No CRL can be verified without the certificate of a CA. */
  'caCertificate',
  /** What is missing is the CRL of a CA, and no evidence of a TAA. */
  'crl',
] as const;
export type StepCause = (typeof stepCauses)[number];

export interface StepAdvice {
  readonly step: Exclude<NextStep, 'none'>;
  readonly cause: StepCause;
  /** The name of the CA whose certificate or CRL is missing. It is a stranger's text. */
  readonly ca?: string | undefined;
  readonly askAgainAt: TaiNs | null;
  /** From when on the TSA's evidence file covers the stamps; null if that time has passed. A proof file can be had earlier. */
  readonly publishedAt: TaiNs | null;
  readonly missingLists: readonly string[];
  /** The stamp files that do not match the documents. */
  readonly unmatchedStampFiles?: readonly string[];
}

export type Advice = { readonly files: readonly string[] } & ({ readonly problem: FileProblem } | StepAdvice);

export interface RecordWithReasons extends CheckRecord {
  /** Without the values of its reasons, the step for a document names no CA. */
  readonly reasons?: ReadonlyMap<DocumentResult, readonly Reason[]>;
}

/** The problems of files come first, and then the steps, the most urgent first. A document with a problem of its own gets no step. */
export function listAdvice(record: RecordWithReasons): readonly Advice[] {
  const { documents, strayProofs = [], refusedEvidence } = record;
  const problems = new Map<FileProblem, string[]>();
  const note = (problem: FileProblem, files: readonly string[]): void => {
    const known = problems.get(problem) ?? [];
    for (const file of files) known.push(file);
    if (known.length > 0) problems.set(problem, known);
  };
  const stray = new Set(strayProofs);
  const withStep: DocumentResult[] = [];
  const mismatches = findMismatches(documents);
  const withNamesakeStamp = findWithNamesakeStamp(documents);
  // It comes first, because the advice about that stamp file could remove the sign of an edit.
  note('stampFileOfNamesake', [...withNamesakeStamp]);
  note('mismatchedStampFile', [...mismatches.stampFiles]);
  for (const document of documents) {
    if (mismatches.stampFiles.has(document.file) || withNamesakeStamp.has(document.file)) continue;
    if (isMatching(document.integrity)) note('spareStampFileUnreadable', brokenStampFiles(document));
    const found = problemOfDocument(document, stray);
    if (found !== null) note(found.problem, found.files);
    else if (document.next !== 'review' || !mismatches.explained.has(document)) withStep.push(document);
  }
  // Such a proof file may be the right one for a stamp that is still to come.
  const awaitsStamp = [
    'stampFileMissing',
    'stampFileOfNamesake',
    'stampFileUnreadable',
    'otherStampFile',
    'documentUnreadable',
  ] as const;
  if (!awaitsStamp.some((problem) => problems.has(problem))) note('strayProof', strayProofs);
  const isAnswered =
    documents.length > 0 && documents.every(({ next }) => next === 'none' || next === 'unaudited');
  for (const [name, refusal] of refusedEvidence)
    note(isAnswered ? 'evidenceNotNeeded' : problemOfEvidence(refusal), [name]);
  return [...[...problems].map(([problem, files]) => ({ problem, files })), ...stepsFor(withStep, record)];
}

/**
 * The stamp files that give a document the warning `stampMismatch`, and the documents that show no other sign of an edit. A stamp file that
 * counts for another document has no line of its own, and is not among them, because its removal would cost that document its stamp.
 */
function findMismatches(documents: readonly DocumentResult[]): {
  readonly stampFiles: ReadonlySet<string>;
  readonly explained: ReadonlySet<DocumentResult>;
} {
  const byDocumentName = new Map<string, string[]>();
  for (const { file, reasonCodes } of documents)
    if (reasonCodes.includes('NAMED_AFTER_OTHER_FILE'))
      addTo(byDocumentName, unnumberedPath(withoutExtension(file)), file);
  const stampFiles = new Set<string>();
  const explained = new Set<DocumentResult>();
  for (const document of documents.filter(({ warnings }) => warnings.some(isStampMismatch))) {
    const named = byDocumentName.get(unnumberedPath(document.file)) ?? [];
    for (const file of named) stampFiles.add(file);
    const warnings = document.warnings.filter((warning) => !isStampMismatch(warning));
    if (named.length > 0 && !needsReview({ warnings })) explained.add(document);
  }
  return { stampFiles, explained };
}

function findWithNamesakeStamp(documents: readonly DocumentResult[]): ReadonlySet<string> {
  const filesWith = (wanted: DocumentResult['answer']): readonly string[] =>
    documents.filter(({ answer }) => answer === wanted).map(({ file }) => file);
  const plainName = (file: string): string => unnumberedPath(baseName(file));
  const stems = new Set(filesWith('contentMissing').map((file) => plainName(withoutExtension(file))));
  return new Set(
    filesWith('noStamp').filter((file) => [...stemsOf(plainName(file))].some((stem) => stems.has(stem))),
  );
}

const brokenStampFiles = ({ rows }: DocumentResult): readonly string[] =>
  rows
    .filter(({ answer, time, file }) => answer === 'unreadable' && time === null && isTokenName(file))
    .map(({ file }) => file);

function problemOfDocument(
  document: DocumentResult,
  strayProofs: ReadonlySet<string>,
): { readonly problem: FileProblem; readonly files: readonly string[] } | null {
  const { file, answer } = document;
  if (answer === 'contentMissing') return { problem: 'documentMissing', files: [file] };
  if (answer === 'noStamp')
    return { problem: strayProofs.size > 0 ? 'stampFileMissing' : 'noStamp', files: [file] };
  if (answer === 'unreadable') {
    if (isValidationName(file)) return { problem: 'caFileUnreadable', files: [file] };
    const broken = brokenStampFiles(document);
    if (broken.length > 0) return { problem: 'stampFileUnreadable', files: broken };
    return { problem: 'documentUnreadable', files: [file] };
  }
  const unmatched =
    answer === 'altered' && strayProofs.has(file + PROOF_EXTENSION) ? unmatchedStampFiles(document) : [];
  return unmatched.length === 0 ? null : { problem: 'otherStampFile', files: unmatched };
}

function problemOfEvidence({ isPartlyUsed, isUnreadable }: RefusedEvidence): FileProblem {
  if (isPartlyUsed) return 'evidencePartlyForeign';
  return isUnreadable === true ? 'evidenceUnreadable' : 'evidenceForeign';
}

/** Documents share a step only if it has the same cause. For example, an old stamp need not wait for the evidence of a new one. */
function causeOfStep(document: DocumentResult, now: TaiNs): StepCause {
  const { answer, next, time, integrity, reasonCodes } = document;
  const has = (...codes: readonly ReasonCode[]): boolean => codes.some((code) => reasonCodes.includes(code));
  if (next === 'review' && needsReview(document)) return 'edit';
  if (next === 'fetchEvidence' || next === 'review') {
    if (has('CHECK_WITH_CA_FILES')) return 'caCertificate';
    if (has('ADD_CRL', 'ADD_CRL_BY_HAND', 'ADD_CRL_OR_TRUST')) return 'crl';
  }
  if (answer === 'notShown' && has('NO_OUTSIDE_DATE', 'OUTSIDE_DATE_REFUSED')) return 'outsideDate';
  if (answer === 'noEvidence' && has('TSA_CERTIFICATE_MISSING')) return 'tsaCertificate';
  if (answer === 'noEvidence' && has('NO_TRUSTED_ROOT')) return 'otherRoot';
  if (answer === 'noEvidence' && next === 'askForProof') return 'unknownTsa';
  if (next === 'askSender' && isMatching(integrity)) return 'date';
  // A PDF holds its stamp, so it must not share the step of a document whose stamp file may be the wrong one.
  if (next === 'askSender' && unmatchedStampFiles(document).length > 0) return 'stampFile';
  const needsPublished = next === 'fetchEvidence' || next === 'fetchLists';
  if (needsPublished && time !== null && pendingPublication(time, now) !== null) return 'publication';
  return answer === 'inDoubt' && next === 'fetchLists' ? 'doubtWithoutRecord' : 'other';
}

function missingCaIn(reasons: readonly Reason[]): string | undefined {
  for (const reason of reasons) {
    if (reason.code === 'NO_TRUSTED_ROOT') return reason.signer;
    if ('issuer' in reason) return reason.issuer;
  }
  return undefined;
}

type SharedStep = Pick<StepAdvice, 'step' | 'cause' | 'ca'>;

const firstToTake = (a: SharedStep, b: SharedStep): number =>
  mostUrgentFirst(a.step, b.step) || stepCauses.indexOf(a.cause) - stepCauses.indexOf(b.cause);

export function stepsFor(documents: readonly DocumentResult[], record: RecordWithReasons): readonly Advice[] {
  const { reasons, checkedAt: now } = record;
  const groups = new Map<string, { readonly shared: SharedStep; readonly own: DocumentResult[] }>();
  for (const document of documents) {
    if (document.next === 'none') continue;
    const shared = {
      step: document.next,
      cause: causeOfStep(document, now),
      ca: missingCaIn(reasons?.get(document) ?? []),
    };
    cached(groups, JSON.stringify(shared), () => ({ shared, own: [] })).own.push(document);
  }
  return [...groups.values()].map(({ shared, own }) => adviceFor(own, shared, now)).sort(firstToTake);
}

function adviceFor(
  documents: readonly DocumentResult[],
  shared: SharedStep,
  now: TaiNs,
): Advice & StepAdvice {
  const dates = documents.flatMap(({ askAgainAt }) => askAgainAt ?? []);
  const times = documents.flatMap(({ time }) => time ?? []);
  return {
    ...shared,
    files: documents.map(({ file }) => file),
    askAgainAt: dates.length === 0 ? null : dates.reduce(max),
    publishedAt: times.length === 0 ? null : pendingPublication(times.reduce(max), now),
    missingLists: collectMissingLists(documents.flatMap(({ rows }) => rows)),
    unmatchedStampFiles: documents.flatMap(unmatchedStampFiles),
  };
}

/** When the TSA's evidence file will cover a stamp of this time; null if it should do so already. */
export const pendingPublication = (time: TaiNs, now: TaiNs): TaiNs | null =>
  publishedBy(time) > now ? publishedBy(time) : null;
