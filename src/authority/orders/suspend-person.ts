import { personOrders, personRoles } from '../../verify/members/person-orders.js';
import { isGraveSuspension } from '../approval/approvals.js';
import { orderPeople } from '../members/people.js';
import { orderKind } from './kind.js';

/** Everybody may suspend themselves; `changePeople` decides who may suspend another person. */
export const suspendPerson = orderKind(personOrders.suspendPerson, {
  roles: personRoles,
  approval: 'atOnce',
  // Otherwise the holder of one key could suspend all other approvers.
  isGrave: ({ name }, people, approvals) => isGraveSuspension(name, people, approvals),
  ends: ({ name }) => ({ command: 'restorePerson', name }),
  record: 'person',
  repeats: ({ name, reason }) => ({ act: 'suspended', name, reason }),
  obey: orderPeople,
});
