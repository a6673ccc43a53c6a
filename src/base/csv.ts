/** Writes CSV (RFC 4180) that is safe to open in a spreadsheet: no text is interpreted as a formula. */

import { safeText } from './safe-text.js';

const numberPattern = /^[+-]?\d+(\.\d+)?$/;

/**
 * A spreadsheet runs a cell that begins with one of these characters as a formula; an apostrophe makes it text. Japanese Excel also accepts
 * the full-width forms, and some programs trim the cell first.
 */
const escapeFormula = (text: string): string =>
  /^\s*[=+\-@＝＋－＠−]/.test(text) && !numberPattern.test(text) ? `'${text}` : text;

function cell(text: string): string {
  const value = escapeFormula(safeText(text));
  return /[",]/.test(value) ? `"${value.replaceAll('"', '""')}"` : value;
}

/** The output starts with a byte order mark, without which spreadsheets garble Japanese text. */
export const csvOf = (lines: readonly (readonly string[])[]): string =>
  `\ufeff${lines.map((line) => `${line.map(cell).join(',')}\r\n`).join('')}`;
