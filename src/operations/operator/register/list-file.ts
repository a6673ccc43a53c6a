/** Reads the rows of a list of register entries from a table or from YAML. No content is silently ignored. */

import { readTable, TableError, type TableRow } from '#platform/files/written-table.js';
import { readYaml, YamlError } from '#platform/files/yaml-text.js';
import {
  columnNamed,
  columnNames,
  type Cells,
  type EntryColumn,
} from '#state-machine/register/entry-list.js';
import { usageError, type CliError } from '../../cluster-client/errors.js';

export interface EntryListRow {
  readonly line: number;
  readonly cells: Cells;
}

export const faultAt = (file: string, line: number, fault: string, cause?: unknown): CliError =>
  usageError(`${file}, line ${line}: ${fault}`, { cause });

/** @throws CliError usage with the line */
export function parseEntryList(file: string, text: string): readonly EntryListRow[] {
  try {
    return /\.ya?ml$/i.test(file) ? rowsOfYaml(file, text) : rowsOfTable(file, readTable(text, isHeader));
  } catch (cause) {
    if (cause instanceof TableError || cause instanceof YamlError)
      throw faultAt(file, cause.line, cause.message, cause);
    throw cause;
  }
}

/** A title and remarks may stand above the header: the header is the first row that names a kind and a title. */
function isHeader(cells: readonly string[]): boolean {
  const named = cells.map(columnNamed);
  return named.includes('kind') && named.includes('title');
}

function rowsOfTable(file: string, rows: readonly TableRow[]): readonly EntryListRow[] {
  const at = rows.findIndex(({ cells }) => isHeader(cells));
  const header = rows[at];
  if (header === undefined)
    throw faultAt(file, rows[0]?.line ?? 1, `no row names the columns; they are ${columnNames.join(', ')}`);
  const columns = header.cells.map((name, n) => columnOf(file, header.line, name, rows.slice(at + 1), n));
  requireOnce(file, header.line, header.cells);
  const longer = rows
    .slice(at + 1)
    .find(({ cells }) => cells.slice(columns.length).some((cell) => cell !== ''));
  if (longer !== undefined)
    throw faultAt(
      file,
      longer.line,
      `it has more cells than the ${columns.length} of the header; put quotes (") around a cell that holds the separator`,
    );
  return rows.slice(at + 1).map(({ line, cells }) => ({
    line,
    cells: cellsOf(columns.flatMap((column, n) => (column === null ? [] : [[column, cells[n] ?? '']]))),
  }));
}

/** Null for an empty column without a name. */
function columnOf(
  file: string,
  line: number,
  name: string,
  rows: readonly TableRow[],
  n: number,
): EntryColumn | null {
  const column = columnNamed(name);
  if (column !== null) return column;
  if (name.trim() === '' && rows.every(({ cells }) => (cells[n] ?? '') === '')) return null;
  throw faultAt(file, line, `there is no column ${JSON.stringify(name)}; they are ${columnNames.join(', ')}`);
}

function rowsOfYaml(file: string, text: string): readonly EntryListRow[] {
  const { asTyped, lineOf, unaliasedTopKeys } = readYaml(text, 'normalised');
  // Every cell is a text, as in a table: the subscriber 0012 is not the subscriber 12.
  const value = asTyped();
  const isMap = (item: unknown): item is Readonly<Record<string, unknown>> =>
    typeof item === 'object' && item !== null && !Array.isArray(item);
  const path = isMap(value) && 'entries' in value ? ['entries'] : [];
  const items = isMap(value) ? value['entries'] : value;
  if (!Array.isArray(items)) throw faultAt(file, 1, 'a list of entries is expected: "- kind: …" for each');
  const [unread] = unaliasedTopKeys().filter(({ name }) => name !== 'entries');
  if (unread !== undefined)
    throw faultAt(
      file,
      unread.line,
      `there is no key ${unread.name} beside entries; move what it holds into the entries, or remove it`,
    );
  return items.map((item: unknown, n) => {
    const line = lineOf([...path, n]);
    if (!isMap(item)) throw faultAt(file, line, 'an entry is a map: kind: …, title: …');
    requireOnce(file, line, Object.keys(item));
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
    return { line, cells: cellsOf(cells) };
  });
}

/** A YAML list becomes a cell with one item on each line. */
const cellOf = (value: unknown): string => {
  if (Array.isArray(value)) return value.map(cellOf).join('\n');
  return typeof value === 'string' ? value : value === null ? '' : JSON.stringify(value);
};

/** Columns that may occur several times; their cells are joined. */
const repeatable: readonly EntryColumn[] = ['note', 'files', 'ignored'];

function cellsOf(named: readonly (readonly [EntryColumn, string])[]): Cells {
  const cells: Cells = {};
  for (const [column, text] of named) cells[column] = [cells[column], text].filter(Boolean).join('\n');
  return cells;
}

/**
 * Rejects a repeated column, unless it is repeatable.
 * @param names the column names as they were written
 * @throws CliError usage
 */
function requireOnce(file: string, line: number, names: readonly string[]): void {
  const first = new Map<EntryColumn, string>();
  for (const name of names) {
    const column = columnNamed(name);
    if (column === null || repeatable.includes(column)) continue;
    const other = first.get(column);
    if (other !== undefined)
      throw faultAt(
        file,
        line,
        `${JSON.stringify(other)} and ${JSON.stringify(name)} both mean ${column}; keep one of them`,
      );
    first.set(column, name);
  }
}
