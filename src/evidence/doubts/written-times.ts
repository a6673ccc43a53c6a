/**
 * Finds the times that a TSA's clock wrote while it failed its audits by token. Such a TSA has no interlock and goes on issuing, and its
 * tokens claim times for which other audits vouch:
 *
 *   true time        ─ pass ── pass ── pass ── fail ── fail ── pass ──
 *   may be wrong                         [──────────────────────]
 *   written (behind)    [──────────────────────]
 *
 * The error is the signed `genTime` minus cluster time, so a node cannot aim a doubt at older tokens by misstating its own readings.
 * ./failure-runs.ts turns these findings into doubts.
 */

import type { CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { clamp, DAY, HOUR, NS_PER_S } from '#base/time/types.js';
import type { Genesis } from '../genesis.js';
import { integerOf, measurementIn } from '../log/audit-records.js';
import { MAX_WRONG_TIME_LENGTH } from './caps.js';
import type { MeasuredError } from './doubt.js';
import { instantIn, listOf, mapIn, storable } from './record-fields.js';

/** An audit binds a checkpoint of this or the previous minute of cluster time, so its tokens are not older than this. */
export const MAX_RECORDING_DELAY = 120n * NS_PER_S;
/** A unit that is in use is expected to be audited within this many intervals. */
export const EXPECTED_INTERVALS = 3n;
/** Errors that differ by more than this get a doubt each, which spares the good time between the two periods. */
const MAX_ERROR_SPREAD = HOUR;

/** Stands for the hash of a key where an audit measured no registered unit, but a host with a lease or a wrong signer. */
export const NO_UNIT = new Uint8Array(32);

/** TAI ns. */
interface Period {
  readonly since: bigint;
  readonly until: bigint;
}

/** Consecutive failed audits of one unit. Its period is the one last recorded. */
export interface FailureRun extends Period {
  /** The leaf of the first failed audit, which is the id of the doubt. */
  readonly doubt: number;
  /** The clock may have been wrong from this time on. */
  readonly began: bigint;
  /** The bounds of `genTime` − true time over all audits of the run. */
  readonly low: bigint;
  readonly high: bigint;
  /** From version 10 on, the true time of its first failed audit. */
  readonly firstFailure?: bigint | undefined;
  /** Its unit is not registered at present: for this device, or from version 10 on for any. */
  readonly isRemoved?: boolean | undefined;
  /** It began with a `delayedFailure` record. */
  readonly isDelayed?: boolean | undefined;
  /** For a device with a lease: the only witness of the wrong clock, usually a site, until there is a second one. */
  readonly site?: string | undefined;
  /** For a device with a lease: until when tokens could leave, which has no end from version 10 on. */
  readonly leaseEnd?: bigint | undefined;
  /** The device has reported this error itself. */
  readonly isReported?: boolean | undefined;
  /** The period of the report whose doubt it has taken over. */
  readonly reported?: Period | undefined;
  /** What its records state as `failingSince`, if that is later than `began`. */
  readonly failingSince?: bigint | undefined;
}

/** What audits have shown about the clock of one time-stamping unit. Units behind one URL may have a clock each. */
export interface UnitClock {
  /** SHA-256 of the unit's key; zeros for the clock of a device with a lease. */
  readonly unit: Uint8Array;
  /** From version 9 on, the `session` of its audits, which stands for the URL. */
  readonly session?: Uint8Array | undefined;
  /** From version 9 on: since this time its audits have followed each other within `EXPECTED_INTERVALS`. */
  readonly auditedSince?: bigint | undefined;
  /** The number of the last audit that found it right or wrong, and a time that is not later than that audit. */
  readonly sequence: number;
  readonly audited: bigint;
  readonly run?: FailureRun | undefined;
}

/** The fields of a `wrongTime` record. */
export interface WrittenTimes extends Period {
  readonly device: string;
  readonly doubt: number;
  readonly failingSince: bigint;
  readonly failingUntil: bigint;
  readonly ongoing: boolean;
  readonly unit?: Uint8Array | undefined;
  readonly unconfirmed?: true | undefined;
  readonly measured?: MeasuredError | undefined;
}

/** The clocks of a device after a record, and the `wrongTime` records that must follow it. */
export interface ClockChange {
  readonly clocks: readonly UnitClock[];
  readonly records: readonly WrittenTimes[];
}

export type ErrorBounds = Pick<FailureRun, 'low' | 'high'>;

export const areFarApart = (a: ErrorBounds, b: ErrorBounds): boolean =>
  max(a.high, b.high) - min(a.low, b.low) > MAX_ERROR_SPREAD;

/** The bounds of a run after a further failure. They have a margin of one limit, half of which absorbs the jitter between audits. */
export const widened = (run: ErrorBounds, { low, high }: ErrorBounds, limit: bigint): ErrorBounds => ({
  low: low + limit / 2n < run.low ? low : run.low,
  high: high - limit / 2n > run.high ? high : run.high,
});

/** An audit by token that found the clock right or wrong. */
export interface ClockFinding extends Omit<UnitClock, 'run'>, ErrorBounds {
  readonly limit: bigint;
  readonly device: string;
  readonly isWrong: boolean;
  readonly begunAfter: number;
  /** Cluster time of its record. */
  readonly time: bigint;
  readonly interval: bigint;
}

export type ClusterOrigin = Pick<Genesis, 'createdAt' | 'taiMinusUtc'>;

export function beginningOf(
  clock: UnitClock | undefined,
  { audited, interval, begunAfter, high }: ClockFinding,
): bigint {
  const estimate = audited - EXPECTED_INTERVALS * interval;
  // A clock that is ahead at its first audit may already have written every time up to its reading.
  if (clock === undefined) return estimate - (high > 0n && high <= MAX_WRONG_TIME_LENGTH ? high : 0n);
  // A failure that was recorded late may have been measured before the last pass.
  return begunAfter < clock.sequence ? min(clock.audited, estimate) : clock.audited;
}

export const writtenUntil = (
  { doubt, began, low, high }: Omit<FailureRun, keyof Period>,
  { device }: { readonly device: string },
  end: bigint,
  ongoing: boolean,
): WrittenTimes => ({
  device,
  doubt,
  since: storable(began + low),
  until: storable(end + high),
  failingSince: began,
  failingUntil: end,
  ongoing,
});

export function findingIn(record: CborMap, origin: ClusterOrigin): ClockFinding | null {
  const measured = measurementIn(record);
  if (measured?.tokenAudit?.unitKey == null || measured.time === null) return null;
  const { device, sequence, time, judgement } = measured;
  const { unitKey, interval, begunAfter } = measured.tokenAudit;
  // A stopped device does not pass, but gets this reason only if its clock is inside the limit.
  if (judgement.verdict === 'inconclusive' && mapIn(record, 'judgement')?.get('reason') !== 'CLIENT_STOPPED')
    return null;
  const shift = misstatedLeapSeconds(record, time, origin) * NS_PER_S;
  const samples = listOf(record.get('samples')).map((sample) => {
    const [t1 = 0n, t2 = 0n, t3 = 0n] = listOf(sample).map((instant) => integerOf(instant) ?? 0n);
    // The node's own reading can only narrow what cluster time allows. It could as well have withheld the audit.
    const sent = clamp(t1 - (instantIn(record, 'taaHigh') ?? 0n), time - MAX_RECORDING_DELAY, time);
    const error = max(t3 - shift - sent, sent - (t2 - shift));
    return { sent, error, low: storable(t3 - shift) - time, high: storable(t2 - shift) - sent };
  });
  // If the clock was stepped during the audit, only some of its tokens are wrong.
  const [worst] = samples.sort((a, b) => Number(b.error - a.error));
  if (worst === undefined) return null;
  // The limit covers the uncertainty of cluster time, and the drift between two audits.
  const limit = instantIn(mapIn(record, 'policy'), 'limit') ?? 0n;
  return {
    ...{ device, sequence, time, interval, begunAfter, limit },
    session: measured.session ?? undefined,
    unit: sha256(unitKey),
    isWrong: judgement.verdict === 'fail',
    audited: worst.sent,
    low: worst.low - limit,
    high: worst.high + limit,
  };
}

/** The node converts `genTime` to TAI. This is the part of its TAI − UTC that two leap seconds a year cannot explain. */
function misstatedLeapSeconds(
  record: CborMap,
  time: bigint,
  { createdAt, taiMinusUtc }: ClusterOrigin,
): bigint {
  const stated = (integerOf(record.get('taiMinusUtc')) ?? 0n) - BigInt(taiMinusUtc);
  const possible = 2n + max(0n, time - createdAt) / (182n * DAY);
  return stated - clamp(stated, -possible, possible);
}

export const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);
export const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);
