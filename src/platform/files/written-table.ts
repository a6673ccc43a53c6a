/**
 * Parses tables as spreadsheets save them: separated by commas, semicolons or tabs; in UTF-8, UTF-16 or Shift_JIS, with or without a byte
 * order mark; with a title and empty rows above the header, and any line ends. Every row carries its line number for error messages.
 */

import { CsvError, parse, type Info } from 'csv-parse/sync';
import { hexOf } from '#base/bytes.js';
import { textOf } from './named-file.js';

export class TableError extends Error {
  override readonly name = 'TableError';
  readonly code = 'TABLE_INVALID';
  readonly line: number;

  /** @param message the problem only; callers add file and line */
  constructor(line: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.line = line;
  }
}

export interface TableRow {
  /** The line on which the row begins, from 1. */
  readonly line: number;
  /** Trimmed; full-width letters and digits are not normalised. */
  readonly cells: readonly string[];
}

const separators = [',', ';', '\t'] as const;

/** The number of lines that are searched for the header. */
const HEAD_LINES = 100;

type IsHeader = (cells: readonly string[]) => boolean;

/**
 * All rows that are not empty.
 * @param isHeader recognises the row that names the columns, which decides the separator; by default the first with several cells
 * @throws TableError
 */
export function readTable(
  bytes: Uint8Array,
  isHeader: IsHeader = (cells) => cells.length > 1,
): readonly TableRow[] {
  const text = decodeTableText(bytes);
  const delimiter = separatorOf(text, isHeader);
  try {
    const records = parse(text, {
      delimiter,
      info: true,
      bom: true,
      relax_column_count: true,
      trim: true,
      // Allow quotes inside an unquoted cell, as people type them.
      relax_quotes: true,
      record_delimiter: ['\r\n', '\n', '\r'],
    }) as unknown as readonly { readonly info: Info; readonly record: readonly string[] }[];
    let line = 1;
    return records
      .map(({ info, record }) => {
        const row = { line, cells: record };
        line = info.lines + 1;
        return row;
      })
      .filter(({ cells }) => cells.some((cell) => cell !== ''));
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    const { lines = 1 } = cause as { readonly lines?: number };
    throw new TableError(lines, 'its quotes (") do not match; each cell that has one has it at both ends', {
      cause,
    });
  }
}

/** Detects the separator from the header, because cells in other rows may contain the other separators. */
function separatorOf(text: string, isHeader: IsHeader): string {
  for (const line of text.split(/\r\n?|\n/, HEAD_LINES)) {
    const [best] = separators
      .map((separator) => ({
        separator,
        cells: line.split(separator).map((cell) => cell.replaceAll('"', '').trim()),
      }))
      .filter(({ cells }) => isHeader(cells))
      .sort((a, b) => b.cells.length - a.cells.length);
    if (best !== undefined) return best.separator;
  }
  return ',';
}

const SAVE_AS_UTF8 = 'save the file as CSV (UTF-8)';

function decodeTableText(bytes: Uint8Array): string {
  // The signatures of .xlsx and .ods, and of .xls.
  if (['504b0304', 'd0cf11e0'].includes(hexOf(bytes.subarray(0, 4))))
    throw new TableError(1, 'this is a workbook; save the sheet as CSV (UTF-8) and name that file');
  const text = textOf(bytes);
  if (!text.includes('\ufffd')) return text;
  const line = text.slice(0, text.indexOf('\ufffd')).split(/\r\n?|\n/).length;
  // Damaged UTF-8 is often valid Shift_JIS, and would be read as nonsense.
  const isMostlyUnicode =
    text.replace(/[\p{ASCII}\ufffd]/gu, '').length > 2 * text.replace(/[^\ufffd]/g, '').length;
  if (isMostlyUnicode || Buffer.from(bytes).includes('\ufffd'))
    throw new TableError(line, `a character is damaged (\ufffd); type it again, and ${SAVE_AS_UTF8}`);
  const japanese = shiftJisOf(bytes);
  if (japanese !== null && hasJapaneseWord(bytes)) return japanese;
  const western = firstForeignWord(new TextDecoder('windows-1252').decode(bytes));
  throw new TableError(
    line,
    japanese === null
      ? `the text is neither in UTF-8 nor in Shift_JIS (in Windows-1252 it would have ${western}); ${SAVE_AS_UTF8}`
      : `the encoding is in doubt: Shift_JIS gives ${firstForeignWord(japanese)}, and Windows-1252 ${western}; ${SAVE_AS_UTF8}`,
  );
}

/** Decodes Shift_JIS, in which Japanese Excel saves CSV; null if the bytes are not valid in it. */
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
