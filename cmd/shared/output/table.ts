/** Tables for terminals: columns padded to equal width, two spaces between them. */

import { safeText as printable } from '#base/safe-text.js';
import type { Json } from './output.js';
import { truncateToWidth, fitColumns, GAP, minimumWidth, wrapProse, wrapText } from './table-fit.js';
import { widthOf } from './text-width.js';

export { printable, widthOf };

export interface TableColumn<Row> {
  readonly title: string;
  readonly value: (row: Row) => string;
  /** Right-aligns the column. */
  readonly right?: boolean;
  /** A shorter value, used when the table is too wide. */
  readonly short?: (row: Row) => string;
  /** Marks a column that is dropped first when the table is too wide. */
  readonly detail?: boolean;
  /** Truncates the value instead of wrapping it, so that a row stays on one line. */
  readonly cut?: boolean;
}

/** The maximum width of the tables that are being rendered. */
let limit = Infinity;

/** Limits the width of every table that `render` makes, so that the code that defines a table need not know the terminal. */
export function withMaxWidth(columns: number, render: () => string): string {
  const before = limit;
  limit = columns;
  try {
    return render();
  } finally {
    limit = before;
  }
}

export function renderTable<Row>(columns: readonly TableColumn<Row>[], rows: readonly Row[]): string {
  const fill = (column: TableColumn<Row>, value = column.value) => ({
    ...column,
    cells: [column.title.toUpperCase(), ...rows.map((row) => printable(value(row)))],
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
  const lines = Array.from({ length: rows.length + 1 }, (_, row) => linesOfRow(shown, row)).flat();
  const missing = [
    ...filled.filter((_, i) => widths[i] === null).map(({ title }) => title),
    ...shown.filter(({ cut, cells, width }) => cut && widest(cells) > width).map(() => 'whole lines'),
  ];
  const hint =
    missing.length === 0 || rows.length === 0 ? [] : wrapText(`(-o wide: ${missing.join(', ')})`, limit);
  return [...lines, ...hint].map((line) => `${line}\n`).join('');
}

type Shown = Pick<TableColumn<never>, 'right' | 'cut'> & {
  readonly cells: readonly string[];
  readonly width: number;
};

function linesOfRow(columns: readonly Shown[], row: number): readonly string[] {
  const parts = columns.map(({ cells, width, cut }) => {
    const cell = cells[row] ?? '';
    if (widthOf(cell) <= width) return [cell];
    return cut === true ? [`${truncateToWidth(cell, width - 1)}…`] : wrapText(cell, width);
  });
  return Array.from({ length: Math.max(...parts.map(({ length }) => length)) }, (_, line) =>
    columns
      .map(({ width, right }, i) => pad(parts[i]?.[line] ?? '', width, right === true))
      .join(' '.repeat(GAP))
      .trimEnd(),
  );
}

/** Renders one name and value on each line. A value that does not fit into `columns` continues below itself. */
export function renderFields(
  fields: readonly (readonly [name: string, value: string])[],
  columns = Infinity,
): string {
  const lines = fields.map(([name, value]) => [printable(name), printable(value)] as const);
  const width = widest(lines.map(([name]) => name));
  const room = Math.max(columns - width - GAP, MIN_VALUE_WIDTH);
  return lines
    .flatMap(([name, value]) =>
      (widthOf(value) <= room ? [value] : wrapProse(value, room)).map(
        (part, i) => `${pad(i === 0 ? name : '', width + GAP, false)}${part}`.trimEnd() + '\n',
      ),
    )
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
