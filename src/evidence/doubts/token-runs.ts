/**
 * The times that a TSA without an interlock may have written, from state machine version 9 on. A *clock* is that of one unit at one URL,
 * since another unit or URL may lead to another host. Its *error* is `genTime` − true time. A *run* begins after the last audit that decided
 * about the unit before a failure, and its doubt has no end until the run has one.
 *
 * Invariant: a clock that was seen wrong counts as wrong until it passes, or until people end the doubt. The end of audits ends nothing.
 *
 *   true time         ─ pass ── pass ── fail ── stop ─────── release ── pass ──
 *   may be wrong                 [───────────────────────────────────────]
 *   in doubt (behind)   [───────────────────────────────────────────────────▶   from the failure on
 *                       [───────────────────────────────────────]               after the pass
 */

import { equalBytes } from '#base/bytes.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { MINUTE } from '#base/time/types.js';
import { hasFeature } from '../features.js';
import { integerOf, measurementIn } from '../log/audit-records.js';
import { reachOf } from '../moment/audits.js';
import { MAX_UNITS } from '../moment/units.js';
import { instantIn, listOf, mapIn, storable } from './record-fields.js';
import { OPEN_END } from './doubt.js';
import {
  areFarApart,
  beginningOf,
  EXPECTED_INTERVALS,
  findingIn,
  max,
  min,
  NO_UNIT,
  widened,
  writtenUntil,
  type ClockChange,
  type ClockFinding,
  type ClusterOrigin,
  type FailureRun,
  type UnitClock,
  type WrittenTimes,
} from './written-times.js';

type RunWithoutPeriod = Omit<FailureRun, 'since' | 'until'>;

/** A clock from version 8 has no session. */
const isSameClock = (a: UnitClock, b: UnitClock): boolean =>
  equalBytes(a.unit, b.unit) && (!a.session || !b.session || equalBytes(a.session, b.session));

const isDelayed = ({ run }: UnitClock): boolean => run?.isDelayed === true;

/** @param end when the clock was last possibly wrong; `OPEN_END` while the run lasts */
function timesOf(
  run: RunWithoutPeriod,
  clock: Pick<ClockFinding, 'device' | 'unit'>,
  end: bigint,
): WrittenTimes {
  // No failed audit stands between the passes around a delayed failure, so its doubt must hold the true time too.
  const bounds = run.isDelayed === true ? { low: min(run.low, 0n), high: max(run.high, 0n) } : {};
  const written = writtenUntil({ ...run, ...bounds }, clock, end, end === OPEN_END);
  const until = written.ongoing ? OPEN_END : max(written.since, written.until);
  return { ...written, until, unit: clock.unit, unconfirmed: run.isDelayed === true ? true : undefined };
}

const withPeriod = (run: RunWithoutPeriod, { since, until }: WrittenTimes): FailureRun => ({
  ...run,
  since,
  until,
});

/** The state is bounded. A run that is forgotten for lack of room leaves its doubt without an end. */
function bounded(clocks: readonly UnitClock[]): readonly UnitClock[] {
  if (clocks.length <= MAX_UNITS) return clocks;
  const forgotten = clocks.slice(0, -1).find(({ run }) => run === undefined || run.isRemoved) ?? clocks[0];
  return clocks.filter((clock) => clock !== forgotten);
}

export function afterTokenAudit(
  clocks: readonly UnitClock[],
  leaf: number,
  record: CborMap,
  origin: ClusterOrigin,
): ClockChange {
  const finding = findingIn(record, origin);
  if (finding === null) return { clocks, records: [] };
  const { unit, session, sequence, audited, time, interval, isWrong } = finding;
  const own = clocks.filter((clock) => isSameClock(clock, finding));
  const last = own.find((clock) => !isDelayed(clock));
  const runs = own.flatMap(({ run }) => run ?? []);
  const continued = runs.find((run) => isWrong && !areFarApart(run, finding));
  const records = runs.filter((run) => run !== continued).map((run) => timesOf(run, finding, time));
  const previous = last ?? clocks.findLast((clock) => equalBytes(clock.unit, unit) && !isDelayed(clock));
  const run = isWrong
    ? runAfterFailure(continued, wrongSince(previous, clocks, finding), finding, leaf, records)
    : undefined;
  const isSteady = last !== undefined && audited - last.audited <= EXPECTED_INTERVALS * interval;
  const auditedSince = isSteady ? (last.auditedSince ?? time) : time;
  const others = clocks.filter((clock) => !own.includes(clock));
  return { clocks: bounded([...others, { unit, session, sequence, audited, auditedSince, run }]), records };
}

/** A unit that was silent for longer than this and its expected intervals, while others were audited, counts as retired. */
const MAX_ROLL_OVER = 15n * MINUTE;

/**
 * From when a failing clock may have been wrong. A unit that fails its first audit may run on the host of any *predecessor*: a unit that was
 * not yet retired at the device's last verdict.
 *
 * Invariant: a roll-over hides no time in which nothing has shown the host right.
 *
 *   true time      ─ old unit passes ── no verdict ── roll-over ── new unit fails ──
 *   may be wrong            [────────────────────────────────────────────────────▶
 */
function wrongSince(own: UnitClock | undefined, clocks: readonly UnitClock[], finding: ClockFinding): bigint {
  const began = beginningOf(own, finding);
  if (own !== undefined) return began;
  const audits = clocks
    .filter((clock) => !isDelayed(clock))
    .map(({ audited }) => min(audited, finding.audited));
  const retiredBefore = audits.reduce(max, 0n) - EXPECTED_INTERVALS * finding.interval - MAX_ROLL_OVER;
  return audits.filter((audited) => audited >= retiredBefore).reduce(min, began);
}

/** Adds to `records` unless the recorded period holds already. A failure that confirms a delayed one takes over its doubt. */
function runAfterFailure(
  earlier: FailureRun | undefined,
  began: bigint,
  finding: ClockFinding,
  leaf: number,
  records: WrittenTimes[],
): FailureRun {
  const { low, high, limit } = finding;
  const isContinued = earlier !== undefined && earlier.isDelayed !== true;
  const run = {
    doubt: earlier?.doubt ?? leaf,
    began: isContinued ? earlier.began : began,
    ...widened(earlier ?? { low, high }, finding, limit),
  };
  if (isContinued && earlier.since <= storable(run.began + run.low)) return { ...earlier, ...run };
  // A clock that keeps falling behind would otherwise move the beginning at every audit.
  const drift = isContinued ? run.high - run.low : 0n;
  const times = timesOf({ ...run, low: run.low - drift }, finding, OPEN_END);
  records.push(times);
  return withPeriod(run, times);
}

/**
 * A *delayed* failure reached the log when its checkpoint was no longer recent. Only its node says when the token was fetched, and a right
 * token of last year would look the same with a false date.
 *
 * Invariant: it is treated like any failure, but only proposes its doubt, and never changes a run that other audits have proved.
 *
 *   true time    ─ pass ── fail, node ends ── pass ── pass ── pass ── pass ── node starts, record
 *   may be wrong    [─────────────────────────────────────────]       audits went on, so one came within three intervals
 */
export function afterDelayedFailure(
  clocks: readonly UnitClock[],
  leaf: number,
  record: CborMap,
  origin: ClusterOrigin,
): ClockChange {
  const finding = findingIn(asRecordedAtOnce(record), origin);
  if (finding?.isWrong !== true) return { clocks, records: aroundWrongSigner(leaf, record) };
  const { unit, session, sequence, audited, time, interval, low, high } = finding;
  const last = clocks.find((clock) => isSameClock(clock, finding) && !isDelayed(clock));
  const expected = EXPECTED_INTERVALS * interval;
  const began = min(
    wrongSince(last, clocks, finding),
    last !== undefined && last.audited > audited ? audited - expected : audited,
  );
  const run = { doubt: leaf, began, low, high, isDelayed: true };
  if (last !== undefined && last.audited > time)
    return {
      clocks,
      records: [timesOf(run, finding, max(last.auditedSince ?? last.audited, time + expected))],
    };
  const times = timesOf(run, finding, OPEN_END);
  return {
    clocks: bounded([...clocks, { unit, session, sequence, audited, run: withPeriod(run, times) }]),
    records: [times],
  };
}

/**
 * A *wrong signer* is a key that answers an audit and is not registered. Another host may have answered, so the passes around it vouch for
 * nothing between them. If it is delayed, no audit number tells verifiers so. It shows no clock wrong, and therefore begins no run.
 *
 * Invariant: the proposal holds every time that would have lost its yes if the wrong signer had been recorded at once.
 *
 *   true time    ─ pass ── pass ── wrong signer, node ends ── pass ── pass ── … ── node starts, record
 *   proposed        [── three intervals ──┼── three intervals ──]          passes further apart vouch for nothing
 */
function aroundWrongSigner(leaf: number, record: CborMap): readonly WrittenTimes[] {
  const audit = measurementIn(asRecordedAtOnce(record));
  if (audit?.tokenAudit?.isWrongSigner !== true) return [];
  const recorded = instantIn(record, 'time') ?? 0n;
  const seen = (bound: string): bigint =>
    min(instantIn(mapIn(record, 'happened'), bound) ?? recorded, recorded);
  const began = storable(seen('earliest') - reachOf(audit));
  const run = { doubt: leaf, began, low: 0n, high: 0n, isDelayed: true };
  return [timesOf(run, { device: audit.device, unit: NO_UNIT }, max(began, seen('latest') + reachOf(audit)))];
}

/** A `delayedFailure` record as the `measurement` that it would have been, dated by its node. */
export function asRecordedAtOnce(record: CborMap): CborMap {
  const arrived = integerOf(listOf(listOf(record.get('samples')).at(-1))[3]) ?? 0n;
  const time = min(arrived - (instantIn(record, 'taaLow') ?? 0n), instantIn(record, 'time') ?? 0n);
  return new Map<string, CborValue>([...record, ['time', time], ['sequence', 0], ['policyVersion', 0]]);
}

/**
 * A token gets no yes for a time at which no device had its key, so the doubt need not reach there, and spares the next unit's tokens. It does
 * reach as far as a clock that is ahead had got at the removal, because the key may be registered again within that time.
 *
 * Invariant: until its clock passes, a key is in doubt whenever it is registered.
 *
 *   true time          ─ pass ── fail ── removed everywhere ────── registered again ──
 *   in doubt (ahead)        [────────────────────]                   [───────────────▶
 *
 * Version 9 looks only at the device's own units, and ends the doubt at the removal itself. The record that follows the raise to version 9
 * extends the runs of version 8.
 */
export function afterFailingUnits(
  clocks: readonly UnitClock[],
  leaf: number,
  record: CborMap,
  version: number,
): ClockChange {
  const [device, session, time] = [record.get('device'), record.get('session'), instantIn(record, 'time')];
  if (typeof device !== 'string' || time === null) return { clocks, records: [] };
  const keys = listOf(record.get('keys')).filter((key) => key instanceof Uint8Array);
  const records: WrittenTimes[] = [];
  const changed = clocks.map((clock): UnitClock => {
    const { unit, run: earlier } = clock;
    const isRemoved = !keys.some((key) => equalBytes(key, unit));
    if (earlier === undefined || (isRemoved ? earlier.isRemoved : earlier.until === OPEN_END)) return clock;
    // Each record of this change has a leaf of its own after `leaf`, so these ids are unique.
    const resumed = { doubt: leaf + records.length, began: max(earlier.began, time - earlier.low) };
    const run = { ...earlier, ...(earlier.isRemoved === true && resumed), isRemoved };
    const written = timesOf(run, { device, unit }, isRemoved ? time : OPEN_END);
    const until = hasFeature(version, 'keyDoubts') ? max(written.until, time) : time;
    const times = isRemoved ? { ...written, since: min(written.since, until), until } : written;
    records.push(times);
    return { ...clock, ...(session instanceof Uint8Array && { session }), run: withPeriod(run, times) };
  });
  return { clocks: changed, records };
}

/** An order that withdraws the doubt of a run, or gives it an end, ends the run. A further failure begins a new doubt from that order on. */
export function afterDecision(clocks: readonly UnitClock[], record: CborMap): readonly UnitClock[] {
  const isEnded = ({ run }: UnitClock): boolean =>
    run !== undefined && (run.leaseEnd ?? OPEN_END) === OPEN_END && run.doubt === record.get('doubt');
  if (!clocks.some(isEnded) || (instantIn(record, 'until') ?? 0n) >= OPEN_END) return clocks;
  const audited = instantIn(record, 'time') ?? 0n;
  return clocks.flatMap((clock) => {
    // The end of a removed unit's doubt is not that of its run, so confirming that period must not clear the clock.
    const keepsEnd = record.has('until') && record.get('stopped') !== true;
    if (!isEnded(clock) || (clock.run?.isRemoved === true && keepsEnd)) return [clock];
    return isDelayed(clock) ? [] : [{ ...clock, audited, run: undefined }];
  });
}
