import { membershipOrders } from '../../verify/members/membership-orders.js';
import { keysOfMember, orderMembership } from '../members/membership-order.js';
import { orderKind } from './kind.js';

export const addNode = orderKind(membershipOrders.addNode, {
  roles: ['admin'],
  approval: 'permits',
  record: 'membershipOrder',
  repeats: ({ command, member: { id, site, kind } }) => ({ order: command, added: id, site, kind }),
  brings: ({ member }) => keysOfMember(member),
  obey: orderMembership,
});
