/** The people of a cluster, and who of them can approve an order. */

import { canApprove } from '#state-machine/approval/approvals.js';
import type { Approval, Approvals } from '#state-machine/model.js';
import type { Connection } from '../../cluster-client/connection.js';
import type { Role } from '#evidence/identity.js';
import type { People } from '#evidence/members/people.js';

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
