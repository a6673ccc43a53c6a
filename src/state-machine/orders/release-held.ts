import { asText } from '#base/cbor-reader.js';
import { orderFormat, reason, type Field } from '#evidence/order-fields.js';
import { MAX_PEOPLE, type People } from '#evidence/members/people.js';
import { updateDoubts } from '../doubts.js';
import { endHold } from '../recovery/hold.js';
import { accept, refuse } from '../refusals.js';
import { instant } from './fields.js';
import { orderKind } from './kind.js';
import type { LeafIndex } from '#audit/types.js';
import { notify } from '../subscribers/outbox.js';
import type { ApplyContext } from '../apply-context.js';

/** The most devices in one order. More would leave no room for the staff list in the signed statement. */
export const MAX_RELEASED = 256;

const names = (most: number): Field<readonly string[]> => ({
  read: (reader, key) => reader.array(key, (value, path) => asText(value, { min: 1, max: 64 }, path), most),
  write: (value) => value,
});

/** The names of the TAA's own people who are not suspended, sorted. */
export const activeStaff = (
  people: readonly Pick<People[number], 'name' | 'role' | 'suspended'>[],
): string[] =>
  people.flatMap(({ name, role, suspended }) => (suspended || role === 'subscriber' ? [] : [name])).sort();

/**
 * Ends the hold that a recovery put on these devices. The signers also confirm who belongs to the staff, because suspensions of people
 * may be among the lost records. From version 8 on, the first such order also confirms that lost doubts were entered again, and may name
 * no device.
 */
export const releaseHeld = orderKind(
  orderFormat('releaseHeld', {
    /** Identifies the recovery. Its leaf would not, because two recoveries from one backup have the same leaf. */
    recoveredAt: instant,
    devices: names(MAX_RELEASED),
    staff: names(MAX_PEOPLE),
    reason,
  }),
  {
    since: 7,
    notes: { recoveredAt: '`at` of the newest recovery', staff: 'all who are not suspended, sorted' },
    roles: ['admin'],
    approval: 'permits',
    outlivesClosing: () => true,
    record: 'holdRelease',
    recordFields: ({ recoveredAt, devices, staff, reason }) => ({ recoveredAt, devices, staff, reason }),
    apply: (context, order, { record }) => {
      const { recoveries, devices, people } = context.state;
      const recovery = recoveries.at(-1);
      if (recovery?.at !== order.recoveredAt)
        return refuse('NOT_HELD', 'the order is not about the newest recovery; run taactl recovery review');
      if (activeStaff(people.known).join('\n') !== order.staff.join('\n')) return refuse('STAFF_CHANGED');
      const unknown = order.devices.find((id) => !devices.has(id));
      if (unknown !== undefined) return refuse('DEVICE_UNKNOWN', `no device ${unknown} is registered`);
      // Another order may have released some of them while this one waited for approval.
      const held = [...new Set(order.devices)].flatMap((id) => {
        const entry = devices.get(id);
        return entry?.device.held === true ? [entry] : [];
      });
      if (held.length === 0 && context.state.doubts.awaitsReview !== true) return refuse('NOT_HELD');
      const leaf = record();
      context.state.recoveries = recoveries.with(-1, { ...recovery, isConfirmed: true });
      const released: string[] = [];
      for (const entry of held)
        if (endHold(context, entry, leaf, order.reason)) released.push(entry.device.id);
      notifyHoldRelease(context, leaf, released);
      updateDoubts(context, leaf);
      return accept(leaf);
    },
  },
);

/** Sends one notice per subscriber, however many of its devices were released from the hold after a recovery. */
function notifyHoldRelease(context: ApplyContext, leaf: LeafIndex, devices: readonly string[]): void {
  const bySubscriber = new Map<string, string[]>();
  for (const device of [...new Set(devices)].sort()) {
    const subscriber = context.state.devices.get(device)?.device.subscriber;
    if (subscriber === undefined) continue;
    const own = bySubscriber.get(subscriber) ?? [];
    own.push(device);
    bySubscriber.set(subscriber, own);
  }
  for (const [subscriber, own] of bySubscriber) {
    const facts = { device: own.length === 1 ? own[0] : undefined, released: own.length };
    notify(context, { kind: 'holdReleased', leaf, subscribers: [subscriber], facts });
  }
}
