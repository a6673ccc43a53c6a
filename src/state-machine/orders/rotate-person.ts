import { personOrders, personRoles } from '#evidence/members/person-orders.js';
import { applyPersonOrder } from '../members/people.js';
import { orderKind } from './kind.js';

/** Everybody may replace their own key; `changePeople` decides who may replace another person's. */
export const rotatePerson = orderKind(personOrders.rotatePerson, {
  roles: personRoles,
  approval: 'permits',
  record: 'person',
  recordFields: ({ name, spki, reason }) => ({ act: 'rotated', name, spki, reason }),
  introducedKeys: ({ spki }) => [spki],
  apply: applyPersonOrder,
});
