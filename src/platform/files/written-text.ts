/** Decodes text that people wrote and others will read: UTF-8, UTF-16, Shift_JIS or ISO-2022-JP. Keys and passwords never come here. */

import { isUtf8 } from 'node:buffer';
import Encoding from 'encoding-japanese';
import { hexOf } from '#base/bytes.js';
import { safeText } from '#base/safe-text.js';
import { textOf } from '#base/unicode.js';
import { NamedFileError, readNamedFile, type FileKind } from './named-file.js';

/** By the signatures of ZIP (.docx, .xlsx, .odt, .ods) and of the older .doc and .xls. */
export const isOfficeFile = (bytes: Uint8Array): boolean =>
  ['504b0304', 'd0cf11e0'].includes(hexOf(bytes.subarray(0, 4)));

/**
 * @param warn is told how a file that is not Unicode was read
 * @returns the text with LF as its line ends
 * @throws NamedFileError
 */
export function readWrittenText(path: string, kind: FileKind, warn: (text: string) => void): string {
  const bytes = readNamedFile(path, kind);
  const remedy = 'save the file as plain text in UTF-8';
  const refuse = (problem: string): Error => new NamedFileError('FILE_NOT_TEXT', path, problem, remedy);
  if (isOfficeFile(bytes) || /^(%PDF-|\{\\rtf)/.test(bytes.toString('latin1', 0, 5)))
    throw refuse('is a formatted document');
  const text = decodeWrittenText(
    bytes,
    (line, problem) => refuse(`cannot be read at line ${line}: ${problem}`),
    (reading) => warn(`${safeText(path)} ${reading}`),
  );
  return text.replace(/\r\n?/g, '\n');
}

/**
 * A short text in another encoding, such as Windows-1252, can be valid Shift_JIS. Only its author can tell, so the author is shown a line.
 * @param refuse makes the error to throw
 * @param tell gets a phrase that follows the file's name, if the text is not Unicode
 */
export function decodeWrittenText(
  bytes: Uint8Array,
  refuse: (line: number, problem: string) => Error,
  tell: (reading: string) => void,
): string {
  // The library denies that UTF-8 with an escape character is UTF-8, and would then take it for Shift_JIS.
  const detected = Encoding.detect(bytes, ['UTF16', 'JIS', isUtf8(bytes) ? 'UTF8' : 'SJIS']);
  const japanese = detected === 'SJIS' ? 'Shift_JIS' : detected === 'JIS' ? 'ISO-2022-JP' : null;
  const text = japanese === null ? textOf(bytes) : new TextDecoder(japanese).decode(bytes);
  if (DAMAGED.test(text)) {
    // One bad byte can mislead the detection, and the wrong encoding fails at the first Japanese word. The right one gets furthest.
    const readings = [text, textOf(bytes), new TextDecoder('Shift_JIS').decode(bytes)];
    throw refuse(Math.max(...readings.map(firstDamagedLine)), UNREADABLE);
  }

  const lines = text.split(LINE_END);
  const first = lines.findIndex((line) => /\P{ASCII}/u.test(line));
  if (japanese !== null && first >= 0)
    tell(
      `is read as ${japanese}. If line ${first + 1} is garbled here, save the file in UTF-8: ${safeText(lines[first] ?? '')}`,
    );
  return text;
}

const LINE_END = /\r\n?|\n/;
const DAMAGED = /[\ufffd\0]/;

/** Counts from 1; 0 if no line is damaged. */
const firstDamagedLine = (text: string): number =>
  text.split(LINE_END).findIndex((line) => DAMAGED.test(line)) + 1;

const UNREADABLE =
  'a character is damaged, or the text is not in UTF-8, UTF-16 with a byte order mark, Shift_JIS or ISO-2022-JP';
