/**
 * The hold on all devices after a recovery, from state machine version 7 on. Stops and compromises after the last surviving record are lost
 * and cannot be known, so no device works again until an order releases it (../orders/release-held.ts).
 *
 * Invariant: a held device is stopped. If no order had stopped it, the recovery records a stop of its own, so that verdicts, reports and
 * verifiers of every release treat the hold like any other stop.
 */

import type { LeafIndex } from '../../audit/types.js';
import { voidForStop } from '../audits/apply.js';
import type { Stop } from '../model.js';
import { stopIfInterrupted } from '../subscribers/interruptions.js';
import { restricted, restrictionFields } from '../audits/standing.js';
import type { DeviceState } from '../state.js';
import type { Turn } from '../apply-context.js';
import type { Recovery } from './history.js';
import type { DelayFields } from '../records/declaration.js';

/** The reason in the stop record of a hold. It is recorded, so it must never be reworded. */
export const HOLD_REASON = 'held after a recovery';

/** Whether people ordered this stop for this device, so that only `releaseClient` ends it. */
export const isOrderedStop = ({ service, recovery }: Stop): boolean =>
  service === undefined && recovery === undefined;

export function holdAll(turn: Turn, { leaf: recovery, at }: Pick<Recovery, 'leaf' | 'at'>): void {
  const { state } = turn;
  // A state that was restored from a snapshot has the devices in another order.
  const entries = [...state.devices.values()].sort((a, b) => (a.device.id < b.device.id ? -1 : 1));
  // This entry has the time of the last surviving one, so the stops are marked with the real time of the recovery.
  const delay = { delayed: true, happened: { earliest: at, latest: at } };
  for (const entry of entries) hold(turn, entry, recovery, delay);
  voidForStop(turn, new Set(state.devices.keys()));
}

/**
 * Holds a device that is registered before the recovery is confirmed. The lost records may have registered and stopped it, and a
 * registration needs only the signatures of a routine order.
 * @returns whether the device is held
 */
export function holdIfUnconfirmed(turn: Turn, entry: DeviceState): boolean {
  const recovery = turn.state.recoveries.at(-1);
  if (recovery === undefined || recovery.isConfirmed) return false;
  hold(turn, entry, recovery.leaf, {});
  return true;
}

function hold(turn: Turn, entry: DeviceState, recovery: LeafIndex, delay: DelayFields): void {
  const { device } = entry;
  entry.device = { ...device, held: true };
  if (device.stop !== null && isOrderedStop(device.stop)) {
    turn.events.push({ kind: 'deviceChanged', device: entry.device });
    return;
  }
  const leaf = turn.record('stopOrder', {
    device: device.id,
    reason: HOLD_REASON,
    recovery,
    ...restrictionFields(turn.state, device),
    ...delay,
  });
  const stop = { leaf, reason: HOLD_REASON, acknowledgedLeaf: null, recovery };
  entry.device = { ...restricted(turn.state, entry.device), stop };
  turn.events.push({ kind: 'stopOrdered', device: entry.device });
}

/**
 * Ends the hold on a device. A stop that people ordered stays.
 * @param because the record of the order
 * @returns whether the device may be certified again
 */
export function endHold(turn: Turn, entry: DeviceState, because: LeafIndex, reason: string): boolean {
  const { stop, id } = entry.device;
  entry.device = { ...entry.device, held: undefined };
  if (stop?.recovery === undefined) {
    turn.events.push({ kind: 'deviceChanged', device: entry.device });
    return false;
  }
  turn.record('stopRelease', {
    device: id,
    reason,
    recovery: stop.recovery,
    because,
    order: stop.leaf,
    ...restrictionFields(turn.state, entry.device),
  });
  entry.device = { ...restricted(turn.state, entry.device), stop: null };
  turn.events.push({ kind: 'stopReleased', device: entry.device, order: stop.leaf });
  stopIfInterrupted(turn, entry);
  return entry.device.stop === null;
}
