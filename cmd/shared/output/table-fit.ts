/** Fits a table into a width: first drops detail columns, then wraps long texts, and only then moves other columns below their row. */

import { widthOf } from './text-width.js';

export interface MeasuredColumn {
  /** The width of the column's widest cell. */
  readonly width: number;
  /** The column's minimum width. */
  readonly least: number;
  readonly isDetail: boolean;
}

export const GAP = 2;
/** A column is wide enough for times and ids. A longer word, such as a hash, may get a line of its own. */
const LONGEST_WORD = 32;
/** A narrower column would hold only one word on each line. */
const MIN_COLUMN_WIDTH = 24;

export const minimumWidth = (cells: readonly string[]): number =>
  cells.reduce(
    (least, cell) =>
      cell.split(' ').reduce((most, word) => Math.max(most, Math.min(LONGEST_WORD, widthOf(word))), least),
    MIN_COLUMN_WIDTH,
  );

/** @returns the width of each column; null for one that has no room in the row */
export function fitColumns(columns: readonly MeasuredColumn[], limit: number): readonly (number | null)[] {
  const kept = columns.map((column) => ({ ...column, least: Math.min(column.least, column.width) }));
  const all = [...kept];
  const total = (of: 'width' | 'least'): number => kept.reduce((sum, each) => sum + each[of] + GAP, -GAP);
  while (total('width') > limit && kept.some(({ isDetail }) => isDetail))
    kept.splice(
      kept.findLastIndex(({ isDetail }) => isDetail),
      1,
    );
  // A long text reads well below its row. The first column says what a row is about, and the last one often what is wrong with it.
  while (total('least') > limit && kept.length > 2) {
    const text = kept.findLastIndex(({ width, least }) => width > least);
    kept.splice(text > 0 ? text : -2, 1);
  }
  for (const column of kept) column.width = Math.min(column.width, Math.max(limit, column.least));
  while (total('width') > limit) {
    const [widest] = kept.filter(({ width, least }) => width > least).sort((a, b) => b.width - a.width);
    if (widest === undefined) break;
    widest.width -= 1;
  }
  return all.map((column) => (kept.includes(column) ? column.width : null));
}
