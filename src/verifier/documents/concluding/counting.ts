/**
 * Decides which stamp files count for a document. Anybody who adds a file to a check can choose its name,
 * damage a copy of a token, or stamp the same bytes again. None of that may fail another person's document.
 *
 * 1. The document's *own* stamps, inside it or beside it, count unless they are altered.
 * 2. Any other stamp counts if it is good, and adds no warning.
 * 3. A document without a Yes borrows the best stamp for its bytes, if that improves its answer.
 * 4. If no stamp counts yet, the gravest matching stamp does.
 * 5. A stamp file of the document's full name that does not match counts, and so makes the document Altered.
 *    If an own stamp matches, that file only warns.
 * 6. If no stamp matches at all, every linked stamp file counts.
 */

import { gravestFirst } from '#evidence/answer/rankings.js';
import { MAX_SIGNATURES } from '../limits.js';
import type { Link } from '../matching/detached.js';
import { isGoodResult, isAcceptable, type JudgedDocument } from '../result.js';
import { isMatching } from '../rows.js';
import type { DocumentFile } from '../source.js';

/** What the document's result would be with one stamp file alone. */
export interface Candidate {
  readonly link: Link;
  readonly alone: JudgedDocument;
}

export interface Candidates {
  /** What the stamps inside the document give; null if it has none. */
  readonly inside: JudgedDocument | null;
  readonly linked: readonly Candidate[];
  /** Stamp files that match the document, and that identical files got. */
  readonly ofCopies: readonly Candidate[];
  /** The stamp of its ZIP file matches the document. */
  readonly isInStampedZip: boolean;
}

export interface Counted {
  readonly links: readonly Link[];
  /** Those that only warn, by rule 5. */
  readonly mismatched: readonly Link[];
}

const isAltered = ({ alone }: Candidate): boolean => alone.integrity === 'altered';
const isGoodCandidate = ({ alone }: Candidate): boolean => isGoodResult(alone);
/** Also true of a stamp on a revision that was changed later. */
const isMatch = ({ integrity }: JudgedDocument): boolean =>
  integrity !== 'altered' && integrity !== 'unchecked';
const matches = ({ alone }: Candidate): boolean => isMatch(alone);

/** No other stamp makes that good. */
const isRefusedByTaa = ({ alone }: Candidate): boolean =>
  alone.rows.some(({ answer, device }) => device !== null && (answer === 'no' || answer === 'inDoubt'));

/** A Yes before Valid, then the stamp with fewer warnings, and then the earlier. */
const bestFirst = ({ alone: a }: Candidate, { alone: b }: Candidate): number =>
  Number(isAcceptable(b)) - Number(isAcceptable(a)) ||
  a.warnings.length - b.warnings.length ||
  Number((a.time ?? 0n) - (b.time ?? 0n));

/** The candidate that `order` puts first, with the next that renews its stamp file or is renewed by it. */
function firstWithRenewal(
  candidates: readonly Candidate[],
  order: (a: Candidate, b: Candidate) => number,
): readonly Candidate[] {
  const [first, ...rest] = candidates.toSorted(order);
  if (first === undefined) return [];
  const oldestOf = ({ link }: Candidate): DocumentFile => link.via ?? link.stampFile;
  const isRelated = (one: Candidate): boolean =>
    oldestOf(one) === oldestOf(first) && one.link !== first.link && warnsOnlyLike([first.alone], one);
  return [first, ...rest.filter(isRelated).slice(0, 1)];
}

const warnsOnlyLike = (results: readonly JudgedDocument[], { alone }: Candidate): boolean =>
  alone.warnings.every(({ code }) =>
    results.some(({ warnings }) => warnings.some((one) => one.code === code)),
  );

const best = (candidates: readonly Candidate[]): readonly Candidate[] =>
  firstWithRenewal(candidates.filter(isGoodCandidate), bestFirst);

const gravest = (candidates: readonly Candidate[]): readonly Candidate[] =>
  firstWithRenewal(candidates.filter(matches), (a, b) => gravestFirst(a.alone.answer, b.alone.answer));

/** The only ones of these candidates that rules 3 and 4 can choose for a copy. */
export const lendable = (candidates: readonly Candidate[]): readonly Candidate[] =>
  candidates.some(isGoodCandidate) ? best(candidates) : gravest(candidates);

/** Rules 1 and 2. */
function countWithoutCopies({ inside, linked }: Omit<Candidates, 'ofCopies'>) {
  const own = linked.filter((one) => one.link.isOwn && !isAltered(one));
  const ownResults = [...(inside === null ? [] : [inside]), ...own.map(({ alone }) => alone)];
  const warning = ownResults.filter(({ warnings }) => warnings.length > 0);
  const addsNoWarning = (one: Candidate): boolean => warnsOnlyLike(warning, one);
  const others = linked.filter((one) => !one.link.isOwn && isGoodCandidate(one) && addsNoWarning(one));
  const isSettled =
    ownResults.some(isAcceptable) ||
    own.some(isRefusedByTaa) ||
    others.some(({ alone }) => isAcceptable(alone));
  return { own, ownResults, others, isSettled, addsNoWarning };
}

/** Whether the stamps of identical files can matter. Otherwise nobody needs to judge them for this document. */
export const mayBorrow = (candidates: Omit<Candidates, 'ofCopies'>): boolean =>
  !countWithoutCopies(candidates).isSettled;

export function countStamps(candidates: Candidates): Counted {
  const { linked, ofCopies, isInStampedZip } = candidates;
  const { own, ownResults, others, isSettled, addsNoWarning } = countWithoutCopies(candidates);
  const all = [...linked, ...ofCopies];
  const hasGoodStamp = others.length > 0 || isInStampedZip || ownResults.some(isGoodResult);
  const improves = (one: Candidate): boolean =>
    !hasGoodStamp || (isAcceptable(one.alone) && addsNoWarning(one));
  const borrowed = isSettled ? [] : best(all).filter(improves);
  const further = [...others, ...borrowed];
  const hasOwnStamp = isInStampedZip || ownResults.some(({ rows }) => rows.some(({ kind }) => kind !== null));
  if (!hasOwnStamp && further.length === 0) further.push(...gravest(all));

  const hasOwnMatch = ownResults.some(({ rows }) => rows.some(({ integrity }) => isMatching(integrity)));
  const accusing = linked.filter((one) => one.link.bearsFullName && isAltered(one));
  const isAnyMatching = hasOwnMatch || isInStampedZip || ownResults.some(isMatch) || all.some(matches);
  const certain = isAnyMatching ? [...own, ...(hasOwnMatch ? [] : accusing)] : linked;
  return {
    links: withinLimit(certain, further),
    mismatched: hasOwnMatch ? accusing.map(({ link }) => link) : [],
  };
}

/** Neither copies of one stamp file nor a flood from other folders push a document over the limit of its stamps. */
function withinLimit(certain: readonly Candidate[], further: readonly Candidate[]): readonly Link[] {
  const linksOf = (candidates: readonly Candidate[]): readonly Link[] => [
    ...new Set(candidates.map(({ link }) => link)),
  ];
  if (certain.length + further.length <= MAX_SIGNATURES) return linksOf([...certain, ...further]);
  const kept = distinct(certain);
  const room = Math.max(0, MAX_SIGNATURES - kept.length);
  return linksOf([...kept, ...distinct(further).toSorted(bestFirst).slice(0, room)]);
}

function distinct(candidates: readonly Candidate[]): readonly Candidate[] {
  const byTokens = new Map<string, Candidate>();
  for (const one of candidates) {
    const key = one.alone.rows.map(({ tsa, serial, time, answer }) => [tsa, serial, time, answer]).join();
    if (!byTokens.has(key)) byTokens.set(key, one);
  }
  return [...byTokens.values()];
}
