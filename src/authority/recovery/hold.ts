/**
 * The hold on all devices after a recovery, from state machine version 7 on. Stops and compromises after the last surviving record are
 * lost and cannot be known, so no device works again until people have signed for it (../orders/release-held.ts).
 *
 * Invariant: a held device is stopped. If people had not stopped it, the recovery records a stop of its own, so that verdicts, reports
 * and verifiers of every release see the hold as they see any other stop.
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

/** The reason of the stop that stands for a hold. It is on record, so it is never reworded. */
export const HOLD_REASON = 'held after a recovery';

/** Whether people ordered this stop for this device, so that only `releaseClient` ends it. */
export const isOrderedStop = ({ service, recovery }: Stop): boolean =>
  service === undefined && recovery === undefined;

export function holdAll(turn: Turn, { leaf: recovery, at }: Pick<Recovery, 'leaf' | 'at'>): void {
  const { state } = turn;
  // A state that was restored from a snapshot has the devices in another order.
  const entries = [...state.devices.values()].sort((a, b) => (a.device.id < b.device.id ? -1 : 1));
  // The time of this entry is that of the last surviving one. The devices were not stopped then.
  const delay = { delayed: true, happened: { earliest: at, latest: at } };
  for (const entry of entries) hold(turn, entry, recovery, delay);
  voidForStop(turn, new Set(state.devices.keys()));
}

/**
 * A device that is registered before people have confirmed a recovery begins held: it may have been registered and stopped in the lost
 * records, and a registration takes only the signatures of a routine order.
 * @returns whether it is held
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
