/**
 * Follows the runs of failed audits of one device, from record to record. The state machine applies this to its own records and writes the
 * resulting `wrongTime` records; auditors apply it to the log and expect the same ones.
 */

import type { CborMap } from '#base/cbor.js';
import { hasFeature } from '../features.js';
import type { MeasuredError } from './doubt.js';
import { afterAuditWithLease } from './earlier-versions/lease-runs.js';
import { writtenTimesAfter } from './earlier-versions/token-runs.js';
import { afterAuditOfHost, afterReport, afterWrongTokens } from './open-lease-runs.js';
import { afterDecision, afterDelayedFailure, afterFailingUnits, afterTokenAudit } from './token-runs.js';
import {
  NO_UNIT,
  type ClockChange,
  type ClusterOrigin,
  type UnitClock,
  type WrittenTimes,
} from './written-times.js';

/** Returns `clocks` itself if the record does not concern them. Never throws. */
export function runsAfter(
  clocks: readonly UnitClock[],
  leaf: number,
  record: CborMap,
  origin: ClusterOrigin,
  version: number,
): ClockChange {
  const change = changeOfRuns(clocks, leaf, record, origin, version);
  return hasFeature(version, 'trueTimeCorrections') && change.records.length > 0
    ? withMeasuredErrors(clocks, change, leaf)
    : change;
}

function changeOfRuns(
  clocks: readonly UnitClock[],
  leaf: number,
  record: CborMap,
  origin: ClusterOrigin,
  version: number,
): ClockChange {
  const [type, unchanged] = [record.get('type'), { clocks, records: [] }];
  if (!hasFeature(version, 'lastingDoubts'))
    return type === 'measurement' && record.has('tokenAudit') && hasFeature(version, 'wrongTimeDoubts')
      ? writtenTimesAfter(clocks, leaf, record, origin)
      : unchanged;
  switch (type) {
    case 'measurement':
      if (record.has('tokenAudit')) return afterTokenAudit(clocks, leaf, record, origin);
      return hasFeature(version, 'openLeaseRuns')
        ? afterAuditOfHost(clocks, leaf, record, version)
        : afterAuditWithLease(clocks, leaf, record);
    case 'tokenFault':
      return afterReport(clocks, leaf, record);
    case 'wrongTokens':
      return afterWrongTokens(clocks, leaf, record);
    case 'delayedFailure':
      return afterDelayedFailure(clocks, leaf, record, origin);
    case 'failingUnits':
      return afterFailingUnits(clocks, leaf, record, version);
    case 'doubtCorrected':
    case 'doubtWithdrawn':
      return { clocks: afterDecision(clocks, record), records: [] };
    default:
      return unchanged;
  }
}

/** A run is forgotten when it ends, so its records state the error for later corrections (./measured-error.ts). */
function withMeasuredErrors(before: readonly UnitClock[], change: ClockChange, leaf: number): ClockChange {
  const clocks = change.clocks.map((clock): UnitClock => {
    const { run, audited } = clock;
    return run?.doubt === leaf
      ? { ...clock, run: { ...run, firstFailure: run.firstFailure ?? audited } }
      : clock;
  });
  const errorOf = (times: WrittenTimes): MeasuredError | undefined =>
    errorOfRun([...clocks, ...before], times.doubt) ??
    (times.unit === NO_UNIT ? undefined : errorOfTimes(times));
  return { clocks, records: change.records.map((times) => ({ ...times, measured: errorOf(times) })) };
}

/** The error of the run with this doubt, up to its last failure. Undefined if the run has ended. */
export function errorOfRun(clocks: readonly UnitClock[], doubt: number): MeasuredError | undefined {
  const clock = clocks.find(({ run }) => run?.doubt === doubt);
  if (clock?.run === undefined) return undefined;
  const { low, high, began, firstFailure = began } = clock.run;
  return { low, high, firstFailure, lastFailure: clock.audited };
}

/** The error by which a period with an end was shifted. Its audits are not known, so all of it counts as measured. */
export const errorOfTimes = ({
  since,
  until,
  failingSince,
  failingUntil,
}: Pick<WrittenTimes, 'since' | 'until' | 'failingSince' | 'failingUntil'>): MeasuredError => ({
  low: since - failingSince,
  high: until - failingUntil,
  firstFailure: failingSince,
  lastFailure: failingUntil,
});
