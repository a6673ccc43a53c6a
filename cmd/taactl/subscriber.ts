/** `taactl subscriber …`: whom the time authority tells what concerns their devices, and how. */

import { domainToASCII } from 'node:url';
import type { Order } from '../../src/authority/orders/index.js';
import {
  contactFault,
  decodeDetails,
  encodeDetails,
  languages,
  MAX_CONTACTS,
  type Contact,
  type SubscriberDetails,
} from '../../src/authority/subscriber-details.js';
import type { Details } from '../../src/operator/ordering.js';
import type { Subscriber__Output } from '../../src/wire/gen/taa/v1/Subscriber.js';
import { command, flag, group, needed, optional, reason, withDryRun } from './options.js';
import { submitOrder } from './orders.js';
import { CliError, exitCodes, usageError } from './outcome.js';
import { print, wholeNumber, withConnection, type Connected } from './settings.js';
import { renderFields, renderTable } from './table.js';

const subscriberId = needed('opaque id of the subscriber, as its devices are registered with it');

const several = (describe: string) => ({ type: 'string', array: true, describe }) as const;

/** Null: it has none. */
async function detailsOf({ connection }: Connected, hash: Uint8Array): Promise<SubscriberDetails | null> {
  if (hash.length === 0) return null;
  const { value } = await connection.call('GetBody', { hash });
  return decodeDetails(new Uint8Array(value.body));
}

async function subscribersIn({ connection }: Connected): Promise<readonly Subscriber__Output[]> {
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
      .option('name', optional('as it stands in messages and reports'))
      .option('language', { choices: languages, describe: 'of messages and reports' })
      .option('email', several('e-mail address that is told; replaces all contacts, and may be given again'))
      .option('webhook', several('URL that is told by signed requests; likewise'))
      .option('again', { type: 'number', describe: 'notices from this number on are sent again' })
      .option('forget', flag('leave it without name and contacts; the SDK still tells its devices')),
  async (flags, session) => {
    const { detailsOf: salted } = await import('../../src/operator/ordering.js');
    const contacts = [
      ...(flags.email ?? []).map((address): Contact => ({ way: 'email', address: emailOf(address) })),
      ...(flags.webhook ?? []).map((address): Contact => ({ way: 'webhook', address: urlOf(address) })),
    ];
    requireContacts(contacts);
    const again = flags.again === undefined ? null : wholeNumber('--again', flags.again, 0);
    let details: Details | null = null;
    await submitOrder(
      flags,
      session,
      async (connected): Promise<Order> => {
        const known = (await subscribersIn(connected)).find((each) => each.subscriber === flags.subscriber);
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
          again,
        };
      },
      () => details,
      [['subscriber', flags.subscriber]],
    );
  },
);

/** As people type and paste it; a domain of another script as DNS has it. */
function emailOf(text: string): string {
  const plain = text.normalize('NFKC').trim();
  const at = plain.lastIndexOf('@');
  return at < 0 ? plain : `${plain.slice(0, at)}@${domainToASCII(plain.slice(at + 1))}`;
}

const urlOf = (text: string): string => (URL.canParse(text.trim()) ? new URL(text.trim()).href : text);

/** The cluster judges them again, and outside of a laboratory takes only https. */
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
        (await subscribersIn(connected)).map(async ({ subscriber, details, devices }) => ({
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

async function plainDetails(connected: Connected, hash: Uint8Array) {
  const details = await detailsOf(connected, hash);
  const contacts = (details?.contacts ?? []).map(({ way, address }) => ({ way, address }));
  return { name: details?.name ?? null, language: details?.language ?? null, contacts };
}

/** So many notices are looked at to find what has not arrived. */
const LOOKED_AT = 1_000;

const show = command(
  'show <subscriber>',
  'contacts of a subscriber, and which notices have not arrived there',
  (sub) => sub.positional('subscriber', subscriberId),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const found = (await subscribersIn(connected)).find((each) => each.subscriber === flags.subscriber);
      if (found === undefined)
        throw new CliError(
          exitCodes.failed,
          'NOT_FOUND',
          `there is no subscriber ${flags.subscriber}; taactl subscriber list shows them`,
        );
      const { subscriber, details, settledBefore, acknowledgedBefore, devices } = found;
      const { value } = await connected.connection.call('ListNotices', { subscriber, count: LOOKED_AT });
      const owedFrom = (leaf: string | undefined): readonly string[] =>
        value.notices.map(({ notice }) => notice).filter((notice) => BigInt(notice) >= BigInt(leaf ?? 0));
      const plain = await plainDetails(connected, details);
      const contacts = plain.contacts.map((contact, i) => ({
        ...contact,
        waiting: owedFrom(settledBefore[i]),
      }));
      const document = {
        subscriber,
        ...plain,
        contacts,
        devices,
        notAcknowledged: owedFrom(acknowledgedBefore),
      };
      print(session, flags, document, () =>
        renderFields([
          ['subscriber', subscriber],
          ['name', plain.name ?? '-'],
          ['language', plain.language ?? '-'],
          ...contacts.map(
            ({ way, address, waiting }) => [way, `${address} (${waitingText(waiting)})`] as const,
          ),
          ['devices', devices.join(', ') || '-'],
          ['by the SDK', waitingText(document.notAcknowledged)],
        ]),
      );
    }),
);

const waitingText = (notices: readonly string[]): string =>
  notices.length === 0 ? 'nothing waits' : `${notices.length} wait, the oldest is notice ${notices.at(-1)}`;

export const subscriberCommands = group(
  'subscriber',
  'whom the time authority tells what concerns their devices',
  'set, erase, list, show',
  [set, erase, list, show],
);
