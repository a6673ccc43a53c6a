import { personOrders } from '../../verify/members/person-orders.js';
import { orderPeople } from '../members/people.js';
import { orderKind } from './kind.js';

export const restorePerson = orderKind(personOrders.restorePerson, {
  roles: ['admin'],
  approval: 'permits',
  record: 'person',
  repeats: ({ name, reason }) => ({ act: 'restored', name, reason }),
  obey: orderPeople,
});
