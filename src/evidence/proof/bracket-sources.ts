/**
 * Derives the facts that brackets prove about a token or a moment, for ./outcomes.ts. All brackets of one *history* (the log between two
 * recoveries) are read together as one source, because each bracket may hold a pass or a release from a stop that another lacks. The numbers
 * of records repeat after a recovery, so two histories are two sources.
 */

import { mayNameSignerLater } from '../answer/moment-reasons.js';
import { noFacts } from '../answer/token-facts.js';
import { saysTheSame, summariseMoment, type SourceOutcome } from '../answer/outcome.js';
import type { Evidence } from '../moment/evidence.js';
import { judgeFiles, type JudgedMoment, type MomentQuery, type MomentRefusal } from '../moment/index.js';
import type { SharedChecks } from '../moment/shared-checks.js';
import { unitCertificatesIn } from '../moment/units.js';
import { isNamed, type TimeStampToken } from '../time-stamp-token.js';
import type { OutcomeContext, JudgedSource } from './outcomes.js';
import { historyOf } from './loose-audits.js';
import { joined, type Source } from './sources.js';

export interface JudgedBrackets extends JudgedSource {
  readonly judged: JudgedMoment | MomentRefusal;
}

interface BracketSources {
  /** The later history first, and last the brackets that do not verify. */
  readonly brackets: readonly JudgedBrackets[];
  /** Each source whose brackets do not verify. */
  readonly refused: ReadonlyMap<Source, MomentRefusal>;
}

type JudgeSource = (source: Source, recoveries?: number) => JudgedBrackets;

export function judgeBrackets(
  query: MomentQuery,
  sources: readonly Source[],
  context: OutcomeContext,
): BracketSources {
  const given = sources.filter(({ brackets }) => brackets.length > 0);
  const refused = new Map<Source, MomentRefusal>();
  if (given.length === 0) return { brackets: [], refused };
  const all = joined(sources);
  const shown = [context.doubts, ...all.coverage, ...all.lists].map(({ recoveries }) => recoveries);
  const together = readTogether(given, sourceJudge(query, all, Math.max(...shown), context));
  const refusal = together.judged;
  if (refusal.ok) return { brackets: [together], refused };
  if (given.length === 1) return { brackets: [together], refused: refused.set(given[0] as Source, refusal) };

  const histories = new Map(given.map((source) => [source, historyIn(source, context.opener.checks)]));
  const latest = Math.max(...shown, ...[...histories.values()].map(({ recoveries }) => recoveries));
  const judge = sourceJudge(query, all, latest, context);
  const damaged: JudgedBrackets[] = [];
  const byHistory = new Map<string, { readonly recoveries: number; readonly sources: Source[] }>();
  for (const [source, { name, recoveries }] of histories) {
    const alone = judge(source);
    if (alone.judged.ok) {
      const history = byHistory.get(name) ?? { recoveries, sources: [] };
      history.sources.push(source);
      byHistory.set(name, history);
    } else {
      refused.set(source, alone.judged);
      damaged.push(alone);
    }
  }
  const sound = [...byHistory.values()]
    .sort((a, b) => b.recoveries - a.recoveries)
    .flatMap(({ recoveries, sources: own }) => {
      const judgeOwn: JudgeSource = (source) => judge(source, recoveries);
      const ofHistory = readTogether(own, judgeOwn);
      // For example, a question about a time is about one device, and these may be the brackets of two.
      return ofHistory.judged.ok ? ofHistory : own.map((source) => judgeOwn(source));
    });
  const saysNothing = ({ outcome }: JudgedBrackets): boolean =>
    outcome.answer === 'notShown' && (query.token === null || outcome.isOfOtherDevice === true);
  // The reader is then better served by learning that the files are from both sides of a recovery.
  if (damaged.length === 0 && sound.every(saysNothing))
    return { brackets: sound.map((one) => ({ ...one, judged: refusal })), refused };
  return { brackets: [...sound, ...damaged], refused };
}

/** One source is enough if it says the same as all, so that a proof does not grow each time that it is saved again. */
function readTogether(sources: readonly Source[], judge: JudgeSource): JudgedBrackets {
  const together = judge(joined(sources));
  if (sources.length === 1 || !together.judged.ok) return together;
  for (const source of sources.toReversed()) {
    const alone = judge(source);
    if (saysTheSame(alone.outcome, together.outcome)) return alone;
  }
  return together;
}

/** Damaged evidence says nothing about the token, so it must neither make a document look altered nor fail its other stamps. */
const SAYS_NOTHING = { answer: 'notShown', isOfOtherDevice: true } as const;

/** @param shown the most recoveries that any file shows */
function sourceJudge(
  { fromLog, ...query }: MomentQuery,
  { lists }: Source,
  shown: number,
  { opener: { checks, verifier }, doubts, inLog, now }: OutcomeContext,
): JudgeSource {
  const context = {
    lists,
    now,
    closed: doubts.closed,
    recoveries: shown,
    inLog,
    doubtsOf: (device: string) => doubts.of(device),
    theftReports: doubts.theftReports,
    checks,
    verifier,
  };
  return (source, recoveries = 0) => {
    const { brackets, isFetched } = source;
    const opened = brackets.map((bracket) => bracket.opened);
    const judged = judgeFiles(opened, { ...query, ...(isFetched === true && { fromLog }) }, context);
    const summary = summariseMoment(judged);
    const outcome: SourceOutcome = judged.ok
      ? { ...summary, facts: { ...(summary.facts ?? noFacts), recoveries } }
      : { ...summary, ...SAYS_NOTHING };
    const isUnknown = query.token !== null && isSignerUnknown(judged, query.token, source, checks);
    const unknown: Partial<SourceOutcome> = {
      isSignerUnknown: true,
      ...(judged.ok && mayNameSignerLater(judged) && { mayBecomeKnown: true }),
    };
    return {
      judged,
      outcome: isUnknown ? { ...outcome, ...unknown } : outcome,
      devices: [...new Set(opened.flatMap(({ device }) => device ?? []))],
      files: () => brackets.map(({ bytes }) => bytes),
    };
  };
}

/** What each file of a source proves by itself. */
const evidenceIn = ({ brackets }: Source, checks: SharedChecks): readonly Evidence[] =>
  brackets.map(({ opened }) => checks.evidence([opened])).filter((evidence) => evidence.ok);

function historyIn(source: Source, checks: SharedChecks): { name: string; recoveries: number } {
  const [evidence] = evidenceIn(source, checks);
  return { name: evidence ? historyOf(evidence) : '', recoveries: evidence?.recoveries.length ?? 0 };
}

function isSignerUnknown(
  judged: JudgedMoment | MomentRefusal,
  { signer }: TimeStampToken,
  source: Source,
  checks: SharedChecks,
): boolean {
  if (!judged.ok || judged.answer !== 'notShown' || judged.isOfOtherDevice !== true) return false;
  const gap = judged.signer?.registered === false ? judged.signer.because : null;
  if (gap === null || gap === 'UNITS_NOT_GIVEN' || gap === 'ALGORITHM_NOT_JUDGED') return false;
  const lists = evidenceIn(source, checks).flatMap(({ units }) => units);
  return !lists.some(({ body }) => unitCertificatesIn(body).some((unit) => isNamed(signer, unit)));
}
