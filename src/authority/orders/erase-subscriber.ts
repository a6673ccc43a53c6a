import { concat, hexOf } from '../../base/bytes.js';
import { sha256 } from '../../base/crypto.js';
import { orderFormat, reason, text } from '../../verify/order-fields.js';
import { eraseNames } from '../subscribers/names.js';
import { accept, refuse } from '../refusals.js';
import type { State } from '../state.js';
import { orderKind } from './kind.js';

/** The number of hashes that fit into one record. */
const AT_ONCE = 1_024;

/** Permanently erases a subscriber's former names and contacts on every node. The log keeps their salted hashes. */
export const eraseSubscriber = orderKind(
  orderFormat('eraseSubscriber', { subscriber: text({ min: 1, max: 64 }), reason }),
  {
    since: 6,
    roles: ['admin', 'security-officer'],
    approval: 'permits',
    record: 'subscriberErased',
    repeats: (order) => ({ subscriber: order.subscriber, reason: order.reason }),
    obey: (turn, { subscriber }, { record }) => {
      const { names } = turn.state.register;
      const needed = inUse(turn.state);
      const bodies = [...names.kept]
        .flatMap(([name, kept]) => (kept.subscriber === subscriber && !needed.has(name) ? [kept.hash] : []))
        .slice(0, AT_ONCE);
      if (bodies.length === 0) return refuse('NOTHING_TO_ERASE');
      const leaf = record({ bodies });
      eraseNames(names, bodies, { leaf, index: turn.index });
      return accept(leaf);
    },
  },
);

/** The hexadecimal hashes of the current subscriber details and of the bodies of waiting orders. */
const inUse = ({ outbox, people }: State): ReadonlySet<string> =>
  new Set([
    ...[...outbox.subscribers.values()].flatMap(({ details }) => (details === null ? [] : [hexOf(details)])),
    ...[...people.waiting.values()].map(({ bodySalt, body }) => hexOf(sha256(concat([bodySalt, body])))),
  ]);
