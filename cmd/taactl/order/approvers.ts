/** What the people of a cluster must know of its `approvals` before an order is given: who is needed, and what is left open. */

import { canApprove, isUnconfirmed } from '../../../src/authority/approval/approvals.js';
import type { Approval, Approvals } from '../../../src/authority/model.js';
import type { Connection } from '../../../src/operator/connection.js';
import type { Role } from '../../../src/verify/identity.js';
import type { People } from '../../../src/verify/members/people.js';
import type { PersonOrder } from '../../../src/verify/members/person-orders.js';
import type { Session } from '../cli/settings.js';

export const peopleOf = async (connection: Connection): Promise<People> =>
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

export const approvalsOf = async (connection: Connection): Promise<Approvals> =>
  Object.fromEntries(
    (await connection.call('GetPolicy', {})).value.approvals.map(({ orders, signatures, roles }) => [
      orders,
      { signatures, roles: roles as unknown as Approval['roles'] },
    ]),
  );

/**
 * Whether orders go on, whichever one of those who approve them is missing. Where everybody is needed, the loss of one key ends such
 * orders for good: it takes one of them to replace that key.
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

export function warnWithoutSpare(session: Session, people: People, approvals: Approvals | undefined): void {
  if (approvals === undefined || hasSpareApprover(people, approvals)) return;
  session.stderr.write(
    'taactl: approvals: everybody who may sign is needed; if one key is lost, nobody can give such orders any more, or replace that key: ' +
      'appoint one more administrator\n',
  );
}

/** What is to be done after a suspension that only one person signed. */
export async function toConfirm(
  connection: Connection,
  order: PersonOrder,
  by: string,
): Promise<readonly (readonly [string, string])[]> {
  if (order.command !== 'suspendPerson') return [];
  const isOpen = isUnconfirmed(order, await peopleOf(connection), by, await approvalsOf(connection), false);
  return isOpen
    ? [
        [
          'UNCONFIRMED',
          `${order.name} still votes on orders about people, until others have signed this, too: taactl person suspend ${order.name}`,
        ],
      ]
    : [];
}
