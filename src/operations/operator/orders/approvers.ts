/** Fetches the people registered in a cluster and the approval rules, and finds how many signatures an order needs. */

import { canApprove, signaturesNeeded } from '#state-machine/approval/approvals.js';
import type { Approval, Approvals } from '#state-machine/model.js';
import type { ClusterAccess, Connection } from '../../cluster-client/connection.js';
import type { Role } from '#evidence/identity.js';
import type { People } from '#evidence/members/people.js';
import type { Order } from '#state-machine/orders/index.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';

export const fetchPeople = async (connection: Connection): Promise<People> =>
  (await connection.call('ListPeople', {})).value.people.map(
    ({ name, role, spki, suspended, unconfirmed }) => ({
      name,
      role: role as Role,
      spki,
      suspended,
      formerKeys: [],
      ...(unconfirmed ? { unconfirmed } : {}),
    }),
  );

export const fetchApprovals = async (connection: Connection): Promise<Approvals> =>
  Object.fromEntries(
    (await connection.call('GetPolicy', {})).value.approvals.map(({ orders, signatures, roles }) => [
      orders,
      { signatures, roles: roles as unknown as Approval['roles'] },
    ]),
  );

/** How many people must sign this order of the caller. @throws CliError denied if the caller's role may not give it */
export async function fetchSignaturesNeeded(
  { connection, credentials }: ClusterAccess,
  order: Order,
): Promise<number> {
  const { mayOrder, approvalRequirementOf } = await import('#state-machine/orders/index.js');
  const { role, name } = credentials.identity;
  if (!mayOrder(role, order.command))
    throw new CliError(
      exitCodes.denied,
      'ROLE_NOT_ALLOWED',
      `the role ${role} cannot order ${order.command}`,
    );
  const [people, approvals] = await Promise.all([fetchPeople(connection), fetchApprovals(connection)]);
  return signaturesNeeded(approvalRequirementOf(order, people, approvals, false), people, name);
}

/**
 * Whether orders can still be approved if any one approver is missing. If everybody is needed, losing one key blocks such orders for good,
 * because replacing the key takes such an order.
 */
export const hasSpareApprover = (people: People, approvals: Approvals): boolean =>
  people
    .filter(({ role, suspended }) => !suspended && approvals.permits?.roles.some((able) => able === role))
    .every((person) =>
      canApprove(
        people.filter((other) => other !== person),
        approvals,
      ),
    );
