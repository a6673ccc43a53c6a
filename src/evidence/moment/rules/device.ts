/**
 * The rules that turn the evidence of one device into an answer. ./index.ts has their order, and ../device.ts gathers their facts. The
 * answers about an audit certificate and from a coverage statement use these rules too.
 */

import type { Answer, Missing, PartAnswer } from '../../answer/answer.js';
import type { Findings } from '../../answer/findings.js';
import type { JudgedMoment } from '../index.js';
import type { NeededEvidence } from '../objections/premature-no.js';

export interface DeviceFacts {
  /**
   * What the records prove about each question. A yes or a no holds for the whole moment, and anything less is `notShown`:
   * - Did audits vouch for the clock (../clock.ts)?
   * - Was the TSA permitted to issue (../issuing.ts)?
   * - Did a registered unit of the device sign the token (../signer.ts)?
   * - If that unit records its tokens, is the token on record (../recording.ts)? The answer is never no.
   */
  readonly parts: readonly PartAnswer[];
  /**
   * `standing` has the doubts that apply to the token. A stolen key, a node's faulty clock and a recovery cause doubts
   * (../../doubts/causes.ts). So can a failed audit, for the time since the last pass (../../doubts/open-lease-runs.ts).
   */
  readonly doubts: Findings;
  /**
   * A stop, a refused key or a failed audit came before the moment, but no record proves that it lasted until the moment's end. A release
   * or a pass may have followed (../objections/premature-no.ts).
   */
  readonly isForbiddenSoFar: boolean;
  /** The evidence skips changes of the device's group around the moment, so a partner whom it does not name may have made the token. */
  readonly mayBeOfUnknownPartner: boolean;
  /** Null if the evidence would show such a release, pass or partner, because it has the moment's own bracket from after the moment. */
  readonly neededForNo: NeededEvidence | null;
  /** The records show a stolen key of the device or a recovery, and no current doubts file says which period is affected. */
  readonly isUnexplained: boolean;
  /** What the evidence lacks for a final yes. */
  readonly missing: readonly Missing[];
  /** The TSA is audited by token. */
  readonly withoutInterlock: boolean;
}

/** An answer, and which further evidence could change it. */
export type Decision = Pick<
  JudgedMoment,
  'answer' | 'askAgainAt' | 'isOfAnotherMoment' | 'assumesOwnBracket'
>;

/**
 * A wrong signature outweighs everything else.
 *
 * Example: somebody has forged the signature of the token. The answer is Altered, even if the TSA was stopped.
 */
export function alteredToken({ parts }: DeviceFacts): Decision | null {
  return parts.includes('altered') ? { answer: 'altered' } : null;
}

/**
 * Records that a recovery lost may have held a pass or a release, so this doubt is the only one that outweighs a No.
 *
 * Example: the log shows a stop at 09:59:20, and a recovery lost the records from 09:59:30 on. The answer is In doubt.
 */
export function lostRecords({ doubts }: DeviceFacts): Decision | null {
  return doubts.standing.some(({ cause }) => cause === 'recovery') ? { answer: 'inDoubt' } : null;
}

/**
 * One question that the records answer with no is enough, unless an unknown partner may have made the token. A stolen key or a faulty clock
 * cannot turn that no into a yes.
 *
 * Example: the TSA was stopped at 09:59:20, released at 10:00:10, and passed an audit at 10:00:20. The answer is No.
 */
export function provenNo({ parts, mayBeOfUnknownPartner }: DeviceFacts): Decision | null {
  return parts.includes('no') && !mayBeOfUnknownPartner ? { answer: 'no' } : null;
}

/**
 * The moment's own bracket would show a release, a pass or a partner, so an unproven No stands if that bracket shows none. The answer
 * admits that it relies on the bracket being the moment's own.
 *
 * Example: the TSA was stopped at 09:59:20, and the bracket of 10:10 shows nothing since. The answer is No.
 */
export function assumedNo(facts: DeviceFacts): Decision | null {
  const hasOwnBracket = facts.neededForNo === null;
  return hasUnprovenNo(facts) && hasOwnBracket ? { answer: 'no', assumesOwnBracket: true } : null;
}

/**
 * Any other doubt outweighs everything but a No. If better evidence could still show a No, the answer names that evidence.
 *
 * Example: both audits around the token passed, but their node's clock was later reported as faulty. The answer is In doubt.
 */
export function standingDoubt(facts: DeviceFacts): Decision | null {
  if (facts.doubts.standing.length === 0) return null;
  return hasUnprovenNo(facts) ? { answer: 'inDoubt', ...facts.neededForNo } : { answer: 'inDoubt' };
}

/**
 * Evidence that is too old, or of another moment, may lack the end of a prohibition, or a partner. The answer names the evidence that can
 * decide.
 *
 * Example: the TSA was stopped at 09:59:20, and the bracket was fetched at 09:59:40. The answer is Not shown.
 */
export function prematureNo(facts: DeviceFacts): Decision | null {
  return hasUnprovenNo(facts) ? { answer: 'notShown', ...facts.neededForNo } : null;
}

/**
 * A yes needs a yes to every question, for the whole moment. This rule also decides for a TSA that has had no audit yet, even if it was
 * stopped: only an audit gives a permission that a stop can end.
 *
 * Example: the token's accuracy is 2 s, and the TSA was stopped at 10:00:01. The answer is Not shown.
 */
export function openQuestion({ parts }: DeviceFacts): Decision | null {
  return parts.includes('notShown') ? { answer: 'notShown' } : null;
}

/**
 * Leaving out the doubts file must not hide a doubt whose cause the records show.
 *
 * Example: the bracket shows that the device's key was reported stolen at 10:00:20, and no doubts file is given. The answer is Not shown.
 */
export function unexplainedCause({ isUnexplained }: DeviceFacts): Decision | null {
  return isUnexplained ? { answer: 'notShown' } : null;
}

/**
 * Nothing speaks against the token, so it is *covered*.
 *
 * Example: audits passed at 09:59:30 and 10:00:30. The answer is Provisional at 10:10, and Yes three days later.
 */
export function nothingAgainst({ missing, withoutInterlock }: DeviceFacts): Decision {
  return { answer: coveredAnswer(missing, withoutInterlock) };
}

/** Whether the answer would be No if no release, pass or partner is missing from the evidence. */
const hasUnprovenNo = ({ parts, isForbiddenSoFar, mayBeOfUnknownPartner }: DeviceFacts): boolean =>
  isForbiddenSoFar || (parts.includes('no') && mayBeOfUnknownPartner);

/** A covered token is provisional while evidence is missing that could still speak against it. */
export function coveredAnswer(missing: readonly Missing[], withoutInterlock: boolean): Answer {
  if (missing.length > 0) return 'provisional';
  return withoutInterlock ? 'yesWithoutInterlock' : 'yes';
}

export const isCoveredAnswer = (answer: Answer): boolean =>
  answer === 'yes' || answer === 'yesWithoutInterlock' || answer === 'provisional';
