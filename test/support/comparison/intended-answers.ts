/** The intended differences in the answer about a token. ./intended.ts says how to write an entry. */

import { isDeepStrictEqual } from 'node:util';
import type { JudgedMoment } from '#evidence/moment/index.js';
import type { Difference, EvidenceChoice } from './difference.js';
import type { IntendedDifference } from './intended.js';

/** Covers differences between two answers about a token, of which neither is a Yes or Provisional. */
const uncoveredAnswers =
  (covers: (released: JudgedMoment, current: JudgedMoment, evidence: EvidenceChoice) => boolean) =>
  (difference: Difference): boolean => {
    if (difference.subject !== 'answer') return false;
    const released = difference.released.judgement;
    const current = difference.current.judgement;
    if (released?.ok !== true || current?.ok !== true || released.covered || current.covered) return false;
    return covers(released, current, difference.evidence);
  };

/** The answer of each device whose evidence is given. */
const answersIn = (judged: JudgedMoment): readonly JudgedMoment[] =>
  judged.group.length === 0 ? [judged] : judged.group.flatMap((member) => member.judged ?? []);

export const intendedInAnswers: readonly IntendedDifference[] = [
  {
    changelog: 'beside a standby that was never started',
    covers: uncoveredAnswers(
      (released, current) =>
        released.isOfAnotherMoment === true &&
        released.group.some(({ state, judged }) => state === 'closed' && judged?.before === null) &&
        isDeepStrictEqual(released.group, current.group) &&
        (current.assumesOwnBracket === true || current.askAgainAt !== undefined),
    ),
  },
  {
    changelog: 'bracket of a replaced host',
    covers: uncoveredAnswers((released, current, evidence) => {
      const isNoLongerProven = (now: JudgedMoment, at: number): boolean =>
        answersIn(released)[at]?.answer === 'no' && (now.isOfAnotherMoment ?? now.assumesOwnBracket) === true;
      const mayLoseNo = evidence === 'other' || evidence === 'early and other';
      const keepsAnswer = evidence === 'own and other' && released.answer === current.answer;
      return (mayLoseNo || keepsAnswer) && answersIn(current).some(isNoLongerProven);
    }),
  },
  {
    changelog: 'No about a pair of hosts',
    covers: uncoveredAnswers(
      (released, current) =>
        released.group.some(({ state, judged }) => state === 'closed' && judged?.assumesOwnBracket) &&
        isDeepStrictEqual({ ...released, assumesOwnBracket: true }, current),
    ),
  },
];
