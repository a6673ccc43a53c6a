import type { StatedPeriod } from '#evidence/doubts/decisions.js';
import { statesNewBeginning, statesNewEnd } from '#evidence/doubts/measured-error.js';
import { firstVersionWith } from '#evidence/features.js';
import { optional, orderFormat, orNull, reason, uint } from '#evidence/order-fields.js';
import { decideDoubt, doubtsNumbered, fieldsOfDecision } from '../doubts.js';
import { refuse } from '../refusals.js';
import { instant } from './fields.js';
import { orderKind } from './kind.js';

export interface DoubtCorrection extends StatedPeriod {
  readonly doubt: number;
  readonly reason: string;
}

/**
 * Replaces the period of a doubt, and puts a withdrawn or proposed one in force. Verifiers still show the period that was first reported.
 * From version 10 on, the times of a measured wrong clock are true times, and apply adds the error (src/evidence/doubts/measured-error.ts).
 */
export const correctDoubt = orderKind(
  orderFormat<'correctDoubt', DoubtCorrection>('correctDoubt', {
    doubt: uint(),
    since: orNull(instant),
    until: instant,
    reason,
    clearsMeasured: optional({ read: (reader, key) => reader.bool(key), write: (value) => value }),
  }),
  {
    since: 7,
    requiredVersion: (order) =>
      order.clearsMeasured === undefined ? 0 : firstVersionWith.trueTimeCorrections,
    notes: {
      doubt: 'its number',
      since: 'TAI ns, or `null` for no beginning',
      until: 'TAI ns',
      clearsMeasured: 'optional, from version 10: `true` if the measured error must not widen the period',
    },
    roles: ['admin', 'security-officer'],
    approval: 'permits',
    record: 'doubtCorrected',
    recordFields: (order) => ({
      doubt: order.doubt,
      since: order.since ?? undefined,
      until: order.until,
      reason: order.reason,
      clearsMeasured: order.clearsMeasured,
    }),
    apply: (context, order, { record }) => {
      const { doubt, since, until, clearsMeasured = false } = order;
      const known = doubtsNumbered(context, doubt);
      if (known.length === 0) return refuse('DOUBT_UNKNOWN');
      const fields = fieldsOfDecision(context, doubt, order);
      const [isNewBeginning, isNewEnd] = [statesNewBeginning(order, known), statesNewEnd(order, known)];
      // A new end is then a true time and the present one a claimed time, so the two cannot be compared.
      const isMixed = fields.measured !== undefined && !clearsMeasured && isNewBeginning !== isNewEnd;
      if (since !== null && since > until && !isMixed)
        return refuse('DOUBT_NOT_ALLOWED', 'the period ends before it begins');
      // Otherwise a mistyped year would put all future certificates in doubt.
      if (until > context.time && known.every((one) => until > one.until))
        return refuse('DOUBT_NOT_ALLOWED', 'the period ends in the future');
      const lacksError =
        fields.measured === undefined &&
        doubt < (context.state.doubts.historyUnknownUntil ?? 0) &&
        known.some(({ cause }) => cause === 'wrongTime');
      if (lacksError && !clearsMeasured && (isNewBeginning || isNewEnd))
        return refuse(
          'DOUBT_NOT_ALLOWED',
          `the cluster does not know by how much the clock of doubt ${doubt} was wrong; run taactl doubt enter first`,
        );
      return decideDoubt(context, doubt, record(fields));
    },
  },
);
