/** Fetches the cluster's people and approval rules. Before an order is given, warns about the approvers that it needs and the steps that remain. */

import { isUnconfirmed } from '#state-machine/approval/approvals.js';
import type { Approvals } from '#state-machine/model.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import type { People } from '#evidence/members/people.js';
import type { PersonOrder } from '#evidence/members/person-orders.js';
import type { Session } from '../cli/settings.js';
import { fetchPeople, fetchApprovals, hasSpareApprover } from '#operations/operator/orders/approvers.js';

export function warnWithoutSpare(session: Session, people: People, approvals: Approvals | undefined): void {
  if (approvals === undefined || hasSpareApprover(people, approvals)) return;
  session.stderr.write(
    'taactl: approvals: everybody who may sign is needed; if one key is lost, nobody can give such orders any more, or replace that key: ' +
      'appoint one more administrator\n',
  );
}

/** The output that asks for confirmation of a suspension that only one person signed. */
export async function unconfirmedFields(
  connection: Connection,
  order: PersonOrder,
  by: string,
): Promise<readonly (readonly [string, string])[]> {
  if (order.command !== 'suspendPerson') return [];
  const isOpen = isUnconfirmed(
    order,
    await fetchPeople(connection),
    by,
    await fetchApprovals(connection),
    false,
  );
  return isOpen
    ? [
        [
          'UNCONFIRMED',
          `${order.name} still votes on orders about people, until others have signed this, too: taactl person suspend ${order.name} --reason TEXT`,
        ],
      ]
    : [];
}
