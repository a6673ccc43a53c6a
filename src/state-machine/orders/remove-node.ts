import { membershipOrders } from '#evidence/members/membership-orders.js';
import { applyMembershipOrder } from '../members/membership-order.js';
import { orderKind } from './kind.js';

export const removeNode = orderKind(membershipOrders.removeNode, {
  roles: ['admin'],
  approval: 'permits',
  record: 'membershipOrder',
  recordFields: ({ command, node, reason }) => ({ order: command, removed: node, reason }),
  apply: applyMembershipOrder,
});
