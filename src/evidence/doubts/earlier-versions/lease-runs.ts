/**
 * The times that a device with a lease may have written, at state machine version 9. A device is *unchecked* unless it has stated that
 * it checks each token, or the clock before each token. Tokens can then leave with a wrong time until the lease ends. A failure is
 * *unconfirmed* while only one site has measured it, because a node can make one up from readings that the device signed earlier.
 *
 * Invariant: whatever a failing, unchecked clock could write under its lease is at least proposed, and no single site puts it in force.
 *
 *   true time          ─ pass ── fail (tokyo) ── fail (osaka) ── lease ends ── fail ── pass ──
 *   tokens could leave    [──────────────────────────────────────────]
 *   written (behind) [──────────────────────────────────────────]      proposed by tokyo, put in force by osaka
 */

import type { CborMap } from '#base/cbor.js';
import { measurementIn } from '../../log/audit-records.js';
import { failureIn, type UncheckedFailure } from '../open-lease-runs.js';
import {
  areFarApart,
  max,
  NO_UNIT,
  widened,
  writtenUntil,
  type ClockChange,
  type FailureRun,
  type UnitClock,
  type WrittenTimes,
} from '../written-times.js';

/** @param clocks empty, or the one clock of the device while it fails */
export function afterAuditWithLease(
  clocks: readonly UnitClock[],
  leaf: number,
  record: CborMap,
): ClockChange {
  const [[clock], unchanged] = [clocks, { clocks, records: [] }];
  const measured = clock === undefined && !record.has('unchecked') ? null : measurementIn(record);
  if (measured?.time == null) return unchanged;
  const { device, sequence, time, judgement } = measured;
  const earlier = clock?.run;
  const ending =
    earlier !== undefined && time < (earlier.leaseEnd ?? 0n) ? [timesOf(earlier, device, time)] : [];
  if (judgement.verdict === 'pass') return { clocks: [], records: ending };
  const failure = failureIn(record, judgement);
  const run = failure && runAfterFailure(clock, failure, leaf);
  if (run === null) return unchanged;
  const times = timesOf(run, device, null);
  const { since, until } = times;
  const isRecorded = earlier?.since === since && earlier.until === until && earlier.site === run.site;
  return {
    clocks: [{ unit: NO_UNIT, sequence, audited: time, run: { ...run, since, until } }],
    records: isRecorded ? [] : [times],
  };
}

/** @param passed when the clock was right again, if that was before the end of the lease */
const timesOf = (
  run: Omit<FailureRun, 'since' | 'until'>,
  device: string,
  passed: bigint | null,
): WrittenTimes => ({
  ...writtenUntil(run, { device }, max(run.began, passed ?? run.leaseEnd ?? 0n), false),
  unconfirmed: run.site === undefined ? undefined : true,
});

/** Null if the failure says nothing about the time of the lease. */
function runAfterFailure(
  clock: UnitClock | undefined,
  { limit, ...failure }: UncheckedFailure,
  leaf: number,
): Omit<FailureRun, 'since' | 'until'> | null {
  if (clock?.run === undefined) return { ...failure, doubt: leaf };
  const { run, audited } = clock;
  // An earlier failure has shown the error at the end of the lease. Whatever the clock did afterwards, no token left.
  const hadLapsed = audited > failure.leaseEnd;
  if (areFarApart(run, failure)) return hadLapsed ? null : { ...failure, doubt: leaf, began: audited };
  const site = run.site === failure.site ? run.site : undefined;
  return { ...run, ...(!hadLapsed && widened(run, failure, limit)), leaseEnd: failure.leaseEnd, site };
}
