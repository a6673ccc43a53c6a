import { personOrders } from '#evidence/members/person-orders.js';
import { applyPersonOrder } from '../members/people.js';
import { orderKind } from './kind.js';

export const registerPerson = orderKind(personOrders.registerPerson, {
  roles: ['admin'],
  approval: 'permits',
  record: 'person',
  recordFields: ({ name, role, spki }) => ({ act: 'registered', name, role, spki }),
  introducedKeys: ({ spki }) => [spki],
  apply: applyPersonOrder,
});
