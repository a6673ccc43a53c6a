/** Builds the part of a ListNotices response that lists undelivered notices. Operators and the subscriber see the same list. */

import { hexOf } from '#base/bytes.js';
import type { DeliveryResult } from '#reporting/history/deliveries.js';
import type { ListNoticesResponse } from '#platform/wire/gen/taa/v1/ListNoticesResponse.js';
import type { NodeBackend } from '../backend.js';

/** Keeps the response small for a subscriber whose only address has been wrong for years. */
const MAX_UNDELIVERED = 1_000;

const toProto = ({ notice, contact, outcome, reply }: DeliveryResult) => ({
  notice,
  contact,
  outcome,
  reply,
});

export async function deliveriesTo(
  { admin, subscriberIndex }: Pick<NodeBackend, 'admin' | 'subscriberIndex'>,
  subscriber: string,
): Promise<Pick<ListNoticesResponse, 'deliveries'>> {
  const details = admin.subscribers().find(({ id }) => id === subscriber)?.details ?? new Uint8Array(0);
  const { latest, undelivered } = await subscriberIndex.deliveries(subscriber, hexOf(details));
  return {
    deliveries: {
      latest: latest.map(toProto),
      undelivered: undelivered.slice(-MAX_UNDELIVERED).map(toProto),
    },
  };
}
