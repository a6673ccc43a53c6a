/**
 * Finds the register entries whose documents an order would newly show to all subscribers. One forgotten flag can cause such sharing, and a
 * document that has been fetched cannot be taken back. So both the person who gives the order and its approvers are told.
 */

import { equalBytes } from '#base/bytes.js';
import type { Order } from '#state-machine/orders/index.js';
import { EVERYBODY, type EntryFields } from '#state-machine/register/entry.js';
import { entryKinds, type EntryKind } from '#state-machine/register/kinds.js';
import { isReadByAllSubscribers } from '#state-machine/register/readership.js';
import type { Connection } from '../../cluster-client/connection.js';
import { findEntry } from './entries.js';

export const READ_BY_ALL = 'its documents can be read by all subscribers';

export interface Sharing {
  /** Names the entry, such as `entry 12 (contract)`. */
  readonly entry: string;
  /** True for an entry that belongs to one subscriber, as a contract does, unless the order names the subscriber `all`. */
  readonly isLikelyMistake: boolean;
}

const sharingOf = (name: string, kind: EntryKind, ordered: Partial<EntryFields>): Sharing => ({
  entry: `${name} (${kind})`,
  isLikelyMistake:
    entryKinds[kind].each === 'subscriber' && ordered.subscribers?.includes(EVERYBODY) !== true,
});

/** @param nameOf names the entry at a position of `entries`, which counts from 0 */
export function sharingsOfNewEntries(
  entries: Order<'openEntry'>['entries'],
  nameOf: (position: number) => string,
): readonly Sharing[] {
  const sharings: Sharing[] = [];
  for (const [position, { kind, fields }] of entries.entries()) {
    const { readers = entryKinds[kind].readers, subscribers = [] } = fields;
    if (isReadByAllSubscribers({ readers, subscribers }))
      sharings.push(sharingOf(nameOf(position), kind, fields));
  }
  return sharings;
}

/** A change shares documents if it opens the entry to all subscribers, or adds a document to an entry that they all read already. */
async function sharingsOfChange(
  connection: Connection,
  { entry: number, change }: Order<'changeEntry'>,
): Promise<readonly Sharing[]> {
  if (change.readers === undefined && change.subscribers === undefined && change.documents === undefined)
    return [];
  const entry = await findEntry(connection, number);
  if (entry === null || entry.closed !== null) return [];
  const addsDocument = (change.documents ?? []).some(
    (hash) => !entry.documents.some((known) => equalBytes(known, hash)),
  );
  const isNew = addsDocument || !isReadByAllSubscribers(entry);
  return isNew && isReadByAllSubscribers({ ...entry, ...change })
    ? [sharingOf(`entry ${number}`, entry.kind, change)]
    : [];
}

export async function fetchSharings(connection: Connection, order: Order): Promise<readonly Sharing[]> {
  if (order.command === 'changeEntry') return sharingsOfChange(connection, order);
  if (order.command !== 'openEntry') return [];
  const { entries } = order;
  return sharingsOfNewEntries(entries, (position) =>
    entries.length === 1 ? 'the new entry' : `new entry ${position + 1} of ${entries.length}`,
  );
}
