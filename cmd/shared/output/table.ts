/** Tables for terminals: columns padded to equal width, two spaces between them. */

import { safeText as printable } from '#base/safe-text.js';
import type { Json } from './output.js';
import { fitColumns, GAP, minimumWidth } from './table-fit.js';
import { wrapAdvice, wrapProse } from './prose.js';
import { widthOf } from './text-width.js';

export { printable, widthOf };

export interface TableColumn<Row> {
  readonly title: string;
  readonly value: (row: Row) => string | bigint;
  /** Right-aligns the column. */
  readonly right?: boolean;
  /** A shorter value, used when the table is too wide. */
  readonly short?: (row: Row) => string;
  /** Marks a column that may be left out when the table is too wide. Any other column without room goes on a line below its row. */
  readonly detail?: boolean;
}

/** The maximum width of the tables that are being rendered. */
let limit = Infinity;
let isTerminal = false;

/** Limits the width of every table that `render` makes, so that the code that defines a table need not know the terminal. */
export function withMaxWidth(columns: number, render: () => string, forTerminal = false): string {
  const before = [limit, isTerminal] as const;
  limit = columns;
  isTerminal = forTerminal;
  try {
    return render();
  } finally {
    [limit, isTerminal] = before;
  }
}

export function renderTable<Row>(columns: readonly TableColumn<Row>[], rows: readonly Row[]): string {
  const fill = (column: TableColumn<Row>, value = column.value) => ({
    ...column,
    cells: [column.title.toUpperCase(), ...rows.map((row) => printable(String(value(row))))],
  });
  const whole = columns.map((column) => fill(column));
  const fits = whole.reduce((sum, { cells }) => sum + widest(cells) + GAP, -GAP) <= limit;
  const filled = whole.map((column) =>
    fits || column.short === undefined ? column : fill(column, column.short),
  );
  const widths = fitColumns(
    filled.map(({ cells, detail }) => ({
      width: widest(cells),
      least: minimumWidth(cells),
      isDetail: detail === true,
    })),
    limit,
  );
  const shown = filled.flatMap((column, i) => (widths[i] == null ? [] : [{ ...column, width: widths[i] }]));
  const crowdedOut = filled.filter((_, i) => widths[i] === null);
  const below = crowdedOut.filter(({ detail }) => detail !== true);
  const lines = Array.from({ length: rows.length + 1 }, (_, row) => [
    ...linesOfRow(shown, row),
    ...(row === 0 ? [] : linesBelow(below, row)),
  ]).flat();
  const missing = crowdedOut.filter(({ detail }) => detail === true).map(({ title }) => title);
  const hint =
    missing.length === 0 || rows.length === 0 ? [] : wrapProse(`(-o wide: ${missing.join(', ')})`, limit);
  const none = isTerminal && rows.length === 0 ? ['(none)'] : [];
  return [...lines, ...none, ...hint].map((line) => `${line}\n`).join('');
}

type Shown = Pick<TableColumn<never>, 'right'> & {
  readonly cells: readonly string[];
  readonly width: number;
};

/** The cells of a row that had no room in it, each after its title. A line ends between two cells if it can. */
function linesBelow(
  columns: readonly { readonly title: string; readonly cells: readonly string[] }[],
  row: number,
): readonly string[] {
  const indent = ' '.repeat(GAP);
  const lines = [] as string[];
  for (const { title, cells } of columns) {
    const cell = cells[row] ?? '';
    if (cell === '' || cell === '-') continue;
    const text = `${title}: ${cell}`;
    const last = lines.at(-1);
    if (last !== undefined && widthOf(`${last}; ${text}`) <= limit) lines.splice(-1, 1, `${last}; ${text}`);
    else lines.push(...wrapProse(indent + text, limit, indent));
  }
  return lines;
}

/** A word that is wider than its column stays whole, on a line of its own. */
function linesOfRow(columns: readonly Shown[], row: number): readonly string[] {
  const parts = columns.map(({ cells, width }) => {
    const cell = cells[row] ?? '';
    return widthOf(cell) <= width ? [cell] : wrapProse(cell, width);
  });
  const total = columns.reduce((sum, { width }) => sum + width + GAP, -GAP);
  return Array.from({ length: Math.max(...parts.map(({ length }) => length)) }).flatMap((_, line) => {
    const cells = columns.map((column, i) => ({ ...column, text: parts[i]?.[line] ?? '' }));
    const tooLong = cells.filter(({ text, width }) => widthOf(text) > width);
    const others = cells
      .map((cell) => pad(tooLong.includes(cell) ? '' : cell.text, cell.width, cell.right === true))
      .join(' '.repeat(GAP))
      .trimEnd();
    const before = tooLong.filter((cell) => cell === cells[0]);
    const after = tooLong.filter((cell) => cell !== cells[0]);
    return [
      ...before.map(({ text }) => text),
      ...(others === '' && tooLong.length > 0 ? [] : [others]),
      ...after.map(({ text }) => pad(text, total, true)),
    ];
  });
}

/** Renders one name and value on each line. A value that does not fit into `columns` continues below itself. */
export function renderFields(
  fields: readonly (readonly [name: string, value: string | bigint])[],
  columns = isTerminal ? limit : Infinity,
): string {
  const lines = fields.map(([name, value]) => [printable(name), printable(String(value))] as const);
  const width = widest(lines.map(([name]) => name));
  const room = Math.max(columns - width - GAP, MIN_VALUE_WIDTH);
  return lines
    .flatMap(([name, value]) =>
      wrapAdvice(value, room).flatMap((part, i) => {
        const head = i === 0 ? name : '';
        if (widthOf(part) <= room || widthOf(part) > columns) return pad(head, width + GAP, false) + part;
        // A hash that does not fit beside the names still fits into a line.
        return [...(head === '' ? [] : [head]), pad(part, columns, true)];
      }),
    )
    .map((line) => `${line.trimEnd()}\n`)
    .join('');
}

const MIN_VALUE_WIDTH = 20;

/** Avoids spreading into Math.max: some months of history have more rows than a call can take arguments. */
const widest = (texts: readonly string[]): number =>
  texts.reduce((most, text) => Math.max(most, widthOf(text)), 0);

/** Flattens nested values into pairs of path and value. */
export function flattenFields(value: Json, path: string): readonly (readonly [string, string])[] {
  if (Array.isArray(value)) {
    return value.flatMap((item: Json, i) => flattenFields(item, `${path}[${i}]`));
  }
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([key, item]) =>
      flattenFields(item, path === '' ? key : `${path}.${key}`),
    );
  }
  return [[path, String(value)]];
}

function pad(text: string, width: number, right: boolean): string {
  const space = ' '.repeat(Math.max(0, width - widthOf(text)));
  return right ? space + text : text + space;
}
