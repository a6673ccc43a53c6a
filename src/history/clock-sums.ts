/**
 * What the comparisons of each clock with its references come to, summed up over short times. A month has up to millions of them, spread
 * over the whole log.
 */

import { encode, type CborMap } from '../base/cbor.js';
import { CborReader, decodeMap } from '../base/cbor-reader.js';
import { durNs, NS_PER_S, taiNs, type DurNs, type TaiNs, SECONDS_PER_DAY } from '../time/types.js';
import { strictFieldsOf } from '../authority/records/index.js';

/** Comparisons of one node: TAA − UTC(NICT). */
export interface ClockSum {
  readonly node: string;
  /** Cluster time from which on they were recorded. All belong to one day of UTC, or to five minutes of TAI. */
  readonly from: TaiNs;
  readonly count: number;
  readonly lowest: DurNs;
  readonly highest: DurNs;
  /** Of all offsets, in whole seconds and the rest: a clock that is years off would not fit into one number. */
  readonly totalS: bigint;
  readonly totalNs: bigint;
  /** The largest uncertainty of a comparison, and the largest stated bound of the served time. */
  readonly uncertainty: DurNs;
  readonly bound: DurNs;
  /** How many were beyond the alarm or the stop level. */
  readonly exceeded: number;
}

/** What `comparisonIn` reads of a record. */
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
 * A day of UTC begins TAI − UTC seconds into a day of TAI, and a stretch of the log cannot know how many that are. So each of the first
 * seconds has a sum of its own, and the rest of the day has one.
 */
const SINGLE_SECONDS = 128n;

export const FIVE_MINUTES = 300n * NS_PER_S;

/** Reports and the plot of a year want days; the plot of a day wants five minutes. */
export type Grain = 'day' | 'minutes';

function beginningOfSum(time: bigint, grain: Grain): TaiNs {
  if (grain === 'minutes') return taiNs(time - (time % FIVE_MINUTES));
  const second = time / NS_PER_S;
  const ofDay = second % SECONDS_PER_DAY;
  return taiNs((ofDay < SINGLE_SECONDS ? second : second - ofDay + SINGLE_SECONDS) * NS_PER_S);
}

/**
 * Null unless it is a comparison with a reference: what monitors say judges the reference, and not the clock.
 * @param record a `clockComparison`
 * @throws CborError if it cannot be read
 */
export function comparisonIn(leaf: number, record: CborMap, grain: Grain = 'day'): ClockSum | null {
  const reader = strictFieldsOf('clockComparison', record, leaf);
  if (reader.raw('role') !== 'reference') return null;
  const offset = durNs(reader.offset);
  return {
    node: reader.node,
    from: beginningOfSum(reader.time, grain),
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

const larger = (a: DurNs, b: DurNs): DurNs => (a > b ? a : b);

/** Both as one, under the node and the time of the first. */
export const together = (a: ClockSum, b: ClockSum): ClockSum => ({
  node: a.node,
  from: a.from,
  count: a.count + b.count,
  lowest: a.lowest < b.lowest ? a.lowest : b.lowest,
  highest: larger(a.highest, b.highest),
  totalS: a.totalS + b.totalS,
  totalNs: a.totalNs + b.totalNs,
  uncertainty: larger(a.uncertainty, b.uncertainty),
  bound: larger(a.bound, b.bound),
  exceeded: a.exceeded + b.exceeded,
});

/** Collects them: one for each node and time. */
export class ClockSums {
  readonly #sums = new Map<string, ClockSum>();

  add(sum: ClockSum | null): void {
    if (sum === null) return;
    const key = `${sum.node} ${sum.from}`;
    const known = this.#sums.get(key);
    this.#sums.set(key, known === undefined ? sum : together(known, sum));
  }

  get all(): readonly ClockSum[] {
    return [...this.#sums.values()];
  }
}

export const encodeClockSums = (sums: readonly ClockSum[]): Uint8Array =>
  encode({ sums: sums.map((sum) => ({ ...sum })) });

/** @throws CborError for other bytes */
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
