/**
 * TAI instants as UTC labels and back, nanoseconds and `:60` included. The civil calendar is computed here (proleptic
 * Gregorian, days counted from 1970-01-01), because `Date` knows neither nanoseconds nor inserted seconds.
 *
 * Invariant: formatUtc and parseUtc are inverse to each other on every instant of the years 0000 to 9999 (from 1972 on
 * when a leap is near); labels that name no second (23:59:60 without an insertion, 23:59:59 before a removal) do not parse.
 */

import { builtinLeapTable, taiMinusUtcAt, taiMinusUtcAtPosix, type LeapTable } from './leap-table.js';
import { NS_PER_S, taiNs, type TaiNs, SECONDS_PER_DAY } from './types.js';

/** Fields of a UTC instant. */
export interface UtcParts {
  readonly year: number;
  /** 1 … 12 */
  readonly month: number;
  /** 1 … 31 */
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  /** 0 … 60; 60 only within an inserted leap second. */
  readonly second: number;
  readonly nanosecond: number;
  /** TAI − UTC in force. */
  readonly taiMinusUtc: number;
}

const JST_OFFSET_S = 9n * 3600n;

/** Rounds towards minus infinity; `b` positive. */
export function floorDiv(a: bigint, b: bigint): bigint {
  return a >= 0n ? a / b : -((b - 1n - a) / b);
}

const EPOCH_YEAR = 1970;
/** 400 years have 97 leap days. */
const MEAN_DAYS_PER_YEAR = 365 + 97 / 400;
/** The days that precede January, February and so on, in a year without a leap day. */
const DAYS_BEFORE_MONTH: readonly number[] = [0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334];

const isLeapYear = (year: number): boolean => year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);

/** Counts the leap years from the year 1 up to and including `year`. The count goes on backwards for earlier years. */
const leapYearsThrough = (year: number): number =>
  Math.floor(year / 4) - Math.floor(year / 100) + Math.floor(year / 400);

/** Days from 1970-01-01 to 1 January of `year`. */
function daysBeforeYear(year: number): number {
  const leapDays = leapYearsThrough(year - 1) - leapYearsThrough(EPOCH_YEAR - 1);
  return 365 * (year - EPOCH_YEAR) + leapDays;
}

/** Days from 1 January to the first of `month`, which is 1 … 12. */
function daysBeforeMonth(year: number, month: number): number {
  const leapDay = month > 2 && isLeapYear(year) ? 1 : 0;
  return (DAYS_BEFORE_MONTH[month - 1] ?? 0) + leapDay;
}

/**
 * Days since 1970-01-01 of a Gregorian date. A day or a month that does not exist is carried over: 31 April is 1 May, and month 13 is the
 * next January. So a date exists exactly if civilFromDays gives it back.
 */
export function daysFromCivil(year: number, month: number, day: number): number {
  const carriedYears = Math.floor((month - 1) / 12);
  const wholeYear = year + carriedYears;
  return daysBeforeYear(wholeYear) + daysBeforeMonth(wholeYear, month - 12 * carriedYears) + day - 1;
}

/** The year in which a day lies. An estimate from the mean length of a year is less than two days off, so one correction is enough. */
function yearOfDay(days: number): number {
  const estimate = EPOCH_YEAR + Math.floor(days / MEAN_DAYS_PER_YEAR);
  if (days < daysBeforeYear(estimate)) return estimate - 1;
  if (days >= daysBeforeYear(estimate + 1)) return estimate + 1;
  return estimate;
}

/** Inverse of daysFromCivil. */
export function civilFromDays(days: number): {
  readonly year: number;
  readonly month: number;
  readonly day: number;
} {
  const year = yearOfDay(days);
  const daysIntoYear = days - daysBeforeYear(year);
  let month = 1;
  while (month < 12 && daysBeforeMonth(year, month + 1) <= daysIntoYear) month++;
  return { year, month, day: daysIntoYear - daysBeforeMonth(year, month) + 1 };
}

/** The first 00:00:00 UTC of a month after a UTC instant, POSIX seconds. */
export function nextMonthPosix(posixSeconds: bigint): bigint {
  const { year, month } = civilFromDays(Number(floorDiv(posixSeconds, SECONDS_PER_DAY)));
  return (
    BigInt(month === 12 ? daysFromCivil(year + 1, 1, 1) : daysFromCivil(year, month + 1, 1)) * SECONDS_PER_DAY
  );
}

/** The next instant at which a leap second could be over: 00:00:00 UTC of the first of a month after `tai`. */
export function nextPossibleLeap(tai: TaiNs, taiMinusUtc: number): TaiNs {
  const offset = BigInt(taiMinusUtc);
  const utc = floorDiv(tai, NS_PER_S) - offset;
  return taiNs((nextMonthPosix(utc) + offset) * NS_PER_S);
}

/** POSIX second count of an instant, and whether it lies within an inserted second (then the count is one too far). */
function posixAt(
  tai: TaiNs,
  table: LeapTable,
): { seconds: bigint; nanosecond: number; inserted: boolean; offset: number } {
  const offset = taiMinusUtcAt(tai, table);
  const utcNs = tai - BigInt(offset) * NS_PER_S;
  const seconds = floorDiv(utcNs, NS_PER_S);
  // Only within an inserted second does the old offset count past the midnight at which the new one begins.
  const inserted = seconds >= table.entries[0].posixSeconds && taiMinusUtcAtPosix(seconds, table) > offset;
  return { seconds, nanosecond: Number(utcNs - seconds * NS_PER_S), inserted, offset };
}

function partsAt(tai: TaiNs, table: LeapTable, zoneSeconds: bigint): UtcParts {
  const { seconds, nanosecond, inserted, offset } = posixAt(tai, table);
  const local = (inserted ? seconds - 1n : seconds) + zoneSeconds;
  const days = floorDiv(local, SECONDS_PER_DAY);
  const ofDay = Number(local - days * SECONDS_PER_DAY);
  const date = civilFromDays(Number(days));
  if (date.year < 0 || date.year > 9999)
    throw new RangeError(`TAI ${tai.toString()} ns is outside the years 0000 to 9999`);
  const { year, month, day } = date;
  return {
    year,
    month,
    day,
    hour: Math.floor(ofDay / 3600),
    minute: Math.floor(ofDay / 60) % 60,
    second: (ofDay % 60) + (inserted ? 1 : 0),
    nanosecond,
    taiMinusUtc: offset,
  };
}

/** The UTC calendar fields of an instant. @throws RangeError outside the years 0000 to 9999 */
export function utcParts(tai: TaiNs, table: LeapTable): UtcParts {
  return partsAt(tai, table, 0n);
}

const pad = (value: number, width: number): string => value.toString().padStart(width, '0');

function label(parts: UtcParts, zone: string): string {
  const date = `${pad(parts.year, 4)}-${pad(parts.month, 2)}-${pad(parts.day, 2)}`;
  const time = `${pad(parts.hour, 2)}:${pad(parts.minute, 2)}:${pad(parts.second, 2)}.${pad(parts.nanosecond, 9)}`;
  return `${date}T${time}${zone}`;
}

/**
 * Formats an instant in UTC, always with nine decimals: `2016-12-31T23:59:60.000000000Z`.
 * @throws RangeError outside the years 0000 to 9999
 */
export function formatUtc(tai: TaiNs, table: LeapTable): string {
  return label(partsAt(tai, table, 0n), 'Z');
}

/**
 * The UTC label of an instant that carries its own TAI − UTC. It is right even if that comes from a newer leap-second list
 * than the built-in one, except within a leap second that only the newer list knows: 23:59:60 reads as 00:00:00.
 */
export const formatUtcOf = (instant: InstantWithOffset): string =>
  formatUtc(asBuiltIn(instant), builtinLeapTable);

/** Like `formatUtcOf`, in Japan Standard Time. */
export const formatJstOf = (instant: InstantWithOffset): string =>
  formatJst(asBuiltIn(instant), builtinLeapTable);

interface InstantWithOffset {
  readonly best: TaiNs;
  readonly taiMinusUtc: number;
}

/** The instant that has the same UTC label according to the built-in leap table. */
function asBuiltIn({ best, taiMinusUtc }: InstantWithOffset): TaiNs {
  const newer = taiMinusUtc - taiMinusUtcAt(best, builtinLeapTable);
  return taiNs(best - BigInt(newer) * NS_PER_S);
}

/**
 * Formats an instant in Japan Standard Time: `2017-01-01T08:59:60.000000000+09:00`.
 * @throws RangeError outside the years 0000 to 9999
 */
export function formatJst(tai: TaiNs, table: LeapTable): string {
  return label(partsAt(tai, table, JST_OFFSET_S), '+09:00');
}

const labelPattern = /^(\d{4})-(\d{2})-(\d{2})T(\d{2}):(\d{2}):(\d{2})(?:\.(\d{1,9}))?(Z|\+09:00)$/;

/**
 * The instant of a label in UTC (`Z`) or JST (`+09:00`), with zero to nine decimals.
 *
 * @returns null if it is malformed or names a second that does not exist (a date or time out of range, `:60` where
 * nothing is inserted, 23:59:59 where it is removed)
 */
export function parseUtc(text: string, table: LeapTable): TaiNs | null {
  const match = labelPattern.exec(text);
  if (match === null) return null;
  const field = (index: number): number => Number(match[index] ?? '');
  const [year, month, day, hour, minute, second] = [
    field(1),
    field(2),
    field(3),
    field(4),
    field(5),
    field(6),
  ];
  if (month < 1 || month > 12 || hour > 23 || minute > 59 || second > 60) return null;
  const days = daysFromCivil(year, month, day);
  const date = civilFromDays(days);
  if (date.month !== month || date.day !== day) return null;
  const zone = match[8] === 'Z' ? 0n : JST_OFFSET_S;
  const nanosecond = BigInt((match[7] ?? '').padEnd(9, '0'));
  // :60 is computed from the :59 before it, where the old offset still holds.
  const base = second === 60 ? 59 : second;
  const posix = BigInt(days) * SECONDS_PER_DAY + BigInt(hour * 3600 + minute * 60 + base) - zone;
  const offset = taiMinusUtcAtPosix(posix, table);
  const tai = taiNs((posix + BigInt(offset) + (second === 60 ? 1n : 0n)) * NS_PER_S + nanosecond);
  const back = posixAt(tai, table);
  const exists = second === 60 ? back.inserted : !back.inserted && back.seconds === posix;
  return exists ? tai : null;
}
