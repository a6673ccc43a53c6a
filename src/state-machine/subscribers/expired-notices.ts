/** Records the notices that expired before they reached a contact. Apply records this outcome itself, without a node command. */

import type { LeafIndex } from '#audit/types.js';
import { compareKeys } from '#base/cbor.js';
import type { Notice } from './outbox.js';
import type { ApplyContext } from '../apply-context.js';
import { MAX_NOTICES_SENT } from './delivery-results.js';

/**
 * Records only the newest expired notice of each contact, which covers the earlier ones.
 * @param ended the expired notices, in the order of their leaves
 */
export function recordExpiredNotices(context: ApplyContext, ended: readonly Notice[]): void {
  if (ended.length === 0) return;
  const { subscribers } = context.state.outbox;
  const toAll = ended.findLast((notice) => notice.subscribers === null)?.leaf;
  const newest = new Map<string, LeafIndex>();
  if (toAll !== undefined) for (const name of subscribers.keys()) newest.set(name, toAll);
  for (const { leaf, subscribers: named } of ended)
    for (const name of named ?? []) newest.set(name, Math.max(leaf, toAll ?? 0));
  // Sorted, because a state restored from a snapshot iterates in a different order.
  const results = [...newest]
    .sort(([a], [b]) => compareKeys(a, b))
    .flatMap(([subscriber, notice]) => {
      const { details = null, contacts = [] } = subscribers.get(subscriber) ?? {};
      return contacts.flatMap((settled, contact) =>
        settled > notice ? [] : [{ subscriber, details, contact, notice, outcome: 'lapsed', reply: '' }],
      );
    });
  for (let first = 0; first < results.length; first += MAX_NOTICES_SENT)
    context.record('noticesSent', { results: results.slice(first, first + MAX_NOTICES_SENT) });
}
