/** Warns the signer of an order that would cause a doubt in a closed cluster, where no later order can correct or withdraw the doubt. */

import type { Order } from '#state-machine/orders/index.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { utc } from '../time-text.js';
import { periodText } from './doubt-changes.js';

/** Sentences for the person who is about to sign. Empty if the orders cause no doubt. @param endedAt when the service ended */
export function finalDoubtWarnings(orders: readonly Order[], endedAt: TaiNs): readonly string[] {
  const consequences = orders.flatMap((order) => consequencesOf(order, endedAt));
  if (consequences.length === 0) return [];
  return [
    'The cluster is closed, so this doubt is irreversible: nobody can correct or withdraw it.',
    ...consequences,
  ];
}

function consequencesOf(order: Order, endedAt: TaiNs): readonly string[] {
  if (order.command === 'addDoubt') {
    const period = periodText(order, builtinLeapTable);
    return order.node === undefined
      ? [`The tokens of ${order.device} lose their Yes if they are dated ${period}.`]
      : [`The audits by node ${order.node} ${period} come into doubt. ${PUBLIC_LOSS}`];
  }
  if (order.command === 'revokeCredential')
    return [
      stolenKey(
        `The audits and token lists that ${order.device} signed with this key`,
        order.since ?? null,
        endedAt,
        'Their tokens lose their Yes.',
      ),
    ];
  if (order.command !== 'compromiseKey') return [];
  const { node = null, units = [], partial } = order.uses ?? {};
  const audits =
    node === null ? 'If this is the issuing key of a node, its audits' : `The audits by node ${node}`;
  return [
    ...(node !== null || partial ? [stolenKey(audits, order.since, endedAt, PUBLIC_LOSS)] : []),
    ...(units.length > 0
      ? ['Every token of this key that is not on record comes into doubt, whatever its date.']
      : []),
  ];
}

const PUBLIC_LOSS =
  'Public evidence does not say which node audited, so it then gives no Yes for that period to any TSA.';

function stolenKey(what: string, since: TaiNs | null, endedAt: TaiNs, loss: string): string {
  if (since === null)
    return `${what} come into doubt from the first day on. ${loss} If the key was stolen after the service ended at ${utc(endedAt)}, say so with taactl key compromise KEY --since TIME --reason TEXT.`;
  return `${what} come into doubt from ${utc(since)} on. ${since > endedAt ? 'The service had ended by then.' : loss}`;
}
