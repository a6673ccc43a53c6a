/**
 * Works out from the results and the roles of a check what is wrong with the files that the reader has: the one thing to add, remove or
 * wait for. It returns facts, and the page has the words.
 */

import { max } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import { mostUrgentFirst, type NextStep } from '#evidence/answer/next-step.js';
import { publishedBy } from '#evidence/coverage/judge.js';
import { isTokenName, PROOF_EXTENSION } from '../documents/names.js';
import type { CheckRecord, RefusedEvidence } from '../documents/record.js';
import { collectMissingLists, type DocumentResult } from '../documents/rows.js';

export type FileProblem =
  /** A document has no stamp. Its stamp file may have been forgotten. */
  | 'noStamp'
  /** A document has no stamp, and a proof file has no token. The token was probably forgotten. */
  | 'stampFileMissing'
  /** A stamp file is empty or cut off. */
  | 'stampFileUnreadable'
  /** A document does not match its stamp file, and the proof file of that document is for another stamp. */
  | 'otherStampFile'
  /** A stamp file matches no document. */
  | 'documentMissing'
  /** A document cannot be read. */
  | 'documentUnreadable'
  /** Every document has its stamp, and a proof file is for none of them. */
  | 'strayProof'
  | 'evidenceUnreadable'
  | 'evidenceForeign'
  | 'evidencePartlyForeign'
  /** A file does not verify, but every document has its Yes without that file. */
  | 'evidenceNotNeeded';

export interface StepAdvice {
  readonly step: Exclude<NextStep, 'none'>;
  readonly askAgainAt: TaiNs | null;
  /** From when on the TSA's evidence file covers the stamps; null if that time has passed. A proof file can be had earlier. */
  readonly publishedAt: TaiNs | null;
  readonly missingLists: readonly string[];
  /** What is missing is the CRL of a CA, and no evidence of a TAA. */
  readonly needsCrl?: true;
}

export type Advice = { readonly files: readonly string[] } & ({ readonly problem: FileProblem } | StepAdvice);

/** The problems of files come first, and then the steps, the most urgent first. A document with a problem gets no step. */
export function listAdvice(record: CheckRecord): readonly Advice[] {
  const { documents, strayProofs = [], refusedEvidence, checkedAt } = record;
  const problems = new Map<FileProblem, string[]>();
  const note = (problem: FileProblem, files: readonly string[]): void => {
    const known = problems.get(problem) ?? [];
    for (const file of files) known.push(file);
    if (known.length > 0) problems.set(problem, known);
  };
  const stray = new Set(strayProofs);
  const withStep: DocumentResult[] = [];
  for (const document of documents) {
    const found = problemOfDocument(document, stray);
    if (found === null) withStep.push(document);
    else note(found.problem, found.files);
  }
  // Such a proof file may be the right one for a stamp that is still to come.
  const awaitsStamp = [
    'stampFileMissing',
    'stampFileUnreadable',
    'otherStampFile',
    'documentUnreadable',
  ] as const;
  if (!awaitsStamp.some((problem) => problems.has(problem))) note('strayProof', strayProofs);
  const isAnswered = documents.length > 0 && documents.every(({ next }) => next === 'none');
  for (const [name, refusal] of refusedEvidence)
    note(isAnswered ? 'evidenceNotNeeded' : problemOfEvidence(refusal), [name]);
  return [...[...problems].map(([problem, files]) => ({ problem, files })), ...stepsFor(withStep, checkedAt)];
}

function problemOfDocument(
  { file, answer, rows }: DocumentResult,
  strayProofs: ReadonlySet<string>,
): { readonly problem: FileProblem; readonly files: readonly string[] } | null {
  const stampFiles = (rowAnswer: string): readonly string[] =>
    rows.filter((row) => row.document !== null && row.answer === rowAnswer).map((row) => row.file);
  if (answer === 'contentMissing') return { problem: 'documentMissing', files: [file] };
  if (answer === 'noStamp')
    return { problem: strayProofs.size > 0 ? 'stampFileMissing' : 'noStamp', files: [file] };
  if (answer === 'unreadable') {
    const broken = rows.filter((row) => row.time === null && isTokenName(row.file)).map((row) => row.file);
    if (broken.length > 0) return { problem: 'stampFileUnreadable', files: broken };
    return { problem: 'documentUnreadable', files: [file] };
  }
  const unmatched =
    answer === 'altered' && strayProofs.has(file + PROOF_EXTENSION) ? stampFiles('altered') : [];
  return unmatched.length === 0 ? null : { problem: 'otherStampFile', files: unmatched };
}

function problemOfEvidence({ isPartlyUsed, isUnreadable }: RefusedEvidence): FileProblem {
  if (isPartlyUsed) return 'evidencePartlyForeign';
  return isUnreadable === true ? 'evidenceUnreadable' : 'evidenceForeign';
}

const needsCrl = ({ reasonCodes, next }: DocumentResult): boolean =>
  (next === 'wait' || next === 'fetchEvidence') &&
  (reasonCodes.includes('ADD_CRL') || reasonCodes.includes('ADD_CRL_AFTER'));

export const stepsFor = (documents: readonly DocumentResult[], now: TaiNs): readonly Advice[] => [
  ...listSteps(
    documents.filter((one) => !needsCrl(one)),
    now,
  ),
  ...listSteps(documents.filter(needsCrl), now).map((step) => ({
    ...step,
    publishedAt: null,
    needsCrl: true as const,
  })),
];

function listSteps(documents: readonly DocumentResult[], now: TaiNs): readonly (Advice & StepAdvice)[] {
  const steps = [...new Set(documents.map(({ next }) => next))].filter((next) => next !== 'none');
  return steps.sort(mostUrgentFirst).map((step) => {
    const own = documents.filter(({ next }) => next === step);
    const dates = own.flatMap(({ askAgainAt }) => askAgainAt ?? []);
    const times = own.flatMap(({ time }) => time ?? []);
    return {
      files: own.map(({ file }) => file),
      step,
      askAgainAt: dates.length === 0 ? null : dates.reduce(max),
      publishedAt: times.length === 0 ? null : pendingPublication(times.reduce(max), now),
      missingLists: collectMissingLists(own.flatMap(({ rows }) => rows)),
    };
  });
}

/** When the TSA's evidence file will cover a stamp of this time; null if it should do so already. */
export const pendingPublication = (time: TaiNs, now: TaiNs): TaiNs | null =>
  publishedBy(time) > now ? publishedBy(time) : null;
