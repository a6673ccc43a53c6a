import { oneOf, orderFormat, orNull } from '#evidence/order-fields.js';
import { noticeKinds, versionOfNotice } from '../subscribers/notice-kinds.js';
import { textKey } from '../subscribers/outbox.js';
import { accept, refuse } from '../refusals.js';
import { languages } from '../subscribers/details.js';
import { details } from './fields.js';
import { orderKind } from './kind.js';

export const MAX_TEXT_BYTES = 16_384;

/**
 * Replaces the template of one kind of notice. Its variables are checked before the order is given (src/reporting/notices/template.ts), not here:
 * later programs know more variables, and all nodes must reach the same result.
 */
export const setNoticeText = orderKind(
  orderFormat('setNoticeText', {
    kind: oneOf(noticeKinds),
    language: oneOf(languages),
    /** UTF-8; null: the built-in text. */
    details: orNull(details),
  }),
  {
    since: 6,
    requiredVersion: ({ kind }) => versionOfNotice(kind),
    notes: { details: 'the [text](formats.md#notices) as UTF-8; `null`: the built-in one' },
    roles: ['admin', 'operator'],
    approval: 'routine',
    record: 'noticeText',
    recordFields: ({ kind, language, details }) => ({ kind, language, details: details ?? undefined }),
    details: (order) => order.details,
    apply: (context, { kind, language, details }, { body, record }) => {
      if (body.length > MAX_TEXT_BYTES)
        return refuse('DETAILS_MISMATCH', `the text of a notice has at most ${MAX_TEXT_BYTES} bytes`);
      const leaf = record();
      const { texts } = context.state.outbox;
      if (details === null) texts.delete(textKey(kind, language));
      else texts.set(textKey(kind, language), details);
      return accept(leaf);
    },
  },
);
