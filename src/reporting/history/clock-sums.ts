/**
 * Aggregates each clock's comparisons with its references over short periods. A month has up to millions of comparisons, spread over the
 * whole log.
 */

import { max, min } from '#base/time/arithmetic.js';
import { encode, type CborMap } from '#base/cbor.js';
import { type CborReader, decodeMap } from '#base/cbor-reader.js';
import { durNs, NS_PER_S, taiNs, type DurNs, type TaiNs, SECONDS_PER_DAY } from '#base/time/types.js';
import { strictFieldsOf } from '#state-machine/records/index.js';

/** Comparisons of one node: TAA − UTC(NICT). */
export interface ClockSum {
  readonly node: string;
  /** The cluster time at which the period begins. A period lies within one UTC day, or within five minutes of TAI. */
  readonly from: TaiNs;
  readonly count: number;
  readonly lowest: DurNs;
  readonly highest: DurNs;
  /** The sum of all offsets, split into seconds and nanoseconds, because it would overflow for a clock that is years off. */
  readonly totalS: bigint;
  readonly totalNs: bigint;
  /** The largest uncertainty of a comparison, and the largest stated bound of the served time. */
  readonly uncertainty: DurNs;
  readonly bound: DurNs;
  /** The number of comparisons beyond the alarm or stop level. */
  readonly exceeded: number;
}

/** The record fields that `comparisonIn` reads. */
export const comparisonKeys = [
  'time',
  'node',
  'role',
  'offset',
  'uncertainty',
  'halfWidth',
  'level',
] as const;

/**
 * A UTC day begins TAI − UTC seconds into a TAI day, and a log segment does not know that offset. So each of the first seconds has its own
 * sum, and the rest of the day shares one.
 */
const SINGLE_SECONDS = 128n;

export const FIVE_MINUTES = 300n * NS_PER_S;

/** Reports and the plot of a year use days; the plot of a day uses five minutes. */
export type ClockSumResolution = 'day' | 'minutes';

function beginningOfSum(time: bigint, resolution: ClockSumResolution): TaiNs {
  if (resolution === 'minutes') return taiNs(time - (time % FIVE_MINUTES));
  const second = time / NS_PER_S;
  const ofDay = second % SECONDS_PER_DAY;
  return taiNs((ofDay < SINGLE_SECONDS ? second : second - ofDay + SINGLE_SECONDS) * NS_PER_S);
}

/**
 * Returns null unless the comparison is with a reference: a monitor's comparison judges the reference, not the clock.
 * @param record a `clockComparison`
 * @throws CborError if it cannot be read
 */
export function comparisonIn(
  leaf: number,
  record: CborMap,
  resolution: ClockSumResolution = 'day',
): ClockSum | null {
  const reader = strictFieldsOf('clockComparison', record, leaf);
  if (reader.raw('role') !== 'reference') return null;
  const offset = durNs(reader.offset);
  return {
    node: reader.node,
    from: beginningOfSum(reader.time, resolution),
    count: 1,
    lowest: offset,
    highest: offset,
    totalS: offset / NS_PER_S,
    totalNs: offset % NS_PER_S,
    uncertainty: durNs(reader.uncertainty),
    bound: durNs(reader.halfWidth ?? 0n),
    exceeded: reader.level === 'ok' ? 0 : 1,
  };
}

/** Merges two sums, keeping the node and time of the first. */
export const mergeClockSums = (a: ClockSum, b: ClockSum): ClockSum => ({
  node: a.node,
  from: a.from,
  count: a.count + b.count,
  lowest: min(a.lowest, b.lowest),
  highest: max(a.highest, b.highest),
  totalS: a.totalS + b.totalS,
  totalNs: a.totalNs + b.totalNs,
  uncertainty: max(a.uncertainty, b.uncertainty),
  bound: max(a.bound, b.bound),
  exceeded: a.exceeded + b.exceeded,
});

/** Accumulates one sum for each node and period. */
export class ClockSums {
  readonly #sums = new Map<string, ClockSum>();

  add(sum: ClockSum | null): void {
    if (sum === null) return;
    const key = `${sum.node} ${sum.from}`;
    const known = this.#sums.get(key);
    this.#sums.set(key, known === undefined ? sum : mergeClockSums(known, sum));
  }

  get all(): readonly ClockSum[] {
    return [...this.#sums.values()];
  }
}

export const encodeClockSums = (sums: readonly ClockSum[]): Uint8Array =>
  encode({ sums: sums.map((sum) => ({ ...sum })) });

/** @throws CborError for malformed bytes */
export const decodeClockSums = (bytes: Uint8Array): readonly ClockSum[] =>
  decodeMap(bytes, 'clocks', (reader) => reader.maps('sums', readSum));

const readSum = (reader: CborReader): ClockSum => ({
  node: reader.text('node'),
  from: taiNs(reader.int64('from')),
  count: reader.uint('count'),
  lowest: durNs(reader.int64('lowest')),
  highest: durNs(reader.int64('highest')),
  totalS: reader.int64('totalS'),
  totalNs: reader.int64('totalNs'),
  uncertainty: durNs(reader.int64('uncertainty')),
  bound: durNs(reader.int64('bound')),
  exceeded: reader.uint('exceeded'),
});
