/** Formats numbers and times for the pages of a monthly report. */

import { posixLabel } from '#base/calendar.js';
import { DAY, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { beginningOf } from '#base/time/month.js';
import type { DeviceReport, Extent, MonthlyReport, Results, Span } from '../core/format.js';
import type { ReportMessages } from './messages.js';

/** `43,200` */
export const countText = (count: number | bigint): string =>
  count.toString().replace(/\B(?=(\d{3})+$)/g, ',');

export const auditCount = (audits: Results): number =>
  Object.values(audits).reduce((sum, count) => sum + count, 0);

/** The beginnings of the days on which a TSA got a certificate that is not in doubt. */
export const certifiedDays = ({ days }: DeviceReport, month: Span): readonly TaiNs[] =>
  days.filter(({ certified }) => certified > 0).map(({ day }) => taiNs(month.from + BigInt(day - 1) * DAY));

/** `+1.250`: milliseconds, to the nearest microsecond. */
export function msText(ns: bigint): string {
  const us = (ns < 0n ? -ns + 500n : ns + 500n) / 1_000n;
  const sign = us === 0n ? '' : ns < 0n ? '-' : '+';
  return `${sign}${us / 1_000n}.${(us % 1_000n).toString().padStart(3, '0')}`;
}

export const plusMinus = (ns: bigint): string => `±${msText(ns).replace('+', '')}`;

export const rangeText = (extent: Extent | null, words: ReportMessages): string =>
  extent === null ? words.noValue : words.between(msText(extent.lowest), msText(extent.highest));

/** `+0.4`: nanoseconds from picoseconds. */
export function nsOfPs(ps: bigint): string {
  const tenths = (ps < 0n ? -ps + 50n : ps + 50n) / 100n;
  const sign = tenths === 0n ? '' : ps < 0n ? '-' : '+';
  return `${sign}${tenths / 10n}.${tenths % 10n}`;
}

/** A duration in its two largest non-zero units: `2 d 3 h`. */
export function lengthText(ns: bigint, words: ReportMessages): string {
  let rest = ns / NS_PER_S;
  const parts: string[] = [];
  const units = [
    [86_400n, words.days],
    [3_600n, words.hours],
    [60n, words.minutes],
    [1n, words.seconds],
  ] as const;
  for (const [size, say] of units) {
    const count = rest / size;
    rest %= size;
    if (count > 0n) parts.push(say(countText(count)));
  }
  return parts.length === 0
    ? words.seconds((Number(ns / 1_000_000n) / 1_000).toString())
    : parts.slice(0, 2).join(words.unitSeparator);
}

const readable = (posix: bigint): string => posixLabel(Number(posix)).replace('T', ' ').slice(0, 19);

/** Formats instants in UTC (`2026-11-05 03:12:00`), using the report's own TAI − UTC rather than the built-in leap-second table. */
export function utcLabels({ month, content }: MonthlyReport): (tai: TaiNs) => string {
  const { to, offsetFrom, offsetTo } = content.period;
  const end = beginningOf(month + 1);
  return (tai) => {
    const posix = tai / NS_PER_S - BigInt(tai < to ? offsetFrom : offsetTo);
    // Within an inserted second, the old offset counts past midnight.
    return tai < to && posix >= end ? `${readable(end - 1n).slice(0, 17)}60` : readable(posix);
  };
}

export const posixText = (posix: bigint): string => readable(posix).slice(0, 16);

const JST = 9n * 3_600n;

/** The whole month: `2026-11-01 00:00:00 to 2026-11-30 23:59:59`, in UTC or in Japan Standard Time. */
export function periodText(
  { month, content }: MonthlyReport,
  zone: 'utc' | 'jst',
  words: ReportMessages,
): string {
  const shift = zone === 'jst' ? JST : 0n;
  const { offsetFrom, offsetTo } = content.period;
  const last = readable(beginningOf(month + 1) - 1n + shift);
  const change = offsetTo - offsetFrom;
  const ending = change === 0 ? last : `${last.slice(0, 17)}${change > 0 ? '60' : '58'}`;
  return words.between(readable(beginningOf(month) + shift), ending);
}

/** The time of the last log record that the report covers. Unit: ms since 1970. */
export const madeAt = ({ log, content }: MonthlyReport): number =>
  Number(log.time / 1_000_000n) - content.period.offsetTo * 1_000;
