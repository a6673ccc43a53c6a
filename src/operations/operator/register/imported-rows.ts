/**
 * Recognises the rows of an imported list for which an earlier import has already opened or proposed a register entry. Rows are compared by
 * hashes, whose salts derive from the importing person's key. So only an earlier import with the same key is recognised.
 */

import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { CborReader } from '#base/cbor-reader.js';
import type { NewEntry } from '#state-machine/entries/register.js';
import { openEntry } from '#state-machine/orders/open-entry.js';
import { commonOf } from '#state-machine/records/index.js';
import type { Entry } from '#state-machine/register/entry.js';
import type { Connection } from '../../cluster-client/connection.js';
import { fetchRecord } from '../orders/proposal.js';
import { waitingOrdersOf } from '../orders/same-order.js';
import { fetchEntries } from './entries.js';

/** Where a row is already: in an open entry, or in an order that awaits approval. */
export type EarlierImport = { readonly entry: number } | { readonly waitingOrder: number };

export type FindEarlierImport = (row: NewEntry) => EarlierImport | undefined;

/**
 * All that a list says of an entry, except who may read it: other readers do not make another paper. The hash of the texts covers the title,
 * the note and the names of people who are not registered.
 */
const identityOf = ({
  kind,
  fields: { sites, subscribers, responsible, from, until, due, documents, texts },
}: NewEntry): string =>
  hexOf(
    encode([
      kind,
      sites ?? [],
      subscribers ?? [],
      responsible ?? null,
      from ?? null,
      until ?? null,
      due ?? null,
      documents ?? [],
      texts ?? null,
    ]),
  );

export async function fetchEarlierImports(
  connection: Connection,
  rows: readonly NewEntry[],
): Promise<FindEarlierImport> {
  const imports = new Map<string, EarlierImport>();
  // The waiting orders come first, so that an order which is approved meanwhile is found among the entries.
  for await (const { waiting, order } of waitingOrdersOf(connection, ['openEntry']))
    for (const row of order.command === 'openEntry' ? order.entries : [])
      imports.set(identityOf(row), { waitingOrder: Number(waiting.leafIndex) });

  const kinds = new Set(rows.map(({ kind }) => kind));
  const entries = await fetchEntries(connection, { withoutTexts: true });
  const open = entries.filter(({ kind, closed }) => closed === null && kinds.has(kind));
  for (const entry of open)
    imports.set(identityOf({ kind: entry.kind, fields: entry }), { entry: entry.number });
  for await (const { number, row } of rowsOfChangedEntries(connection, open))
    imports.set(identityOf(row), { entry: number });
  return (row) => imports.get(identityOf(row));
}

/** An entry that has gained a file or a new date still stands for the row that opened it. */
async function* rowsOfChangedEntries(
  connection: Connection,
  entries: readonly Entry[],
): AsyncGenerator<{ readonly number: number; readonly row: NewEntry }> {
  const changedEntries = entries.filter(({ opened, changed }) => changed !== opened);
  const numbers = new Set(changedEntries.map(({ number }) => number));
  for (const leaf of new Set(changedEntries.map(({ opened }) => opened))) {
    const record = await fetchRecord(connection, leaf);
    // An incident that began by itself has no row.
    if (commonOf(record).type !== 'entryOpened') continue;
    const reader = new CborReader(record, 'entryOpened');
    const first = reader.uint('first');
    for (const [position, row] of openEntry.read(reader).entries.entries())
      if (numbers.has(first + position)) yield { number: first + position, row };
  }
}
