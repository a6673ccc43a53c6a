import { membershipOrders } from '#evidence/members/membership-orders.js';
import { keysOfMember, applyMembershipOrder } from '../members/membership-order.js';
import { orderKind } from './kind.js';

export const addNode = orderKind(membershipOrders.addNode, {
  roles: ['admin'],
  approval: 'permits',
  record: 'membershipOrder',
  recordFields: ({ command, member: { id, site, kind } }) => ({ order: command, added: id, site, kind }),
  introducedKeys: ({ member }) => keysOfMember(member),
  apply: applyMembershipOrder,
});
