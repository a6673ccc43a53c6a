import { personOrders, personRoles } from '#evidence/members/person-orders.js';
import { suspensionNeedsFullApproval } from '../approval/approvals.js';
import { applyPersonOrder } from '../members/people.js';
import { orderKind } from './kind.js';

/** Everybody may suspend themselves; `changePeople` decides who may suspend another person. */
export const suspendPerson = orderKind(personOrders.suspendPerson, {
  roles: personRoles,
  approval: 'atOnce',
  outlivesClosing: () => true,
  // Otherwise the holder of one key could suspend all other approvers.
  needsFullApproval: ({ name }, people, approvals) => suspensionNeedsFullApproval(name, people, approvals),
  supersedes: ({ name }) => ({ command: 'restorePerson', name }),
  record: 'person',
  recordFields: ({ name, reason }) => ({ act: 'suspended', name, reason }),
  apply: applyPersonOrder,
});
