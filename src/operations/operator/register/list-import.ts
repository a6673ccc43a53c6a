/**
 * Imports a list of register entries. A faulty row stops the whole list, with an error that names the line. A list that is too long for one
 * order is divided among several, always at the same rows, so that repeating an interrupted import gives the remaining orders.
 */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { openEntry, MAX_OPENED } from '#state-machine/orders/open-entry.js';
import type { NewEntry } from '#state-machine/entries/register.js';
import { encode } from '#base/cbor.js';
import { messageOf } from '#base/thrown.js';
import type { Document, DocumentMaker } from '../../cluster-client/documents.js';
import { entryOf, meansNone, plain, type ListedEntry } from '#state-machine/register/entry-list.js';
import { MAX_STATEMENT } from '#evidence/orders.js';
import {
  resolveResponsible,
  resolveSites,
  resolveSubscribers,
  type KnownNames,
  fetchKnownNames,
} from './entry-names.js';
import { parseDay } from './entries.js';
import { fetchEarlierImports, type EarlierImport, type FindEarlierImport } from './imported-rows.js';
import { faultAt, type EntryListRow, parseEntryList } from './list-file.js';
import { sharingsOfNewEntries, type Sharing } from './sharing.js';
import { someNames } from '../doctor/tsa-names.js';
import { usageError } from '../../cluster-client/errors.js';
import { readDocument, textsDocument, type DocumentFile, sendDocuments } from './entry-documents.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import type { Order } from '#state-machine/orders/index.js';

/** The most bytes that an order needs beside its fields, for example for the cluster id. */
const ENVELOPE_BYTES = 384;

/** About twelve orders for usual rows. One person may have 16 orders waiting for approval. */
export const MAX_LIST_ROWS = 1_000;

export interface ParsedRow {
  readonly line: number;
  readonly listed: ListedEntry;
  readonly days: Partial<Record<'from' | 'until' | 'due', number>>;
  readonly files: readonly DocumentFile[];
}

/** Tries several spellings: a list from Windows has `\` between folders, and file names from macOS have ガ as two characters. */
function pathFrom(folder: string, written: string): string {
  const spellings = [written, written.replaceAll('\\', '/')].flatMap((path) => [
    path,
    path.normalize('NFC'),
    path.normalize('NFD'),
  ]);
  return spellings.map((path) => resolve(folder, path)).find(existsSync) ?? resolve(folder, written);
}

/** @throws CliError usage with the line */
function parseRow(file: string, { line, cells }: EntryListRow, make: DocumentMaker): ParsedRow {
  const listed = entryOf(cells);
  if ('fault' in listed) throw faultAt(file, line, listed.fault);
  return atLine(file, line, () => {
    const days = Object.entries(listed.days).flatMap(([name, text]) =>
      meansNone(text) ? [] : [[name, parseDay(name, text)]],
    );
    const files = listed.files.map((path) => readDocument(pathFrom(dirname(file), path), make));
    return { line, listed, days: Object.fromEntries(days) as ParsedRow['days'], files };
  });
}

function atLine<T>(file: string, line: number, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw faultAt(file, line, messageOf(cause), cause);
  }
}

interface ResolvedRow {
  readonly line: number;
  readonly entry: NewEntry;
  readonly documents: readonly (Document | DocumentFile)[];
}

export interface ImportPart {
  /** The lines of the list that the order opens, such as `lines 2 to 95`. */
  readonly lines: string;
  readonly order: Order;
}

export interface PreparedImport {
  readonly parts: readonly ImportPart[];
  /** How many rows an earlier import of this list has opened or proposed. */
  readonly openedBefore: number;
}

function resolveEntry(
  file: string,
  { line, listed, days, files }: ParsedRow,
  knownNames: KnownNames,
  isNewSite: boolean,
  make: DocumentMaker,
): ResolvedRow {
  const { kind, title, note, fields } = listed;
  const sites = resolveSites(fields.sites ?? [], knownNames, isNewSite);
  if ('fault' in sites) throw faultAt(file, line, sites.fault);
  const subscribers = resolveSubscribers(fields.subscribers ?? [], knownNames, kind);
  if ('fault' in subscribers) throw faultAt(file, line, subscribers.fault);
  const { responsible, people } = resolveResponsible(listed.responsible, knownNames);
  const texts = atLine(file, line, () =>
    textsDocument({ title, people, note, files: files.map(({ name }) => name) }, make),
  );
  const documents = files.map(({ hash }) => hash);
  return {
    line,
    entry: {
      kind,
      fields: {
        ...fields,
        sites,
        ...(subscribers.length === 0 ? {} : { subscribers }),
        ...days,
        responsible,
        documents,
        texts: texts.hash,
      },
    },
    documents: [...files, texts],
  };
}

function fitsOneOrder(rows: readonly ResolvedRow[]): boolean {
  const entries = rows.map(({ entry }) => entry);
  return (
    entries.length <= MAX_OPENED &&
    encode(openEntry.write({ entries })).length <= MAX_STATEMENT - ENVELOPE_BYTES
  );
}

/** Fills each order before it begins the next. The limits on an entry's fields let any single row fit. */
function divideAmongOrders(rows: readonly ResolvedRow[]): readonly (readonly ResolvedRow[])[] {
  const groups: ResolvedRow[][] = [];
  for (const row of rows) {
    const last = groups.at(-1);
    if (last !== undefined && fitsOneOrder([...last, row])) last.push(row);
    else groups.push([row]);
  }
  return groups;
}

const placeText = (earlier: EarlierImport): string =>
  'entry' in earlier ? `is entry ${earlier.entry}` : `awaits approval in order ${earlier.waitingOrder}`;

interface Duplicate {
  readonly line: number;
  readonly earlier: EarlierImport;
}

/** As `2 to 51, 60`. */
function linesText(duplicates: readonly Duplicate[]): string {
  const runs: { readonly first: number; last: number }[] = [];
  for (const { line } of duplicates) {
    const run = runs.at(-1);
    if (run?.last === line - 1) run.last = line;
    else runs.push({ first: line, last: line });
  }
  return runs.map(({ first, last }) => (first === last ? `${first}` : `${first} to ${last}`)).join(', ');
}

/**
 * Leaves out the orders whose entries are all open or await approval: somebody who missed a response may import the list again.
 * @throws CliError usage if nothing is left, or if an order would open an entry twice
 */
function withoutImported(
  file: string,
  groups: readonly (readonly ResolvedRow[])[],
  findEarlier: FindEarlierImport,
): readonly (readonly ResolvedRow[])[] {
  const duplicatesIn = (rows: readonly ResolvedRow[]): readonly Duplicate[] =>
    rows.flatMap(({ line, entry }) => {
      const earlier = findEarlier(entry);
      return earlier === undefined ? [] : [{ line, earlier }];
    });
  const remaining = groups.filter((rows) => duplicatesIn(rows).length < rows.length);
  const duplicates = duplicatesIn(groups.flat());
  const examples = someNames(duplicates.map(({ line, earlier }) => `line ${line} ${placeText(earlier)}`));
  if (remaining.length === 0) throw usageError(`${file} was imported already: ${examples}`);
  if (duplicatesIn(remaining.flat()).length > 0)
    throw usageError(
      `${file} was partly imported already: ${examples}; take out these lines: ${linesText(duplicates)}`,
    );
  return remaining;
}

const partOf = (rows: readonly ResolvedRow[]): ImportPart => ({
  lines: `lines ${rows[0]?.line} to ${rows.at(-1)?.line}`,
  order: { command: 'openEntry', entries: rows.map(({ entry }) => entry) },
});

/** Parses the text of the list, and reads the files that it names. @throws CliError usage */
export function readEntryList(file: string, text: string, make: DocumentMaker): readonly ParsedRow[] {
  const rows = parseEntryList(file, text);
  if (rows.length === 0 || rows.length > MAX_LIST_ROWS)
    throw usageError(`${file} has ${rows.length} entries; 1 to ${MAX_LIST_ROWS} are opened at once`);
  return rows.map((row) => parseRow(file, row, make));
}

/** The rows whose documents all subscribers could read, named by their lines. This needs no cluster, so that `--check` can warn too. */
export function sharingsOfList(rows: readonly ParsedRow[]): readonly Sharing[] {
  const entries = rows.map(({ listed: { kind, fields } }) => ({
    kind,
    // The import reads `ALL` and `ａｌｌ` as `all`.
    fields: { ...fields, subscribers: (fields.subscribers ?? []).map(plain) },
  }));
  return sharingsOfNewEntries(entries, (position) => `the entry of line ${rows[position]?.line}`);
}

/** Sends the documents of the rows to the nodes. @returns the orders that open their entries @throws CliError usage */
export async function prepareImport(
  connected: ClusterAccess,
  file: string,
  rows: readonly ParsedRow[],
  isNewSite: boolean,
  make: DocumentMaker,
): Promise<PreparedImport> {
  const subscribers = rows.some(({ listed }) => listed.fields.subscribers !== undefined);
  const knownNames = await fetchKnownNames(connected, { subscribers });
  const resolved = rows.map((row) => resolveEntry(file, row, knownNames, isNewSite, make));
  const groups = divideAmongOrders(resolved);
  const entries = resolved.map(({ entry }) => entry);
  const remaining = withoutImported(file, groups, await fetchEarlierImports(connected.connection, entries));
  const documents = remaining.flat().flatMap((row) => row.documents);
  await sendDocuments(connected, documents);
  return { parts: remaining.map(partOf), openedBefore: resolved.length - remaining.flat().length };
}
