/**
 * The state of a device, which every measurement records from version 6 on: its last failed audit, how often its permission to issue was
 * restricted, and its time-stamping units. Two passed audits with the same state prove, without any other record, that nothing changed
 * between them (src/evidence/moment/index.ts). From version 8 on, a `standing` record says the same without an audit.
 */

import { DAY, MINUTE } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import type { RecordedDeviceHistory } from '#evidence/log/audit-records.js';
import { STOPS_SETTLE_AFTER } from '#evidence/moment/restriction.js';
import type { ApplyContext } from '../apply-context.js';
import type { Audit, Device } from '../model.js';
import type { RecordFields } from '../records.js';
import type { DeviceState, State } from '../state.js';
import { lapseField, leasesOf, withRecordedState } from './leases.js';

const initialHistory: RecordedDeviceHistory = { lastFailure: 0, restrictions: 0, units: null };

export const recordedHistoryOf = ({ standing }: Device): RecordedDeviceHistory => standing ?? initialHistory;

type DeviceStateFields = Omit<RecordFields<'standing'>, 'device' | 'changed'>;

function allDeviceStateFields(context: ApplyContext, device: Device): DeviceStateFields {
  const { restrictions, lastFailure, units } = recordedHistoryOf(device);
  const { changes = 0, group = [], recording } = device.units ?? {};
  return {
    restrictions,
    lastFailure: lastFailure === 0 ? undefined : lastFailure,
    units: units ?? undefined,
    changes,
    group: group.length === 0 ? undefined : group,
    recording,
    ...lapseField(context, device),
  };
}

/** The state as fields of a measurement record. `restrictions` marks records of version 6 and later, and `changes` those of version 8. */
export function deviceStateFields(context: ApplyContext, device: Device): Partial<DeviceStateFields> {
  const { version } = context.state;
  const { restrictions, lastFailure, units, ...further } = allDeviceStateFields(context, device);
  return hasFeature(version, 'standing')
    ? { restrictions, lastFailure, units, ...(hasFeature(version, 'standingRecords') && further) }
    : {};
}

/** @param isChange whether the device's units or group have just changed */
export function recordDeviceState(context: ApplyContext, entry: DeviceState, isChange: boolean): void {
  const { device } = entry;
  const changed = isChange ? true : undefined;
  context.record('standing', { device: device.id, changed, ...allDeviceStateFields(context, device) });
  entry.device = withRecordedState(context, device);
}

/**
 * Records the standing of devices that are no longer audited, daily and when their last tokens can be settled. After that only a member of a
 * group costs a record a day, which shows that it did not make the tokens of the others.
 */
export function recordIdleDevices(context: ApplyContext): void {
  const { state, time } = context;
  if (!hasFeature(state.version, 'standingRecords')) return;
  const isDue = ({ device }: DeviceState): boolean => {
    const { until, recordedAt } = leasesOf(device);
    // The minute covers the duration of the last audit by token.
    const settledAt = until === 0n ? 0n : until + STOPS_SETTLE_AFTER + MINUTE;
    const isDayOld = time >= recordedAt + DAY;
    return recordedAt < settledAt
      ? isDayOld || time >= settledAt
      : isDayOld && (device.units?.group ?? []).length > 0;
  };
  // Sorted, because a state restored from a snapshot iterates in a different order.
  const due = [...state.devices.values()].filter(isDue).sort((a, b) => (a.device.id < b.device.id ? -1 : 1));
  for (const entry of due) recordDeviceState(context, entry, false);
}

/** The field of a restriction's record that numbers the device's restrictions, from 1. */
export const restrictionFields = (
  { version }: State,
  device: Device,
): Pick<RecordFields<'stopOrder'>, 'restriction'> =>
  hasFeature(version, 'standing') ? { restriction: recordedHistoryOf(device).restrictions + 1 } : {};

/** Returns the device as it is after a restriction has been recorded. */
export function withRestriction({ version }: State, device: Device): Device {
  if (!hasFeature(version, 'standing')) return device;
  const history = recordedHistoryOf(device);
  return { ...device, standing: { ...history, restrictions: history.restrictions + 1 } };
}

/** Returns the device as it is after an audit has been recorded. */
export function withAudit({ version }: State, device: Device, { sequence, judgement }: Audit): Device {
  const next = { ...device, lastSequence: sequence };
  return !hasFeature(version, 'standing') || judgement.verdict !== 'fail'
    ? next
    : { ...next, standing: { ...recordedHistoryOf(device), lastFailure: sequence } };
}
