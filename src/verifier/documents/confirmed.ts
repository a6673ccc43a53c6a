/**
 * Applies `taactl check --confirmed`, with which a holder accepts only confirmed tokens. An unconfirmed token then dates no document, but
 * says nothing against one either. For example, a supplier's unconfirmed stamp does not fail an invoice that its holder has had stamped again.
 *
 * Invariant: the demand makes no answer better, and leaves every answer that speaks against a token.
 */

import { stampAgainWithRecord } from '#evidence/answer/covered-reason.js';
import { shownAnswer } from '#evidence/answer/plain-yes.js';
import { causesOf, nextStep } from '#evidence/answer/reason.js';
import { bilingual, joinClauses } from '#evidence/answer/text.js';
import type { TokenVerdict } from '#evidence/answer/token-verdict.js';
import { isCovered } from './rows.js';
import { headwords } from './table.js';

export interface DemandedVerdict extends TokenVerdict {
  /** Without the demand, the answer would be a yes or provisional. */
  readonly lacksConfirmation?: true;
}

/** The TSA of a recorded token needs no replacing. Such a token is unconfirmed if, for example, only one site was in reach at its time. */
const stampAgain = nextStep(
  'have the document stamped again, and check that the new stamp is confirmed',
  '文書にタイムスタンプを付与し直し、新しいタイムスタンプが確認済みになることを確かめてください',
  'askSender',
);

/** No later evidence confirms a token, so there is no time at which to ask again. */
const withoutGrounds = ({
  basis: _basis,
  askAgainAt: _at,
  overdue: _overdue,
  ...rest
}: TokenVerdict): TokenVerdict => rest;

export function demandConfirmed(verdict: TokenVerdict): DemandedVerdict {
  if (!isCovered(verdict.answer) || verdict.isConfirmed === true) return verdict;
  const [, word] = headwords[shownAnswer(verdict.answer, false)];
  return {
    ...withoutGrounds(verdict),
    answer: 'notShown',
    reason: joinClauses(
      verdict.recordedAt === undefined ? stampAgainWithRecord : stampAgain,
      bilingual(
        'the stamp is not confirmed, which this check demands',
        '確認済みのタイムスタンプではないため、この検証では採用しません',
      ),
      bilingual(`the answer would otherwise be "${word.en}"`, `要求しない場合の判定は「${word.ja}」です`),
      ...causesOf(verdict.reason),
    ),
    lacksConfirmation: true,
  };
}
