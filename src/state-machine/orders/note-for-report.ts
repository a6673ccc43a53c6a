import { orderFormat, text, type Field } from '#evidence/order-fields.js';
import { beginningOf, formatMonth, type Month } from '#base/time/month.js';
import { accept, refuse } from '../refusals.js';
import { markReportsAffected, isSubscriber } from '../subscribers/reports.js';
import { readMonth } from '../commands/values.js';
import { details } from './fields.js';
import { orderKind } from './kind.js';

/** In bytes; enough for a few paragraphs. */
export const MAX_NOTE = 4_000;

const month: Field<Month> = { read: readMonth, write: formatMonth };

/**
 * Adds a special note to the monthly report of one subscriber, or of all if none is named. The note is the detached body. A report that
 * already exists is corrected to include it.
 */
export const noteForReport = orderKind(
  orderFormat('noteForReport', { subscriber: text({ max: 64 }), month, details }),
  {
    since: 6,
    notes: {
      subscriber: 'empty: all',
      month: '`2026-11`',
      details: 'text of a special note, at most 4,000 bytes',
    },
    roles: ['admin', 'operator'],
    approval: 'routine',
    record: 'reportNote',
    recordFields: (order) => ({
      subscriber: order.subscriber,
      month: formatMonth(order.month),
      details: order.details,
    }),
    details: (order) => order.details,
    apply: (context, { subscriber, month: of }, { body, record }) => {
      if (body.length === 0 || body.length > MAX_NOTE)
        return refuse('REPORT_NOTE_TOO_LONG', `a note has 1 to ${MAX_NOTE} bytes, and not ${body.length}`);
      if (subscriber !== '' && !isSubscriber(context.state, subscriber)) return refuse('SUBSCRIBER_UNKNOWN');
      const leaf = record();
      markReportsAffected(context, leaf, { subscriber, from: beginningOf(of), to: beginningOf(of) });
      return accept(leaf);
    },
  },
);
