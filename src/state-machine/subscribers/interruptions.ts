/**
 * Interruptions of the service for everybody, a site, a subscriber or a device. They are ordered, announced in advance unless they are
 * emergencies, and begin and end by cluster time. Affected devices are stopped as by a stop order, so that the evidence about their
 * time-stamps shows it (src/evidence/moment/restriction.ts).
 */

import type { LeafIndex } from '#audit/types.js';
import type { TaiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import type { Member } from '#evidence/members/membership.js';
import { voidForStop } from '../audits/apply.js';
import { viewOf } from '../members/members.js';
import type { Device } from '../model.js';
import { notify } from './outbox.js';
import { refuse, type CommandRefusal } from '../refusals.js';
import { withRestriction, restrictionFields } from '../audits/device-state.js';
import { MAX_DEVICES, type DeviceState, type State } from '../state.js';
import type { ApplyContext } from '../apply-context.js';
import type { ServiceScope, Interruption } from './interruption-state.js';

/** The most interruptions with the same scope. Several are only useful one after another. */
const MAX_OF_SCOPE = 4;
/** Derived from the other limits, so that no scope can use up the capacity of another. */
export const MAX_INTERRUPTIONS = MAX_OF_SCOPE * (2 * MAX_DEVICES + 256);

const concerns = ({ of, name }: ServiceScope, { id, subscriber }: Device): boolean =>
  of === 'all' || (of === 'subscriber' && name === subscriber) || (of === 'device' && name === id);

const interruptionOf = ({ interruptions }: State, device: Device): Interruption | undefined =>
  interruptions.find(({ scope, hasBegun }) => hasBegun && concerns(scope, device));

/** Whether the service for this device has ended for good. */
export const isTerminated = ({ interruptions }: State, device: Device): boolean =>
  interruptions.some(({ scope, isFinal, hasBegun }) => isFinal && hasBegun && concerns(scope, device));

/** The termination that ends the service for this device first, or has ended it; undefined if none is ordered. */
export const terminationOf = (
  interruptions: readonly Interruption[],
  device: Device,
): Interruption | undefined =>
  interruptions
    .filter(({ scope, isFinal }) => isFinal && concerns(scope, device))
    .sort((a, b) => Number(a.from - b.from))[0];

/** The subscribers whose devices are in the scope. */
export function subscribersIn({ devices }: State, { of, name }: ServiceScope): readonly string[] | 'all' {
  if (of === 'subscriber') return [name];
  if (of !== 'device') return 'all';
  const owner = devices.get(name)?.device.subscriber;
  return owner === undefined ? [] : [owner];
}

/** The scope as the facts of a notice; an absent field means all sites or all devices. */
export const noticeScopeOf = ({
  of,
  name,
}: ServiceScope): { readonly site?: string; readonly device?: string } =>
  of === 'site' || of === 'device' ? { [of]: name } : {};

/** The reason why this scope cannot be interrupted, or null. */
export function checkScope(state: State, { of, name }: ServiceScope): CommandRefusal | null {
  const unknown = (detail: string): CommandRefusal => refuse('SCOPE_NOT_ALLOWED', detail);
  const same = state.interruptions.filter(({ scope }) => scope.of === of && scope.name === name);
  // The total can still be reached, because interruptions of deregistered devices stay until they are ended.
  const isFull = state.interruptions.length >= MAX_INTERRUPTIONS;
  if (isFull || same.length >= MAX_OF_SCOPE) return refuse('TOO_MANY_INTERRUPTIONS');
  switch (of) {
    case 'all':
      return name === '' ? null : unknown('the scope "all" takes no name');
    case 'device':
      return state.devices.has(name) ? null : unknown('no such device is registered');
    case 'subscriber':
      return Array.from(state.devices.values()).some(({ device }) => device.subscriber === name)
        ? null
        : unknown('the subscriber has no device');
    case 'site':
      return checkSiteScope(state, name);
  }
}

/** A site can be interrupted only if another site can take over. */
function checkSiteScope(state: State, name: string): CommandRefusal | null {
  const measuring = viewOf(state.members).current.members.filter(({ kind }) => kind === 'full');
  const isServed = ({ site }: Member): boolean =>
    site !== name && !state.interruptions.some(({ scope }) => scope.of === 'site' && scope.name === site);
  if (!measuring.some(({ site }) => site === name))
    return refuse('SCOPE_NOT_ALLOWED', 'no node at this site audits TSAs');
  return measuring.some(isServed)
    ? null
    : refuse('SCOPE_NOT_ALLOWED', 'no other site would measure: suspend the service for all');
}

/** Adds an interruption to the list. It begins when it is due. */
export function planInterruption(state: State, ordered: Omit<Interruption, 'hasBegun'>): Interruption {
  const planned = { ...ordered, hasBegun: false };
  state.interruptions = [...state.interruptions, planned];
  return planned;
}

export function removeInterruption(state: State, interruption: Interruption): void {
  state.interruptions = state.interruptions.filter((each) => each !== interruption);
}

/** When the next interruption begins or ends; null if none is scheduled. */
export function nextInterruption({ interruptions }: State): TaiNs | null {
  let next: TaiNs | null = null;
  for (const { hasBegun, from, until } of interruptions) {
    const at = hasBegun ? until : from;
    if (at !== null && (next === null || at < next)) next = at;
  }
  return next;
}

/** Begins and ends the interruptions that are due. Runs before the command of an entry. */
export function advanceInterruptions(context: ApplyContext): void {
  const { state, time } = context;
  const next = nextInterruption(state);
  if (next === null || time < next) return;
  for (const each of state.interruptions) {
    if (!each.hasBegun && each.from <= time) beginInterruption(context, each);
  }
  for (const each of state.interruptions) {
    if (!each.hasBegun || each.until === null || each.until > time) continue;
    const leaf = endInterruption(context, each);
    if (!hasFeature(state.version, 'concernNotices')) continue;
    const facts = { ...noticeScopeOf(each.scope), from: time };
    notify(context, { kind: 'serviceResumed', leaf, subscribers: subscribersIn(state, each.scope), facts });
  }
}

/** Puts an interruption in force: stops the affected devices and voids their uncertified audits. */
export function beginInterruption(context: ApplyContext, planned: Interruption): void {
  const { state } = context;
  const interruption = { ...planned, hasBegun: true };
  state.interruptions = [...state.interruptions.filter((each) => each !== planned), interruption];
  context.record('interruption', { service: planned.leaf, change: 'began' });
  const stopped = new Set<string>();
  for (const entry of sortedDevices(state)) {
    if (entry.device.stop !== null || !concerns(interruption.scope, entry.device)) continue;
    stop(context, entry, interruption);
    stopped.add(entry.device.id);
  }
  if (stopped.size > 0) voidForStop(context, stopped);
  if (interruption.scope.of === 'site') context.events.push({ kind: 'membershipChanged' });
}

/**
 * Ends an interruption. A device that another interruption also affects stays stopped.
 * @returns the leaf of the record
 */
export function endInterruption(context: ApplyContext, interruption: Interruption): LeafIndex {
  const { state } = context;
  removeInterruption(state, interruption);
  const leaf = context.record('interruption', { service: interruption.leaf, change: 'ended' });
  for (const entry of sortedDevices(state)) {
    const { device } = entry;
    if (device.stop?.service !== interruption.leaf) continue;
    const other = interruptionOf(state, device);
    if (other === undefined) release(context, entry);
    else entry.device = { ...device, stop: { ...device.stop, service: other.leaf } };
  }
  if (interruption.scope.of === 'site') context.events.push({ kind: 'membershipChanged' });
  return leaf;
}

/** Sorted, because a state restored from a snapshot iterates in a different order. */
const sortedDevices = ({ devices }: State): readonly DeviceState[] =>
  [...devices.values()].sort((a, b) => (a.device.id < b.device.id ? -1 : 1));

/** A device that is registered while its service is interrupted begins stopped. */
export function stopIfInterrupted(context: ApplyContext, entry: DeviceState): void {
  const interruption = interruptionOf(context.state, entry.device);
  if (interruption !== undefined) stop(context, entry, interruption);
}

function stop(context: ApplyContext, entry: DeviceState, { leaf: service, reason }: Interruption): void {
  const { device } = entry;
  const leaf = context.record('stopOrder', {
    device: device.id,
    reason,
    service,
    ...restrictionFields(context.state, device),
  });
  entry.device = {
    ...withRestriction(context.state, device),
    stop: { leaf, reason, acknowledgedLeaf: null, service },
  };
  context.events.push({ kind: 'stopOrdered', device: entry.device });
}

function release(context: ApplyContext, entry: DeviceState): void {
  const { device } = entry;
  if (device.stop === null) return;
  const { leaf: order, reason, service } = device.stop;
  context.record('stopRelease', {
    device: device.id,
    reason,
    service,
    order,
    ...restrictionFields(context.state, device),
  });
  entry.device = { ...withRestriction(context.state, device), stop: null };
  context.events.push({ kind: 'stopReleased', device: entry.device, order });
}
