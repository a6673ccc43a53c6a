/**
 * Converts between UTC and TAI with the leap seconds of the cluster. A verifier does not know the leap seconds that came after its software
 * release, but every certificate states the TAI − UTC that the cluster's approved list gave at its measurement. TAI − UTC changes only at the
 * end of a UTC month, so one audit gives the value for the whole month.
 */

import {
  builtinLeapTable,
  posixNsFromTai,
  taiMinusUtcAt,
  taiMinusUtcAtPosix,
  type LeapTable,
} from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { daysFromCivil, formatUtc, nextMonthPosix } from '#base/time/utc-label.js';
import type { TimeAuditStatement } from '../../certificate/statement.js';

/** A moment that was given in UTC. */
export interface UtcMoment {
  /** Converted with the built-in list. 23:59:60 counts as one second after 23:59:59. */
  readonly read: TaiInterval;
  /** The second that was named, as a POSIX count; that of 23:59:59 for 23:59:60. */
  readonly posixSeconds: bigint;
  /** A person typed a 23:59:60 that the built-in list does not have. */
  readonly isLeapSecond: boolean;
}

type Audit = Pick<TimeAuditStatement, 'measuredAt' | 'clock'>;

export const utcMomentOf = (read: TaiInterval, isLeapSecond = false): UtcMoment => ({
  read,
  isLeapSecond,
  posixSeconds: posixNsFromTai(read.earliest, builtinLeapTable) / NS_PER_S - (isLeapSecond ? 1n : 0n),
});

/** The UTC label that was typed. */
export function labelOf({ read, isLeapSecond }: UtcMoment): string {
  if (!isLeapSecond) return formatUtc(read.earliest, builtinLeapTable);
  return formatUtc(taiNs(read.earliest - NS_PER_S), builtinLeapTable).replace(':59.', ':60.');
}

/** POSIX seconds at which the UTC month of the measurement began. */
export const monthOf = ({ measuredAt: { utc } }: Audit): bigint =>
  BigInt(daysFromCivil(Number(utc.slice(0, 4)), Number(utc.slice(5, 7)), 1)) * 86_400n;

const sortByTime = (audits: readonly Audit[]): readonly Audit[] =>
  audits.toSorted((a, b) => Number(a.measuredAt.earliest - b.measuredAt.earliest));

/** The built-in list, corrected by the audits. A leap second is put at the latest month end that they allow. */
export function leapTableOf(audits: readonly Audit[]): LeapTable {
  let table = builtinLeapTable;
  for (const audit of sortByTime(audits)) {
    const posixSeconds = monthOf(audit);
    const { taiMinusUtc } = audit.measuredAt;
    if (taiMinusUtcAtPosix(posixSeconds, table) === taiMinusUtc) continue;
    const [first, ...later] = table.entries;
    const sinceTai = taiNs((posixSeconds + BigInt(taiMinusUtc)) * NS_PER_S);
    const earlier = later.filter((entry) => entry.posixSeconds < posixSeconds);
    table = { ...table, entries: [first, ...earlier, { posixSeconds, taiMinusUtc, sinceTai }] };
  }
  return table;
}

/** The last audit of the month of this second or of an earlier month, and the first audit of a later month. */
function auditsAroundMonth(
  posixSeconds: bigint,
  audits: readonly Audit[],
): readonly [Audit | undefined, Audit | undefined] {
  const sorted = sortByTime(audits);
  return [
    sorted.findLast((audit) => monthOf(audit) <= posixSeconds),
    sorted.find((audit) => monthOf(audit) > posixSeconds),
  ];
}

/**
 * Converts the moment to TAI. If no audit of its month is given and a leap second may precede it, the interval covers both possibilities.
 */
export function taiOf({ read, posixSeconds }: UtcMoment, audits: readonly Audit[]): TaiInterval {
  const [earlier, later] = auditsAroundMonth(posixSeconds, audits);
  const offset = taiMinusUtcAtPosix(posixSeconds, leapTableOf(audits));
  const isStated = earlier === undefined || posixSeconds < nextMonthPosix(monthOf(earlier));
  // An audit before a leap second says that one is announced, but not in which direction. All so far were inserted.
  const other = isStated
    ? offset
    : (later?.measuredAt.taiMinusUtc ?? offset + (earlier.clock.leap === 'none' ? 0 : 1));
  const shift = (to: number): bigint =>
    BigInt(to - taiMinusUtcAtPosix(posixSeconds, builtinLeapTable)) * NS_PER_S;
  return {
    earliest: taiNs(read.earliest + shift(Math.min(offset, other))),
    latest: taiNs(read.latest + shift(Math.max(offset, other))),
  };
}

/** Whether audits on both sides of the end of a month show that no second was inserted there. */
export function isLeapSecondRefuted({ posixSeconds }: UtcMoment, audits: readonly Audit[]): boolean {
  const [earlier, later] = auditsAroundMonth(posixSeconds, audits);
  if (earlier === undefined || later === undefined) return false;
  return later.measuredAt.taiMinusUtc <= earlier.measuredAt.taiMinusUtc;
}

/**
 * Reads a time that a person typed. It may be 23:59:60 UTC at the end of any month: the audits decide whether that second existed.
 * @param read converts with the built-in list, and throws for a time that it cannot read
 */
export function parseTypedMoment(
  text: string,
  read: (text: string) => TaiNs,
): { readonly atUtc: TaiInterval; readonly isLeapSecond: boolean } {
  const at = (instant: TaiNs, isLeapSecond: boolean) => ({
    atUtc: { earliest: instant, latest: instant },
    isLeapSecond,
  });
  const plain = text.normalize('NFKC');
  const secondBefore = plain.replace(/(\d:\d\d:|T\d{4})60(?!\d)/i, '$159');
  if (secondBefore === plain) return at(read(text), false);
  const before = read(secondBefore);
  const next = taiNs(before + NS_PER_S);
  const posixSeconds = posixNsFromTai(before, builtinLeapTable) / NS_PER_S;
  const isMonthEnd = nextMonthPosix(posixSeconds) === posixSeconds + 1n;
  const isKnown =
    taiMinusUtcAtPosix(posixSeconds + 1n, builtinLeapTable) > taiMinusUtcAt(before, builtinLeapTable);
  return isMonthEnd && !isKnown ? at(next, true) : at(read(text), false);
}
