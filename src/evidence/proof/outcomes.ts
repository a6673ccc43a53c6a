/** Collects the outcomes that the brackets and the evidence files in a pool (./pool.ts) give for one question about a token or a moment. */

import type { SignatureVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { decideToken, type TokenDecision } from '../answer/decide/token.js';
import { answerToken, explainToken } from '../answer/explain-token.js';
import { saysTheSame, type SourceOutcome } from '../answer/outcome.js';
import type { TaaFacts } from '../answer/taa-facts.js';
import type { Doubt } from '../doubts/doubt.js';
import type { MomentQuery, MomentRefusal } from '../moment/index.js';
import { judgeBrackets, type JudgedBrackets } from './bracket-sources.js';
import type { PooledDoubts } from './pooled-doubts.js';
import { joined, type Source, type SourceOpener } from './sources.js';
import { judgeStatements } from './statement-sources.js';

export interface OutcomeContext {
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
  readonly outcome: SourceOutcome;
  readonly devices: readonly string[];
  readonly files: () => readonly Uint8Array[];
}

export interface Collected {
  /** Empty if no source says anything about the question. */
  readonly outcomes: readonly SourceOutcome[];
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

export function collectOutcomes(
  query: MomentQuery,
  sources: readonly Source[],
  context: OutcomeContext,
): Collected {
  const { brackets, refused } = judgeBrackets(query, sources, context);
  const statements =
    query.token === null ? [] : judgeStatements(query.token, joined(sources), brackets, context);
  const isAlone = !statements.some(({ outcome }) => outcome.facts !== undefined);
  const audits = isAlone ? brackets.map((one) => unlessOfOtherMoments(one, sources)) : brackets;
  // Audits tell why a time is not covered, and a statement does not. So the audits come first, to lend their words.
  const judged = [...audits, ...statements];
  const sum = decideToken(factsOf(judged));
  const deciding = findDeciding(audits, sum);
  const byAudits = (deciding ?? findDeciding(brackets, decideToken(factsOf(brackets))))?.judged ?? null;
  const unrecorded = lacksRecord(sum?.verdict) ? judged.filter(({ outcome }) => lacksRecord(outcome)) : [];
  return {
    outcomes: judged.map(({ outcome }) => outcome),
    counted: () => (sum === null ? [] : countedSources(judged, explainToken(sum))),
    listedBy: unrecorded.flatMap(({ devices }) => devices),
    byAudits,
    isByAudits: deciding !== undefined,
    replaced: deciding?.judged.ok === false ? new Map() : refused,
  };
}

const factsOf = (sources: readonly JudgedSource[]): readonly TaaFacts[] => [
  { files: { outcomes: sources.map(({ outcome }) => outcome) } },
];

function findDeciding(
  sources: readonly JudgedBrackets[],
  sum: TokenDecision | null,
): JudgedBrackets | undefined {
  const ground = sum?.ground.is === 'sum' ? sum.ground.decidedBy.ground : undefined;
  return sources.find(({ outcome }) => ground?.is === 'source' && ground.outcome === outcome);
}

const lacksRecord = (outcome: Pick<SourceOutcome, 'facts'> | undefined): boolean =>
  outcome?.facts?.objections.some(({ kind }) => kind === 'missingRecord') === true;

/** Leaves out each source without which the sum stays the same, so that a proof does not grow each time that it is saved again. */
function countedSources(sources: readonly JudgedSource[], sum: SourceOutcome): readonly JudgedSource[] {
  let counted = sources;
  for (const source of sources.toReversed()) {
    const others = counted.filter((one) => one !== source);
    const without = answerToken(factsOf(others));
    if (without !== null && saysTheSame(without, sum)) counted = others;
  }
  return counted;
}

/** The bracket of one stamp may lie loose beside a document with two, and must then not fail the other stamp. */
function unlessOfOtherMoments(brackets: JudgedBrackets, sources: readonly Source[]): JudgedBrackets {
  const isUnasked = sources.every((one) => one.brackets.length === 0 || one.isOfOtherMoments === true);
  if (brackets.outcome.answer !== 'notShown' || !isUnasked) return brackets;
  return { ...brackets, outcome: { ...brackets.outcome, isOfOtherDevice: true } };
}
