import { equalBytes } from '#base/bytes.js';
import { orderFormat, orNull, text, uint } from '#evidence/order-fields.js';
import { trackPersonalData, checkPersonalDataLimit } from '../subscribers/personal-data.js';
import { accept, refuse } from '../refusals.js';
import { contactFault, decodeDetails, type SubscriberDetails } from '../subscribers/details.js';
import { MAX_SUBSCRIBERS, removeSubscriberIfUnused, subscriberIn } from '../subscribers/subscribers.js';
import { details } from './fields.js';
import { orderKind } from './kind.js';

/** Sets a subscriber's name, language and contacts, which determine where and how notices are delivered. */
export const setSubscriber = orderKind(
  orderFormat('setSubscriber', {
    /** Opaque id, as devices are registered with it. */
    subscriber: text({ min: 1, max: 64 }),
    /** The hash that the signer saw; the order is refused if it has changed since. */
    replaces: orNull(details),
    /** Null: the subscriber is reached by the SDK only. */
    details: orNull(details),
    /** Notices from this number on are delivered to the contacts again. If null, only undelivered and future notices are. */
    again: orNull(uint()),
  }),
  {
    since: 6,
    notes: {
      replaces: 'the `details` seen, or `null`',
      details: '[name, language, contacts](formats.md#notices)',
      again: 'notices from this one on are owed again, or `null`',
    },
    roles: ['admin', 'operator'],
    approval: 'routine',
    outlivesClosing: (order) => order.details === null,
    record: 'subscriber',
    recordFields: (order) => ({
      subscriber: order.subscriber,
      replaces: order.replaces ?? undefined,
      details: order.details ?? undefined,
      again: order.again ?? undefined,
    }),
    details: (order) => order.details,
    apply: (context, order, { body, record }) => {
      const { subscribers } = context.state.outbox;
      const known = subscriberIn(context.state.outbox, order.subscriber);
      if (!isSame(order.replaces, known.details)) return refuse('SUBSCRIBER_CHANGED');
      const decoded = order.details === null ? null : decodeDetails(body);
      const fault = order.details === null ? null : faultOf(decoded, context.genesis.lab);
      if (fault !== null) return refuse('SUBSCRIBER_INVALID', fault);
      if (!subscribers.has(order.subscriber) && subscribers.size >= MAX_SUBSCRIBERS)
        return refuse('TOO_MANY_SUBSCRIBERS');
      const { names } = context.state.register;
      const full = order.details === null ? null : checkPersonalDataLimit(names, order.details);
      if (full !== null) return full;
      const leaf = record();
      if (order.details !== null)
        trackPersonalData(names, { hash: order.details, subscriber: order.subscriber });
      // The state does not know which contact is new, so each gets every notice that any contact lacked. A duplicate is better than a loss.
      const from = order.again ?? (known.contacts.length === 0 ? leaf : Math.min(...known.contacts));
      const contacts = (decoded?.contacts ?? []).map(() => from);
      subscribers.set(order.subscriber, { ...known, details: order.details, contacts });
      removeSubscriberIfUnused(context.state, order.subscriber);
      context.events.push({ kind: 'subscriberChanged', subscriber: order.subscriber });
      return accept(leaf);
    },
  },
);

function faultOf(details: SubscriberDetails | null, lab: boolean): string | null {
  if (details === null) return 'the detached body is not name, language and at most 16 contacts';
  const [fault] = details.contacts.flatMap((contact, i) => {
    const found = contactFault(contact, lab);
    return found === null ? [] : [`the address of contact ${i + 1} ${found}`];
  });
  return fault ?? null;
}

const isSame = (a: Uint8Array | null, b: Uint8Array | null): boolean =>
  a === null || b === null ? a === b : equalBytes(a, b);
