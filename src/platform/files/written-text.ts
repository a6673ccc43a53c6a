/**
 * Decodes text that people wrote and others will read, such as a notice or a list. No encoding is guessed, because most texts in one legacy
 * encoding are valid in another: `TSA’s` in Windows-1252 is `TSA痴` in Shift_JIS. Keys and passwords are not decoded by this module.
 */

import { isUtf8 } from 'node:buffer';
import { hexOf } from '#base/bytes.js';
import { hasByteOrderMark, NOT_UNICODE, textOf } from '#base/unicode.js';
import { NamedFileError } from './named-file.js';

const DAMAGED = /[\ufffd\0]/;
/** No text in a legacy encoding has escape characters or C1 controls left, once the right encoding has decoded it. */
// oxlint-disable-next-line no-control-regex -- the escape character is what it looks for
const MISREAD = /[\ufffd\0\x1b\x80-\x9f]/;
/** What takes three bytes in UTF-8, such as kana and ’. Two bytes can be valid by chance, as in the half-width name ﾅｶﾆｼ. */
const THREE_BYTES = /[\u0800-\ufffc]/;

const SAVE_AS_UTF8 = 'save the file in UTF-8';

/** The file is not Unicode, and nobody has named its encoding. */
export class EncodingUnknownError extends NamedFileError {
  /** @param text of that line, as far as it is Unicode */
  constructor(path: string, line: number, text: string) {
    const hasEscape = text.includes('\x1b');
    super(
      'FILE_NOT_TEXT',
      path,
      `is not Unicode at line ${line}${hasEscape ? ', which has an escape character' : ''}`,
      hasEscape
        ? "remove that character if it belongs to a terminal's colour codes, or give --encoding iso-2022-jp for the text of a Japanese mail"
        : `${SAVE_AS_UTF8}, or name its encoding with --encoding, such as shift_jis, euc-jp or windows-1252`,
    );
  }
}

/**
 * @param path for messages
 * @param encoding a label of `TextDecoder`. It applies only to a file that is not Unicode
 * @returns the text with LF as its line ends
 * @throws NamedFileError; EncodingUnknownError if `encoding` is needed
 */
export function decodeWrittenText(path: string, bytes: Uint8Array, encoding?: string): string {
  if (isFormatted(bytes))
    throw notText(
      path,
      'is a formatted document or a workbook',
      'save the text as plain text, or the sheet as CSV, in UTF-8',
    );
  const lines = linesOf(textOf(bytes));
  const foreignLine = firstLineWith(NOT_UNICODE, lines);
  if (foreignLine === null) return lines.join('\n');
  requireUndamagedUnicode(path, bytes, lines);
  if (encoding === undefined) throw new EncodingUnknownError(path, foreignLine, lines[foreignLine - 1] ?? '');

  const decoder = new TextDecoder(encoding);
  const decoded = linesOf(decoder.decode(bytes));
  const faultyLine = firstLineWith(decoder.encoding.startsWith('utf-') ? DAMAGED : MISREAD, decoded);
  if (faultyLine === null) return decoded.join('\n');
  throw notText(
    path,
    `is damaged at line ${faultyLine}, or is not in ${decoder.encoding}`,
    `correct that line or --encoding, or ${SAVE_AS_UTF8}`,
  );
}

/** Refuses a file that is Unicode in part: one that has lost a byte, or a list to which two programs have added rows. No encoding reads it. */
function requireUndamagedUnicode(path: string, bytes: Uint8Array, lines: readonly string[]): void {
  const damagedLine = firstLineWith(DAMAGED, lines);
  if (damagedLine === null) return;
  const remedy = `type that line again, and ${SAVE_AS_UTF8}`;
  if (hasByteOrderMark(bytes) || isUtf8(bytes))
    throw notText(path, `has a damaged character or a NUL at line ${damagedLine}`, remedy);
  const unicodeLine = lines.findIndex((line) => THREE_BYTES.test(line) && !DAMAGED.test(line)) + 1;
  if (unicodeLine > 0)
    throw notText(
      path,
      `is damaged or changes its encoding at line ${damagedLine}, since line ${unicodeLine} is Unicode`,
      remedy,
    );
}

/** By the signatures of ZIP (.docx, .xlsx, .odt, .ods), of the older .doc and .xls, of PDF and of RTF. */
const isFormatted = (bytes: Uint8Array): boolean =>
  ['504b0304', 'd0cf11e0'].includes(hexOf(bytes.subarray(0, 4))) ||
  /^(%PDF-|\{\\rtf)/.test(textOf(bytes.subarray(0, 5)));

const linesOf = (text: string): readonly string[] => text.split(/\r\n?|\n/);

/** Counts from 1. */
function firstLineWith(character: RegExp, lines: readonly string[]): number | null {
  const index = lines.findIndex((line) => character.test(line));
  return index === -1 ? null : index + 1;
}

const notText = (path: string, problem: string, remedy: string): NamedFileError =>
  new NamedFileError('FILE_NOT_TEXT', path, problem, remedy);
