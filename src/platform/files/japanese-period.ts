/** Parses the beginning or end of a period as it is written in Japan: `2026年12月23日`, `令和8年4月`, `R8.4.1 9:30`, `2026年度`. */

import type { LeapTable } from '#base/time/leap-table.js';
import { dayText, readDay } from './written-day.js';
import { readSpan, type WrittenSpan } from './written-instant.js';
import { WrittenValueError } from './written-value.js';

const NUMBER = String.raw`[\d〇一二三四五六七八九十]+`;
const YEAR = String.raw`(?:令和?|平成?|[RH])\.? ?(?:元|${NUMBER})|(?:西暦)?${NUMBER}(?= ?年)`;
const DAY = String.raw`(?:${NUMBER}|末) ?日?(?: ?\(.\))?`;
const DATE = String.raw`(?<year>${YEAR}) ?(?:(?<fiscal>年度)|[年./-] ?(?<month>${NUMBER}) ?(?:[月./-] ?(?<day>${DAY})|月)?|年)`;
const TIME = String.raw`(?<=[ 日)T])(?<hour>\d\d?)(?:(?<rest>:[\d:.,]+)|時(?:(?<minute>\d\d?)分)?)`;
const FORM = new RegExp(
  String.raw`^${DATE}(?:[ T]?${TIME})? ?(?<zone>Z|[A-Z]{3,4}|[+-]\d\d(?::?\d\d)?)?$`,
  'i',
);

/**
 * Without a zone it is Japan time. A fiscal year (年度) runs from April to March.
 * @returns null for text of any other form @throws WrittenValueError
 */
export function readJapaneseSpan(text: string, table: LeapTable): WrittenSpan | null {
  const fields: Readonly<Record<string, string | undefined>> | undefined = FORM.exec(
    text.normalize('NFKC').trim().replace(/\s+/g, ' '),
  )?.groups;
  if (fields === undefined) return null;
  const {
    year,
    fiscal,
    month,
    day,
    hour,
    minute = '0',
    rest = `:${minute.padStart(2, '0')}`,
    zone = 'JST',
  } = fields;
  if (day === undefined && hour !== undefined) return null;
  const span = (written: string): WrittenSpan => readSpan(`${written} ${zone}`, table);
  try {
    const first = dayText(readDay(`${year}年${month ?? (fiscal === undefined ? 1 : 4)}月${day ?? '1日'}`));
    if (day !== undefined) return span(hour === undefined ? first : `${first} ${hour}${rest}`);
    if (month !== undefined) return span(first.slice(0, 7));
    return { from: span(first).from, to: span(`${Number(first.slice(0, 4)) + 1}${first.slice(4)}`).from };
  } catch (error) {
    throw error instanceof WrittenValueError
      ? new WrittenValueError(text, error.problem, error.remedy)
      : error;
  }
}
