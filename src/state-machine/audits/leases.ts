/**
 * What the state knows of a device's certificates, from version 8 on. Records repeat it, so that evidence can prove that something did not
 * happen: that no certificate was left out, or that the device held no lease for a while.
 */

import type { CborReader } from '#base/cbor-reader.js';
import { NS_PER_S } from '#base/time/types.js';
import { hasFeature, introducesFeature } from '#evidence/features.js';
import type { ApplyContext } from '../apply-context.js';
import type { Audit, Device } from '../model.js';
import type { RecordFields } from '../records.js';
import { bestSample, measuredAt } from './verdict.js';

export interface DeviceLeases {
  /** How many certificates the device has had since that version. */
  readonly certificates: number;
  /** No lease lasts beyond this time, TAI ns; 0 if it never had one. */
  readonly until: bigint;
  /** Cluster time of its last `measurement` or `standing` record. */
  readonly recordedAt: bigint;
}

export const leasesOf = ({ leases }: Device): DeviceLeases =>
  leases ?? { certificates: 0, until: 0n, recordedAt: 0n };

const latest = (times: readonly bigint[]): bigint => times.reduce((a, b) => (a > b ? a : b));

/** Earlier versions did not keep the end of the last lease, so it is bounded by the audits that the state remembers. */
export function beginLeases({ state }: ApplyContext): void {
  if (!introducesFeature(state.version, 'standingRecords')) return;
  for (const entry of state.devices.values()) {
    if (entry.recent.length === 0) continue;
    const recordedAt = latest(entry.recent.map(({ deadline, policy }) => deadline - policy.voidAfter));
    // Cluster time may lag a little behind the clock that measured.
    const until = recordedAt + NS_PER_S + latest(entry.recent.map(({ policy }) => policy.lease));
    entry.device = { ...entry.device, leases: { certificates: 0, until, recordedAt } };
  }
}

/** The field `lapse`. A device that is audited by token never has it, because no interlock closes when its audits end. */
export function lapseField(
  { state, time }: ApplyContext,
  device: Device,
): Pick<RecordFields<'standing'>, 'lapse'> {
  const { until, certificates } = leasesOf(device);
  const hasLapsed =
    hasFeature(state.version, 'standingRecords') && device.tokenAudit === undefined && until < time;
  return hasLapsed ? { lapse: { since: until, certificates } } : {};
}

export const certificateFields = (
  context: ApplyContext,
  device: Device,
): Pick<RecordFields<'certificate'>, 'number' | 'lapse'> =>
  hasFeature(context.state.version, 'standingRecords')
    ? { number: leasesOf(device).certificates + 1, ...lapseField(context, device) }
    : {};

/** The device after the certificate of this audit was recorded. */
export function withCertificate(
  { state, time }: ApplyContext,
  device: Device,
  { facts, policy }: Audit,
): Device {
  const best = bestSample(facts.samples);
  if (!hasFeature(state.version, 'standingRecords') || best === null) return device;
  const leases = leasesOf(device);
  const until = latest([leases.until, measuredAt(facts, best).earliest + policy.lease]);
  return {
    ...device,
    leases: { ...leases, certificates: leases.certificates + 1, until },
    ...(device.tokenLog && { tokenLog: { ...device.tokenLog, certifiedAt: time } }),
  };
}

/** The device after a `measurement` or `standing` record. */
export const withRecordedState = ({ state, time }: ApplyContext, device: Device): Device =>
  hasFeature(state.version, 'standingRecords')
    ? { ...device, leases: { ...leasesOf(device), recordedAt: time } }
    : device;

/** @throws CborError */
export const readLeases = (reader: CborReader): DeviceLeases => ({
  certificates: reader.uint('certificates'),
  until: reader.int64('until'),
  recordedAt: reader.int64('recordedAt'),
});
