/**
 * The times that a device with a lease may have written, from state machine version 10 on. A token of a unit that does not record may have
 * left past the gate, or after the lease, and nothing tells it from the others. A *finding* is a failed audit, an audit in which the device
 * states a wrong probe, or the device's report of a clock that is wrong at present or of tokens that it withheld. A *run* lasts from a finding
 * until the clock is *shown right*: by a later audit inside the limit that states no wrong probe. The audits of one site only propose a
 * doubt, because a node can make up a failure from readings that the device signed earlier. From version 11 on, a failure that the device
 * *admits* in those readings is in force at once.
 *
 * Invariant: a clock that was seen wrong counts as wrong until it is shown right, or until people end the doubt. No lease ends a run.
 *
 *   true time         ─ pass ── fail ── gate closes ── lease ends ────── pass ──
 *   may be wrong         [─────────────────────────────────────────────────]
 *   in doubt (behind) [──────────────────────────────────────────────────────▶   from the finding on
 *                     [─────────────────────────────────────────────────]        after the pass
 */

import type { CborMap } from '#base/cbor.js';
import { clamp } from '#base/time/types.js';
import { hasFeature } from '../features.js';
import { integerOf, measurementIn, type MeasurementRecord } from '../log/audit-records.js';
import { OPEN_END } from './doubt.js';
import { MAX_ERROR, measuredErrorIn, REPORT_MARGIN } from './measured-error.js';
import { instantIn, listOf, mapIn, storable } from './record-fields.js';
import {
  areFarApart,
  max,
  min,
  NO_UNIT,
  widened,
  writtenUntil,
  type ClockChange,
  type ErrorBounds,
  type FailureRun,
  type UnitClock,
  type WrittenTimes,
} from './written-times.js';

type Run = Omit<FailureRun, 'since' | 'until'>;

interface WrongClockFinding {
  readonly device: string;
  /** The run that it begins, unless it continues one. */
  readonly run: Run;
  /** When the clock was seen wrong, and the cluster time of the record. */
  readonly seen: bigint;
  readonly time: bigint;
  /** The margin of its bounds. */
  readonly limit: bigint;
}

/** @param clocks empty, or the one clock of the device since a finding */
export function afterAuditOfHost(
  clocks: readonly UnitClock[],
  leaf: number,
  record: CborMap,
  version: number,
): ClockChange {
  const [[clock], unchanged] = [clocks, { clocks, records: [] }];
  const audit = clock === undefined && !record.has('unchecked') ? null : measurementIn(record);
  if (audit?.time == null) return unchanged;
  const { device, time, judgement, interlock } = audit;
  const error = judgement.verdict === 'fail' ? judgement : interlock?.wrongProbe;
  const failure = error && failureIn(record, error);
  if (failure) {
    const { limit, ...run } = failure;
    // The earlier times belong to the previous run, or people have decided on them.
    const began = max(run.began, clock?.audited ?? 0n);
    const site = mapIn(record, 'unchecked')?.get('admitted') === true ? undefined : run.site;
    return afterFinding(clock, {
      device,
      time,
      seen: time,
      limit,
      run: { ...run, began, site, doubt: leaf },
    });
  }
  if (clock === undefined || !isInside(audit, record, version) || !showsRight(audit, record, clock))
    return unchanged;
  return { clocks: [], records: clock.run === undefined ? [] : [timesOf(clock.run, device, time)] };
}

export interface UncheckedFailure extends ErrorBounds {
  readonly began: bigint;
  readonly leaseEnd: bigint;
  readonly site: string;
  readonly limit: bigint;
}

export function failureIn(record: CborMap, { low, high }: ErrorBounds): UncheckedFailure | null {
  const unchecked = mapIn(record, 'unchecked');
  const [began, leaseEnd, site] = [
    instantIn(unchecked, 'since'),
    instantIn(unchecked, 'until'),
    unchecked?.get('site'),
  ];
  if (began === null || leaseEnd === null || typeof site !== 'string') return null;
  const limit = limitIn(record);
  return {
    began,
    leaseEnd,
    site,
    limit,
    low: max(low - limit, -MAX_ERROR),
    high: min(high + limit, MAX_ERROR),
  };
}

/** Further reasons for which an audit gives no pass although the measuring clock was sound (src/state-machine/audits/verdict.ts). */
const BESIDE_THE_CLOCK: readonly unknown[] = ['DELAY_TOO_LONG', 'TOKENS_NOT_RECORDED'];

/** Whether a sound clock found the whole interval inside the limit. A stopped device never passes, nor does one on a slow link. */
function isInside(
  { judgement: { verdict, low, high } }: MeasurementRecord,
  record: CborMap,
  version: number,
): boolean {
  const [reason, limit] = [mapIn(record, 'judgement')?.get('reason'), limitIn(record)];
  if (verdict === 'pass' || reason === 'CLIENT_STOPPED') return true;
  return (
    hasFeature(version, 'clockFindings') && BESIDE_THE_CLOCK.includes(reason) && -limit < low && high < limit
  );
}

const limitIn = (record: CborMap): bigint => instantIn(mapIn(record, 'policy'), 'limit') ?? 0n;

/** An audit that waited for a quorum may have been measured before the finding. */
function showsRight({ interlock }: MeasurementRecord, record: CborMap, clock: UnitClock): boolean {
  const arrived = integerOf(listOf(listOf(record.get('samples')).at(-1))[3]) ?? 0n;
  const isLater = arrived - (instantIn(record, 'taaLow') ?? 0n) >= clock.audited;
  // A gate of release 0.5 states no wrong probe, but it does state when probes have confirmed the clock.
  const awaitsProbes = clock.run?.isReported === true && interlock?.checks === 'token' && !interlock.probed;
  return isLater && interlock?.wrongProbe === undefined && !awaitsProbes;
}

/**
 * A report puts its own period in doubt. The run takes over that doubt if the clock wrote times of that period. A gate reports instead the
 * true times at which it passed tokens, so with a large error the run gets a doubt of its own, which spares the good time between the two.
 */
export function afterReport(clocks: readonly UnitClock[], leaf: number, record: CborMap): ClockChange {
  const [unchecked, error, device] = [
    mapIn(record, 'unchecked'),
    measuredErrorIn(record),
    record.get('device'),
  ];
  const [began, seen, time] = [
    instantIn(unchecked, 'since'),
    instantIn(unchecked, 'at'),
    instantIn(record, 'time'),
  ];
  if (began === null || seen === null || time === null || error === undefined || typeof device !== 'string')
    return { clocks, records: [] };
  const [[clock], { low, high }] = [clocks, error];
  const reported = { since: instantIn(record, 'from') ?? 0n, until: instantIn(record, 'until') ?? 0n };
  const isWritten = began + low <= reported.until && reported.since <= seen + high;
  // Its own `wrongTime` record follows the report, after that of a run which ends here.
  const doubt = isWritten ? leaf : leaf + (clock?.run === undefined ? 1 : 2);
  // The device chooses its dates, so only the time since the record is exempt from the cap on the length of a doubt.
  const run = {
    doubt,
    began,
    low,
    high,
    failingSince: time,
    isReported: true,
    ...(isWritten && { reported }),
  };
  return afterFinding(clock, { device, run, seen, time, limit: REPORT_MARGIN });
}

/** Stands in a run for the only witness, in place of a site. No site can have this name. */
const WITHHELD_TOKENS = '(withheld tokens)';

/** A client's token may come from a cache, so withheld tokens only propose a doubt, until a probe or an audit finds an error too. */
export function afterWrongTokens(clocks: readonly UnitClock[], leaf: number, record: CborMap): ClockChange {
  const [unchecked, device, time] = [
    mapIn(record, 'unchecked'),
    record.get('device'),
    instantIn(record, 'time'),
  ];
  if (unchecked === null || time === null || typeof device !== 'string') return { clocks, records: [] };
  const field = (name: string): bigint =>
    clamp<bigint>(instantIn(unchecked, name) ?? 0n, -MAX_ERROR, MAX_ERROR);
  const run = {
    doubt: leaf,
    began: field('since'),
    low: field('low') - REPORT_MARGIN,
    high: field('high') + REPORT_MARGIN,
    failingSince: time,
    isReported: true,
    site: WITHHELD_TOKENS,
  };
  return afterFinding(clocks[0], { device, run, seen: field('at'), time, limit: REPORT_MARGIN });
}

function afterFinding(clock: UnitClock | undefined, finding: WrongClockFinding): ClockChange {
  const { device, seen, time } = finding;
  const last = clock?.run;
  const earlier = last !== undefined && !areFarApart(last, finding.run) ? last : undefined;
  const run = earlier === undefined ? { ...finding.run, firstFailure: seen } : continued(earlier, finding);
  const holds = earlier?.until === OPEN_END && earlier.since <= timesOf(run, device, OPEN_END).since;
  // A clock that keeps falling behind would otherwise move the beginning at every audit.
  const drift = earlier !== undefined && run.low < earlier.low ? run.high - run.low : 0n;
  const times = timesOf({ ...run, low: run.low - drift }, device, OPEN_END);
  const isRecorded = holds && earlier.site === run.site;
  const ended = last === undefined || last === earlier ? [] : [timesOf(last, device, time)];
  const open = {
    ...run,
    since: isRecorded ? earlier.since : times.since,
    until: OPEN_END,
    leaseEnd: OPEN_END,
  };
  return {
    clocks: [{ unit: NO_UNIT, sequence: 0, audited: max(seen, clock?.audited ?? 0n), run: open }],
    records: isRecorded ? [] : [...ended, times],
  };
}

const continued = (earlier: Run, { run, limit }: WrongClockFinding): Run => ({
  ...earlier,
  ...widened(earlier, run, limit),
  ...(run.began < earlier.began && { began: run.began, failingSince: earlier.failingSince ?? earlier.began }),
  isReported: earlier.isReported ?? run.isReported,
  site: earlier.site === run.site ? earlier.site : undefined,
});

/** @param end when the clock was last possibly wrong; `OPEN_END` while the run lasts */
function timesOf(run: Run, device: string, end: bigint): WrittenTimes {
  const written = writtenUntil(run, { device }, max(run.began, end), end === OPEN_END);
  const { since, until } = run.reported ?? written;
  return {
    ...written,
    since: storable(min(written.since, since)),
    until: written.ongoing ? OPEN_END : storable(max(written.until, until)),
    failingSince: clamp(run.failingSince ?? run.began, run.began, written.failingUntil),
    unconfirmed: run.site === undefined ? undefined : true,
  };
}
