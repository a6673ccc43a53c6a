/**
 * BIPM Circular T: UTC − UTC(k) every five days at 0h UTC, published in the following month. All text layouts are read
 * by their own headings: one page with seven dates and the uncertainties uA, uB, u (the present one, and the one before
 * No. 437 of June 2024), and the two pages of whole nanoseconds of the first years. Issues of 2005 name the uncertainties one line
 * below the dates; from version 6 of the state machine on (rules `practice`) the whole heading is read.
 *
 * Section 1 ends at the first heading of another section: the tables below it have the same shape and another meaning.
 * A dash is an absent value, never zero.
 */

import { decimalUnits, isMjd, linesOf, TimeTransferError, type FileRules } from './transfer-text.js';

const FILE = 'Circular T';
const PS_DECIMALS = 3;

export interface CircularTValue {
  readonly mjd: number;
  /** UTC − UTC(k) at 0h UTC, picoseconds. */
  readonly utcMinusUtcKPs: bigint;
}

export interface CircularT {
  readonly number: number;
  readonly laboratory: string;
  /** Ascending; at least one. */
  readonly values: readonly CircularTValue[];
  /** Standard uncertainties, picoseconds, null where none is stated: statistical, systematic, total. */
  readonly uA: bigint | null;
  readonly uB: bigint | null;
  readonly u: bigint | null;
  /** TAI − UTC as the circular states it: two entries when a leap second is due. */
  readonly taiMinusUtc: readonly { readonly from: string; readonly seconds: number }[];
}

const months = [
  ...['JANUARY', 'FEBRUARY', 'MARCH', 'APRIL', 'MAY', 'JUNE', 'JULY', 'AUGUST', 'SEPTEMBER', 'OCTOBER'],
  ...['NOVEMBER', 'DECEMBER'],
];
const uncertaintyNames = ['uA', 'uB', 'u'] as const;
type UncertaintyName = (typeof uncertaintyNames)[number];

interface Heading {
  readonly mjds: readonly number[];
  /** In the order of their columns. */
  readonly uncertainties: readonly UncertaintyName[];
  /** The heading itself identifies the values as UTC − UTC(k), so the section title is not needed. */
  readonly isUtcMinusUtcK: boolean;
}

const isUncertainty = (word: string): word is UncertaintyName =>
  (uncertaintyNames as readonly string[]).includes(word);

/** The heading line of a page: the dates as MJD, and which uncertainties follow them. */
function headingOf(line: string, rules: FileRules): Heading | null {
  const words = line.trim().split(/\s+/);
  if (words[0] !== 'MJD') return null;
  const mjds = words.filter(isMjd).map(Number);
  const uncertainties =
    rules === 'practice'
      ? words.filter(isUncertainty)
      : uncertaintyNames.filter((name) => words.includes(name));
  return mjds.length === 0 ? null : { mjds, uncertainties, isUtcMinusUtcK: false };
}

/** Adds to the heading what the lines below the dates state: the kind of values, their unit, and in some issues the uncertainties. */
function completeHeading(heading: Heading, line: string, number: number): Heading {
  const words = line.trim().split(/\s+/);
  const named = words.filter(isUncertainty);
  const isOfTable = /^Laboratory$/i.test(words[0] ?? '');
  if (!isOfTable && named.length < words.length) return heading;
  if (/microsecond|\/\s*(?:us|\xc2?\xb5s|\u03bcs)\b/i.test(line))
    throw new TimeTransferError(FILE, number, 'its values are microseconds, and only nanoseconds are read');
  return {
    mjds: heading.mjds,
    uncertainties: named.length === 0 ? heading.uncertainties : named,
    isUtcMinusUtcK: heading.isUtcMinusUtcK || /UTC\s*-\s*UTC\(k\)/i.test(line),
  };
}

function rowOf(line: string, laboratory: string): readonly string[] | null {
  const match = /^\s*([A-Z][A-Z0-9]{0,5})\s*(\([^)]*\))?\s+(\S.*)$/.exec(line.trimEnd());
  if (match?.[1] !== laboratory) return null;
  // Notes stand behind the numbers as (1), (2).
  return (match[3] ?? '')
    .replace(/\([^)]*\)/g, ' ')
    .trim()
    .split(/\s+/);
}

interface Row {
  readonly values: readonly CircularTValue[];
  readonly uncertainties: Readonly<Partial<Record<UncertaintyName, bigint>>>;
}

/** Whether each word can be assigned to a column. Only a row whose values are all dashes may omit the uncertainties. */
function isComplete(words: readonly string[], { mjds, uncertainties }: Heading, rules: FileRules): boolean {
  if (words.length === mjds.length + uncertainties.length) return true;
  return words.length === mjds.length && (rules === 'definition' || words.every((word) => word === '-'));
}

function readRow(words: readonly string[], heading: Heading, line: number, rules: FileRules): Row {
  const { mjds, uncertainties } = heading;
  if (!isComplete(words, heading, rules)) {
    const expected = `${mjds.length} values and ${uncertainties.length} uncertainties`;
    const remedy = rules === 'practice' ? ' (a missing one is a dash)' : '';
    throw new TimeTransferError(
      FILE,
      line,
      `${words.length} numbers stand where ${expected} are announced${remedy}`,
    );
  }
  const number = (word: string): bigint => {
    const found = decimalUnits(word, PS_DECIMALS);
    if (found === null)
      throw new TimeTransferError(FILE, line, `"${word.slice(0, 20)}" is not a number of nanoseconds`);
    return found;
  };
  const values = mjds.flatMap((mjd, i): CircularTValue[] => {
    const word = words[i] ?? '-';
    return word === '-' ? [] : [{ mjd, utcMinusUtcKPs: number(word) }];
  });
  // NC: not calibrated.
  const stated = uncertainties.flatMap((name, i): [UncertaintyName, bigint][] => {
    const word = words[mjds.length + i] ?? '-';
    return word === '-' || word === 'NC' ? [] : [[name, number(word)]];
  });
  return { values, uncertainties: Object.fromEntries(stated) };
}

/** Maximum number of TAI − UTC statements in an issue, which covers about a month. */
const MAX_OFFSETS = 16;

type StatedOffset = CircularT['taiMinusUtc'][number];

function statedOffsets(lines: readonly string[], rules: FileRules): readonly StatedOffset[] {
  const stated = lines.flatMap((line): StatedOffset[] => {
    const match = /From (\d{4}) ([A-Za-z]+) +(\d{1,2}), *0h UTC.*TAI *- *UTC *= *(-?\d{1,3}) *s/.exec(line);
    const month = months.indexOf((match?.[2] ?? '').toUpperCase()) + 1;
    if (match === null || month === 0) return [];
    const day = (match[3] ?? '').padStart(2, '0');
    return [
      { from: `${match[1] ?? ''}-${month.toString().padStart(2, '0')}-${day}`, seconds: Number(match[4]) },
    ];
  });
  if (rules === 'definition') return stated;
  // Some issues state the offset in two sections.
  const once = new Map([...stated].reverse().map((offset) => [offset.from, offset]));
  if (once.size > MAX_OFFSETS)
    throw new TimeTransferError(FILE, 0, `it states TAI-UTC from more than ${MAX_OFFSETS} dates`);
  return stated.filter((offset) => once.get(offset.from) === offset);
}

const numberLine: Readonly<Record<FileRules, { readonly pattern: RegExp; readonly within: number }>> = {
  definition: { pattern: /CIRCULAR T\s+(\d{1,4})\b/, within: 20 },
  // A note or the head of a mail may stand above it.
  practice: { pattern: /\bCIRCULAR\s+T\s+(?:No\.?\s*)?(\d{1,4})\b/i, within: 60 },
};

function numberOf(lines: readonly string[], rules: FileRules): number {
  const { pattern, within } = numberLine[rules];
  for (const line of lines.slice(0, within)) {
    const number = pattern.exec(line)?.[1];
    if (number !== undefined) return Number(number);
  }
  const remedy = rules === 'practice' ? ': copy it from its first line on' : '';
  throw new TimeTransferError(FILE, 0, `it does not begin with "CIRCULAR T" and its number${remedy}`);
}

/** The rows of a laboratory in section 1. */
function rowsOf(lines: readonly string[], laboratory: string, rules: FileRules): readonly Row[] {
  let heading: Heading | null = null;
  let section: string | null = null;
  const rows: Row[] = [];
  for (const [i, line] of lines.entries()) {
    const banner = /^\s*(\d{1,2})\s*-\s+[A-Z]/.exec(line)?.[1];
    if (banner !== undefined) {
      // A continued page repeats the heading of its section and brings dates of its own.
      if (section === '1' && banner !== '1') break;
      [section, heading] = [banner, null];
      continue;
    }
    // People paste the table without the title of its section.
    if (section !== '1' && (rules === 'definition' || section !== null)) continue;
    heading = headingOf(line, rules) ?? heading;
    if (heading === null) continue;
    if (rules === 'practice') heading = completeHeading(heading, line, i + 1);
    if (section === null && !heading.isUtcMinusUtcK) continue;
    const words = rowOf(line, laboratory);
    if (words !== null) rows.push(readRow(words, heading, i + 1, rules));
  }
  return rows;
}

/**
 * @param laboratory code of UTC(k), e.g. NICT
 * @throws TimeTransferError when it is no Circular T, or section 1 has no value of that laboratory
 */
export function parseCircularT(text: string, laboratory: string, rules: FileRules): CircularT {
  const lines = linesOf(FILE, text, rules);
  const number = numberOf(lines, rules);
  const rows = rowsOf(lines, laboratory, rules);
  const values = rows.flatMap((row) => row.values).sort((a, b) => a.mjd - b.mjd);
  if (values.length === 0)
    throw new TimeTransferError(FILE, 0, `section 1 has no value of UTC(${laboratory})`);
  if (values.some(({ mjd }, i) => mjd === values[i + 1]?.mjd)) {
    throw new TimeTransferError(FILE, 0, `section 1 has two values of UTC(${laboratory}) for one date`);
  }
  const of = (name: UncertaintyName): bigint | null =>
    rows.map((row) => row.uncertainties[name]).find((found) => found !== undefined) ?? null;
  return {
    number,
    laboratory,
    values,
    uA: of('uA'),
    uB: of('uB'),
    u: of('u'),
    taiMinusUtc: statedOffsets(lines, rules),
  };
}
