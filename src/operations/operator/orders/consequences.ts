/** Warnings about the effects of an order that restricts a TSA or concerns a key. The texts need no call to a node, so they delay no urgent order. */

import type { Order } from '#state-machine/orders/index.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import type { Client } from '../../cluster-client/messages.js';
import type { Fields } from './text.js';

const NOTIFIED = 'The subscriber is notified.';

export const UNSENT_LISTS =
  'Token lists that the TSA has not sent yet can no longer arrive, and their tokens get no Yes.';

export const consequenceFields = (sentences: readonly string[], awaitsApproval = false): Fields =>
  sentences.map((sentence, i) => [i > 0 ? '' : awaitsApproval ? 'once approved' : 'consequences', sentence]);

/** @param client the device that the order is about, if it is known */
export function orderConsequences(order: Order, client?: Client): readonly string[] {
  switch (order.command) {
    case 'stopClient':
      return [
        'The TSA must not issue until an administrator releases it.',
        ...withoutInterlock(client),
        NOTIFIED,
        "If the TSA passed its last audit, an incident opens, which the subscriber's monthly report lists.",
        'For a TSA that is gone for good, use taactl client retire, which opens no incident.',
      ];
    case 'suspendService':
      return [
        order.scope.of === 'site'
          ? 'During the interruption the site audits nobody, and its TSAs use the other sites.'
          : 'During the interruption, each affected TSA must not issue.',
        ...withoutInterlock(client),
        'Each affected subscriber is notified.',
        order.from === null ? 'An incident opens, which the monthly reports list.' : 'No incident opens.',
      ];
    case 'terminateService':
      return [
        `When the service ends, ${order.scope.of === 'device' ? 'the' : 'each affected'} TSA must never issue again. Earlier tokens keep their answers.`,
        ...withoutInterlock(client),
        `${order.scope.of === 'all' ? 'All subscribers are notified.' : NOTIFIED} No incident opens.`,
        'Until the end, taactl service resume can cancel the order.',
      ];
    case 'setCoverage':
      return order.choice === 'private' && client !== undefined && client.group.length > 0
        ? [
            `While ${nameOf(client)} shares a unit, the public evidence gives no Yes for new tokens of that unit.`,
          ]
        : [];
    default:
      return aboutKeys[order.command] ?? [];
  }
}

function withoutInterlock(client: Client | undefined): readonly string[] {
  if (client?.tokenAudit == null) return [];
  const partners = `The TSAs that share a unit with ${nameOf(client)} get no Yes meanwhile, unless you remove the unit from ${nameOf(client)}.`;
  return [
    'This TSA has no interlock, so its owner must switch it off.',
    ...(client.group.length === 0 ? [] : [partners]),
  ];
}

const aboutKeys: Partial<Record<Order['command'], readonly string[]>> = {
  addCredential: ['The TSA can connect with this key. Its other keys stay as they are.'],
  suspendCredential: [
    'Every node refuses the key until it is restored.',
    'Without another key, the TSA can neither issue nor send its token lists.',
    `${NOTIFIED} No incident opens.`,
  ],
  restoreCredential: ['The TSA can connect with this key again.', NOTIFIED],
  revokeCredential: [
    'Every node refuses the key for ever, for every TSA that has it.',
    'Audits that the key signed come into doubt, so earlier tokens may lose their Yes.',
    NOTIFIED,
  ],
  compromiseKey: [
    'The key is refused for ever, in every role.',
    'Certificates and tokens that rest on the key may come into doubt. Affected subscribers are notified, and an incident may open.',
  ],
  distrustRoot: [
    'Whoever has a certificate only from this root can no longer connect. This cannot be undone.',
    'An incident opens for all subscribers.',
  ],
  recordKeyLoss: [
    'The log shows the key as lost instead of destroyed, and its node no longer has to destroy it.',
  ],
  suspendPerson: ['Every node refuses this person until the suspension is lifted.'],
  rotatePerson: ['Orders of this person need the new key from now on.'],
};
