/**
 * Finds restrictions that were recorded after the audits around a moment but may have been in effect at that moment: a node that cannot
 * record a stop still carries it out at once, and a failed audit by token may be overtaken. Each measurement counts the restrictions before it,
 * so a binary search reads little of a long log.
 */

import { readMeasurementRecord } from '../../verify/log/audit-records.js';
import { readRestrictionNumber } from '../../verify/moment/restriction.js';
import type { LogSource } from './receipt.js';

/** A range of at most this many leaves is read in full instead of being searched. */
const PAGE = 256;

/** How often the device had been restricted before this leaf. */
export interface RestrictionCount {
  readonly index: number;
  readonly restrictions: number;
}

/** The leaves of all restrictions of the device between two positions with known counts. */
export async function restrictionsBetween(
  reader: LogSource,
  device: string,
  from: RestrictionCount,
  to: RestrictionCount,
): Promise<readonly number[]> {
  if (from.restrictions === to.restrictions) return [];
  if (to.index - from.index <= PAGE)
    return (await readToNextMeasurement(reader, device, from.index, to.index)).restrictions;
  const middle = Math.floor((from.index + to.index) / 2);
  const { restrictions, next } = await readToNextMeasurement(reader, device, middle, to.index);
  const split = next ?? { index: middle, restrictions: to.restrictions - restrictions.length };
  const behind = next === null ? restrictions : await restrictionsBetween(reader, device, next, to);
  return [...(await restrictionsBetween(reader, device, from, split)), ...behind];
}

/** The leaves of all restrictions between `from` and `end`. The last measurement before `end` gives the count up to its position. */
export async function restrictionsAfter(
  reader: LogSource,
  device: string,
  from: RestrictionCount,
  end: number,
): Promise<readonly number[]> {
  const found: number[] = [];
  for (let to = end, length = 16; to > from.index; to -= length, length *= 2) {
    const start = Math.max(from.index, to - length);
    const { restrictions, last } = await readPage(reader, device, start, to);
    found.push(...restrictions.filter((index) => last === null || index >= last.index));
    if (last !== null) return [...(await restrictionsBetween(reader, device, from, last)), ...found];
  }
  return found;
}

async function readPage(reader: LogSource, device: string, start: number, end: number) {
  const restrictions: number[] = [];
  let last: RestrictionCount | null = null;
  for await (const { index, leaf } of reader.leaves(start, end)) {
    if (readRestrictionNumber(leaf)?.device === device) restrictions.push(index);
    const measured = readMeasurementRecord(leaf);
    if (measured?.device === device && measured.standing !== null)
      last = { index, restrictions: measured.standing.restrictions };
  }
  return { restrictions, last };
}

/** Reads all leaves, because measurements from before state machine version 6 do not count restrictions. */
export async function restrictionsUntil(
  reader: LogSource,
  device: string,
  start: number,
  end: number,
): Promise<readonly number[]> {
  return (await readPage(reader, device, start, end)).restrictions;
}

/** Restrictions until the next measurement that counts them. */
async function readToNextMeasurement(
  reader: LogSource,
  device: string,
  start: number,
  end: number,
): Promise<{ readonly restrictions: readonly number[]; readonly next: RestrictionCount | null }> {
  const restrictions: number[] = [];
  for await (const { index, leaf } of reader.leaves(start, end)) {
    if (readRestrictionNumber(leaf)?.device === device) restrictions.push(index);
    const measured = end - start <= PAGE ? null : readMeasurementRecord(leaf);
    if (measured?.device === device && measured.standing !== null)
      return { restrictions, next: { index, restrictions: measured.standing.restrictions } };
  }
  return { restrictions, next: null };
}
