/**
 * The hold on all devices after a recovery, from state machine version 7 on. Stops and compromises after the last surviving record are lost
 * and cannot be known, so no device works again until an order releases it (../orders/release-held.ts).
 *
 * Invariant: a held device is stopped. If no order had stopped it, the recovery records a stop of its own, so that verdicts, reports and
 * verifiers of every release treat the hold like any other stop.
 */

import type { LeafIndex } from '#audit/types.js';
import { voidForStop } from '../audits/apply.js';
import type { Stop } from '../model.js';
import { stopIfInterrupted } from '../subscribers/interruptions.js';
import { withRestriction, restrictionFields } from '../audits/device-state.js';
import type { DeviceState } from '../state.js';
import type { ApplyContext } from '../apply-context.js';
import type { Recovery } from './history.js';
import type { DelayFields } from '../records/declaration.js';

/** The reason in the stop record of a hold. It is recorded, so it must never be reworded. */
export const HOLD_REASON = 'held after a recovery';

/** Whether people ordered this stop for this device, so that only `releaseClient` ends it. */
export const isOrderedStop = ({ service, recovery }: Stop): boolean =>
  service === undefined && recovery === undefined;

export function holdAll(context: ApplyContext, { leaf: recovery, at }: Pick<Recovery, 'leaf' | 'at'>): void {
  const { state } = context;
  // A state that was restored from a snapshot has the devices in another order.
  const entries = [...state.devices.values()].sort((a, b) => (a.device.id < b.device.id ? -1 : 1));
  // This entry has the time of the last surviving one, so the stops are marked with the real time of the recovery.
  const delay = { delayed: true, happened: { earliest: at, latest: at } };
  for (const entry of entries) hold(context, entry, recovery, delay);
  voidForStop(context, new Set(state.devices.keys()));
}

/**
 * Holds a device that is registered before the recovery is confirmed. The lost records may have registered and stopped it, and a
 * registration needs only the signatures of a routine order.
 * @returns whether the device is held
 */
export function holdIfUnconfirmed(context: ApplyContext, entry: DeviceState): boolean {
  const recovery = context.state.recoveries.at(-1);
  if (recovery === undefined || recovery.isConfirmed) return false;
  hold(context, entry, recovery.leaf, {});
  return true;
}

function hold(context: ApplyContext, entry: DeviceState, recovery: LeafIndex, delay: DelayFields): void {
  const { device } = entry;
  entry.device = { ...device, held: true };
  if (device.stop !== null && isOrderedStop(device.stop)) {
    context.events.push({ kind: 'deviceChanged', device: entry.device });
    return;
  }
  const leaf = context.record('stopOrder', {
    device: device.id,
    reason: HOLD_REASON,
    recovery,
    ...restrictionFields(context.state, device),
    ...delay,
  });
  const stop = { leaf, reason: HOLD_REASON, acknowledgedLeaf: null, recovery };
  entry.device = { ...withRestriction(context.state, entry.device), stop };
  context.events.push({ kind: 'stopOrdered', device: entry.device });
}

/**
 * Ends the hold on a device. A stop that people ordered stays.
 * @param because the record of the order
 * @returns whether the device may be certified again
 */
export function endHold(
  context: ApplyContext,
  entry: DeviceState,
  because: LeafIndex,
  reason: string,
): boolean {
  const { stop, id } = entry.device;
  entry.device = { ...entry.device, held: undefined };
  if (stop?.recovery === undefined) {
    context.events.push({ kind: 'deviceChanged', device: entry.device });
    return false;
  }
  context.record('stopRelease', {
    device: id,
    reason,
    recovery: stop.recovery,
    because,
    order: stop.leaf,
    ...restrictionFields(context.state, entry.device),
  });
  entry.device = { ...withRestriction(context.state, entry.device), stop: null };
  context.events.push({ kind: 'stopReleased', device: entry.device, order: stop.leaf });
  stopIfInterrupted(context, entry);
  return entry.device.stop === null;
}
