/** Reads a subscriber's name, language and contacts, and builds the order that changes them. */

import {
  contactFault,
  decodeDetails,
  MAX_CONTACTS,
  type Contact,
  type SubscriberDetails,
  encodeDetails,
} from '#state-machine/subscribers/details.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { usageError } from '../../cluster-client/errors.js';
import { domainToASCII } from 'node:url';
import type { Order } from '#state-machine/orders/index.js';
import type { Details } from '../submit-order.js';
import { fetchCurrentStatus } from '../../cluster-client/answers.js';
import type { Answer } from '../../cluster-client/messages.js';

type Subscriber = Answer<'ListSubscribers'>['subscribers'][number];

/** How many notices are searched for undelivered ones. */
export const MAX_NOTICES_SEARCHED = 1_000;

/** Null if the subscriber has no details. */
export async function fetchSubscriberDetails(
  { connection }: ClusterAccess,
  hash: Uint8Array,
): Promise<SubscriberDetails | null> {
  if (hash.length === 0) return null;
  const { value } = await connection.call('GetBody', { hash });
  return decodeDetails(value.body);
}

export async function fetchSubscribers({ connection }: ClusterAccess): Promise<readonly Subscriber[]> {
  return (await connection.call('ListSubscribers', {})).value.subscribers;
}

/**
 * The leaf from which notices are sent again. The order marks every earlier notice as settled, without a record. So the leaf must lie
 * neither beyond the log, which would silence the contacts, nor after a notice that is still queued.
 * @throws CliError usage
 */
async function resendFrom(
  { connection }: ClusterAccess,
  again: number,
  known: Subscriber | undefined,
): Promise<number> {
  const { logSize } = await fetchCurrentStatus(connection);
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
export function requireContacts(contacts: readonly Contact[]): void {
  if (contacts.length > MAX_CONTACTS) throw usageError(`a subscriber has at most ${MAX_CONTACTS} contacts`);
  for (const contact of contacts) {
    const fault = contactFault(contact, true);
    if (fault !== null) throw usageError(`--${contact.way}: ${JSON.stringify(contact.address)} ${fault}`);
  }
}

/** Full-width characters become ASCII, and an internationalised domain becomes Punycode. */
export function emailOf(text: string): string {
  const plain = text.normalize('NFKC').trim();
  const at = plain.lastIndexOf('@');
  return at < 0 ? plain : `${plain.slice(0, at)}@${domainToASCII(plain.slice(at + 1))}`;
}

export const urlOf = (text: string): string => (URL.canParse(text.trim()) ? new URL(text.trim()).href : text);

/** What is undefined, and an empty list of contacts, stays as it is. */
export interface SubscriberChange {
  readonly subscriber: string;
  readonly name?: string | undefined;
  readonly language?: SubscriberDetails['language'] | undefined;
  readonly contacts: readonly Contact[];
  /** The number of the first notice that is sent again; null for none. */
  readonly again: number | null;
  /** Leaves the subscriber without name and contacts. */
  readonly forget: boolean;
}

/** The order, and its detached body. @throws CliError usage */
export async function prepareSubscriberChange(
  connected: ClusterAccess,
  change: SubscriberChange,
): Promise<{ readonly order: Order; readonly details: Details | null }> {
  const { detailsOf } = await import('../submit-order.js');
  const { subscriber, again, forget } = change;
  const known = (await fetchSubscribers(connected)).find((each) => each.subscriber === subscriber);
  const hash = known?.details ?? new Uint8Array(0);
  const before = await fetchSubscriberDetails(connected, hash);
  const name = change.name ?? before?.name;
  if (name === undefined && !forget) throw usageError('--name is missing: this subscriber has no name yet');
  const language = change.language ?? before?.language ?? 'ja';
  const contacts = change.contacts.length > 0 ? change.contacts : (before?.contacts ?? []);
  const details = forget ? null : detailsOf(encodeDetails({ name: name ?? '', language, contacts }));
  const order: Order = {
    command: 'setSubscriber',
    subscriber,
    replaces: hash.length === 0 ? null : hash,
    details: details?.hash ?? null,
    again: again === null ? null : await resendFrom(connected, again, known),
  };
  return { order, details };
}
