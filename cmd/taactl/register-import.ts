/** `taactl register import LIST`: many entries from one list, in one order: all of them, or a message with the line. */

import { dirname, resolve } from 'node:path';
import { fileKinds, readNamedFile, textOf } from '../../src/files/named-file.js';
import { readTable, TableError, type TableRow } from '../../src/files/written-table.js';
import { readYaml, YamlError } from '../../src/files/yaml-text.js';
import { MAX_OPENED, openEntry } from '../../src/authority/orders/open-entry.js';
import type { NewEntry } from '../../src/authority/register.js';
import { encode } from '../../src/base/cbor.js';
import type { Document } from '../../src/operator/documents.js';
import {
  columnNamed,
  columnNames,
  entryOf,
  type Cells,
  type Column,
  type ListedEntry,
} from '../../src/register/entry-list.js';
import { MAX_STATEMENT } from '../../src/verify/orders.js';
import {
  documentMaker,
  parseDay,
  readDocument,
  responsibleAs,
  sendAll,
  sitesAs,
  surroundingOf,
  textsDocument,
  type NamedDocument,
  type Surrounding,
} from './entry-options.js';
import { submitOrder } from './orders.js';
import { numbersIn } from './register-steps.js';
import { command, flag, needed, withDryRun } from './options.js';
import { usageError, type CliError } from './outcome.js';

/** What an order has beside its fields, at most: the id of the cluster, for example. Bytes. */
const ENVELOPE = 384;

interface Row {
  readonly line: number;
  readonly cells: Cells;
}

interface ReadyEntry {
  readonly line: number;
  readonly listed: ListedEntry;
  readonly days: Partial<Record<'from' | 'until' | 'due', number>>;
  readonly files: readonly NamedDocument[];
}

const faultAt = (file: string, line: number, fault: string, cause?: unknown): CliError =>
  usageError(`${file}, line ${line}: ${fault}`, { cause });

// ---- the list ------------------------------------------------------------------------------------------------------

/** @throws CliError usage with the line */
function rowsIn(file: string, bytes: Uint8Array): readonly Row[] {
  try {
    return /\.ya?ml$/i.test(file) ? rowsOfYaml(file, textOf(bytes)) : rowsOfTable(file, readTable(bytes));
  } catch (cause) {
    if (cause instanceof TableError || cause instanceof YamlError)
      throw faultAt(file, cause.line, cause.message, cause);
    throw cause;
  }
}

/** A title and remarks may stand above the header: the header is the first row that names a kind and a title. */
function rowsOfTable(file: string, rows: readonly TableRow[]): readonly Row[] {
  const at = rows.findIndex(({ cells }) => {
    const named = cells.map(columnNamed);
    return named.includes('kind') && named.includes('title');
  });
  const header = rows[at];
  if (header === undefined)
    throw faultAt(file, rows[0]?.line ?? 1, `no row names the columns; they are ${columnNames.join(', ')}`);
  const columns = header.cells.map((name, n) => columnOf(file, header.line, name, rows.slice(at + 1), n));
  return rows.slice(at + 1).map(({ line, cells }) => ({
    line,
    cells: Object.fromEntries(
      columns.flatMap((column, n) => (column === null ? [] : [[column, cells[n] ?? '']])),
    ),
  }));
}

/** Null: an empty column without a name. */
function columnOf(
  file: string,
  line: number,
  name: string,
  rows: readonly TableRow[],
  n: number,
): Column | null {
  const column = columnNamed(name);
  if (column !== null) return column;
  if (name.trim() === '' && rows.every(({ cells }) => (cells[n] ?? '') === '')) return null;
  throw faultAt(file, line, `there is no column ${JSON.stringify(name)}; they are ${columnNames.join(', ')}`);
}

function rowsOfYaml(file: string, text: string): readonly Row[] {
  const { value, lineOf } = readYaml(text);
  const isMap = (item: unknown): item is Readonly<Record<string, unknown>> =>
    typeof item === 'object' && item !== null && !Array.isArray(item);
  const path = isMap(value) && 'entries' in value ? ['entries'] : [];
  const items = isMap(value) ? value['entries'] : value;
  if (!Array.isArray(items)) throw faultAt(file, 1, 'a list of entries is expected: "- kind: …" for each');
  return items.map((item: unknown, n) => {
    const line = lineOf([...path, n]);
    if (!isMap(item)) throw faultAt(file, line, 'an entry is a map: kind: …, title: …');
    const cells = Object.entries(item).map(([name, given]) => {
      const column = columnNamed(name);
      if (column === null)
        throw faultAt(
          file,
          lineOf([...path, n, name]),
          `there is no key ${name}; they are ${columnNames.join(', ')}`,
        );
      return [column, cellOf(given)] as const;
    });
    return { line, cells: Object.fromEntries(cells) };
  });
}

/** A list in YAML is what stands on lines of its own in a cell. */
const cellOf = (value: unknown): string => {
  if (Array.isArray(value)) return value.map(cellOf).join('\n');
  return typeof value === 'string' ? value : value === null ? '' : JSON.stringify(value);
};

// ---- its entries ---------------------------------------------------------------------------------------------------

/** @throws CliError usage with the line */
function readyEntry(file: string, { line, cells }: Row, make: (bytes: Uint8Array) => Document): ReadyEntry {
  const listed = entryOf(cells);
  if ('fault' in listed) throw faultAt(file, line, listed.fault);
  try {
    const days = Object.entries(listed.days).flatMap(([name, text]) =>
      text.trim() === '' ? [] : [[name, parseDay(name, text)]],
    );
    const files = listed.files.map((path) => readDocument(resolve(dirname(file), path), make));
    return { line, listed, days: Object.fromEntries(days) as ReadyEntry['days'], files };
  } catch (cause) {
    throw faultAt(file, line, cause instanceof Error ? cause.message : String(cause), cause);
  }
}

function placed(
  file: string,
  { line, listed, days, files }: ReadyEntry,
  surrounding: Surrounding,
  isNewSite: boolean,
  make: (bytes: Uint8Array) => Document,
): { readonly entry: NewEntry; readonly documents: readonly Document[] } {
  const { kind, title, note, fields } = listed;
  const sites = sitesAs(fields.sites ?? [], surrounding, isNewSite);
  if ('fault' in sites) throw faultAt(file, line, sites.fault);
  const { responsible, people } = responsibleAs(listed.responsible, surrounding);
  const texts = textsDocument({ title, people, note, files: files.map(({ name }) => name) }, make);
  const documents = files.map(({ hash }) => hash);
  return {
    entry: { kind, fields: { ...fields, sites, ...days, responsible, documents, texts: texts.hash } },
    documents: [...files, texts],
  };
}

/** One order holds them all, and its length has a limit. @throws CliError usage */
function requireShort(file: string, entries: readonly NewEntry[]): void {
  const { length } = encode(openEntry.write({ entries }));
  if (length > MAX_STATEMENT - ENVELOPE)
    throw usageError(
      `${file} names too much for one order (${length} of ${MAX_STATEMENT - ENVELOPE} bytes); split it into two lists`,
    );
}

export const importCommand = command(
  'import <list>',
  'open up to 100 entries from a list (CSV or YAML), all together or none',
  (sub) =>
    withDryRun(sub)
      .positional(
        'list',
        needed(`file with the columns ${columnNames.join(', ')}; files are named from its folder`),
      )
      .option('new-site', flag('accept sites at which no node stands yet'))
      .option('check', flag('only read the list, its dates and files')),
  async (flags, session) => {
    const make = await documentMaker(flags, session);
    const rows = rowsIn(flags.list, readNamedFile(flags.list, fileKinds.table));
    if (rows.length === 0 || rows.length > MAX_OPENED)
      throw usageError(`${flags.list} has ${rows.length} entries; 1 to ${MAX_OPENED} are opened at once`);
    const ready = rows.map((row) => readyEntry(flags.list, row, make));
    if (flags.check) {
      session.stdout.write(`${ready.length} entries can be imported\n`);
      return;
    }
    await submitOrder(
      flags,
      session,
      async (connected) => {
        const surrounding = await surroundingOf(connected);
        const all = ready.map((entry) => placed(flags.list, entry, surrounding, flags.newSite, make));
        requireShort(
          flags.list,
          all.map(({ entry }) => entry),
        );
        await sendAll(
          connected,
          all.flatMap(({ documents }) => documents),
        );
        return { command: 'openEntry', entries: all.map(({ entry }) => entry) };
      },
      null,
      [],
      numbersIn,
    );
  },
);
