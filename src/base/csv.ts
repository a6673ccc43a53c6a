/** Tables as CSV (RFC 4180) that people open in spreadsheets: text stays text there. */

import { safeText } from './safe-text.js';

const figure = /^[+-]?\d+(\.\d+)?$/;

/**
 * A spreadsheet takes what begins like this for a formula and runs it; an apostrophe makes it text. Japanese Excel also accepts the
 * full-width forms, and some programs trim the cell first.
 */
const escaped = (text: string): string =>
  /^\s*[=+\-@＝＋－＠−]/.test(text) && !figure.test(text) ? `'${text}` : text;

function cell(text: string): string {
  const value = escaped(safeText(text));
  return /[",]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value;
}

/** With a byte order mark, without which spreadsheets take Japanese for something else. */
export const csvOf = (lines: readonly (readonly string[])[]): string =>
  `\ufeff${lines.map((line) => `${line.map(cell).join(',')}\r\n`).join('')}`;
