/** The runs of failed audits by token at state machine version 8, under which a doubt grows only with further failures. */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { DAY, HOUR } from '#base/time/types.js';
import { MAX_UNITS } from '../../moment/units.js';
import {
  areFarApart,
  beginningOf,
  EXPECTED_INTERVALS,
  findingIn,
  max,
  min,
  writtenUntil,
  type ClockChange,
  type ClockFinding,
  type ClusterOrigin,
  type FailureRun,
  type UnitClock,
  type WrittenTimes,
} from '../written-times.js';

/** Each change of a doubt rebuilds the tree of lists, so the doubt of a lasting failure is lengthened in advance, by at most this. */
const MAX_ADVANCE = 3n * HOUR;

/**
 * Never throws.
 * @param clocks those of the measurement's device before it
 */
export function writtenTimesAfter(
  clocks: readonly UnitClock[],
  leaf: number,
  measurement: CborMap,
  origin: ClusterOrigin,
): ClockChange {
  const finding = findingIn(measurement, origin);
  if (finding === null) return { clocks, records: [] };
  const { unit, sequence, audited, time, interval, isWrong } = finding;
  const isAudited = (clock: UnitClock): boolean => equalBytes(clock.unit, unit);
  // A unit that was taken out of service never passes again, so the passes of the others end its run.
  const retiredBefore = time - EXPECTED_INTERVALS * interval * BigInt(clocks.length);
  const records: WrittenTimes[] = [];
  const remaining = clocks.map((clock): UnitClock => {
    const { run } = clock;
    if (run === undefined) return clock;
    const hasEnded = isAudited(clock)
      ? !isWrong || areFarApart(run, finding)
      : !isWrong && clock.audited < retiredBefore;
    if (!hasEnded) return clock;
    records.push(writtenUntil(run, finding, time, false));
    return { ...clock, run: undefined };
  });
  const run = isWrong ? continueRun(remaining.find(isAudited), finding, leaf, records) : undefined;
  const others = remaining.filter(
    (clock) =>
      !isAudited(clock) && (clock.run !== undefined || clock.audited > min(retiredBefore, time - DAY)),
  );
  return { clocks: [...others, { unit, sequence, audited, run }].slice(-MAX_UNITS), records };
}

/** Begins or continues a run, and adds to `records` unless the recorded period already reaches to the next audit. */
function continueRun(
  clock: UnitClock | undefined,
  finding: ClockFinding,
  leaf: number,
  records: WrittenTimes[],
): FailureRun {
  const { time, interval, low, high } = finding;
  const earlier = clock?.run;
  const run =
    earlier === undefined
      ? { doubt: leaf, began: beginningOf(clock, finding), low, high }
      : { ...earlier, low: min(earlier.low, low), high: max(earlier.high, high) };
  const needed = writtenUntil(run, finding, time + interval, true);
  if (earlier !== undefined && earlier.since <= needed.since && needed.until <= earlier.until)
    return { ...earlier, ...run };
  const advance = max(EXPECTED_INTERVALS * interval, min(time - run.began, MAX_ADVANCE));
  // A clock that keeps falling behind would otherwise move the beginning at every audit.
  const drift = earlier === undefined ? 0n : run.high - run.low;
  const record = writtenUntil({ ...run, low: run.low - drift }, finding, time + advance, true);
  records.push(record);
  return { ...run, since: record.since, until: record.until };
}
