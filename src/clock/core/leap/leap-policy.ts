/**
 * Turns the leap-second list, the servers' leap indicators and operators' entries into votes about a midnight, which
 * `src/base/time/leap-votes.ts` counts.
 *
 * A leap second may come at the end of any UTC month (ITU-R TF.460-6); June and December are only preferred.
 */

import type { IndicatorVote, LeapChange, ListVote, OperatorVote } from '#base/time/leap-votes.js';
import { leapCoverageEnd } from '#base/time/leap-renewal.js';
import {
  FINAL_LIST_DAYS,
  isFinalList,
  leapTableDaysLeft,
  NTP_TO_POSIX_S,
  posixNsFromTai,
  withLeap,
  type LeapTable,
} from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs, SECONDS_PER_DAY } from '#base/time/types.js';
import { civilFromDays, nextMonthPosix } from '#base/time/utc-label.js';
import { tuning } from '../profile.js';

export { nextMonthPosix, nextPossibleLeap } from '#base/time/utc-label.js';

/** An operator's recorded entry about the leap second at one midnight. */
export interface OperatorLeap {
  /** The 00:00:00 UTC that follows the possible leap second, POSIX seconds; the first of a month. */
  readonly midnightPosix: bigint;
  readonly change: LeapChange;
}

/** The list that the cluster has approved, and operators' entries. */
export interface LeapKnowledge {
  readonly list: LeapTable;
  readonly entries: readonly OperatorLeap[];
}

/**
 * Adds earlier entries about other midnights. An entry can be replaced but not removed, so a missing one only means that the
 * log has not been replayed that far yet.
 */
export function mergeEarlierEntries(
  { list, entries }: LeapKnowledge,
  earlier: readonly OperatorLeap[],
): LeapKnowledge {
  const stand = earlier.filter(({ midnightPosix }) => operatorVote(entries, midnightPosix) === 'silent');
  return { list, entries: [...stand, ...entries] };
}

/** Whole days for which the list, and the entries that continue it, still say whether a leap second comes; negative afterwards. */
export function coveredDaysLeft({ list, entries }: LeapKnowledge, tai: TaiNs): number {
  if (isFinalList(list.expiresPosix)) return FINAL_LIST_DAYS;
  const midnights = entries.map(({ midnightPosix }) => midnightPosix);
  const expiresPosix = leapCoverageEnd(list.expiresPosix, midnights, posixNsFromTai(tai, list) / NS_PER_S);
  return leapTableDaysLeft({ ...list, expiresPosix }, tai);
}

/**
 * Past its stated expiry a final list votes "none". It abstains where an operator has entered something, because a vote against the entry
 * would be a contradiction that no later list can end.
 */
export function listVote({ list, entries }: LeapKnowledge, midnightPosix: bigint): ListVote {
  const at = list.entries.findIndex(({ posixSeconds }) => posixSeconds === midnightPosix);
  const entry = list.entries[at];
  const before = list.entries[at - 1];
  if (entry !== undefined && before !== undefined) {
    return entry.taiMinusUtc > before.taiMinusUtc ? 'insert' : 'remove';
  }
  if (midnightPosix <= list.expiresPosix) return 'none';
  return isFinalList(list.expiresPosix) && operatorVote(entries, midnightPosix) === 'silent'
    ? 'none'
    : 'expired';
}

export function operatorVote(entries: readonly OperatorLeap[], midnightPosix: bigint): OperatorVote {
  const entry = entries.find((candidate) => candidate.midnightPosix === midnightPosix);
  if (entry === undefined) return 'silent';
  return entry.change === 0 ? 'none' : entry.change === 1 ? 'insert' : 'remove';
}

/**
 * Only a majority has a vote. Servers do set the indicator by mistake, and one of them must not pause the service.
 * @param indicators the last leap indicator of each address that may vote
 */
export function indicatorVote(indicators: readonly number[]): IndicatorVote {
  const mostSay = (...values: readonly number[]): boolean =>
    2 * indicators.filter((indicator) => values.includes(indicator)).length > indicators.length;
  if (mostSay(1)) return 'insert';
  if (mostSay(2)) return 'remove';
  return mostSay(1, 2) ? 'divided' : 'silent';
}

/**
 * The leap table in use: the list, plus operators' entries for midnights that the list does not cover. An entry that contradicts the list
 * is left out; the contradiction raises a doubt, so nothing is issued.
 */
export function effectiveTable({ list, entries }: LeapKnowledge): LeapTable {
  let table = list;
  const sorted = [...entries].sort((a, b) => (a.midnightPosix < b.midnightPosix ? -1 : 1));
  for (const { midnightPosix, change } of sorted) {
    const last = table.entries.at(-1) ?? table.entries[0];
    if (change === 0 || listVote({ list, entries }, midnightPosix) !== 'expired') continue;
    if (midnightPosix <= last.posixSeconds) continue;
    table = withLeap(table, midnightPosix, last.taiMinusUtc + change, midnightPosix, list.source);
  }
  return table;
}

/** Whether a POSIX instant lies within the guard interval around a listed leap second, where NTP time stamps are ambiguous. */
export function nearLeap(table: LeapTable, posixNs: bigint): boolean {
  return table.entries.slice(1).some((entry) => {
    const distance = posixNs - entry.posixSeconds * NS_PER_S;
    return distance >= -tuning.leapGuardNs - NS_PER_S && distance <= tuning.leapGuardNs;
  });
}

/** The listed leap second whose guard interval contains `tai`, or null. */
export function inLeapGuard(table: LeapTable, tai: TaiNs): TaiNs | null {
  const entry = table.entries.slice(1).find(({ sinceTai }) => {
    const distance = tai - sinceTai;
    return distance >= -tuning.leapGuardNs - NS_PER_S && distance <= tuning.leapGuardNs;
  });
  return entry?.sinceTai ?? null;
}

/** Whether servers may be smearing a listed leap second: from a day before it to a day after. */
export function inSmearWindow(table: LeapTable, tai: TaiNs): boolean {
  return table.entries.slice(1).some(({ sinceTai }) => {
    const distance = tai - sinceTai;
    return distance >= -tuning.smearWindowNs && distance <= tuning.smearWindowNs;
  });
}

/** The leap second of the table that has passed within the last day, or null. */
export function recentLeap(table: LeapTable, tai: TaiNs): TaiNs | null {
  const passed = table.entries
    .slice(1)
    .find(({ sinceTai }) => tai >= sinceTai && tai - sinceTai <= tuning.smearWindowNs);
  return passed?.sinceTai ?? null;
}

/** Whether servers may be smearing an unlisted leap second: from a day before the end of any month to a day after. */
export function nearMonthEnd(posixNs: bigint): boolean {
  const monthEndAfter = (ns: bigint): bigint => nextMonthPosix(ns / NS_PER_S);
  return monthEndAfter(posixNs - tuning.smearWindowNs) !== monthEndAfter(posixNs + tuning.smearWindowNs);
}

/**
 * Whether a rate change indicates a smearing reference. A smear shifts the measured rate by 11.6 ppm on exactly that day, slowly enough to
 * stay within the bound for hours. Three standard errors are subtracted, because a false alarm would quarantine the clock until an operator
 * releases it.
 */
export const isSmearRate = (beforePpb: number, nowPpb: number, skewPpb: number): boolean =>
  Math.abs(nowPpb - beforePpb) - 3 * skewPpb > tuning.smearRatePpb;

/**
 * Whether a rate is certain enough to compare a later one with it. A line through the first few samples is off by tens of ppm.
 */
export const isFirmRate = (skewPpb: number): boolean => 3 * skewPpb <= tuning.smearRatePpb;

/** Formats a midnight as the date that it begins, e.g. `2027-07-01`. */
export function midnightLabel(midnightPosix: bigint): string {
  const { year, month, day } = civilFromDays(Number(midnightPosix / SECONDS_PER_DAY));
  return [
    year.toString().padStart(4, '0'),
    month.toString().padStart(2, '0'),
    day.toString().padStart(2, '0'),
  ].join('-');
}

/** Whether an instant is the 00:00:00 UTC of the first of a month, before which a leap second is possible. */
export const isFirstOfMonth = (posixSeconds: bigint): boolean =>
  posixSeconds > -NTP_TO_POSIX_S &&
  posixSeconds % SECONDS_PER_DAY === 0n &&
  civilFromDays(Number(posixSeconds / SECONDS_PER_DAY)).day === 1;
