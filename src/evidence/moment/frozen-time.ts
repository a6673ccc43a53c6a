/**
 * Finds the latest time at which a restriction, such as a stop, can have begun. While the leader's clock serves no time, cluster time is
 * frozen, and all new records bear the frozen time. A record's time is therefore only a lower bound. A lower bound is enough to withhold a
 * Yes, but not to prove a No.
 *
 *   true time       ── 10:00:00 ── token ──── stop ──── 10:05:00 ──▶
 *   cluster time       10:00:00 ─────────── 10:00:00    10:05:00
 *   answer        yes ][──────────── not shown ────────][ no
 *
 * Coverage statements never state a No, so they use the recorded times unchanged.
 */

import { decode, type CborMap, type CborValue } from '#base/cbor.js';
import { isMap, orNull } from '#base/cbor-reader.js';
import { max, min } from '#base/time/arithmetic.js';
import { NS_PER_S } from '#base/time/types.js';
import { integerOf } from '../log/audit-records.js';
import type { Restriction } from './restriction.js';

/** A signer lets an order expire at least this long after the later of its own clock and cluster time. */
export const ORDER_VALID_FOR = 600n * NS_PER_S;

interface IndexedRecord {
  readonly index: number;
  readonly record: CborMap;
}

/** A checkpoint's date, which is in whole seconds, and some of the leaves that it covers. */
interface DatedLeaves {
  readonly signedAt: bigint;
  readonly leaves: readonly number[];
}

const timeOf = (record: CborMap): bigint => integerOf(record.get('time')) ?? 0n;

const instantIn = (map: CborValue | undefined, key: string): bigint | null =>
  map !== undefined && isMap(map) ? integerOf(map.get(key)) : null;

/** An instant in the statement that a person or a device has signed. */
export function signedInstantIn(record: CborMap, key: 'expires' | 'stoppedAt'): bigint | null {
  const statement = record.get('statement');
  if (!(statement instanceof Uint8Array)) return null;
  return instantIn(
    orNull(() => decode(statement)),
    key,
  );
}

/** When a node carried out the stop at the latest; null unless the record is delayed, and that node knew the time. */
function carriedOutBy(record: CborMap): bigint | null {
  const happened = record.get('happened');
  return (instantIn(happened, 'earliest') ?? 0n) > 0n ? instantIn(happened, 'latest') : null;
}

/**
 * Whether cluster time has advanced since the record's order was prepared. An order that is prepared while time stands still fails this test,
 * whatever its signer's clock shows.
 */
function showsRunningTime(record: CborMap): boolean {
  const expires = signedInstantIn(record, 'expires');
  return expires !== null && !record.has('happened') && expires - ORDER_VALID_FOR < timeOf(record);
}

/** Whether only later records or a checkpoint can show by when this restriction had begun. */
export const needsLaterRecord = (record: CborMap): boolean =>
  carriedOutBy(record) === null && !showsRunningTime(record);

/**
 * Adds `undated` to each restriction that may have begun after its recorded time.
 * @param records all records of the evidence, in the order of the log
 * @param files between them, they hold every restriction
 */
export function withLatestBeginnings(
  restrictions: readonly Restriction[],
  records: readonly IndexedRecord[],
  files: readonly DatedLeaves[],
): readonly Restriction[] {
  const recordAt = new Map(records.map(({ index, record }) => [index, record]));
  const latestAt = new Map<number, bigint>();
  for (const { leaf, from, by = from } of restrictions) {
    const record = recordAt.get(leaf) ?? new Map();
    const latest = needsLaterRecord(record)
      ? recordedBy({ index: leaf, record }, records, files)
      : (carriedOutBy(record) ?? by);
    latestAt.set(leaf, max(latest, by));
  }
  return restrictions.map((restriction) => {
    const { kind, leaf, from, by = from } = restriction;
    const latest = latestAt.get(leaf) ?? by;
    if (latest === by) return restriction;
    const stop = kind === 'released' ? recordAt.get(leaf)?.get('order') : undefined;
    const stoppedBy = typeof stop === 'number' ? (latestAt.get(stop) ?? null) : null;
    return { ...restriction, undated: { latest, stoppedBy } };
  });
}

/** The order's `expires` is no such bound, because an order does not expire while cluster time stands still. */
function recordedBy(
  own: IndexedRecord,
  records: readonly IndexedRecord[],
  files: readonly DatedLeaves[],
): bigint {
  const recorded = timeOf(own.record);
  const next = records.find(({ index, record }) => index > own.index && timeOf(record) > recorded);
  const covering = files.filter(({ leaves }) => leaves.some((leaf) => leaf >= own.index));
  const bounds = covering.map(({ signedAt }) => signedAt + NS_PER_S);
  if (next !== undefined) bounds.push(timeOf(next.record));
  return bounds.reduce(min);
}
