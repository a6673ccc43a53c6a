/**
 * Parses dates as people write them and spreadsheets save them: `2027-03-31`, `2027/3/31(水)`, `31 Mar 2027`, `31-Mar-27`, `2027年3月31日`,
 * `令和九年三月三十一日`. A weekday, a time of day and a zone may accompany the date, and never shift it. Ambiguous input is refused with an
 * explanation.
 */

import { civilFromDays, daysFromCivil } from '#base/time/utc-label.js';
import { WrittenValueError } from './written-value.js';

const MAX_LENGTH = 200;
const EXAMPLE = 'write one day with the year first, e.g. 2027-03-31';

/** The year before the first of each era, by its first character. */
const eras: Readonly<Record<string, number>> = { 令: 2018, R: 2018, 平: 1988, H: 1988, 昭: 1925, S: 1925 };
const months = 'january february march april may june july august september october november december'.split(
  ' ',
);
/** From Thursday, the weekday of 1970-01-01. */
const weekdays = ['Thursday', 'Friday', 'Saturday', 'Sunday', 'Monday', 'Tuesday', 'Wednesday'];
const JAPANESE_WEEKDAYS = '木金土日月火水';
const KANJI_DIGITS = '〇一二三四五六七八九';

const ZONE = String.raw`\(?(?:Z|UTC|GMT|[A-Z]{1,2}[SDE]T)\)?`;
const OFFSET = String.raw`[+-]\d\d(?::?\d\d)?`;
const HOUR = String.raw`(?:[01]?\d|2[0-4])`;
const CLOCK = [
  String.raw`(?:T|\s)${HOUR}:[0-5]\d(?::[0-6]\d(?:[.,]\d+)?)?(?:\s?[AaPp][Mm])?`,
  String.raw`T\d{4}(?:\d\d)?`,
  String.raw`(?<=[\s日)])(?:午[前後])?${HOUR}(?:時(?:\d\d?分(?:\d\d?秒)?)?|:[0-5]\d(?::[0-6]\d)?)`,
].join('|');
/** A time of day with its zone, or a zone alone at the end. */
const TIME = new RegExp(
  String.raw`(?:${CLOCK})(?:\s?${ZONE})?(?:\s?${OFFSET})?|\s?(?:${ZONE}|\+\d\d:?\d\d)$`,
  'g',
);
const WEEKDAY =
  /\(?\b(mon|tue|wed|thu|fri|sat|sun)(?:s|rs?|(?:s|nes|rs|ur)?day)?\b\.?\)?|\(([日月火水木金土])(?:曜日?)?\)|([日月火水木金土])曜日?/i;

const MONTH = String.raw`(?<month>[a-z]{3,9})\.?`;
const DAY = String.raw`(?<day>\d\d?)(?:st|nd|rd|th)?`;
const forms: readonly RegExp[] = [
  String.raw`(?:(?<era>令和?|平成?|昭和?|[RHS])\.? ?(?<year>元|\d\d?)|(?:西暦)?(?<year4>\d{4})) ?[年./-] ?(?<month>\d\d?) ?[月./-] ?(?<day>\d\d?|末) ?[日.]?`,
  String.raw`(?<year4>\d{4})(?<month>\d\d)(?<day>\d\d)`,
  String.raw`(?<year4>\d{4})[ /-]${MONTH}[ /-]${DAY}`,
  String.raw`${DAY}\.?[ /-]${MONTH},?[ /-](?<year4>\d{4})`,
  String.raw`${MONTH} ${DAY},? (?<year4>\d{4})`,
  // Excel's d-mmm-yy. From 70 on the century is ambiguous: Excel also shows 2099-12-31 as 31-Dec-99.
  String.raw`(?<day>\d\d?)-${MONTH}-(?<year>[0-6]\d)`,
].map((form) => new RegExp(`^${form}$`, 'i'));

/** Ambiguous forms of a date, each with its problem. The first match is reported. */
const ambiguities: readonly (readonly [RegExp, problem: string])[] = [
  [
    /^\d\d?[ /-][a-z]{3,9}[ /-]\d\d$|^\d\d?年\d\d?月\d\d?日$/i,
    'has a year of two digits, which could be of two centuries or eras',
  ],
  [
    /^\d\d?[-/.] ?\d\d?[-/.] ?(\d\d|\d{4})$/,
    'could be two dates, because the order of day, month and year is not certain',
  ],
  [/^(\d{4}[-/.]\d\d?|\D{0,2}(元|\d+)年\d+月|[a-z]{3,9}\.?[ -]\d{4})$/i, 'names a month, not a day'],
  [/^(\d{4}|\D{0,2}(元|\d+)年度?)$/, 'names a year, not a day'],
  [/^(\d\d?[-/.月]\d\d?日?|\d\d?[ -][a-z]{3,9}|[a-z]{3,9}[ -]\d\d?)$/i, 'lacks the year or the day'],
  [/\d.*([~〜–—]| - | to |から).*\d/i, 'names a period, not a day'],
];

type Fields = Readonly<Record<string, string | undefined>>;

/** @returns days since 1970-01-01 @throws WrittenValueError */
export function readDay(text: string): number {
  if (text.length > MAX_LENGTH)
    throw new WrittenValueError(`${text.slice(0, 40)}…`, 'is too long for a day', EXAMPLE);
  const withoutTime = normalise(text).replace(TIME, ' ');
  const date = withoutTime
    .replace(WEEKDAY, ' ')
    .replace(/\s+/g, ' ')
    .replace(/^[ ,]+|[ ,]+$/g, '');
  const fields = forms.map((form) => form.exec(date)?.groups).find((groups) => groups !== undefined);
  if (fields === undefined) throw unreadableDayError(text, date);
  const days = daysOf(fields);
  if (days === null) throw new WrittenValueError(text, 'names a day that does not exist', 'correct the date');
  requireWeekday(text, WEEKDAY.exec(withoutTime), days);
  return days;
}

/** Normalises to ASCII digits and hyphens, and drops invisible characters and the apostrophe that marks a cell as text. */
const normalise = (text: string): string =>
  text
    .normalize('NFKC')
    .replace(/^'|\p{Cf}/gu, '')
    .replace(/[〇一二三四五六七八九十]+/g, kanjiNumber)
    .replace(/(?<=\d)[‐–−ー](?=\d\d?(?!\d))/g, '-')
    .replace(/\s+/g, ' ')
    .trim();

/** Converts kanji numerals to digits: 三十一 and 三一 are both 31. Malformed numerals keep their 十. */
function kanjiNumber(written: string): string {
  const digits = written.replace(/[^十]/g, (digit) => String(KANJI_DIGITS.indexOf(digit)));
  return digits.replace(/^(\d)?十(\d)?$/, (_all, tens?: string, ones?: string) => `${tens ?? 1}${ones ?? 0}`);
}

/** Null for a day that does not exist. */
function daysOf({ era, year = '', year4, month: name = '', day: written }: Fields): number | null {
  const inEra = year === '元' ? 1 : Number(year);
  if (era !== undefined && inEra === 0) return null;
  const fullYear =
    year4 === undefined ? (eras[era?.charAt(0).toUpperCase() ?? ''] ?? 2000) + inEra : Number(year4);
  const month = /^\d/.test(name)
    ? Number(name)
    : months.findIndex((full) => full.startsWith(name.toLowerCase())) + 1;
  const candidates = written === '末' ? [31, 30, 29, 28] : [Number(written)];
  const day = candidates.find((one) => {
    const found = civilFromDays(daysFromCivil(fullYear, month, one));
    return found.month === month && found.day === one;
  });
  return day === undefined ? null : daysFromCivil(fullYear, month, day);
}

/** A wrong weekday mostly comes from a list of the year before, so either it or the date may be the mistake. */
function requireWeekday(text: string, written: RegExpExecArray | null, days: number): void {
  if (written === null) return;
  const [, english, inBrackets, japanese = inBrackets] = written;
  const index = ((days % 7) + 7) % 7;
  const weekday = weekdays[index] ?? '';
  if (japanese === JAPANESE_WEEKDAYS[index] || english?.toLowerCase() === weekday.slice(0, 3).toLowerCase())
    return;
  throw new WrittenValueError(
    text,
    `has the wrong weekday: ${dayText(days)} is a ${weekday}`,
    'correct the date or the weekday',
  );
}

/** Excel counts days from here, in the date system of 1900. In that of 1904 the same number is 1,462 days later. */
const EXCEL_EPOCH = daysFromCivil(1899, 12, 30);

function unreadableDayError(text: string, date: string): WrittenValueError {
  if (/^\d{5}(\.\d+)?$/.test(date)) {
    const days = EXCEL_EPOCH + parseInt(date, 10);
    return new WrittenValueError(
      text,
      `is a spreadsheet's number for a day, ${dayText(days)} or ${dayText(days + 1_462)} by its date system`,
      'format the cell as a date (yyyy-mm-dd), and save the list again',
    );
  }
  const problem = ambiguities.find(([form]) => form.test(date))?.[1];
  return new WrittenValueError(
    text,
    problem ?? 'is not a day, or contains more than a date, a weekday and a time of day',
    EXAMPLE,
  );
}

/** `2027-03-31` */
export function dayText(days: number): string {
  const { year, month, day } = civilFromDays(days);
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${String(year).padStart(4, '0')}-${two(month)}-${two(day)}`;
}
