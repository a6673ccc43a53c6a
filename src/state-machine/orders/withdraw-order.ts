import { bytes, orderFormat, reason } from '#evidence/order-fields.js';
import { orderKind } from './kind.js';

/** Withdraws one of the signer's own waiting orders. */
export const withdrawOrder = orderKind(
  orderFormat('withdrawOrder', { waiting: bytes({ length: 32 }), reason }),
  {
    since: 6,
    roles: ['admin', 'operator', 'security-officer', 'auditor'],
    approval: 'atOnce',
    outlivesClosing: () => true,
    record: 'orderVote',
    recordFields: (order) => ({ vote: 'withdrawn', waiting: order.waiting, reason: order.reason }),
    apply: (_context, order, given) => given.vote(order.waiting, 'withdrawn', given),
  },
);
