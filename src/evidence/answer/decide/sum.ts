/**
 * Combines the facts that several sources of evidence prove about a token (../token-facts.ts), and derives the answer from the result. The combined facts
 * have the same type as the facts of one source. So one function first combines the sources of each TAA, and then the results of the TAAs.
 *
 * Whoever sends files chooses which devices, dates and records the files cover. So every source counts, and none replaces another. Invariant:
 * an *objection* to the token, such as a doubt, from any source counts until other evidence refutes it by a rule in `endings`, in whatever
 * order the files came.
 */

import { max } from '#base/time/arithmetic.js';
import { overdueLast } from '../../age/overdue.js';
import { isCovered } from '../../moment/rules/answer.js';
import { isUnrelated } from '../outcome.js';
import { gravestFirst, leastGraveFirst } from '../rankings.js';
import { noFacts, objectionKinds, type Objection, type Service, type TokenFacts } from '../token-facts.js';
import type { TokenVerdict } from '../token-verdict.js';

export interface Source {
  /** What this source alone would answer, with its facts. The source that decides lends the answer its words. */
  readonly verdict: TokenVerdict;
}

export interface Sum<S extends Source> extends Source {
  readonly decidedBy: S;
  /** The objection that outweighs the answer of another TAA, if one does. */
  readonly objection: Objection | undefined;
}

/** An objection, and the source that has raised it. */
interface Raised<S extends Source = Source> extends Objection {
  readonly by: S;
}

/**
 * @param sources of two that are equally good, the earlier one lends its words
 * @returns null without a source
 */
export function addUp<S extends Source>(sources: readonly S[]): Sum<S> | null {
  const inForce = objectionsInForce(sources);
  const forged = sources.find(({ verdict }) => verdict.answer === 'altered');
  const objection = forged ? undefined : gravestOf(inForce.filter((one) => counts(one, sources)));
  const decidedBy = forged ?? objection?.by ?? bestCover(sources) ?? bestExplanation(sources);
  if (decidedBy === undefined) return null;
  const verdict = withKnowledgeOfAll({ ...decidedBy.verdict, facts: addFacts(sources, inForce) }, sources);
  return { decidedBy, verdict, objection: isOfOneTaa(sources) ? undefined : objection };
}

const factsOf = ({ verdict }: Source): TokenFacts => verdict.facts ?? noFacts;

const ofSameTaa = <S extends Source>(source: Source, sources: readonly S[]): readonly S[] =>
  sources.filter(({ verdict }) => verdict.taa === source.verdict.taa);

const isOfOneTaa = (sources: readonly Source[]): boolean =>
  sources.every(({ verdict }) => verdict.taa === sources[0]?.verdict.taa);

/** A settled source has seen every stop and every failure. Of two others, that of the later history knows what became of the earlier one. */
function knowsMore(one: Source, other: Source): boolean {
  const own = factsOf(one);
  const its = factsOf(other);
  return own.isSettled || (!its.isSettled && own.recoveries > its.recoveries);
}

/**
 * The proofs that end an objection. docs/reference/formats.md, "What ends an objection", has the same list. Evidence that merely knows less
 * is on no such list. A withdrawal ends a doubt before any source raises it (../../doubts/histories.ts), and a proven No never ends.
 */
export const endings = [recordOfToken, auditsOfToken, newerDoubts] as const;

/**
 * A record at any TAA shows that the token is older than a theft or a compromise, and meets every demand for a record.
 *
 * Example: during a move, a token passes only the gate of the old TAA. The new TAA has no record of it, and the token gets Yes.
 */
function recordOfToken({ kind }: Raised, sources: readonly Source[]): boolean {
  return (
    ['theft', 'compromise', 'missingRecord'].includes(kind) && sources.some((one) => factsOf(one).isRecorded)
  );
}

/**
 * Another source of the same TAA knows more, has met the same doubts, and vouches for the clock without this objection. The objection is
 * then about other audits than those on which the token rests.
 *
 * Example: a bracket ends during a stop, and the statement of the day covers the token. So the stop had ended.
 */
function auditsOfToken({ kind, counts, by }: Raised, sources: readonly Source[]): boolean {
  if (kind === 'prohibition' || counts === 'everywhere') return false;
  return ofSameTaa(by, sources).some((other) => {
    const { isClockVouched, objections } = factsOf(other);
    return isClockVouched && knowsMore(other, by) && !objections.some((one) => one.kind === kind);
  });
}

/**
 * The TAA that has reported a theft covers the token with newer doubts of the same history, which would list the theft unless it was
 * withdrawn. A source meets every report of another history itself (../../moment/cases/key-holder.ts), and then covers nothing.
 *
 * Example: an old doubts file of a former host reports the key stolen, and today's evidence file of the present host gives Yes.
 */
function newerDoubts({ kind, by }: Raised, sources: readonly Source[]): boolean {
  const reportedAsOf = factsOf(by).doubtsAsOf ?? 0n;
  const isNewerCover = (other: Source): boolean =>
    isCovered(other.verdict.answer) && (factsOf(other).doubtsAsOf ?? 0n) > reportedAsOf;
  return kind === 'theft' && ofSameTaa(by, sources).some(isNewerCover);
}

function objectionsInForce<S extends Source>(sources: readonly S[]): readonly Raised<S>[] {
  return sources
    .flatMap((by) => factsOf(by).objections.map((objection) => ({ ...objection, by })))
    .filter((raised) => !endings.some((ends) => ends(raised, sources)));
}

/** A TAA says No about every time after a TSA has left it. So against another TAA, only a TAA that served then can object. */
function counts(raised: Raised, sources: readonly Source[]): boolean {
  if (raised.counts === 'everywhere' || isOfOneTaa(sources)) return true;
  return raised.counts === 'ifServed' && isServed(serviceAmong(ofSameTaa(raised.by, sources)));
}

export const isServed = (service: Service): boolean => service === 'proven' || service === 'betweenPeriods';

/** Audits show what happened between two published periods, so a lapse comes before the periods. */
const byCertainty: readonly Service[] = ['proven', 'lapsed', 'betweenPeriods'];

const serviceAmong = (sources: readonly Source[]): Service =>
  byCertainty.find((service) => sources.some((one) => factsOf(one).service === service)) ?? 'notShown';

const trueFirst = (a: boolean | undefined, b: boolean | undefined): number =>
  Number(b === true) - Number(a === true);

/** Of equal objections, that of a source which vouches for the clock says best what is still missing. */
const gravestOf = <S extends Source>(objections: readonly Raised<S>[]): Raised<S> | undefined =>
  objections.toSorted(
    (a, b) =>
      gravestFirst(a.by.verdict.answer, b.by.verdict.answer) ||
      objectionKinds.indexOf(a.kind) - objectionKinds.indexOf(b.kind) ||
      trueFirst(factsOf(a.by).isClockVouched, factsOf(b.by).isClockVouched),
  )[0];

/** The best Yes or Provisional. An unsettled source waits for records that a later source of its TAA has already found wanting. */
function bestCover<S extends Source>(sources: readonly S[]): S | undefined {
  const showsGap = ({ verdict }: Source): boolean => !isCovered(verdict.answer) && !isUnrelated(verdict);
  const isOvertaken = (cover: Source): boolean =>
    !factsOf(cover).isSettled &&
    ofSameTaa(cover, sources).some((other) => showsGap(other) && knowsMore(other, cover));
  return sources
    .filter((source) => isCovered(source.verdict.answer) && !isOvertaken(source))
    .sort(bestCoverFirst)[0];
}

const bestCoverFirst = (a: Source, b: Source): number =>
  leastGraveFirst(a.verdict.answer, b.verdict.answer) ||
  overdueLast(a.verdict, b.verdict) ||
  trueFirst(a.verdict.isConfirmed, b.verdict.isConfirmed) ||
  trueFirst(factsOf(a).isRecorded, factsOf(b).isRecorded) ||
  trueFirst(factsOf(a).isSettled, factsOf(b).isSettled) ||
  Number((b.verdict.knownAt ?? 0n) - (a.verdict.knownAt ?? 0n));

/** Nothing covers the token, and no objection counts. So the mildest source of a TAA that served says why nothing is shown. */
function bestExplanation<S extends Source>(sources: readonly S[]): S | undefined {
  const hasServed = (source: Source): boolean => isServed(serviceAmong(ofSameTaa(source, sources)));
  return sources
    .filter(({ verdict }) => !isCovered(verdict.answer))
    .sort(
      (a, b) =>
        trueFirst(!isUnrelated(a.verdict), !isUnrelated(b.verdict)) ||
        trueFirst(a.verdict.isSignerUnknown !== true, b.verdict.isSignerUnknown !== true) ||
        trueFirst(hasServed(a), hasServed(b)) ||
        leastGraveFirst(a.verdict.answer, b.verdict.answer),
    )[0];
}

function addFacts(sources: readonly Source[], inForce: readonly Raised[]): TokenFacts {
  const all = sources.map(factsOf);
  const dates = all.flatMap(({ doubtsAsOf }) => doubtsAsOf ?? []);
  return {
    key: all.find(({ key }) => key !== null)?.key ?? null,
    certificates: all.flatMap(({ certificates }) => certificates),
    service: serviceAmong(sources),
    objections: inForce.map(({ by: _by, ...objection }) => objection),
    isRecorded: all.some(({ isRecorded }) => isRecorded),
    isClockVouched: all.some(({ isClockVouched }) => isClockVouched),
    isSettled: all.some(({ isSettled }) => isSettled),
    recoveries: Math.max(...all.map(({ recoveries }) => recoveries)),
    doubtsAsOf: dates.length === 0 ? null : dates.reduce(max),
  };
}

/** What any source knows beside the answer: a theft, and the lists that could show a record. */
function withKnowledgeOfAll(verdict: TokenVerdict, sources: readonly Source[]): TokenVerdict {
  const verdicts = sources.map((source) => source.verdict);
  // A token without a record is covered only if the report has ended.
  const hasTheftEnded = isCovered(verdict.answer) && verdict.facts?.isRecorded !== true;
  const [theftReportedAt] = hasTheftEnded ? [] : verdicts.flatMap((one) => one.theftReportedAt ?? []);
  const missingLists = [...new Set(verdicts.flatMap((one) => one.missingLists ?? []))];
  return {
    ...(theftReportedAt !== undefined && { theftReportedAt }),
    ...verdict,
    ...(missingLists.length > 0 && verdict.facts?.isRecorded !== true && { missingLists }),
  };
}
