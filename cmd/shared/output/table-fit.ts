/** Fits a table into a width: first drops detail columns, then wraps long texts, and only then drops other columns. */

import { widthOf } from './text-width.js';

export interface MeasuredColumn {
  /** The width of the column's widest cell. */
  readonly width: number;
  /** The column's minimum width. */
  readonly least: number;
  readonly isDetail: boolean;
}

export const GAP = 2;
/** Times and ids stay whole; longer words are broken. */
const LONGEST_WORD = 32;
/** A narrower column would hold only one word on each line. */
const MIN_COLUMN_WIDTH = 24;

export const minimumWidth = (cells: readonly string[]): number =>
  cells.reduce(
    (least, cell) =>
      cell.split(' ').reduce((most, word) => Math.max(most, Math.min(LONGEST_WORD, widthOf(word))), least),
    MIN_COLUMN_WIDTH,
  );

/** @returns the width of each column; null for one that is left out */
export function fitColumns(columns: readonly MeasuredColumn[], limit: number): readonly (number | null)[] {
  const kept = columns.map((column) => ({ ...column, least: Math.min(column.least, column.width) }));
  const all = [...kept];
  const total = (of: 'width' | 'least'): number => kept.reduce((sum, each) => sum + each[of] + GAP, -GAP);
  while (total('width') > limit && kept.some(({ isDetail }) => isDetail))
    kept.splice(
      kept.findLastIndex(({ isDetail }) => isDetail),
      1,
    );
  // The first column says what a row is about, and the last one often what is wrong with it.
  while (total('least') > limit && kept.length > 2) kept.splice(-2, 1);
  for (const column of kept) column.width = Math.min(column.width, Math.max(limit, column.least));
  while (total('width') > limit) {
    const [widest] = kept.filter(({ width, least }) => width > least).sort((a, b) => b.width - a.width);
    if (widest === undefined) break;
    widest.width -= 1;
  }
  return all.map((column) => (kept.includes(column) ? column.width : null));
}

/** The longest prefix of the text that fits the width. */
export function truncateToWidth(text: string, width: number): string {
  let end = 0;
  let taken = 0;
  for (const character of text) {
    taken += widthOf(character);
    if (taken > width) break;
    end += character.length;
  }
  return text.slice(0, end);
}

/**
 * Wraps at spaces, or anywhere in a text without spaces, such as Japanese.
 * @param width at least 2
 */
export function wrapText(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (let rest = text; ;) {
    const most = truncateToWidth(rest, width);
    if (most === rest) return [...lines, rest];
    const space = rest.lastIndexOf(' ', most.length);
    const line = space > 0 ? rest.slice(0, space) : most;
    lines.push(line);
    rest = rest.slice(line.length).trimStart();
  }
}

/** A word in ASCII or any other character, with the punctuation that must stay on its line. */
const UNBREAKABLE = / *[（「『]*(?:[!-~\p{Script=Latin}±−µ‘’]+|[^ ])[\p{M}、。，．）」』ー]*/gu;

/**
 * Wraps at spaces, and between Japanese characters. Unlike {@link wrapText} it never splits a word, so that a hash or a path that is
 * wider than the line can still be copied in one piece.
 */
export function wrapProse(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const [piece] of text.matchAll(UNBREAKABLE)) {
    if (line === '' || widthOf(line + piece) <= width) line += piece;
    else {
      lines.push(line);
      line = piece.trimStart();
    }
  }
  return [...lines, line];
}
