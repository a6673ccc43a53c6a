/**
 * What every measurement says of its device from version 6 on, beside what was measured: its last failed audit, how often
 * its permission to issue was restricted, and its time-stamping units. Two passes that say the same vouch for the time
 * between them, and prove it without any other record (src/verify/moment/index.ts).
 */

import type { Audit, Device, Standing } from '../model.js';
import type { RecordFields } from '../records.js';
import type { State } from '../state.js';

const born: Standing = { lastFailure: 0, restrictions: 0, units: null };

export const standingOf = ({ standing }: Device): Standing => standing ?? born;

/** In a measurement record. `restrictions` is always there and tells it from those of earlier versions. */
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

/** In the record of a restriction: which one of the device it is, from 1. */
export const restrictionFields = (
  { version }: State,
  device: Device,
): Pick<RecordFields<'stopOrder'>, 'restriction'> =>
  version < 6 ? {} : { restriction: standingOf(device).restrictions + 1 };

/** What the device becomes when a restriction has been recorded. */
export function restricted({ version }: State, device: Device): Device {
  if (version < 6) return device;
  const standing = standingOf(device);
  return { ...device, standing: { ...standing, restrictions: standing.restrictions + 1 } };
}

/** What the device becomes when an audit has been recorded. */
export function audited({ version }: State, device: Device, { sequence, judgement }: Audit): Device {
  const next = { ...device, lastSequence: sequence };
  return version < 6 || judgement.verdict !== 'fail'
    ? next
    : { ...next, standing: { ...standingOf(device), lastFailure: sequence } };
}
