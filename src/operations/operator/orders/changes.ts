/** Lists the values that an order would change, before and after. A dry run, `taactl approval show` and the console show this list. */

import type { Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import { fetchCurrentStatus, fingerprintOf } from '../../cluster-client/answers.js';
import type { Connection } from '../../cluster-client/connection.js';
import { deviceChanges } from './device-changes.js';
import { policyChanges } from './policy-text.js';

export interface OrderChange {
  readonly what: string;
  /** Null if the value does not exist. */
  readonly from: string | null;
  readonly to: string | null;
}

export async function changesOf(connection: Connection, order: Order): Promise<readonly OrderChange[]> {
  switch (order.command) {
    case 'setClusterPolicy':
      return policyChanges((await connection.call('GetPolicy', {})).value, order.change);
    case 'registerPerson':
      return [{ what: `person ${order.name}`, from: null, to: order.role }];
    case 'registerSubscriberPerson':
      return [{ what: `person ${order.name}`, from: null, to: `reads the data of ${order.subscriber}` }];
    case 'setPersonTlsKey':
      return [{ what: `TLS key of ${order.name}`, from: null, to: fingerprintOf(order.spki) }];
    case 'suspendPerson':
      return [{ what: `person ${order.name}`, from: 'may give orders', to: 'suspended' }];
    case 'restorePerson':
      return [{ what: `person ${order.name}`, from: 'suspended', to: 'may give orders' }];
    case 'addNode':
      return [{ what: `node ${order.member.id}`, from: null, to: placeOf(order.member) }];
    case 'removeNode':
      return [{ what: `node ${order.node}`, from: 'member', to: null }];
    case 'replaceNode':
      return [
        { what: `node ${order.node}`, from: 'member', to: null },
        { what: `node ${order.member.id}`, from: null, to: placeOf(order.member) },
      ];
    case 'distrustRoot':
      return [{ what: `root with the key ${hexOf(order.key)}`, from: 'trusted', to: 'distrusted for good' }];
    case 'recordKeyLoss':
      return [{ what: `key ${hexOf(order.key)}`, from: 'retired', to: 'lost' }];
    case 'setCoverage':
      return [
        {
          what: `gaps and doubts of ${order.device}`,
          from: order.choice === 'public' ? 'private' : 'public',
          to: order.choice,
        },
      ];
    case 'promoteNode':
      return [{ what: `node ${order.node}`, from: 'standby', to: 'full' }];
    case 'preferSite': {
      const { preferredSite } = await fetchCurrentStatus(connection);
      return [{ what: 'preferred site', from: preferredSite === '' ? null : preferredSite, to: order.site }];
    }
    case 'raiseVersion': {
      const { stateMachineVersion } = await fetchCurrentStatus(connection);
      return [{ what: 'state machine', from: String(stateMachineVersion), to: String(order.version) }];
    }
    case 'addDoubt':
    case 'confirmDoubt':
    case 'correctDoubt':
    case 'withdrawDoubt':
    case 'enterDoubts':
      return (await import('./doubt-changes.js')).doubtChanges(connection, order);
    case 'openEntry':
    case 'changeEntry': {
      const { fetchSharings, READ_BY_ALL } = await import('../register/sharing.js');
      const sharings = await fetchSharings(connection, order);
      return sharings.map(({ entry }) => ({ what: entry, from: null, to: READ_BY_ALL }));
    }
    default:
      return deviceChanges(connection, order);
  }
}

const placeOf = ({ kind, site }: { readonly kind: string; readonly site: string }): string =>
  `${kind} at ${site}`;
