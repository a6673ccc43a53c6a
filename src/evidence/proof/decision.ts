/**
 * Answers one question about a token or a moment from the files and doubts in an evidence pool (./pool.ts). This file collects the facts
 * that the brackets and the evidence files prove, and ../answer/from-facts.ts combines the facts into the answer.
 */

import type { SignatureVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { answerFromFacts } from '../answer/from-facts.js';
import { saysTheSame, type Verdict } from '../answer/token-verdict.js';
import type { Doubt } from '../doubts/doubt.js';
import type { MomentQuery, MomentRefusal } from '../moment/index.js';
import { judgeBrackets, type JudgedBrackets } from './bracket-sources.js';
import type { PooledDoubts } from './pooled-doubts.js';
import { joined, type Source, type SourceOpener } from './sources.js';
import { judgeStatements } from './statement-sources.js';

export interface DecisionContext {
  readonly opener: SourceOpener;
  readonly doubts: PooledDoubts;
  /** Doubts that the caller has read from the log, and that no file proves. */
  readonly inLog: readonly Doubt[];
  /** Undefined if the evidence was just fetched from the running cluster. */
  readonly now: TaiNs | undefined;
  readonly cluster: string;
  /** Without a cache, since a statement's judge verifies each token only once. */
  readonly tokenVerifier: SignatureVerifier;
}

/** What one source says about the question, and the files that say it, apart from doubts and lists. */
export interface JudgedSource {
  readonly verdict: Verdict;
  readonly devices: readonly string[];
  readonly files: () => readonly Uint8Array[];
}

export interface Decision {
  /** Null if no source says anything about the question. */
  readonly verdict: Verdict | null;
  /** The sources that a proof file must hold to give the same verdict. */
  readonly counted: () => readonly JudgedSource[];
  /** The devices whose hourly lists may hold the record that the answer lacks. */
  readonly listedBy: readonly string[];
  /** What the single audits say, also if a coverage statement decides. */
  readonly byAudits: JudgedBrackets['judged'] | null;
  readonly isByAudits: boolean;
  /** The sources whose brackets do not verify, and that other evidence has replaced. */
  readonly replaced: ReadonlyMap<Source, MomentRefusal>;
}

export function decide(query: MomentQuery, sources: readonly Source[], context: DecisionContext): Decision {
  const { brackets, refused } = judgeBrackets(query, sources, context);
  const statements =
    query.token === null ? [] : judgeStatements(query.token, joined(sources), brackets, context);
  const isAlone = !statements.some(({ verdict }) => verdict.facts !== undefined);
  const audits = isAlone ? brackets.map((one) => unlessOfOtherMoments(one, sources)) : brackets;
  // Audits tell why a time is not covered, and a statement does not. So the audits come first, to lend their words.
  const judged = [...audits, ...statements];
  const sum = answerFromFacts(judged);
  const deciding = audits.find((one) => one === sum?.decidedBy);
  const byAudits = (deciding ?? answerFromFacts(brackets)?.decidedBy)?.judged ?? null;
  return {
    verdict: sum?.verdict ?? null,
    counted: () => (sum === null ? [] : countedSources(judged, sum.verdict)),
    listedBy: lacksRecord(sum) ? judged.filter(lacksRecord).flatMap(({ devices }) => devices) : [],
    byAudits,
    isByAudits: deciding !== undefined,
    replaced: deciding?.judged.ok === false ? new Map() : refused,
  };
}

const lacksRecord = (source: { readonly verdict: Verdict } | null): boolean =>
  source?.verdict.facts?.objections.some(({ kind }) => kind === 'missingRecord') === true;

/** Leaves out each source without which the sum stays the same, so that a proof does not grow each time that it is saved again. */
function countedSources(sources: readonly JudgedSource[], sum: Verdict): readonly JudgedSource[] {
  let counted = sources;
  for (const source of sources.toReversed()) {
    const others = counted.filter((one) => one !== source);
    const without = answerFromFacts(others)?.verdict;
    if (without !== undefined && saysTheSame(without, sum)) counted = others;
  }
  return counted;
}

/** The bracket of one stamp may lie loose beside a document with two, and must then not fail the other stamp. */
function unlessOfOtherMoments(brackets: JudgedBrackets, sources: readonly Source[]): JudgedBrackets {
  const isUnasked = sources.every((one) => one.brackets.length === 0 || one.isOfOtherMoments === true);
  if (brackets.verdict.answer !== 'notShown' || !isUnasked) return brackets;
  return { ...brackets, verdict: { ...brackets.verdict, isOfOtherDevice: true } };
}
