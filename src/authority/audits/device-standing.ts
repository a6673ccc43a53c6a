/**
 * The standing of a device, which every measurement records from version 6 on: its last failed audit, how often its permission to issue was
 * restricted, and its time-stamping units. Two passed audits with the same standing prove, without any other record, that nothing changed
 * between them (src/verify/moment/index.ts).
 */

import type { Audit, Device, DeviceStanding } from '../model.js';
import type { RecordFields } from '../records.js';
import type { State } from '../state.js';

const initialStanding: DeviceStanding = { lastFailure: 0, restrictions: 0, units: null };

export const standingOf = ({ standing }: Device): DeviceStanding => standing ?? initialStanding;

/** The standing as fields of a measurement record. `restrictions` is always present, which marks records of version 6 and later. */
export function standingFields(
  { version }: State,
  device: Device,
): Pick<RecordFields<'measurement'>, 'restrictions' | 'lastFailure' | 'units'> {
  if (version < 6) return {};
  const { restrictions, lastFailure, units } = standingOf(device);
  return {
    restrictions,
    lastFailure: lastFailure === 0 ? undefined : lastFailure,
    units: units ?? undefined,
  };
}

/** The field of a restriction's record that numbers the device's restrictions, from 1. */
export const restrictionFields = (
  { version }: State,
  device: Device,
): Pick<RecordFields<'stopOrder'>, 'restriction'> =>
  version < 6 ? {} : { restriction: standingOf(device).restrictions + 1 };

/** Returns the device as it is after a restriction has been recorded. */
export function withRestriction({ version }: State, device: Device): Device {
  if (version < 6) return device;
  const standing = standingOf(device);
  return { ...device, standing: { ...standing, restrictions: standing.restrictions + 1 } };
}

/** Returns the device as it is after an audit has been recorded. */
export function withAudit({ version }: State, device: Device, { sequence, judgement }: Audit): Device {
  const next = { ...device, lastSequence: sequence };
  return version < 6 || judgement.verdict !== 'fail'
    ? next
    : { ...next, standing: { ...standingOf(device), lastFailure: sequence } };
}
