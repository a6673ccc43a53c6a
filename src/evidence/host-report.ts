/**
 * What a device knows about its host, and signs with the readings of each audit from state machine version 11 on. If the audit fails, the
 * uptime bounds the doubt, and the admission spares people a decision (./doubts/open-lease-runs.ts).
 */

import { decode } from '#base/cbor.js';
import { CborReader, isMap, orNull } from '#base/cbor-reader.js';
import { NS_PER_S } from '#base/time/types.js';

export interface HostReport {
  /** The time since the host's boot, in ns. Absent where the system does not tell. */
  readonly uptime?: bigint | undefined;
  /** The bounds of the audited clock − UTC in ns, if two sites agree on a time that puts this clock outside the limit. */
  readonly wrongClock?: { readonly low: bigint; readonly high: bigint } | undefined;
}

/** @throws CborError */
export const readHostReport = (reader: CborReader): HostReport => ({
  uptime: reader.optionalInt64('uptime'),
  wrongClock: reader.optionalMap('wrongClock', (bounds) => ({
    low: bounds.int64('low'),
    high: bounds.int64('high'),
  })),
});

/** The report that a device signed with its readings, if any. Never throws. */
export const hostReportOfReadings = (statement: Uint8Array): HostReport | null =>
  orNull(() => {
    const readings = decode(statement);
    return isMap(readings) ? new CborReader(readings, 'readings').optionalMap('host', readHostReport) : null;
  }) ?? null;

/** Reads the time since the host's boot, in ns; null if the system does not tell. */
export type Uptime = () => bigint | null;

/** The uptime is counted by a clock that may run slow by up to a thousandth. */
const MAX_RATE_ERROR_DIVISOR = 1_000n;

/**
 * A time that is not later than the boot; 0 if the uptime is unknown.
 * @param time not later than the reading of the uptime, TAI ns
 */
export function earliestBoot(time: bigint, uptime: bigint | null | undefined): bigint {
  if (uptime == null || uptime < 0n) return 0n;
  const boot = time - uptime - uptime / MAX_RATE_ERROR_DIVISOR - NS_PER_S;
  return boot > 0n ? boot : 0n;
}
