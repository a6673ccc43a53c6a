/** Builds a monthly report's tables of periods, such as stops. A long table is cut off after `MAX_ROWS` rows, to stay readable. */

import { countText } from './figures.js';
import type { Block, ReportColumn } from './page.js';
import type { RenderContext } from './context.js';

/** The most rows printed per list; the report file holds more. */
export const MAX_ROWS = 100;

/** A list with its heading; nothing where there is nothing to list. */
export function listed(
  title: string,
  columns: readonly ReportColumn[],
  rows: readonly (readonly string[])[],
  unlisted: number,
  { words }: RenderContext,
): readonly Block[] {
  if (rows.length === 0) return [];
  const more = unlisted + Math.max(0, rows.length - MAX_ROWS);
  return [
    { kind: 'heading', text: title, begins: 'list' },
    { kind: 'table', columns, rows: rows.slice(0, MAX_ROWS) },
    ...(more === 0 ? [] : [{ kind: 'text', text: words.more(countText(more)) } as const]),
  ];
}

export const fromTo = ({ words }: RenderContext): readonly ReportColumn[] => [
  { title: words.from, width: 22 },
  { title: words.to, width: 22 },
];
