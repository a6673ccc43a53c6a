/**
 * Applies `taactl check --confirmed`, with which a holder accepts only confirmed tokens. An unconfirmed token then proves no date for its
 * document, but does not count against the document either. For example, a supplier's unconfirmed stamp does not fail an invoice that its
 * holder has had stamped again.
 *
 * Invariant: the option makes no answer better, and keeps every answer that speaks against a token.
 */

import { isCovered, shownAnswer } from '#evidence/answer/answer.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { hasReason, withoutAdvice, type Reason } from '#evidence/reasons/reason.js';

/** Whether the answer would be a yes or provisional without the demand. */
export const lacksConfirmation = ({ reasons }: { readonly reasons: readonly Reason[] }): boolean =>
  hasReason(reasons, 'NOT_CONFIRMED');

/** No later evidence confirms a token, so there is no time at which to ask again. */
const withoutGrounds = ({ basis: _basis, askAgainAt: _at, overdue: _overdue, ...rest }: Verdict): Verdict =>
  rest;

export function demandConfirmed(verdict: Verdict): Verdict {
  if (!isCovered(verdict.answer) || verdict.isConfirmed === true) return verdict;
  // The TSA of a recorded token needs no replacing. Such a token is unconfirmed if, for example, only one site was in reach at its time.
  const advice = verdict.recordedAt === undefined ? 'STAMP_AGAIN_WITH_RECORD' : 'STAMP_AGAIN_CONFIRMED';
  return {
    ...withoutGrounds(verdict),
    answer: 'notShown',
    reasons: [
      { code: advice },
      { code: 'NOT_CONFIRMED' },
      { code: 'ANSWER_WITHOUT_DEMAND', answer: shownAnswer(verdict.answer, false) },
      ...withoutAdvice(verdict.reasons),
    ],
  };
}
