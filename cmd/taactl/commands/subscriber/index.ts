/** `taactl subscriber …`: the names and contacts with which the TAA notifies subscribers about their devices. */

import type { Order } from '../../../../src/authority/orders/index.js';
import {
  contactFault,
  decodeDetails,
  encodeDetails,
  languages,
  MAX_CONTACTS,
  type Contact,
  type SubscriberDetails,
} from '../../../../src/authority/subscribers/details.js';
import type { Details } from '../../../../src/operator/submit-order.js';
import type { Subscriber__Output } from '../../../../src/wire/gen/taa/v1/Subscriber.js';
import { emailOf, urlOf } from '../notice/addresses.js';
import {
  contactStates,
  contactText,
  undeliveredFields,
  undeliveredNotices,
  waitingText,
} from '../notice/deliveries.js';
import { command, group, reason, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';
import { print, withConnection } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import type { ClusterAccess } from '../../../../src/operator/connection.js';
import { wholeNumber, CliError, exitCodes, usageError } from '../../../../src/operator/errors.js';
import { flag, requiredString, optionalString } from '../../../shared/options.js';

const subscriberId = requiredString('opaque id of the subscriber, as its devices are registered with it');

/** How many notices are searched for undelivered ones. */
const MAX_NOTICES_SEARCHED = 1_000;

const several = (describe: string) => ({ type: 'string', array: true, describe }) as const;

/** Null if the subscriber has no details. */
async function detailsOf({ connection }: ClusterAccess, hash: Uint8Array): Promise<SubscriberDetails | null> {
  if (hash.length === 0) return null;
  const { value } = await connection.call('GetBody', { hash });
  return decodeDetails(new Uint8Array(value.body));
}

async function fetchSubscribers({ connection }: ClusterAccess): Promise<readonly Subscriber__Output[]> {
  await connection.askNewest();
  return (await connection.call('ListSubscribers', {})).value.subscribers;
}

// ---- set -----------------------------------------------------------------------------------------------------------

const set = command(
  'set <subscriber>',
  'order name, language and contacts of a subscriber; what is not given stays as it is',
  (sub) =>
    withDryRun(sub)
      .positional('subscriber', subscriberId)
      .option('name', optionalString('as it stands in messages and reports'))
      .option('language', { choices: languages, describe: 'of messages and reports' })
      .option('email', several('e-mail address that is told; replaces all contacts, and may be given again'))
      .option('webhook', several('URL that is told by signed requests; likewise'))
      .option('again', { type: 'number', describe: 'notices from this number on are sent again' })
      .option('forget', flag('leave it without name and contacts; the SDK still tells its devices')),
  async (flags, session) => {
    const { detailsOf: salted } = await import('../../../../src/operator/submit-order.js');
    const contacts = [
      ...(flags.email ?? []).map((address): Contact => ({ way: 'email', address: emailOf(address) })),
      ...(flags.webhook ?? []).map((address): Contact => ({ way: 'webhook', address: urlOf(address) })),
    ];
    requireContacts(contacts);
    const again = flags.again === undefined ? null : wholeNumber('--again', flags.again, 0);
    const { fontWarning } = await import('../../../../src/report/rendering/font.js');
    const unprintable = flags.name === undefined ? null : fontWarning(flags.name);
    if (unprintable !== null) session.stderr.write(`taactl: ${unprintable}\n`);
    let details: Details | null = null;
    await submitOrder(
      flags,
      session,
      async (connected): Promise<Order> => {
        const known = (await fetchSubscribers(connected)).find(
          (each) => each.subscriber === flags.subscriber,
        );
        const hash = known?.details ?? new Uint8Array(0);
        const before = await detailsOf(connected, hash);
        const name = flags.name ?? before?.name;
        if (name === undefined && !flags.forget) throw usageError('--name is missing: nobody knows it yet');
        details = flags.forget
          ? null
          : salted(
              encodeDetails({
                name: name ?? '',
                language: flags.language ?? before?.language ?? 'ja',
                contacts: contacts.length > 0 ? contacts : (before?.contacts ?? []),
              }),
            );
        return {
          command: 'setSubscriber',
          subscriber: flags.subscriber,
          replaces: hash.length === 0 ? null : new Uint8Array(hash),
          details: details === null ? null : details.hash,
          again: again === null ? null : await resendFrom(connected, again, known),
        };
      },
      () => details,
      [['subscriber', flags.subscriber]],
    );
  },
);

/**
 * The leaf from which notices are sent again. The order marks every earlier notice as settled, without a record. So the leaf must lie
 * neither beyond the log, which would silence the contacts, nor after a notice that is still queued.
 * @throws CliError usage
 */
async function resendFrom(
  { connection }: ClusterAccess,
  again: number,
  known: Subscriber__Output | undefined,
): Promise<number> {
  const { logSize } = (await connection.call('GetStatus', {})).value;
  if (again > Number(logSize))
    throw usageError(`--again: there is no notice ${again}; use a number from taactl notice list`);
  const settled = Math.min(again, ...(known?.settledBefore ?? []).map(Number));
  if (known === undefined || settled === again) return again;
  const { notices } = (
    await connection.call('ListNotices', { subscriber: known.subscriber, count: MAX_NOTICES_SEARCHED })
  ).value;
  const isSkipping = notices.some(({ notice }) => Number(notice) >= settled && Number(notice) < again);
  return isSkipping || notices.length === MAX_NOTICES_SEARCHED ? settled : again;
}

/** The cluster checks the contacts again, and accepts only https outside a laboratory. */
function requireContacts(contacts: readonly Contact[]): void {
  if (contacts.length > MAX_CONTACTS) throw usageError(`a subscriber has at most ${MAX_CONTACTS} contacts`);
  for (const contact of contacts) {
    const fault = contactFault(contact, true);
    if (fault !== null) throw usageError(`--${contact.way}: ${JSON.stringify(contact.address)} ${fault}`);
  }
}

const erase = command(
  'erase <subscriber>',
  'erase the names and contacts that a subscriber had before, at every node and for ever',
  (sub) => withDryRun(sub).positional('subscriber', subscriberId).option('reason', reason),
  (flags, session) =>
    submitOrder(flags, session, {
      command: 'eraseSubscriber',
      subscriber: flags.subscriber,
      reason: flags.reason,
    }),
);

// ---- list, show ----------------------------------------------------------------------------------------------------

const list = command(
  'list',
  'all subscribers, with their contacts and devices',
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const subscribers = await Promise.all(
        (await fetchSubscribers(connected)).map(async ({ subscriber, details, devices }) => ({
          subscriber,
          ...(await plainDetails(connected, details)),
          devices,
        })),
      );
      print(session, flags, { subscribers }, () =>
        renderTable(
          [
            { title: 'subscriber', value: (row) => row.subscriber },
            { title: 'name', value: (row) => row.name ?? '-' },
            { title: 'language', value: (row) => row.language ?? '-' },
            {
              title: 'contacts',
              value: (row) => row.contacts.map(({ address }) => address).join(', ') || '-',
            },
            { title: 'devices', value: (row) => String(row.devices.length), right: true },
          ],
          subscribers,
        ),
      );
    }),
);

async function plainDetails(connected: ClusterAccess, hash: Uint8Array) {
  const details = await detailsOf(connected, hash);
  const contacts = (details?.contacts ?? []).map(({ way, address }) => ({ way, address }));
  return { name: details?.name ?? null, language: details?.language ?? null, contacts };
}

const show = command(
  'show <subscriber>',
  'contacts of a subscriber, and which notices have not arrived there',
  (sub) => sub.positional('subscriber', subscriberId),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const found = (await fetchSubscribers(connected)).find((each) => each.subscriber === flags.subscriber);
      if (found === undefined)
        throw new CliError(
          exitCodes.failed,
          'NOT_FOUND',
          `there is no subscriber ${flags.subscriber}; taactl subscriber list shows them`,
        );
      const { subscriber, details, settledBefore, acknowledgedBefore, devices } = found;
      const request = { subscriber, count: MAX_NOTICES_SEARCHED, withDeliveries: true };
      const { value } = await connected.connection.call('ListNotices', request);
      const pendingFrom = (leaf: string | undefined): readonly string[] =>
        value.notices.map(({ notice }) => notice).filter((notice) => BigInt(notice) >= BigInt(leaf ?? 0));
      const plain = await plainDetails(connected, details);
      const contacts = contactStates(plain.contacts, (i) => pendingFrom(settledBefore[i]), value);
      const undelivered = undeliveredNotices(value, contacts);
      const notAcknowledged = pendingFrom(acknowledgedBefore);
      const document = { subscriber, ...plain, contacts, undelivered, devices, notAcknowledged };
      print(session, flags, document, () =>
        renderFields([
          ['subscriber', subscriber],
          ['name', plain.name ?? '-'],
          ['language', plain.language ?? '-'],
          ...contacts.map((contact) => [contact.way, contactText(contact, undelivered)] as const),
          ...undeliveredFields(document, connected.connection.isOfSubscriber),
          ['devices', devices.join(', ') || '-'],
          ['by the SDK', waitingText(notAcknowledged)],
        ]),
      );
    }),
);

export const subscriberCommands = group(
  'subscriber',
  'whom the time authority tells what concerns their devices',
  'set, erase, list, show',
  [set, erase, list, show],
);
