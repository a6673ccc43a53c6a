import { bytes, orderFormat } from '../../verify/order-fields.js';
import { orderKind } from './kind.js';

/** Signs an order that waits for more signatures. The last one that it needs carries it out. Who may: `ClusterPolicy.approvals`. */
export const approveOrder = orderKind(
  orderFormat('approveOrder', {
    /** SHA-256 of the waiting order's statement. */
    waiting: bytes({ length: 32 }),
  }),
  {
    since: 6,
    notes: {
      waiting: 'SHA-256 of the `statement` of a [waiting order](formats.md#orders-that-several-people-sign)',
    },
    roles: ['admin', 'operator', 'security-officer', 'auditor'],
    approval: 'atOnce',
    record: 'orderVote',
    repeats: (order) => ({ vote: 'approved', waiting: order.waiting }),
    obey: (_turn, order, given) => given.vote(order.waiting, 'approved', given),
  },
);
