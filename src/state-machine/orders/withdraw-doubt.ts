import { isWithdrawn } from '#evidence/doubts/doubt.js';
import { orderFormat, reason, uint } from '#evidence/order-fields.js';
import { decideDoubt, doubtsNumbered, fieldsOfDecision } from '../doubts.js';
import { refuse } from '../refusals.js';
import { orderKind } from './kind.js';

/** Ends the effect of a doubt on evidence. The doubt stays in the lists, marked as withdrawn, and a compromised key stays refused. */
export const withdrawDoubt = orderKind(orderFormat('withdrawDoubt', { doubt: uint(), reason }), {
  since: 7,
  notes: { doubt: 'its number; a compromised key stays refused' },
  roles: ['admin', 'security-officer'],
  approval: 'permits',
  record: 'doubtWithdrawn',
  recordFields: (order) => ({ doubt: order.doubt, reason: order.reason }),
  apply: (context, { doubt }, { record }) => {
    const known = doubtsNumbered(context, doubt);
    if (known.length === 0) return refuse('DOUBT_UNKNOWN');
    if (known.every(isWithdrawn)) return refuse('DOUBT_NOT_ALLOWED', `doubt ${doubt} is already withdrawn`);
    return decideDoubt(context, doubt, record(fieldsOfDecision(context, doubt, null)));
  },
});
