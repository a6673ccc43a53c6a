import { personOrders } from '../../verify/members/person-orders.js';
import { orderPeople } from '../members/people.js';
import { orderKind } from './kind.js';

export const registerPerson = orderKind(personOrders.registerPerson, {
  roles: ['admin'],
  approval: 'permits',
  record: 'person',
  repeats: ({ name, role, spki }) => ({ act: 'registered', name, role, spki }),
  brings: ({ spki }) => [spki],
  obey: orderPeople,
});
