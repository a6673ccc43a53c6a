/**
 * Turns the true times that people know into the times that tokens claim, from state machine version 10 on. People can say when a wrong
 * clock was switched off, but the period of a doubt holds what that clock *showed*. The difference is the *measured error*.
 *
 * Invariant: a correction keeps every time that the clock can have written between the stated times, and while audits saw it wrong.
 *
 *   true time              ─ pass ── fail ── fail ── switched off at 10:00
 *   stated                    [─────────────────────────]
 *   in doubt (60 s ahead)     [──────────────────────────────]      until 10:01
 *   in doubt (behind)    [──────────────────────────────]
 */

import type { CborMap } from '#base/cbor.js';
import { orNull, readMap, type CborReader } from '#base/cbor-reader.js';
import { clamp, NS_PER_S } from '#base/time/types.js';
import { isOpenEnded, OPEN_END, spanning, type DoubtPeriod, type MeasuredError } from './doubt.js';
import { instantIn, storable } from './record-fields.js';

/** A report states only the least error. This covers the digits that `genTime` leaves out, and the round trip of the probe. */
export const REPORT_MARGIN = 2n * NS_PER_S;
/** The bounds are stored as 64-bit integers, and a clock may be centuries off. */
export const MAX_ERROR = 1n << 62n;

/** @throws CborError */
export const readMeasuredError = (reader: CborReader): MeasuredError => ({
  low: reader.int64('low'),
  high: reader.int64('high'),
  firstFailure: reader.int64('firstFailure'),
  lastFailure: reader.int64('lastFailure'),
});

/** The error that a `tokenFault` reports, or that the field `measured` of another record states. */
export function measuredErrorIn(record: CborMap): MeasuredError | undefined {
  if (record.get('type') !== 'tokenFault')
    return orNull(() => readMap(record.get('measured') ?? null, 'measured', readMeasuredError)) ?? undefined;
  const offset = clamp<bigint>(instantIn(record, 'offset') ?? 0n, -MAX_ERROR, MAX_ERROR);
  const [low, high] = [offset - REPORT_MARGIN, offset + REPORT_MARGIN];
  // A report does not say when the device measured. That was before its record, and after the beginning of its period.
  const lastFailure = storable((instantIn(record, 'from') ?? 0n) - high);
  return { low, high, firstFailure: instantIn(record, 'time') ?? 0n, lastFailure };
}

/** @param present the periods of the doubt: in force, proposed, or both */
export const statesNewEnd = (stated: DoubtPeriod, present: readonly DoubtPeriod[]): boolean =>
  !isOpenEnded(stated) && present.every(({ until }) => until !== stated.until);

export const statesNewBeginning = ({ since }: DoubtPeriod, present: readonly DoubtPeriod[]): boolean =>
  since !== null && present.every((period) => period.since !== since);

/**
 * The period that a correction puts in force. An order always has both ends, so an end that equals the present one stays as it is.
 * @param stated in true time
 * @param present at least one
 */
export function claimedPeriod(
  stated: DoubtPeriod,
  present: readonly DoubtPeriod[],
  { low, high, firstFailure, lastFailure }: MeasuredError,
): DoubtPeriod {
  const whole = present.reduce(spanning);
  // What the doubt does not hold at present, for example because people have cleared it, is not brought back.
  const latestBeginning = clamp<bigint>(firstFailure + low, whole.since ?? 0n, OPEN_END);
  const earliestEnd = clamp<bigint>(lastFailure + high, 0n, whole.until);
  const since =
    stated.since !== null && statesNewBeginning(stated, present)
      ? storable(clamp<bigint>(stated.since + (low < 0n ? low : 0n), 0n, latestBeginning))
      : stated.since;
  const until = statesNewEnd(stated, present)
    ? clamp<bigint>(stated.until + (high > 0n ? high : 0n), earliestEnd, OPEN_END)
    : stated.until;
  return { since, until: storable(since !== null && until < since ? since : until) };
}
