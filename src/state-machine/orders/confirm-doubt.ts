import { periodToConfirm } from '#evidence/doubts/proposals.js';
import { orderFormat, orNull, reason, uint } from '#evidence/order-fields.js';
import { decideDoubt, fieldsOfDecision } from '../doubts.js';
import { refuse } from '../refusals.js';
import { instant } from './fields.js';
import { orderKind } from './kind.js';

/** Puts a proposed doubt in force with its whole period. That only restricts, so one signature is enough, unlike for a correction. */
export const confirmDoubt = orderKind(
  orderFormat('confirmDoubt', { doubt: uint(), since: orNull(instant), until: instant, reason }),
  {
    since: 9,
    notes: { doubt: 'its number', since: 'as proposed', until: 'as proposed' },
    roles: ['admin', 'security-officer'],
    approval: 'atOnce',
    record: 'doubtCorrected',
    recordFields: ({ doubt, since, until, reason }) => ({ doubt, since: since ?? undefined, until, reason }),
    apply: (context, { doubt, since, until }, { record }) => {
      const period = periodToConfirm(context.state.doubts, doubt);
      if (period === null) return refuse('DOUBT_NOT_ALLOWED', `doubt ${doubt} awaits no decision`);
      if (period.since !== since || period.until !== until)
        return refuse(
          'DOUBT_NOT_ALLOWED',
          `doubt ${doubt} is now proposed with another period; confirm it again`,
        );
      return decideDoubt(context, doubt, record(fieldsOfDecision(context, doubt, period)));
    },
  },
);
