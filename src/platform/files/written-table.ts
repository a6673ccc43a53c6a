/**
 * Parses tables as spreadsheets save them: separated by commas, semicolons or tabs, with a title and empty rows above the header, and
 * with any line ends. Every row carries its line number for error messages.
 */

import { CsvError, parse, type Info } from 'csv-parse/sync';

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
  text: string,
  isHeader: IsHeader = (cells) => cells.length > 1,
): readonly TableRow[] {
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
