/** How one leap-seconds.list follows another, and how far a list and operators' entries reach together. All times are POSIX seconds. */

import { withExpiry, withLeap, type LeapTable } from './leap-table.js';
import { nextMonthPosix } from './utc-label.js';

/** What the replicated state holds about an approved list. */
export interface LeapListSummary {
  readonly hash: string;
  readonly updated: bigint;
  readonly expires: bigint;
  readonly taiMinusUtc: number;
  readonly source: string;
}

/** Bounds the search in a list whose expiry is absurdly late. */
const MAX_SEARCHED_MONTHS = 600;

/**
 * Derives a list from an earlier one, without reading its file. From one bulletin to the next, only the two dates change and at most one
 * leap second is added. The check word confirms the result.
 * @returns null if the lists differ in more than that
 */
export function deriveLeapList(earlier: LeapTable, summary: LeapListSummary): LeapTable | null {
  const { hash, updated, expires, taiMinusUtc, source } = summary;
  const redated = withExpiry({ ...earlier, updatedPosix: updated }, expires, source);
  if (redated.hash === hash) return redated;
  const last = earlier.entries.at(-1) ?? earlier.entries[0];
  if (Math.abs(taiMinusUtc - last.taiMinusUtc) !== 1) return null;
  let midnight = last.posixSeconds;
  for (let month = 0; month < MAX_SEARCHED_MONTHS && midnight < expires; month++) {
    midnight = nextMonthPosix(midnight);
    const extended = withLeap(redated, midnight, taiMinusUtc, expires, source);
    if (extended.hash === hash) return extended;
  }
  return null;
}

/**
 * Until when leap seconds are known: the expiry of the list, or the last of the entered month ends that follow it without a gap. A gap
 * before `now` does not count, because it can no longer interrupt the service.
 */
export function leapCoverageEnd(expires: bigint, enteredMidnights: readonly bigint[], now: bigint): bigint {
  const entered = new Set(enteredMidnights);
  let end = enteredMidnights.reduce((last, each) => (each > last && each <= now ? each : last), expires);
  for (let next = nextMonthPosix(end > now ? end : now); entered.has(next); next = nextMonthPosix(next))
    end = next;
  return end;
}

/** The midnights that end each month from `first` to `last`, which are such midnights themselves. */
export function monthEndsBetween(first: bigint, last: bigint): readonly bigint[] {
  const midnights: bigint[] = [];
  for (let midnight = first; midnight <= last; midnight = nextMonthPosix(midnight)) midnights.push(midnight);
  return midnights;
}
