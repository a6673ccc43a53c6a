/** Judges one question by the sources that an evidence pool (./pool.ts) has gathered for it, and by all the doubts of that pool. */

import type { SignatureVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { contradictionReasons } from '../answer/doubt-reasons.js';
import {
  byPrecedence,
  isUnrelated,
  summariseMoment,
  withReasons,
  type Verdict,
} from '../answer/token-verdict.js';
import { excerptOfEvidence } from '../coverage/file.js';
import { hasStatementFor, judgeByCoverage } from '../coverage/judge.js';
import type { Doubt } from '../doubts/doubt.js';
import type { MergedDoubts } from '../doubts/histories.js';
import { theftsReportedElsewhere } from '../moment/cases/key-holder.js';
import { judgeFiles, type MomentQuery, type MomentRefusal } from '../moment/index.js';
import { areSameReasons } from '../reasons/reason.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import {
  bestAlone,
  bracketOrStatement,
  type BracketCandidate,
  type Candidate,
  type StatementCandidate,
} from './candidates.js';
import { evidenceOfKey } from './evidence-of-key.js';
import type { PooledDoubts } from './pooled-doubts.js';
import { joined, type Source, type SourceOpener } from './sources.js';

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

export interface Decision {
  /** Null if no source says anything about the question. */
  readonly decided: Candidate | BracketCandidate | null;
  /** What the single audits say, also if a coverage statement decides. */
  readonly byAudits: BracketCandidate | null;
  /** The sources whose brackets do not verify, and that other evidence has replaced. */
  readonly replaced: ReadonlyMap<Source, MomentRefusal>;
}

export function decide(query: MomentQuery, sources: readonly Source[], context: DecisionContext): Decision {
  const all = joined(sources);
  const refused = new Map<Source, MomentRefusal>();
  const byAudits = byBrackets(query, sources, all, context, refused);
  const isAccuracyJudged = byAudits?.verdict.isAccuracyDisproved === true;
  const published = query.token && byCoverage(query.token, all, isAccuracyJudged, context);
  const decided =
    byAudits === null || published === null
      ? (published ?? unlessOfOtherMoments(byAudits, sources))
      : bracketOrStatement(byAudits, published);
  const isByRefused = decided !== null && 'judged' in decided && byAudits?.judged.ok === false;
  if (isByRefused) refused.clear();
  return { decided, byAudits, replaced: refused };
}

function byCoverage(
  token: TimeStampToken,
  { coverage, lists }: Source,
  isAccuracyJudged: boolean,
  { doubts: pooled, now, tokenVerifier, cluster }: DecisionContext,
): StatementCandidate | null {
  const context = { lists, now, closed: pooled.closed, verifier: tokenVerifier, cluster, isAccuracyJudged };
  const candidates = evidenceOfKey(token, coverage, tokenVerifier).flatMap((evidence) => {
    const doubts = evidence.doubts.map((own): MergedDoubts => pooled.of(own.device) ?? own);
    const judge = (files: readonly MergedDoubts[]) =>
      judgeByCoverage({ ...evidence, doubts: files }, token, context);
    const first = judge(doubts);
    // The first answer tells which key has signed the token.
    const completed = first?.stance && addTheftsFromOtherDevices(first.stance.key, doubts, pooled);
    const covered = completed ? judge(completed) : first;
    if (covered === null) return [];
    const contradiction = doubts.find((one) => one.contradiction)?.contradiction;
    const verdict = withReasons(covered, contradictionReasons(contradiction));
    const devices = doubts.map(({ device }) => device);
    const files = () => [excerptOfEvidence(evidence, token.made)];
    return { verdict, devices, files, hasStatement: hasStatementFor(evidence, token) };
  });
  const detail = ({ verdict, hasStatement }: StatementCandidate): number =>
    Number(hasStatement) + Number(verdict.missingLists !== undefined);
  return candidates.sort((a, b) => byPrecedence(a.verdict, b.verdict) || detail(b) - detail(a))[0] ?? null;
}

/** Null unless only the files of other devices report the theft of this key. */
function addTheftsFromOtherDevices(
  key: Uint8Array,
  files: readonly MergedDoubts[],
  { theftReports }: PooledDoubts,
): readonly MergedDoubts[] | null {
  const thefts = files.map((file) => theftsReportedElsewhere(key, file.device, file, theftReports));
  if (thefts.flat().length === 0) return null;
  return files.map((file, i) => ({ ...file, doubts: [...file.doubts, ...(thefts[i] ?? [])] }));
}

/** Damaged evidence says nothing about the token, so it must neither make a document look altered nor fail its other stamps. */
const SAYS_NOTHING = { answer: 'notShown', isOfOtherDevice: true } as const;

/** Neither must the bracket of one stamp, if it lies loose beside a document with two. */
function unlessOfOtherMoments(
  candidate: BracketCandidate | null,
  sources: readonly Source[],
): BracketCandidate | null {
  if (candidate?.verdict.answer !== 'notShown') return candidate;
  const isUnasked = sources.every((one) => one.brackets.length === 0 || one.isOfOtherMoments === true);
  return isUnasked ? { ...candidate, verdict: { ...candidate.verdict, ...SAYS_NOTHING } } : candidate;
}

/** @param refused receives each source whose brackets do not verify */
function byBrackets(
  { fromLog, ...query }: MomentQuery,
  sources: readonly Source[],
  all: Source,
  { opener: { checks, verifier }, doubts, inLog, now }: DecisionContext,
  refused: Map<Source, MomentRefusal>,
): BracketCandidate | null {
  const context = {
    lists: all.lists,
    now,
    closed: doubts.closed,
    inLog,
    doubtsOf: (device: string) => doubts.of(device),
    theftReports: doubts.theftReports,
    checks,
    verifier,
  };
  const judge = (source: Source): BracketCandidate => {
    const { brackets, isFetched } = source;
    const opened = brackets.map((bracket) => bracket.opened);
    const judged = judgeFiles(opened, { ...query, ...(isFetched === true && { fromLog }) }, context);
    if (!judged.ok && source !== all) refused.set(source, judged);
    const devices = [...new Set(opened.flatMap(({ device }) => device ?? []))];
    const verdict: Verdict = { ...summariseMoment(judged), ...(!judged.ok && SAYS_NOTHING) };
    return { judged, verdict, devices, files: () => brackets.map(({ bytes }) => bytes) };
  };
  const alone = sources.filter(({ brackets }) => brackets.length > 0);
  if (alone.length <= 1) return alone.map(judge)[0] ?? null;
  const together = judge(all);
  if (!together.judged.ok) {
    const best = bestAlone(alone.map(judge)) as BracketCandidate;
    const saysNothing = query.token === null ? best.verdict.answer === 'notShown' : isUnrelated(best.verdict);
    // The reader is then better served by learning that the files are from both sides of a recovery.
    return saysNothing && refused.size === 0 ? { ...best, judged: together.judged } : best;
  }
  // One source is enough if it says the same, so that a proof does not grow each time that it is saved again.
  const { answer, reasons } = together.verdict;
  for (const source of alone.toReversed()) {
    const candidate = judge(source);
    if (candidate.verdict.answer === answer && areSameReasons(candidate.verdict.reasons, reasons))
      return candidate;
  }
  return together;
}
