/** Defines the types for the results that the working tree and a release give for the same history, and for the differences between these results. */

import { isDeepStrictEqual } from 'node:util';
import type { JudgedMoment, MomentRefusal } from '#evidence/moment/index.js';
import type { Colour } from '#reporting/compliance/core/finding.js';
import type { Finding } from '#reporting/reports/rendering/result/finding.js';
import type { Answer } from '#evidence/moment/rules/answer.js';
import type { Line } from '../verifier/folders/readers.js';
import type { Scene } from '../verifier/folders/scene.js';
import type { MonthFacts } from './months.js';

export interface AnswerResult {
  readonly answer: Answer | 'noEvidence';
  /** In English. */
  readonly reason: string;
  /** The first line that an auditor reads, in English. */
  readonly headline: string;
  readonly judgement: JudgedMoment | MomentRefusal | null;
}

export interface ReportResult {
  readonly colour: string;
  /** The colour for a reader who has the report's original, and no log. */
  readonly colourWithoutLog: string;
  /** The weight of each finding, in the order of the result box. One fault makes a month red, so the colour hides the other findings. */
  readonly weights: readonly Finding['weight'][];
  readonly weightsWithoutLog: readonly Finding['weight'][];
  /** By TSA, as the first table states it. */
  readonly availability: readonly string[];
  /** Keys of `advice` in the messages of the result box, sorted. */
  readonly advice: readonly string[];
  /** SHA-256 of the original. */
  readonly cbor: string;
  /** SHA-256 of the files in both languages. */
  readonly csv: string;
}

export interface RowResult {
  readonly colour: Colour | 'absent';
}

/** The JSON of one document. Its answer is `absent` if the check has no such line. */
export type DocumentResult = Partial<Line> & { readonly answer: string };

interface Compared<Result> {
  /** The options of `npm run compare` that repeat this history. */
  readonly replay: string;
  /** What happened in the history, and what was asked. */
  readonly story: string;
  /** The fields of the two results that differ. */
  readonly fields: readonly (keyof Result)[];
  readonly released: Result;
  readonly current: Result;
}

/**
 * The files with which a token is judged. `own` is the token's fresh evidence, and `from the log` the same for the program that has
 * just made it. `other` is the bracket of another moment, and `early` is
 * the token's evidence from an earlier state of the log. `partner’s` is the token's fresh evidence as the other host
 * gives it. `old proof file` holds `own`, and is checked a year after the token.
 */
export const evidenceChoices = [
  'from the log',
  'own',
  'other',
  'early',
  'own and other',
  'early and own',
  'early and other',
  'own and partner’s',
  'own bracket alone',
  'early and new doubts',
  'old proof file',
] as const;
export type EvidenceChoice = (typeof evidenceChoices)[number];

/** What the generator knows about a token. Add a fact when an intended difference needs one. */
export interface TokenFacts {
  /** The token claims a time after a leap second that was announced, and that verifiers know only from the audits. */
  readonly followsLeapSecond: boolean;
  /** The TAA closes at the end of the history. */
  readonly hasClosed?: boolean;
  /** The TAA is recovered at some point. */
  readonly hasRecovery?: boolean;
  /** One sound host has the unit throughout, and every bracket is of the token's time. */
  readonly isUneventful?: boolean;
  /** Cluster time stands still at some point: in an outage of the clocks, or at a recovery. */
  readonly hasFrozenTime?: boolean;
}

/** What was generated and asked. No program has a part in these circumstances. */
export interface AnswerSituation {
  readonly subject: 'answer';
  readonly facts: TokenFacts;
  readonly evidence: EvidenceChoice;
}

export interface ReportSituation {
  readonly subject: 'report';
  readonly facts: MonthFacts;
}

export interface RowSituation {
  readonly subject: 'row';
  /** The title in ./compliance-stories.ts. */
  readonly story: string;
}

export interface DocumentSituation {
  readonly subject: 'document';
  readonly scene: Scene;
  /** The name of the line, or `.` for the exit code and the rest of the JSON. */
  readonly file: string;
  /** The check has a period, and only the document's presence in it is compared. */
  readonly hasPeriod: boolean;
}

export type Situation = AnswerSituation | ReportSituation | RowSituation | DocumentSituation;

export interface AnswerDifference extends Compared<AnswerResult>, AnswerSituation {
  /** The answer of the release about the same token, with another choice of its evidence. */
  readonly releasedWith: (evidence: EvidenceChoice) => AnswerResult['answer'];
}

export type ReportDifference = Compared<ReportResult> & ReportSituation;
export type RowDifference = Compared<RowResult> & RowSituation & { readonly row: string };
export type DocumentDifference = Compared<DocumentResult> & DocumentSituation;
export type Difference = AnswerDifference | ReportDifference | RowDifference | DocumentDifference;

/** What the comparison of one history found. */
export interface Comparison<Found extends Difference = Difference> {
  /** The verdict of the working tree for each question, such as `yes`. The totals show what a run has reached. */
  readonly verdicts: readonly string[];
  readonly differences: readonly Found[];
}

export function differingFields<Result extends object>(
  released: Result,
  current: Result,
): readonly (keyof Result)[] {
  const fields = Object.keys(released) as (keyof Result)[];
  return fields.filter((field) => !isDeepStrictEqual(released[field], current[field]));
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);

const SHOWN_LENGTH = 400;

function show(value: unknown): string {
  const text = JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `${part}` : part));
  return value === undefined ? 'absent' : text.slice(0, SHOWN_LENGTH);
}

/** One line for each innermost field that differs. */
export function changesBetween(released: unknown, current: unknown, path = ''): readonly string[] {
  if (isDeepStrictEqual(released, current)) return [];
  if (
    Array.isArray(released) &&
    Array.isArray(current) &&
    released.length === current.length &&
    released.every(isRecord)
  )
    return released.flatMap((item, at) => changesBetween(item, current[at], `${path}.${at}`));
  if (!isRecord(released) || !isRecord(current)) return [`${path}: ${show(released)} -> ${show(current)}`];
  const fields = new Set([...Object.keys(released), ...Object.keys(current)]);
  return [...fields].flatMap((field) =>
    changesBetween(released[field], current[field], path === '' ? field : `${path}.${field}`),
  );
}
