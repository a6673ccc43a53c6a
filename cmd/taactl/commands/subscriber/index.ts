/** `taactl subscriber …`: the names and contacts with which the TAA notifies subscribers about their TSAs. */

import type { Order } from '#state-machine/orders/index.js';
import { languages, type Contact } from '#state-machine/subscribers/details.js';
import { contactText, undeliveredFields, waitingText } from '../notice/deliveries.js';
import { command, group, reason, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';
import { print, withConnection } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import { nameOf } from '#operations/cluster-client/device-lookup.js';
import { wholeNumber, notFoundError } from '#operations/cluster-client/errors.js';
import { flag, requiredString, optionalString, optionalStrings } from '../../../shared/options.js';
import {
  emailOf,
  urlOf,
  MAX_NOTICES_SEARCHED,
  fetchSubscriberDetails,
  fetchSubscribers,
  requireContacts,
  prepareSubscriberChange,
} from '#operations/operator/subscribers/details.js';
import { contactStates, undeliveredNotices } from '#operations/operator/subscribers/deliveries.js';
import type { Details } from '#operations/operator/submit-order.js';

const subscriberId = requiredString('id of the subscriber, as given when its TSAs were registered');

// ---- set -----------------------------------------------------------------------------------------------------------

const set = command(
  'set <subscriber>',
  {
    summary: 'Set the name, language and contacts of a subscriber',
    details: 'What you leave out stays as it is.',
    examples: ['taactl subscriber set acme --name "Acme Time Stamps" --language ja --email tsa@example.jp'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('subscriber', subscriberId)
      .option('name', optionalString('name of the subscriber in notices and reports'))
      .option('language', { choices: languages, describe: 'language of notices and reports' })
      .option(
        'email',
        optionalStrings('e-mail address for notices; may be repeated, and replaces all earlier contacts'),
      )
      .option(
        'webhook',
        optionalStrings(
          'URL that receives notices as signed requests; may be repeated, and replaces all earlier contacts',
        ),
      )
      .option('again', { type: 'number', describe: 'send the notices from this number on again' })
      .option(
        'forget',
        flag('remove the name and all contacts; its TSAs still receive notices through the SDK'),
      ),
  async (flags, session) => {
    const contacts = [
      ...(flags.email ?? []).map((address): Contact => ({ way: 'email', address: emailOf(address) })),
      ...(flags.webhook ?? []).map((address): Contact => ({ way: 'webhook', address: urlOf(address) })),
    ];
    requireContacts(contacts);
    const again = flags.again === undefined ? null : wholeNumber('--again', flags.again, 0);
    const { fontWarning } = await import('#reporting/reports/rendering/font.js');
    const unprintable = flags.name === undefined ? null : fontWarning(flags.name);
    if (unprintable !== null) session.stderr.write(`taactl: ${unprintable}\n`);
    let details: Details | null = null;
    const prepare = async (connected: ClusterAccess): Promise<Order> => {
      const prepared = await prepareSubscriberChange(connected, { ...flags, contacts, again });
      details = prepared.details;
      return prepared.order;
    };
    await submitOrder(flags, session, prepare, {
      details: () => details,
      extraFields: [['subscriber', flags.subscriber]],
    });
  },
);

const erase = command(
  'erase <subscriber>',
  {
    summary: 'Erase the former names and contacts of a subscriber from every node, for ever',
    examples: ['taactl subscriber erase acme --reason "the subscriber asked for it"'],
  },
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
  {
    summary: 'List all subscribers with their contacts and TSAs',
    examples: ['taactl subscriber list'],
  },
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
            { title: 'language', detail: true, value: (row) => row.language ?? '-' },
            {
              title: 'contacts',
              value: (row) => row.contacts.map(({ address }) => address).join(', ') || '-',
            },
            { title: 'TSAs', value: (row) => String(row.devices.length), right: true },
          ],
          subscribers,
        ),
      );
    }),
);

async function plainDetails(connected: ClusterAccess, hash: Uint8Array) {
  const details = await fetchSubscriberDetails(connected, hash);
  const contacts = (details?.contacts ?? []).map(({ way, address }) => ({ way, address }));
  return { name: details?.name ?? null, language: details?.language ?? null, contacts };
}

const show = command(
  'show <subscriber>',
  {
    summary: 'Show the contacts of a subscriber, and the notices that have not reached them',
    examples: ['taactl subscriber show acme'],
  },
  (sub) => sub.positional('subscriber', subscriberId),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const found = (await fetchSubscribers(connected)).find((each) => each.subscriber === flags.subscriber);
      if (found === undefined)
        throw notFoundError(`there is no subscriber ${flags.subscriber}; taactl subscriber list shows them`);
      const { subscriber, details, settledBefore, acknowledgedBefore, devices } = found;
      const request = { subscriber, count: MAX_NOTICES_SEARCHED, withDeliveries: true };
      const { value } = await connected.connection.call('ListNotices', request);
      const pendingFrom = (leaf = 0n): readonly bigint[] =>
        value.notices.map(({ notice }) => notice).filter((notice) => notice >= leaf);
      const plain = await plainDetails(connected, details);
      const contacts = contactStates(plain.contacts, (i) => pendingFrom(settledBefore[i]), value);
      const undelivered = undeliveredNotices(value, contacts);
      const notAcknowledged = pendingFrom(acknowledgedBefore);
      const document = { subscriber, ...plain, contacts, undelivered, devices, notAcknowledged };
      const names = (await fetchClients(connected.connection))
        .filter(({ device }) => devices.includes(device))
        .map(nameOf);
      print(session, flags, document, () =>
        renderFields([
          ['subscriber', subscriber],
          ['name', plain.name ?? '-'],
          ['language', plain.language ?? '-'],
          ...contacts.map((contact) => [contact.way, contactText(contact, undelivered)] as const),
          ...undeliveredFields(document, connected.connection.isOfSubscriber),
          ['devices', names.join(', ') || '-'],
          ['by the SDK', waitingText(notAcknowledged)],
        ]),
      );
    }),
);

export const subscriberCommands = group(
  'subscriber',
  'Manage the names and contacts of the organisations that run TSAs',
  [set, erase, list, show],
);
