/** Prints whether notices arrive: the delivery status in `taactl subscriber show`, and the result of `taactl notice test`. */

import { shellQuote } from '#base/safe-text.js';
import type { ContactState, Undelivered, MailTestRow } from '#operations/operator/subscribers/deliveries.js';
import { renderTable } from '../../../shared/output/table.js';

export const waitingText = (notices: readonly bigint[]): string =>
  notices.length === 0
    ? 'nothing waits'
    : notices.length === 1
      ? `notice ${notices[0]} waits`
      : `${notices.length} wait, the oldest is notice ${notices.at(-1)}`;

/** "Nothing waits" alone would read as "all is well", so it is not said while a notice has not arrived. */
export function contactText(
  { address, waiting, last }: ContactState,
  undelivered: readonly Undelivered[],
): string {
  if (waiting.length > 0) {
    const cause = last?.outcome === 'deferred' ? `; the last attempt failed: ${last.reply}` : '';
    return `${address} (${waitingText(waiting)}${cause})`;
  }
  if (last?.outcome === 'refused') return `${address} (refused notice ${last.notice}: ${last.reply})`;
  const isMissing = undelivered.some(({ canResend }) => canResend);
  return `${address} (${isMissing ? 'has not received the notices below' : waitingText(waiting)})`;
}

const MAX_LISTED = 10;

function undeliveredText({ notice, outcome, reply, isWaiting, canResend }: Undelivered): string {
  if (outcome === 'lapsed') return `notice ${notice}, and any that waited before it: not sent within 30 days`;
  const state = isWaiting
    ? '; it still waits for a contact'
    : canResend
      ? ''
      : '; it is too old to be sent again';
  return `notice ${notice}: refused (${reply})${state}`;
}

/**
 * The contact flags for a resend command. They replace all contacts, so working ones are repeated. None are needed once the address has
 * been corrected.
 */
function newContacts(contacts: readonly ContactState[]): string {
  if (contacts.length === 0) return ' --email ADDRESS';
  const isRefusing = ({ last }: ContactState): boolean => last?.outcome === 'refused';
  if (!contacts.some(isRefusing)) return '';
  return contacts
    .map((each) => ` --${each.way} ${isRefusing(each) ? 'ADDRESS' : shellQuote(each.address)}`)
    .join('');
}

/** @param isOfSubscriber true if the reader is a subscriber's person, who cannot give orders */
export function undeliveredFields(
  {
    subscriber,
    contacts,
    undelivered,
  }: {
    readonly subscriber: string;
    readonly contacts: readonly ContactState[];
    readonly undelivered: readonly Undelivered[];
  },
  isOfSubscriber: boolean,
): readonly (readonly [string, string])[] {
  const earlier = undelivered.length - MAX_LISTED;
  const lines = [
    ...(earlier > 0 ? [`${earlier} earlier notices, which --output json lists`] : []),
    ...undelivered.slice(-MAX_LISTED).map(undeliveredText),
  ];
  const fields = lines.map((line) => ['not arrived', line] as const);
  const first = undelivered.find(({ canResend, isWaiting }) => canResend && !isWaiting);
  if (first === undefined) return fields;
  return [
    ...fields,
    isOfSubscriber
      ? ['to read it', `taactl notice show ${first.notice}`]
      : [
          'to send again',
          `taactl subscriber set ${shellQuote(subscriber)}${newContacts(contacts)} --again ${first.notice}`,
        ],
  ];
}

export function mailTestText(rows: readonly MailTestRow[]): string {
  const table = renderTable(
    [
      { title: 'node', value: (row) => row.node },
      { title: 'mail server', value: (row) => row.server || '-' },
      { title: 'result', value: (row) => (row.reply === '' ? row.result : `${row.result} (${row.reply})`) },
    ],
    rows,
  );
  const remarks = rows.flatMap(({ node, problem, warnings }) =>
    [problem, ...warnings].filter((text) => text !== '').map((text) => `${node}: ${text}\n`),
  );
  const recipients = new Set(rows.filter(({ result }) => result === 'accepted').map((row) => row.recipient));
  if (recipients.size > 0)
    remarks.push(`Check that each accepted message has arrived at ${[...recipients].join(', ')}.\n`);
  return `${table}\n${remarks.join('')}`;
}
