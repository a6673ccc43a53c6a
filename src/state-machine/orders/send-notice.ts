import { orderFormat, oneOf, orNull, text, type OrderOf } from '#evidence/order-fields.js';
import type { TaiNs } from '#base/time/types.js';
import { currentMembership } from '../members/members.js';
import { notify } from '../subscribers/outbox.js';
import { accept, refuse } from '../refusals.js';
import type { ApplyContext } from '../apply-context.js';
import { details, instant } from './fields.js';
import { orderKind } from './kind.js';

/** The size limit of a person's message to subscribers. */
export const MAX_MESSAGE_BYTES = 8_192;

const format = orderFormat('sendNotice', {
  /** A planned interruption; when an interruption is expected to end; or that what the TAA discloses changes. */
  about: oneOf(['interruption', 'recovery', 'disclosure']),
  /** Null for all subscribers. */
  subscriber: orNull(text({ min: 1, max: 64 })),
  /** The affected site; null for the whole service. */
  site: orNull(text({ min: 1, max: 64 })),
  /** Null for a recovery. */
  from: orNull(instant),
  /** Null for a disclosure. */
  until: orNull(instant),
  /** The hash of the person's message, which is UTF-8 and is sent as written. */
  details: orNull(details),
});

/** Sends subscribers a notice about something that no node can know by itself. */
export const sendNotice = orderKind(format, {
  since: 6,
  notes: {
    about: '`interruption`, `recovery`, `disclosure`',
    subscriber: '`null`: all',
    site: '`null`: all',
    until: 'both TAI ns or `null`',
    details: 'UTF-8 text',
  },
  roles: ['admin', 'operator'],
  approval: 'routine',
  record: 'noticeOrder',
  recordFields: ({ about, subscriber, site, from, until, details }) => ({
    about,
    subscriber: subscriber ?? undefined,
    site: site ?? undefined,
    from: from ?? undefined,
    until: until ?? undefined,
    details: details ?? undefined,
  }),
  details: (order) => order.details,
  apply: (context, order, { body, record }) => {
    const { members } = context.state;
    const { site } = order;
    if (site !== null && !currentMembership(members).members.some((member) => member.site === site))
      return refuse('SITE_UNKNOWN', 'no member of the cluster is at this site');
    if (!hasValidPeriod(order, context.time)) return refuse('PERIOD_NOT_ALLOWED');
    if (body.length > MAX_MESSAGE_BYTES)
      return refuse('DETAILS_MISMATCH', `a message to subscribers has at most ${MAX_MESSAGE_BYTES} bytes`);
    const leaf = record();
    notifySubscribers(context, order, leaf);
    return accept(leaf);
  },
});

type NoticeOrder = OrderOf<typeof format>;

/** An interruption that has already begun may still be announced. */
function hasValidPeriod({ about, from, until }: NoticeOrder, now: TaiNs): boolean {
  switch (about) {
    case 'interruption':
      return from !== null && until !== null && from < until && until > now;
    case 'recovery':
      return from === null && until !== null && until > now;
    case 'disclosure':
      return from !== null && until === null;
  }
}

function notifySubscribers(
  context: ApplyContext,
  { about, subscriber, site, from, until }: NoticeOrder,
  leaf: number,
): void {
  const to = { leaf, subscribers: subscriber === null ? ('all' as const) : [subscriber] };
  const scope = { site: site ?? undefined };
  if (about === 'interruption' && from !== null && until !== null)
    notify(context, { kind: 'interruptionPlanned', ...to, facts: { ...scope, from, until } });
  else if (about === 'recovery' && until !== null)
    notify(context, { kind: 'recoveryExpected', ...to, facts: { ...scope, until } });
  else if (from !== null) notify(context, { kind: 'disclosureChanged', ...to, facts: { from } });
}
