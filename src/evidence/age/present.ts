/** The current time, against which the age of evidence is judged. The library reads no clock, so callers pass the time in. */

import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';

/** The reader's present time, as a `Date` or in nanoseconds of TAI. */
export type Present = Date | TaiNs;

/** The present time of an object that is kept. With a function, such as `() => new Date()`, its evidence goes on ageing. */
export type PresentSource = Present | (() => Present);

/** @throws RangeError for an invalid `Date`, against which nothing would ever age */
export function readPresent(source: PresentSource): TaiNs {
  const present = typeof source === 'function' ? source() : source;
  if (typeof present === 'bigint') return present;
  if (Number.isNaN(present.getTime())) throw new RangeError('the present time is an invalid Date');
  return taiFromDate(present.getTime());
}

/** Stands in place of a present time if the program itself has just fetched all evidence from the running cluster. Nothing ages then. */
export const JUST_FETCHED = 'justFetched';

export type PresentOrFetched = PresentSource | typeof JUST_FETCHED;

/** Undefined if nothing ages. @throws RangeError */
export const timeOfAgeing = (present: PresentOrFetched): TaiNs | undefined =>
  present === JUST_FETCHED ? undefined : readPresent(present);
