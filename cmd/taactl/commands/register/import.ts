/** `taactl register import LIST`: opens all entries of a list in one order, or none, with an error that names the line. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileKinds, readNamedFile } from '../../../../src/files/named-file.js';
import { MAX_OPENED, openEntry } from '../../../../src/authority/orders/open-entry.js';
import type { NewEntry } from '../../../../src/authority/entries/register.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { encode } from '../../../../src/base/cbor.js';
import type { Document } from '../../../../src/operator/documents.js';
import type { Entry, EntryFields } from '../../../../src/register/entry.js';
import { columnNames, entryOf, meansNone, type ListedEntry } from '../../../../src/register/entry-list.js';
import { MAX_STATEMENT } from '../../../../src/verify/orders.js';
import {
  resolveResponsible,
  resolveSites,
  resolveSubscribers,
  fetchKnownNames,
  type KnownNames,
} from '../../../../src/operator/register/entry-names.js';
import { documentMaker, parseDay, readDocument } from './entry-options.js';
import { submitOrder } from '../../order/submit.js';
import { fetchEntries } from '../../../../src/operator/register/entries.js';
import { warnOfFiles } from './files.js';
import { faultAt, parseEntryList, type EntryListRow } from '../../../../src/operator/register/list-file.js';
import { fetchOpenedNumbers } from '../../../../src/operator/register/steps.js';
import { command, withDryRun } from '../../cli/options.js';
import { usageError } from '../../../../src/operator/errors.js';
import {
  sendDocuments,
  textsDocument,
  type DocumentFile,
} from '../../../../src/operator/register/entry-documents.js';
import { flag, requiredString } from '../../../shared/options.js';

/** The most bytes that an order needs beside its fields, for example for the cluster id. */
const ENVELOPE_BYTES = 384;

interface ParsedRow {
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
function parseRow(
  file: string,
  { line, cells }: EntryListRow,
  make: (bytes: Uint8Array) => Document,
): ParsedRow {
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
    throw faultAt(file, line, cause instanceof Error ? cause.message : String(cause), cause);
  }
}

function resolveEntry(
  file: string,
  { line, listed, days, files }: ParsedRow,
  knownNames: KnownNames,
  isNewSite: boolean,
  make: (bytes: Uint8Array) => Document,
): {
  readonly line: number;
  readonly entry: NewEntry;
  readonly documents: readonly (Document | DocumentFile)[];
} {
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

/** A key for finding duplicates, made of all that a list says of an entry. The hash of the texts covers title, note and names. */
const identityOf = (
  kind: string,
  { sites, subscribers, from, until, documents, texts }: Partial<EntryFields>,
): string =>
  hexOf(
    encode([
      kind,
      sites ?? [],
      subscribers ?? [],
      from ?? null,
      until ?? null,
      documents ?? [],
      texts ?? null,
    ]),
  );

/**
 * Rejects entries that are already open: somebody who missed the response may import the list again.
 * @throws CliError usage
 */
function requireNew(
  file: string,
  listed: readonly { readonly line: number; readonly entry: NewEntry }[],
  known: readonly Entry[],
): void {
  const open = known.filter(({ closed }) => closed === null);
  const numbers = new Map(open.map((entry) => [identityOf(entry.kind, entry), entry.number]));
  const there = listed.flatMap(({ line, entry }) => {
    const number = numbers.get(identityOf(entry.kind, entry.fields));
    return number === undefined ? [] : [`line ${line} is entry ${number}`];
  });
  if (there.length === listed.length)
    throw usageError(`${file} is in the register already: ${there.join(', ')}`);
  if (there.length > 0)
    throw usageError(`${file} is partly in the register already: ${there.join(', ')}; take these lines out`);
}

/**
 * All entries go into one order, whose length is limited.
 * @throws CliError usage
 */
function requireShort(file: string, entries: readonly NewEntry[]): void {
  const { length } = encode(openEntry.write({ entries }));
  if (length > MAX_STATEMENT - ENVELOPE_BYTES)
    throw usageError(
      `${file} names too much for one order (${length} of ${MAX_STATEMENT - ENVELOPE_BYTES} bytes); split it into two lists`,
    );
}

export const importCommand = command(
  'import <list>',
  'open up to 100 entries from a list (CSV or YAML), all together or none',
  (sub) =>
    withDryRun(sub)
      .positional(
        'list',
        requiredString(`file with the columns ${columnNames.join(', ')}; files are named from its folder`),
      )
      .option('new-site', flag('accept sites at which no node stands yet'))
      .option('check', flag('only read the list, its dates and files')),
  async (flags, session) => {
    const make = await documentMaker(flags, session);
    const rows = parseEntryList(flags.list, readNamedFile(flags.list, fileKinds.table));
    if (rows.length === 0 || rows.length > MAX_OPENED)
      throw usageError(`${flags.list} has ${rows.length} entries; 1 to ${MAX_OPENED} are opened at once`);
    const ready = rows.map((row) => parseRow(flags.list, row, make));
    warnOfFiles(
      session,
      ready.map(({ listed, files }) => ({ kind: listed.kind, files })),
    );
    if (flags.check) {
      session.stdout.write(`${ready.length} entries can be imported\n`);
      return;
    }
    await submitOrder(
      flags,
      session,
      async (connected) => {
        const subscribers = ready.some(({ listed }) => listed.fields.subscribers !== undefined);
        const knownNames = await fetchKnownNames(connected, { subscribers });
        const all = ready.map((entry) => resolveEntry(flags.list, entry, knownNames, flags.newSite, make));
        requireNew(flags.list, all, await fetchEntries(connected.connection, { withoutTexts: true }));
        requireShort(
          flags.list,
          all.map(({ entry }) => entry),
        );
        await sendDocuments(
          connected,
          all.flatMap(({ documents }) => documents),
        );
        return { command: 'openEntry', entries: all.map(({ entry }) => entry) };
      },
      null,
      [],
      fetchOpenedNumbers,
    );
  },
);
