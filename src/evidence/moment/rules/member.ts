/**
 * The rules that decide the state of one member of a group. A member is *cleared* if audits vouch for it (`vouched`) or its interlock was
 * closed (`closed`): the member then made no bad token. ./index.ts has the order of the rules, and ../group.ts gathers the facts that they
 * read.
 */

import type { Missing } from './answer.js';
import type { Findings } from '../doubts/findings.js';
import { weakestBasis } from '../basis.js';
import type { GroupMember } from '../group.js';
import type { JudgedMoment } from '../index.js';

export type Clearance = Pick<GroupMember, 'state' | 'missing' | 'basis'>;

export interface MemberFacts {
  /** The answer from the member's evidence alone. */
  readonly judged: JudgedMoment;
  /** The doubts about the moment and the token's key, without those about the member's audits. */
  readonly doubts: Findings;
  /** What the member's doubts file lacks for a final answer. */
  readonly missingDoubts: readonly Missing[];
  /**
   * The moment, divided where a lease of the member begins or ends. A period is `closed` by ./interlock.ts. Any other period is `vouched`
   * if ./device.ts covers it, and otherwise `notCleared`. The signer does not matter there, because a host may use a new unit before the
   * unit is registered for that host. Empty if `judged` is covered.
   */
  readonly periods: readonly Clearance[];
}

const NOT_CLEARED: Clearance = { state: 'notCleared', missing: [], basis: null };

/**
 * A member whose own answer is Yes or Provisional is vouched for.
 *
 * Example: the partner passed at 09:59:20 and at 10:00:20. It is vouched for.
 */
export function ownYes({ judged }: MemberFacts): Clearance | null {
  return judged.covered ? { state: 'vouched', missing: judged.missing, basis: judged.basis } : null;
}

/**
 * A doubt counts even if the member was closed, because a wrong clock or a thief writes times at which the interlock was not open.
 *
 * Example: the standby was off at 10:00, but its clock is known to have written times around 10:00. It is not cleared.
 */
export function doubtedMember({ doubts }: MemberFacts): Clearance | null {
  return doubts.inForce.length > 0 ? NOT_CLEARED : null;
}

/**
 * The member may have made the token in a period in which it was open, but not vouched for or not permitted.
 *
 * Example: the partner passed at 09:59:20, and was stopped at 09:59:40 without acknowledging the stop. It is not cleared.
 */
export function unvouchedPeriod({ periods }: MemberFacts): Clearance | null {
  return periods.some(({ state }) => state === 'notCleared') ? NOT_CLEARED : null;
}

/**
 * A member that was closed in every period did not make the token.
 *
 * Example: the standby has never been started. It is closed.
 */
export function closedThroughout(facts: MemberFacts): Clearance | null {
  const isClosed = facts.periods.every(({ state }) => state === 'closed');
  return isClosed ? { state: 'closed', missing: missingOf(facts), basis: null } : null;
}

/**
 * Otherwise the member was vouched for whenever it was open. So a host that starts or ends does not spoil the tokens of the others.
 *
 * Example: the token's accuracy is 2 s, and the partner passed its first audit at 10:00:00. It is vouched for.
 */
export function vouchedWhileOpen(facts: MemberFacts): Clearance {
  const basis = weakestBasis(facts.periods.map((period) => period.basis));
  return { state: 'vouched', missing: missingOf(facts), basis };
}

const missingOf = ({ periods, missingDoubts }: MemberFacts): readonly Missing[] => [
  ...new Set([...periods.flatMap(({ missing }) => missing), ...missingDoubts]),
];
