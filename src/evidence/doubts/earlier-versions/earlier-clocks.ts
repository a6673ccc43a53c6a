/**
 * Reconstructs when the TSAs' clocks were wrong (./clock-history.ts) from the records before state machine version 10. The `wrongTime`
 * records of those versions do not always show the size of the error: a record has no upper bound if its period has no end, or if the
 * removal of a unit cut the period short. So the failed audits are read too.
 *
 * Invariant: if a doubt ended early because its unit was removed from the device (A below), the doubt is extended to the end that version 10
 * would have given it.
 *
 *   true time     ─ pass ── fail ── removed from A ── registered for B ───── raise to version 10
 *   version 9        [────────────────]
 *   restored         [───────────────────────────────────────────────────────]      the raise opens a further doubt
 */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { introducesFeature } from '../../features.js';
import type { KnownDoubts } from '../known-doubts.js';
import { missingHistory, type ClockHistory, type EarlierClock } from './clock-history.js';
import { OPEN_END, provingKeyIn, type MeasuredError } from '../doubt.js';
import { errorOfTimes } from '../failure-runs.js';
import type { KeyHolding } from '../key-history.js';
import { measuredErrorIn } from '../measured-error.js';
import { instantIn, mapIn, storable } from '../record-fields.js';
import { asRecordedAtOnce } from '../token-runs.js';
import { areFarApart, findingIn, max, min, type ClusterOrigin } from '../written-times.js';

/** Apart from these, `EarlierClocks` reads only the `measurement` records of failed audits by token. */
export const earlierClockRecordTypes = [
  'versionRaised',
  'delayedFailure',
  'failingUnits',
  'wrongTime',
  'tokenFault',
  'doubtCorrected',
  'doubtWithdrawn',
] as const;

interface Failure {
  readonly device: string;
  readonly unit: Uint8Array | undefined;
  measured: MeasuredError;
}

interface Run extends Failure {
  readonly doubt: number;
  /** When the removal of its unit ended it, and when the same device got the unit again. */
  removedAt?: TaiNs | undefined;
  resumedAt?: TaiNs;
}

const isSameClock = (a: Omit<Failure, 'measured'>, b: Omit<Failure, 'measured'>): boolean =>
  a.device === b.device && a.unit !== undefined && b.unit !== undefined && equalBytes(a.unit, b.unit);

/** Its fields are not declared with `#`, for the same reason as those of `DoubtsInLog`. */
export class EarlierClocks {
  /** The raise to version 10; null until it is read, and in a log that began later. */
  raise: { readonly leaf: number; readonly time: TaiNs } | null = null;
  private readonly origin: ClusterOrigin;
  private readonly runs = new Map<number, Run>();
  /** The runs that further failures continue. */
  private readonly open = new Set<Run>();
  private lastFailure: (Failure & { readonly leaf: number }) | null = null;
  /** The entry of the last `failingUnits` record. */
  private unitsChangedIn: unknown = null;

  constructor(origin: ClusterOrigin) {
    this.origin = origin;
  }

  /** Takes the records in the order of the log. Never throws. */
  inspect(leaf: number, record: CborMap): void {
    if (this.raise !== null) return;
    const type = record.get('type');
    const time = instantIn(record, 'time') ?? taiNs(0n);
    if (type === 'versionRaised' && introducesFeature(record.get('version'), 'keyDoubts'))
      this.raise = { leaf, time };
    else if (type === 'measurement') this.#takeAudit(leaf, record);
    else if (type === 'delayedFailure') this.#takeAudit(leaf, asRecordedAtOnce(record));
    else if (type === 'failingUnits') this.unitsChangedIn = record.get('index');
    else if (type === 'wrongTime' || type === 'tokenFault') this.#takeTimes(leaf, record, time);
    else if (type === 'doubtCorrected' || type === 'doubtWithdrawn') {
      const run = this.runs.get(Number(record.get('doubt')));
      if (run !== undefined && (instantIn(record, 'until') ?? 0n) < OPEN_END) this.open.delete(run);
    }
  }

  /** What the state lacks. @param holdings all that began before the raise */
  missing(known: KnownDoubts, holdings: readonly KeyHolding[]): ClockHistory {
    const { doubts, proposed = [], holders = [] } = known;
    const devices = new Set(holders.map(({ device }) => device));
    const registered = holdings.filter(({ device }) => devices.has(device));
    const keys = new Map<string, Uint8Array[]>();
    for (const { device, key } of registered) {
      const own = keys.get(device) ?? [];
      if (!own.some((one) => equalBytes(one, key))) keys.set(device, [...own, key]);
    }
    const history = {
      holders: Array.from(keys, ([device, own]) => ({ device, keys: own })),
      clocks: Array.from(this.runs.values(), (run) => this.#clockOf(run, registered)),
    };
    return missingHistory(history, [...doubts, ...proposed], holders);
  }

  #clockOf(run: Run, holdings: readonly KeyHolding[]): EarlierClock {
    const { doubt, unit, measured, removedAt } = run;
    if (removedAt === undefined || unit === undefined) return { doubt, unit, measured };
    const takenOver = run.resumedAt ?? this.raise?.time ?? removedAt;
    const lastHeld = holdings
      .filter(
        ({ device, key, added }) => device !== run.device && equalBytes(key, unit) && added <= takenOver,
      )
      .map(({ removed }) => min(removed ?? takenOver, takenOver))
      .reduce(max, removedAt);
    return {
      doubt,
      unit,
      measured,
      cut: { at: removedAt, until: storable(lastHeld + max(measured.high, 0n)) },
    };
  }

  #takeAudit(leaf: number, record: CborMap): void {
    const isFailure = record.has('tokenAudit') && mapIn(record, 'judgement')?.get('verdict') === 'fail';
    const finding = isFailure ? findingIn(record, this.origin) : null;
    if (finding === null) return;
    const { device, unit, low, high, audited } = finding;
    const measured = { low, high, firstFailure: audited, lastFailure: audited };
    this.lastFailure = { leaf, device, unit, measured };
    for (const run of this.open)
      if (isSameClock(run, finding) && !areFarApart(run.measured, finding))
        run.measured = {
          low: min(run.measured.low, low),
          high: max(run.measured.high, high),
          firstFailure: run.measured.firstFailure,
          lastFailure: audited,
        };
  }

  #takeTimes(leaf: number, record: CborMap, time: TaiNs): void {
    const device = record.get('device');
    const id = record.has('doubt') ? record.get('doubt') : leaf;
    if (typeof device !== 'string' || typeof id !== 'number') return;
    const run = this.runs.get(id) ?? this.#begin({ device, unit: provingKeyIn(record) }, id, record, time);
    if (run === null) return;
    // Without a key, the clock is that of a device with a lease, and each record has both bounds.
    if (run.unit === undefined) run.measured = errorOfRecord(record) ?? run.measured;
    this.runs.set(id, run);
    const isOngoing = record.get('ongoing') === true;
    if (isOngoing) this.open.add(run);
    else this.open.delete(run);
    run.removedAt = !isOngoing && record.get('index') === this.unitsChangedIn ? time : undefined;
  }

  /** Null for the times around a wrong signer, which measure no clock. */
  #begin(clock: Omit<Failure, 'measured'>, doubt: number, record: CborMap, time: TaiNs): Run | null {
    const failure = this.lastFailure;
    if (failure?.leaf === doubt) return { ...clock, doubt, unit: failure.unit, measured: failure.measured };
    const resumed = [...this.runs.values()].findLast(
      (run) => isSameClock(run, clock) && run.removedAt !== undefined,
    );
    if (resumed !== undefined) resumed.resumedAt = time;
    const measured = resumed?.measured ?? (record.has('unit') ? undefined : errorOfRecord(record));
    return measured === undefined ? null : { ...clock, doubt, measured };
  }
}

function errorOfRecord(record: CborMap): MeasuredError | undefined {
  const at = (key: string): bigint => instantIn(record, key) ?? 0n;
  const failingSince = at('failingSince');
  const failingUntil = at('failingUntil');
  return (
    measuredErrorIn(record) ??
    errorOfTimes({ since: at('since'), until: at('until'), failingSince, failingUntil })
  );
}
