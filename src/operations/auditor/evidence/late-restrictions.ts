/**
 * Finds restrictions of a device, such as stops, that were recorded after the audits around a moment but may have been in effect at that
 * moment: a node that cannot record a stop still carries it out at once, and a failed audit by token may be recorded after a later audit. Each
 * measurement record states how many restrictions preceded it, so a binary search reads little of a long log.
 */

import { rememberingEach } from '#base/caches/remember.js';
import { commonOf } from '#state-machine/records/index.js';
import { measurementIn } from '#evidence/log/audit-records.js';
import { readRestrictionNumber } from '#evidence/moment/restriction.js';
import type { DecodedLeaf, DeviceSearch, SearchRange } from './device-search.js';

/** A range of at most this many leaves is read in full instead of being searched. */
const PAGE = 256;

/** How often the device had been restricted before this leaf. */
export interface RestrictionCount {
  readonly index: number;
  readonly restrictions: number;
}

/** The leaves of all restrictions of the device between two positions with known counts. */
export async function restrictionsBetween(
  search: DeviceSearch,
  from: RestrictionCount,
  to: RestrictionCount,
): Promise<readonly number[]> {
  if (from.restrictions === to.restrictions) return [];
  if (to.index - from.index <= PAGE) return restrictionsUntil(search, from.index, to.index);
  const middle = Math.floor((from.index + to.index) / 2);
  const { restrictions, next } = await readToMeasurement(search, { start: middle, end: to.index });
  const split = next ?? { index: middle, restrictions: to.restrictions - restrictions.length };
  const behind = next === null ? restrictions : await restrictionsBetween(search, next, to);
  return [...(await restrictionsBetween(search, from, split)), ...behind];
}

/** The leaves of all restrictions between `from` and `end`. The last measurement before `end` gives the count up to its position. */
export async function restrictionsAfter(
  search: DeviceSearch,
  from: RestrictionCount,
  end: number,
): Promise<readonly number[]> {
  const { restrictions, next } = await readToMeasurement(search, { start: from.index, end, newest: true });
  return [...(next === null ? [] : await restrictionsBetween(search, from, next)), ...restrictions];
}

/** Reads the whole range. Measurements from before state machine version 6 need that, because they do not count restrictions. */
export async function restrictionsUntil(
  search: DeviceSearch,
  start: number,
  end: number,
): Promise<readonly number[]> {
  const restrictions: number[] = [];
  for await (const entry of search.records({ start, end }))
    if (restricts(entry, search)) restrictions.push(entry.index);
  return restrictions;
}

/** The searches for many tokens pass the same leaves. */
const isRestriction = rememberingEach((leaf: Uint8Array) => readRestrictionNumber(leaf) !== null);

const restricts = ({ leaf, record }: DecodedLeaf, { device }: DeviceSearch): boolean =>
  commonOf(record).device === device && isRestriction(leaf);

/** Restrictions until the next measurement that counts them. */
async function readToMeasurement(
  search: DeviceSearch,
  range: SearchRange,
): Promise<{ readonly restrictions: readonly number[]; readonly next: RestrictionCount | null }> {
  const restrictions: number[] = [];
  for await (const entry of search.records(range)) {
    const { index, record } = entry;
    if (restricts(entry, search)) restrictions.push(index);
    const measured = commonOf(record).type === 'measurement' ? measurementIn(record) : null;
    if (measured?.device === search.device && measured.standing !== null)
      return { restrictions, next: { index, restrictions: measured.standing.restrictions } };
  }
  return { restrictions, next: null };
}
