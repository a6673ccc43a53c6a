import { hexOf } from '#base/bytes.js';
import { saltedHash } from '#base/salted-hash.js';
import { orderFormat, reason, text } from '#evidence/order-fields.js';
import { erasePersonalData } from '../subscribers/personal-data.js';
import { accept, refuse } from '../refusals.js';
import type { State } from '../state.js';
import { orderKind } from './kind.js';

/** The number of hashes that fit into one record. */
const MAX_ERASED_PER_ORDER = 1_024;

/** Permanently erases a subscriber's former names and contacts on every node. The log keeps their salted hashes. */
export const eraseSubscriber = orderKind(
  orderFormat('eraseSubscriber', { subscriber: text({ min: 1, max: 64 }), reason }),
  {
    since: 6,
    roles: ['admin', 'security-officer'],
    approval: 'permits',
    outlivesClosing: () => true,
    record: 'subscriberErased',
    recordFields: (order) => ({ subscriber: order.subscriber, reason: order.reason }),
    apply: (context, { subscriber }, { record }) => {
      const { names } = context.state.register;
      const needed = inUse(context.state);
      const bodies = [...names.kept]
        .flatMap(([name, kept]) => (kept.subscriber === subscriber && !needed.has(name) ? [kept.hash] : []))
        .slice(0, MAX_ERASED_PER_ORDER);
      if (bodies.length === 0) return refuse('NOTHING_TO_ERASE');
      const leaf = record({ bodies });
      erasePersonalData(names, bodies, { leaf, index: context.index });
      return accept(leaf);
    },
  },
);

/** The hexadecimal hashes of the current subscriber details and of the bodies of waiting orders. */
const inUse = ({ outbox, people }: State): ReadonlySet<string> =>
  new Set([
    ...[...outbox.subscribers.values()].flatMap(({ details }) => (details === null ? [] : [hexOf(details)])),
    ...[...people.waiting.values()].map(({ bodySalt, body }) => hexOf(saltedHash(bodySalt, body))),
  ]);
