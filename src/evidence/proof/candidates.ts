/**
 * Chooses among the answers that the sources of an evidence pool give for one token (./pool.ts). Whoever sends a bracket chooses its
 * device, its date and its records. So a bracket that shows less must not displace a final Yes, which no choice of files can give.
 */

import { isYes } from '../answer/answer.js';
import { decidingBracketFirst } from '../answer/rankings.js';
import { byPrecedence, isUnrelated, withReasons, type Verdict } from '../answer/token-verdict.js';
import type { JudgedMoment, MomentRefusal } from '../moment/index.js';

/** A verdict, and the files that give it, apart from doubts and lists. */
export interface Candidate {
  readonly verdict: Verdict;
  readonly devices: readonly string[];
  readonly files: () => readonly Uint8Array[];
}

export interface BracketCandidate extends Candidate {
  readonly judged: JudgedMoment | MomentRefusal;
}

export interface StatementCandidate extends Candidate {
  /** Whether the evidence file would cover the token if the token got a final yes. */
  readonly hasStatement: boolean;
}

/** The answer of the brackets, unless the published evidence knows more. */
export function bracketOrStatement(
  exact: BracketCandidate,
  published: StatementCandidate,
): Candidate | BracketCandidate {
  if (knowsLess(exact, published)) return withDisprovedAccuracy(exact, published);
  const { missingLists } = published.verdict;
  return { ...exact, verdict: { ...exact.verdict, ...(missingLists && { missingLists }) } };
}

function knowsLess({ judged, verdict }: BracketCandidate, published: StatementCandidate): boolean {
  if (isUnrelated(verdict)) return true;
  if (verdict.answer === 'notShown') return published.verdict.answer !== 'notShown';
  // Both have seen the same doubts files, so a doubt that only the bracket meets is about the audits of another moment.
  if (verdict.answer === 'inDoubt') return published.verdict.basis !== undefined;
  if (verdict.answer !== 'provisional' || !judged.ok) return false;
  const isUnsettled = judged.missing.some((missing) => missing !== 'doubts' && missing !== 'record');
  return isYes(published.verdict.answer) || (isUnsettled && published.hasStatement);
}

/** For brackets that cannot be read together, such as those from before and after a recovery. */
export const bestAlone = (candidates: readonly BracketCandidate[]): BracketCandidate | undefined =>
  candidates.toSorted(bestAloneFirst)[0];

/** Brackets that do not verify come last, and before them those of another device. */
const bestAloneFirst = (a: BracketCandidate, b: BracketCandidate): number =>
  Number(b.judged.ok) - Number(a.judged.ok) ||
  Number(isUnrelated(a.verdict)) - Number(isUnrelated(b.verdict)) ||
  decidingBracketFirst(a.verdict.answer, b.verdict.answer) ||
  byPrecedence(a.verdict, b.verdict);

/** A statement holds no offsets, so a bracket that disproves the accuracy stays a part of the answer. */
function withDisprovedAccuracy(exact: Candidate, published: Candidate): Candidate {
  const { verdict } = published;
  if (exact.verdict.isAccuracyDisproved !== true || verdict.basis === undefined) return published;
  return {
    ...published,
    verdict: {
      ...withReasons(verdict, [{ code: 'ACCURACY_DISPROVED' }]),
      isAccuracyDisproved: true,
    },
    files: () => [...exact.files(), ...published.files()],
  };
}
