import { hexOf } from '#base/bytes.js';
import { bytes, orderFormat, reason } from '#evidence/order-fields.js';
import { retireKey } from '../members/retired-keys.js';
import { accept, refuse } from '../refusals.js';
import { orderKind } from './kind.js';

/**
 * Records that a retired key cannot be destroyed, because it is gone with its token. Its node is released from destroying it, which is why
 * the class is `permits`. The order casts no doubt: a key that somebody else may have is reported with `compromiseKey`.
 */
export const recordKeyLoss = orderKind(orderFormat('recordKeyLoss', { key: bytes({ length: 32 }), reason }), {
  since: 8,
  notes: { key: 'SHA-256 of a public key that was replaced or compromised' },
  roles: ['admin', 'security-officer'],
  approval: 'permits',
  record: 'keyLost',
  recordFields: (order) => ({ key: order.key, reason: order.reason }),
  apply: (context, { key }, { record }) => {
    const retired = context.state.spentKeys.get(hexOf(key));
    if (retired === undefined) return refuse('KEY_NOT_RETIRED');
    const leaf = record();
    retireKey(context.state, hexOf(key), { why: retired.why });
    context.events.push({ kind: 'membershipChanged' });
    return accept(leaf);
  },
});
