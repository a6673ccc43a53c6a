import { bytes, orderFormat, reason } from '#evidence/order-fields.js';
import { orderKind } from './kind.js';

/** Ends a waiting order. Whoever may approve it may also reject it, and one rejection is enough. */
export const rejectOrder = orderKind(orderFormat('rejectOrder', { waiting: bytes({ length: 32 }), reason }), {
  since: 6,
  roles: ['admin', 'operator', 'security-officer', 'auditor'],
  approval: 'atOnce',
  outlivesClosing: () => true,
  record: 'orderVote',
  recordFields: (order) => ({ vote: 'rejected', waiting: order.waiting, reason: order.reason }),
  apply: (_context, order, given) => given.vote(order.waiting, 'rejected', given),
});
