import { membershipOrders } from '#evidence/members/membership-orders.js';
import { applyMembershipOrder } from '../members/membership-order.js';
import { orderKind } from './kind.js';

export const promoteNode = orderKind(membershipOrders.promoteNode, {
  roles: ['admin'],
  approval: 'permits',
  record: 'membershipOrder',
  recordFields: ({ command, node }) => ({ order: command, promoted: node }),
  apply: applyMembershipOrder,
});
