/**
 * Restrictions that were recorded after the audits around a moment, but may have been in effect at it: a node that cannot record a
 * stop carries it out at once. Each measurement says how many there were before it, so a search reads little of a long log.
 */

import { readMeasurementRecord } from '../../verify/log/audit-records.js';
import { readRestriction } from '../../verify/moment/restriction.js';
import type { LogSource } from './receipt.js';

/** Leaves that are read at once rather than searched. */
const PAGE = 256;

/** How often the device had been restricted before this leaf. */
export interface Counted {
  readonly index: number;
  readonly restrictions: number;
}

/** Leaves of all restrictions of the device between two places whose counts are known. */
export async function restrictionsBetween(
  reader: LogSource,
  device: string,
  from: Counted,
  to: Counted,
): Promise<readonly number[]> {
  if (from.restrictions === to.restrictions) return [];
  if (to.index - from.index <= PAGE) return (await readOn(reader, device, from.index, to.index)).restrictions;
  const middle = Math.floor((from.index + to.index) / 2);
  const { restrictions, next } = await readOn(reader, device, middle, to.index);
  const split = next ?? { index: middle, restrictions: to.restrictions - restrictions.length };
  const behind = next === null ? restrictions : await restrictionsBetween(reader, device, next, to);
  return [...(await restrictionsBetween(reader, device, from, split)), ...behind];
}

/** Leaves of all restrictions from a place on: the last measurement before `end` tells how many there are before it. */
export async function restrictionsAfter(
  reader: LogSource,
  device: string,
  from: Counted,
  end: number,
): Promise<readonly number[]> {
  const found: number[] = [];
  for (let to = end, length = 16; to > from.index; to -= length, length *= 2) {
    const start = Math.max(from.index, to - length);
    const { restrictions, last } = await readPage(reader, device, start, to);
    found.push(...restrictions.filter((index) => last === null || index > last.index));
    if (last !== null) return [...(await restrictionsBetween(reader, device, from, last)), ...found];
  }
  return found;
}

async function readPage(reader: LogSource, device: string, start: number, end: number) {
  const restrictions: number[] = [];
  let last: Counted | null = null;
  for await (const { index, leaf } of reader.leaves(start, end)) {
    if (readRestriction(leaf, index)?.device === device) restrictions.push(index);
    const measured = readMeasurementRecord(leaf);
    if (measured?.device === device && measured.standing !== null)
      last = { index, restrictions: measured.standing.restrictions };
  }
  return { restrictions, last };
}

/** Measurements from before state machine version 6 count nothing, so that all leaves are read. */
export async function restrictionsUntil(
  reader: LogSource,
  device: string,
  start: number,
  end: number,
): Promise<readonly number[]> {
  return (await readPage(reader, device, start, end)).restrictions;
}

/** Restrictions until the next measurement that counts them. */
async function readOn(
  reader: LogSource,
  device: string,
  start: number,
  end: number,
): Promise<{ readonly restrictions: readonly number[]; readonly next: Counted | null }> {
  const restrictions: number[] = [];
  for await (const { index, leaf } of reader.leaves(start, end)) {
    if (readRestriction(leaf, index)?.device === device) restrictions.push(index);
    const measured = end - start <= PAGE ? null : readMeasurementRecord(leaf);
    if (measured?.device === device && measured.standing !== null)
      return { restrictions, next: { index, restrictions: measured.standing.restrictions } };
  }
  return { restrictions, next: null };
}
