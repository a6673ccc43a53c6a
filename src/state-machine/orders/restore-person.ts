import { personOrders } from '#evidence/members/person-orders.js';
import { applyPersonOrder } from '../members/people.js';
import { orderKind } from './kind.js';

export const restorePerson = orderKind(personOrders.restorePerson, {
  roles: ['admin'],
  approval: 'permits',
  record: 'person',
  recordFields: ({ name, reason }) => ({ act: 'restored', name, reason }),
  apply: applyPersonOrder,
});
