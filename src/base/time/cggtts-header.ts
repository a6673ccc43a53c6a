/**
 * Parses the header of a CGGTTS file: title, values, checksum and column names.
 *
 * Receivers compute the header checksum in different ways, so a mismatch is only a warning: the measurements are in the tracks, and each
 * track has its own checksum. Before version 6 of the state machine (rules `definition`) only the standard checksum was accepted.
 */

import { TimeTransferError, type FileRules } from './transfer-text.js';

export const FILE = 'CGGTTS file';
const TITLE = /^C?GGTTS\s.*DATA FORMAT VERSION\s*=\s*(\S+)\s*$/;
const COLUMNS = /\bSTTIME\b/;
/** The title must be among this many first lines, below a note or an e-mail. Frozen, like all `FileRules`. */
const MAX_PREFACE = 20;

/** `01` and `02` differ in their titles only. */
export type CggttsVersion = '01' | '02' | '2E';

const versionsRead: Readonly<Record<FileRules, readonly string[]>> = {
  definition: ['02', '2E'],
  practice: ['01', '02', '2E'],
};

const statedSum: Readonly<Record<FileRules, RegExp>> = {
  definition: /^(CKSUM\s*=\s*)([0-9A-Fa-f]{2})\s*$/,
  practice: /^(CKSUM\s*=\s*)([0-9A-Fa-f]{1,2})\s*$/,
};

/** Whether the header's checksum fits; `none` if the header states none. */
export type HeaderChecksum = 'agrees' | 'differs' | 'none';

export interface Header {
  readonly version: CggttsVersion;
  readonly values: ReadonlyMap<string, string>;
  readonly checksum: HeaderChecksum;
  /** Index of the first line after the header. */
  readonly next: number;
}

export const isTitle = (line: string): boolean => TITLE.test(line);

/** Sum of the character codes, modulo 256. */
export function checksumOf(text: string): number {
  let sum = 0;
  for (let i = 0; i < text.length; i++) sum = (sum + text.charCodeAt(i)) & 0xff;
  return sum;
}

/** Builds the text that the checksum covers. @param label the text before the checksum, usually `CKSUM = ` */
type ChecksumInput = (lines: readonly string[], label: string) => string;

/** The standard rule: every character before the checksum, without line ends. */
const asDefined: ChecksumInput = (lines, label) => lines.join('') + label;

const inPractice: readonly ChecksumInput[] = [
  asDefined,
  // An editor or a mail added blanks at the ends of lines.
  (lines, label) => lines.map((line) => line.trimEnd()).join('') + label,
  // Septentrio PolaRx5TR: without the last blank.
  (lines, label) => lines.join('') + label.trimEnd(),
  // Gorgy Timing SYREF25: with line ends.
  (lines, label) => [...lines, label].join('\n'),
  // R2CGGTTS, for many receivers: 50 columns of each line, and not the C of CKSUM; versions differ in the last blank.
  (lines, label) => columnsOf(lines) + label.slice(1),
  (lines, label) => columnsOf(lines) + label.slice(1).trimEnd(),
];

const columnsOf = (lines: readonly string[]): string =>
  lines.map((line) => line.slice(0, 50).trimEnd()).join('');

export function readHeader(lines: readonly string[], rules: FileRules): Header {
  const first = rules === 'definition' ? 0 : Math.max(0, lines.slice(0, MAX_PREFACE).findIndex(isTitle));
  const version = TITLE.exec(lines[first] ?? '')?.[1];
  if (version === undefined) throw new TimeTransferError(FILE, 1, 'it does not begin with a CGGTTS title');
  const read = versionsRead[rules];
  if (!read.includes(version)) {
    const known = `${read.slice(0, -1).join(', ')} and ${read.at(-1) ?? ''}`;
    throw new TimeTransferError(
      FILE,
      first + 1,
      `version ${version.slice(0, 10)} is not read, only ${known}`,
    );
  }
  const values = new Map<string, string>();
  const header = { version: version as CggttsVersion, values };
  for (let i = first + 1; i < lines.length && i < first + 100; i++) {
    const line = lines[i] ?? '';
    const [, label, stated] = statedSum[rules].exec(line) ?? [];
    if (label !== undefined && stated !== undefined) {
      const checksum = verifyHeaderChecksum(lines.slice(first, i), label, stated, rules, i + 1);
      return { ...header, checksum, next: i + 1 };
    }
    if (rules === 'practice' && COLUMNS.test(line)) return { ...header, checksum: 'none', next: i };
    const [, name, value] = /^([A-Z][A-Z ]*?)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (name !== undefined && value !== undefined && !values.has(name)) values.set(name, value);
  }
  throw new TimeTransferError(FILE, 0, 'its header has no checksum line (CKSUM)');
}

function verifyHeaderChecksum(
  lines: readonly string[],
  label: string,
  stated: string,
  rules: FileRules,
  line: number,
): HeaderChecksum {
  const fits = (summed: ChecksumInput): boolean => checksumOf(summed(lines, label)) === parseInt(stated, 16);
  if (rules === 'practice') return inPractice.some(fits) ? 'agrees' : 'differs';
  if (fits(asDefined)) return 'agrees';
  const found = checksumOf(asDefined(lines, label)).toString(16).toUpperCase().padStart(2, '0');
  throw new TimeTransferError(FILE, line, `the header's checksum is ${stated}, it gives ${found}`);
}

export interface Columns {
  readonly count: number;
  readonly at: Readonly<Record<'satellite' | 'mjd' | 'start' | 'length' | 'refSys', number>>;
  /** Index of the FRC column; −1 before version 2E. */
  readonly combination: number;
  readonly next: number;
}

/** Names that a column has in the versions of the format; files of version 02 for two systems use those of 2E for the phase. */
const columnNames = { satellite: ['PRN', 'SAT'], refSys: ['REFGPS', 'REFSYS'] } as const;

export function readColumns(
  lines: readonly string[],
  from: number,
  version: CggttsVersion,
  rules: FileRules,
): Columns {
  const found = lines.findIndex((line, i) => i >= from && COLUMNS.test(line));
  const names = (lines[found] ?? '').trim().split(/\s+/);
  const place = (name: string): number => names.indexOf(name);
  const either = ([before, since]: readonly [string, string]): number =>
    rules === 'practice' ? Math.max(place(before), place(since)) : place(version === '2E' ? since : before);
  const at = {
    satellite: either(columnNames.satellite),
    mjd: place('MJD'),
    start: place('STTIME'),
    length: place('TRKL'),
    refSys: either(columnNames.refSys),
  };
  const complete = Object.values(at).every((index) => index >= 0) && names.at(-1) === 'CK';
  if (found < 0 || !complete || at.satellite !== 0) {
    throw new TimeTransferError(FILE, found + 1, 'its columns are not those of the version that it states');
  }
  return { count: names.length, at, combination: place('FRC'), next: found + 1 };
}
