/** Calendar months in UTC, written `2026-11`. A `Month` counts months from the year 0, so the next month is `month + 1`. */

import { civilFromDays, daysFromCivil } from './utc-label.js';
import { SECONDS_PER_DAY } from './types.js';

export type Month = number;

/** Null for anything but a month of the years 1972 to 9998, in which UTC as it is now exists. */
export function parseMonth(text: string): Month | null {
  const match = /^(\d{4})-(0[1-9]|1[0-2])$/.exec(text);
  if (match === null) return null;
  const [year, month] = [Number(match[1]), Number(match[2])];
  return year >= 1972 && year <= 9998 ? year * 12 + month - 1 : null;
}

export const yearOf = (month: Month): number => Math.floor(month / 12);
/** 1 … 12 */
export const monthOfYear = (month: Month): number => (month % 12) + 1;

export const formatMonth = (month: Month): string =>
  `${yearOf(month).toString().padStart(4, '0')}-${monthOfYear(month).toString().padStart(2, '0')}`;

/** The month's first 00:00:00 UTC, in POSIX seconds. */
export const beginningOf = (month: Month): bigint =>
  BigInt(daysFromCivil(yearOf(month), monthOfYear(month), 1)) * SECONDS_PER_DAY;

export const daysOf = (month: Month): number =>
  Number((beginningOf(month + 1) - beginningOf(month)) / SECONDS_PER_DAY);

/** The month in which a second of UTC lies. */
export function monthAt(posixSeconds: bigint): Month {
  const { year, month } = civilFromDays(Math.floor(Number(posixSeconds) / 86_400));
  return year * 12 + month - 1;
}
