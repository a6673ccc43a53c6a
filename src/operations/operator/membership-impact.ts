/** Predicts the effects of a membership order before it is signed: which members must be running, and which failures the cluster then tolerates. */

import type { MembershipOrder } from '#evidence/members/membership-orders.js';
import {
  canPublish,
  changeMembership,
  criticalSites,
  memberOf,
  describeSiteLoss,
  votersOf,
  type Membership,
} from '#evidence/members/membership.js';
import type { Connection } from '../cluster-client/connection.js';
import { membersOf } from '../cluster-client/checkpoint-members.js';
import { openLog } from '../cluster-client/log/open-log.js';
import { nullIfRpcError } from '../cluster-client/refusals.js';
import { fetchGenesis } from '../cluster-client/answers.js';

export interface MembershipChange {
  readonly before: Membership;
  readonly after: Membership;
}

/** Predicts the membership change. Null if the order will be refused, or the current members cannot be determined. */
export async function predictMembershipChange(
  connection: Connection,
  order: MembershipOrder,
): Promise<MembershipChange | null> {
  // A failed call must not prevent the order.
  const before = await fetchMembership(connection).catch(nullIfRpcError);
  const change = before === null ? null : changeMembership(before, order);
  return before === null || change?.ok !== true ? null : { before, after: change.membership };
}

/** @returns a warning, or null if the cluster survives the loss of any one site */
export const siteLossWarning = ({ after }: MembershipChange): string | null =>
  criticalSites(after).length === 0 ? null : describeSiteLoss(after);

/**
 * The checkpoint that attests a change must satisfy the policy of the previous members, and those who have left sign nothing.
 * @param active names of the members that are running
 * @returns which members must come back first, or null if enough are running
 */
export function missingToAttest(
  { before, after }: MembershipChange,
  active: readonly string[],
): string | null {
  const staying = votersOf(before).filter(({ id }) => memberOf(after, id) !== undefined);
  const running = staying.filter(({ id }) => active.includes(id));
  // If those who stay are too few, the nodes refuse the order themselves, whoever is running.
  if (!canPublish(before, staying) || canPublish(before, running)) return null;
  return staying
    .filter((member) => !running.includes(member))
    .map(({ id }) => id)
    .join(' or ');
}

/** The membership of the newest checkpoint (an order is refused until a checkpoint attests the last change). Null if it cannot be followed. */
async function fetchMembership(connection: Connection): Promise<Membership | null> {
  const genesis = await fetchGenesis(connection);
  const { members, note } = await openLog(connection).checkpoint();
  const followed = membersOf(genesis, members, note);
  return followed.ok ? followed.membership : null;
}
