/**
 * Parses numbers in the text files of time laboratories: exact decimals and modified Julian dates. No floating point: what
 * is recorded is exactly what was printed.
 */

/** Why a file of a time laboratory was refused; `line` counts from 1, 0 when the whole file is meant. */
export class TimeTransferError extends Error {
  override readonly name = 'TimeTransferError';
  readonly code = 'TIME_TRANSFER_INVALID';
  readonly line: number;

  constructor(file: string, line: number, reason: string) {
    super(
      `${file} refused${line === 0 ? '' : `, line ${line}`}: ${reason}; fetch the file again from where it is published`,
    );
    this.line = line;
  }
}

/**
 * The rules by which a file is parsed. `definition` accepts only files that follow their format exactly. `practice` also accepts files as
 * receivers write them and people save or paste them. Every node parses an imported file when it applies the entry, so the replicated
 * version selects the rules (`fileRulesOf`). Both kinds of rules are frozen, with their limits: to accept another file, clean it before it is
 * sent, or open a state machine version.
 */
export type FileRules = 'definition' | 'practice';

/** Maximum length in characters. A receiver that writes every code of every satellite fills about 300 kB a day. */
const MAX_TRANSFER_FILE: Readonly<Record<FileRules, number>> = { definition: 1_000_000, practice: 2_000_000 };
/**
 * Published files have lines of about 130 characters. The regular expressions that parse them take time quadratic in the
 * length of a line, and every node parses an imported file while it applies the entry.
 */
export const MAX_LINE = 1_000;

/** Characters that editors, browsers and spreadsheets substitute for ASCII, both as Latin-1 octets and decoded. */
const NO_BREAK_SPACES = /\xc2?\xa0/g;
const UNICODE_MINUS = /\xe2\x88\x92|\u2212/g;
/** Detects UTF-16 by its byte order mark, or by a zero in every second octet. */
const UTF_16_START = /^(?:\xff\xfe|\xfe\xff|\ufffe|(?:[^\0]\0){4}|(?:\0[^\0]){4})/;
const END_OF_DOS_FILE = '\x1a';
const BYTE_ORDER_MARK = /^(?:\xef\xbb\xbf|\ufeff)/;

/** Removes what editors add: byte order mark, non-ASCII spaces and minus signs, DOS end-of-file mark. Null for UTF-16. */
export function plainText(text: string): string | null {
  if (UTF_16_START.test(text)) return null;
  const plain = text.replace(BYTE_ORDER_MARK, '').replace(NO_BREAK_SPACES, ' ').replace(UNICODE_MINUS, '-');
  const end = plain.trimEnd();
  return end.endsWith(END_OF_DOS_FILE) ? end.slice(0, -1) : plain;
}

export const UTF_16 =
  'it is UTF-16 text, as Windows PowerShell writes it; convert it with iconv -f UTF-16 -t ASCII';

/**
 * Lines without their ends.
 * @throws TimeTransferError for a file that is longer than 1 MB (2 MB in `practice`), or has a line longer than `MAX_LINE`
 */
export function linesOf(file: string, text: string, rules: FileRules): readonly string[] {
  const most = MAX_TRANSFER_FILE[rules];
  if (text.length > most) throw new TimeTransferError(file, 0, `it is longer than ${most / 1_000_000} MB`);
  const plain = rules === 'definition' ? text : plainText(text);
  if (plain === null) throw new TimeTransferError(file, 0, UTF_16);
  const lines = plain.split(/\r\n|\n|\r/);
  const long = lines.findIndex((line) => line.length > MAX_LINE);
  if (long >= 0) throw new TimeTransferError(file, long + 1, `it is longer than ${MAX_LINE} characters`);
  return lines;
}

/**
 * Parses a decimal number into units of `10^-decimals`: `-12.3` with 3 decimals is −12300. Null if it is not a number, or is
 * more precise than the unit.
 */
export function decimalUnits(text: string, decimals: number): bigint | null {
  const match = /^([+-]?)(\d{1,15})(?:\.(\d{0,9}))?$/.exec(text);
  if (match === null) return null;
  const fraction = match[3] ?? '';
  const rest = fraction.slice(decimals);
  if (/[1-9]/.test(rest)) return null;
  const magnitude = BigInt((match[2] ?? '') + fraction.slice(0, decimals).padEnd(decimals, '0'));
  return match[1] === '-' ? -magnitude : magnitude;
}

/** 1970-01-01 as a modified Julian date. */
const MJD_OF_1970 = 40_587;

/** POSIX seconds of 0h UTC of a modified Julian date. */
export const posixOfMjd = (mjd: number): bigint => BigInt(mjd - MJD_OF_1970) * 86_400n;

/** Five digits: the years 1858 to 2132. */
export const isMjd = (text: string): boolean => /^\d{5}$/.test(text);
