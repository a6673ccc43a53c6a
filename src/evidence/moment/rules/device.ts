/**
 * The rules that turn the evidence of one device into an answer. ./index.ts has the order of the rules, and ../device.ts gathers the facts
 * that they read. The answers about an audit certificate and from a coverage statement use these rules too.
 */

import type { Answer, Missing, PartAnswer } from './answer.js';
import type { Findings } from '../doubts/findings.js';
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
   * `inForce` has the doubts that apply to the token. A stolen key, a node's faulty clock and a recovery cause doubts
   * (../../doubts/causes.ts). So can a failed audit, for the time since the last pass (../../doubts/open-lease-runs.ts).
   */
  readonly doubts: Findings;
  /**
   * A stop, a refused key or a failed audit came before the moment, but no record proves that it lasted until the moment's end. A release
   * or a pass may have followed (../objections/premature-no.ts).
   */
  readonly isForbiddenSoFar: boolean;
  /** Neither the device nor a partner is shown to have had the token's key. `doubts` then has only the thefts of that key. */
  readonly isOfOtherDevice: boolean;
  /** The evidence may lack a change of the device's units or partners, so a device whom it does not name may have made the token. */
  readonly mayBeOfUnknownDevice: boolean;
  /** A file shows a recovery, and no complete doubts file shows it too. So the records that are left may lack passes. */
  readonly mayHideLostRecords: boolean;
  /** Null if no such release, pass or change can be missing, for example because the program has just searched the log. */
  readonly neededForNo: NeededEvidence | null;
  /** The records show a stolen key of the device or a recovery, and no current doubts file says which period is affected. */
  readonly isUnexplained: boolean;
  /** What the evidence lacks for a final yes. */
  readonly missing: readonly Missing[];
  /** The TSA is audited by token. */
  readonly withoutInterlock: boolean;
}

/** An answer, and which further evidence could change it. */
export type Decision = Pick<JudgedMoment, 'answer' | 'mayBeForbidden' | 'askAgainAt' | 'isOfAnotherMoment'>;

/**
 * A wrong signature outweighs everything else.
 *
 * Example: somebody has forged the signature of the token. The answer is Altered, even if the TSA was stopped.
 */
export function alteredToken({ parts }: DeviceFacts): Decision | null {
  return parts.includes('altered') ? { answer: 'altered' } : null;
}

/**
 * The evidence of a device says nothing about a token that the device is not shown to have been able to sign. Only a theft of the key counts.
 *
 * Example: the bracket is of another TSA, which was switched off at 09:00. The answer is Not shown.
 */
export function otherDevice({ isOfOtherDevice, doubts }: DeviceFacts): Decision | null {
  if (!isOfOtherDevice) return null;
  return { answer: doubts.inForce.length > 0 ? 'inDoubt' : 'notShown' };
}

/**
 * Records that a recovery lost may have held a pass or a release, so this doubt is the only one that outweighs a No.
 *
 * Example: the log shows a stop at 09:59:20, and a recovery lost the records from 09:59:30 on. The answer is In doubt.
 */
export function lostRecords({ doubts }: DeviceFacts): Decision | null {
  return doubts.inForce.some(({ cause }) => cause === 'recovery') ? { answer: 'inDoubt' } : null;
}

/**
 * One question that the records answer with no is enough, unless an unknown device may have made the token, or a recovery may have
 * lost passes. A stolen key or a faulty clock cannot turn that no into a yes.
 *
 * Example: the TSA was stopped at 09:59:20, released at 10:00:10, and passed an audit at 10:00:20. The answer is No.
 */
export function provenNo(facts: DeviceFacts): Decision | null {
  return facts.parts.includes('no') && !mayLackRecords(facts) ? { answer: 'no' } : null;
}

/**
 * A program that has just searched the log up to after the moment has seen every release, pass and change. Its No needs no further record.
 *
 * Example: the TSA was stopped at 09:59:20, and at 10:10 the cluster has no release. The answer is No.
 */
export function noFromLog(facts: DeviceFacts): Decision | null {
  return hasUnprovenNo(facts) && facts.neededForNo === null ? { answer: 'no' } : null;
}

/**
 * Any other doubt outweighs everything but a No. If better evidence could still show a No, the answer says so.
 *
 * Example: both audits around the token passed, but their node's clock was later reported as faulty. The answer is In doubt.
 */
export function doubtInForce(facts: DeviceFacts): Decision | null {
  if (facts.doubts.inForce.length === 0) return null;
  return hasUnprovenNo(facts) ? { answer: 'inDoubt', ...facts.neededForNo } : { answer: 'inDoubt' };
}

/**
 * Files may lack the end of a prohibition, or a move of the key, whatever their date. The answer names the prohibition.
 *
 * Example: the TSA was stopped at 09:59:20, and a proof file of 10:10 has no record since. The answer is Not shown.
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

/** Whether the answer would be No if no release, pass or change is missing from the evidence. */
const hasUnprovenNo = (facts: DeviceFacts): boolean =>
  facts.isForbiddenSoFar || (facts.parts.includes('no') && mayLackRecords(facts));

const mayLackRecords = (facts: DeviceFacts): boolean =>
  facts.mayBeOfUnknownDevice || facts.mayHideLostRecords;

/** A covered token is provisional while evidence is missing that could still speak against it. */
export function coveredAnswer(missing: readonly Missing[], withoutInterlock: boolean): Answer {
  if (missing.length > 0) return 'provisional';
  return withoutInterlock ? 'yesWithoutInterlock' : 'yes';
}
