import { bytes, orderFormat } from '#evidence/order-fields.js';
import { orderKind } from './kind.js';

/** Approves a waiting order; the last required approval executes it. `ClusterPolicy.approvals` says who may approve. */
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
    outlivesClosing: () => true,
    record: 'orderVote',
    recordFields: (order) => ({ vote: 'approved', waiting: order.waiting }),
    apply: (_context, order, given) => given.vote(order.waiting, 'approved', given),
  },
);
