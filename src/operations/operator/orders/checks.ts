/**
 * Checks whether an order would interrupt any service. The command that proposes the order checks first. The approver's command checks again,
 * perhaps days later, because an approval is final: the cluster either carries the order out or refuses it permanently.
 */

import type { Order } from '#state-machine/orders/index.js';
import type { Fields } from './text.js';
import { requireHarmless, requireHarmlessFor } from './policy-gaps.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { checkMembershipOrder } from './membership-checks.js';
import { fetchLeapStatus } from '../../cluster-client/clocks.js';
import { checkLeapEntry } from './leap-checks.js';

/**
 * @param isForced true if the approver accepts that certificates stop
 * @returns the consequences that do not forbid the order
 * @throws CliError
 */
export async function consequencesOf(
  connected: ClusterAccess,
  warn: (text: string) => void,
  order: Order,
  isForced: boolean,
): Promise<Fields> {
  switch (order.command) {
    case 'addNode':
    case 'removeNode':
    case 'replaceNode':
    case 'promoteNode':
      await checkMembershipOrder(connected.connection, warn, order, isForced);
      return [];
    case 'distrustRoot':
      return (await import('./root-checks.js')).checkRootDistrust(connected, order.key, isForced);
    case 'setClusterPolicy':
      await requireHarmless(connected, order.change);
      return [];
    case 'setDevicePolicy':
      await requireHarmlessFor(connected, order.device, order.policy);
      return [];
    case 'registerClient':
      await requireHarmlessFor(connected, null, order.policy);
      return [];
    case 'enterLeap':
      return checkLeapEntry(order, await fetchLeapStatus(connected));
    default:
      return [];
  }
}
