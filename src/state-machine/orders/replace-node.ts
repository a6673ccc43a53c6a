import { membershipOrders } from '#evidence/members/membership-orders.js';
import { keysOfMember, applyMembershipOrder } from '../members/membership-order.js';
import { orderKind } from './kind.js';

export const replaceNode = orderKind(membershipOrders.replaceNode, {
  roles: ['admin'],
  approval: 'permits',
  record: 'membershipOrder',
  recordFields: ({ command, node, member: { id, site, kind }, reason }) => ({
    order: command,
    removed: node,
    reason,
    added: id,
    site,
    kind,
  }),
  introducedKeys: ({ member }) => keysOfMember(member),
  apply: applyMembershipOrder,
});
