/** Decodes text that people wrote and others will read: UTF-8, UTF-16 or Shift_JIS. Text that might come out as garbage is refused. */

import { hexOf } from '#base/bytes.js';
import { NamedFileError, readNamedFile, textOf, type FileKind, type ReadFile } from './named-file.js';

/** By the signatures of ZIP (.docx, .xlsx, .odt, .ods) and of the older .doc and .xls. */
export const isOfficeFile = (bytes: Uint8Array): boolean =>
  ['504b0304', 'd0cf11e0'].includes(hexOf(bytes.subarray(0, 4)));

const lineAt = (text: string, offset: number): number => text.slice(0, offset).split(/\r\n?|\n/).length;

/** @returns the text with LF as its line ends @throws NamedFileError */
export function readWrittenText(path: string, kind: FileKind, read: ReadFile = readNamedFile): string {
  const bytes = read(path, kind);
  const remedy = 'save the file as plain text in UTF-8';
  const refuse = (problem: string): Error => new NamedFileError('FILE_NOT_TEXT', path, problem, remedy);
  if (isOfficeFile(bytes) || /^(%PDF-|\{\\rtf)/.test(bytes.toString('latin1', 0, 5)))
    throw refuse('is a formatted document');
  if (textOf(bytes).includes('\0')) throw refuse('is not text, or is UTF-16 without a byte order mark');
  return decodeWrittenText(bytes, (line, problem) =>
    refuse(`cannot be read at line ${line}: ${problem}`),
  ).replace(/\r\n?/g, '\n');
}

/** @param refuse makes the error to throw */
export function decodeWrittenText(
  bytes: Uint8Array,
  refuse: (line: number, problem: string) => Error,
): string {
  const text = textOf(bytes);
  // Japanese mail programs save this encoding, whose bytes pass for ASCII.
  if (text.includes('\x1b$B'))
    throw refuse(lineAt(text, text.indexOf('\x1b$B')), `the text is in ISO-2022-JP`);
  if (!text.includes('\ufffd')) return text;
  const line = lineAt(text, text.indexOf('\ufffd'));
  // Damaged UTF-8 is often valid Shift_JIS, and would be read as nonsense.
  const isMostlyUnicode =
    text.replace(/[\p{ASCII}\ufffd]/gu, '').length > 2 * text.replace(/[^\ufffd]/g, '').length;
  if (isMostlyUnicode || Buffer.from(bytes).includes('\ufffd'))
    throw refuse(line, `a character is damaged (\ufffd); type it again`);
  const japanese = shiftJisOf(bytes);
  if (japanese !== null && hasJapaneseWord(bytes)) return japanese;
  const western = firstForeignWord(new TextDecoder('windows-1252').decode(bytes));
  throw refuse(
    line,
    japanese === null
      ? `the text is neither in UTF-8 nor in Shift_JIS (in Windows-1252 it would have ${western})`
      : `the encoding is in doubt: Shift_JIS gives ${firstForeignWord(japanese)}, and Windows-1252 ${western}`,
  );
}

/** Decodes Shift_JIS, in which Japanese Excel and older editors save; null if the bytes are not valid in it. */
function shiftJisOf(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder('shift_jis', { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/**
 * An accented letter or a curly quote of Windows-1252 and the letter behind it are a valid kanji in Shift_JIS. But two characters in
 * a row with a first byte from 81 to 9F (kana and the common kanji) practically never arise that way.
 */
function hasJapaneseWord(shiftJis: Uint8Array): boolean {
  for (let at = 0, run = 0; at < shiftJis.length; at++) {
    const byte = shiftJis[at] ?? 0;
    run = byte >= 0x81 && byte <= 0x9f ? run + 1 : 0;
    if (run === 2) return true;
    if (run === 1 || byte >= 0xe0) at++;
  }
  return false;
}

const firstForeignWord = (text: string): string =>
  JSON.stringify(/\w{0,20}\P{ASCII}[^\s,;"]{0,20}/u.exec(text)?.[0]);
