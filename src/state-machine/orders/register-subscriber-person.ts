import { personOrders } from '#evidence/members/person-orders.js';
import { applyPersonOrder } from '../members/people.js';
import { refuse } from '../refusals.js';
import type { State } from '../state.js';
import { orderKind } from './kind.js';

/** Registers a person who may read one subscriber's data. This role may give no order, so such people sign and approve nothing. */
export const registerSubscriberPerson = orderKind(personOrders.registerSubscriberPerson, {
  since: 6,
  roles: ['admin'],
  approval: 'permits',
  record: 'person',
  recordFields: ({ name, subscriber, spki }) => ({
    act: 'registered',
    name,
    role: 'subscriber',
    subscriber,
    spki,
  }),
  introducedKeys: ({ spki }) => [spki],
  // A mistyped id would use up the person's name, and expose the data of whoever gets that id later.
  apply: (context, order, given) =>
    isKnown(context.state, order.subscriber)
      ? applyPersonOrder(context, order, given)
      : refuse(
          'SUBSCRIBER_UNKNOWN',
          'it has neither devices nor contacts; taactl subscriber list shows the ids',
        ),
});

const isKnown = ({ outbox, devices }: State, id: string): boolean =>
  outbox.subscribers.has(id) || [...devices.values()].some(({ device }) => device.subscriber === id);
