/** Notifies the affected subscribers when the audit policy changes, with the old and new values. */

import type { LeafIndex } from '#audit/types.js';
import type { AuditPolicy, Device } from '../model.js';
import { notify } from './outbox.js';
import type { ApplyContext } from '../apply-context.js';

const terms = ['limit', 'interval', 'maxDelay', 'certificateLife', 'lease', 'voidAfter'] as const;

/** Notifies of a change of the cluster's policy. Devices that override all the changed values are not affected. */
export function notifyClusterPolicyChange(
  context: ApplyContext,
  leaf: LeafIndex,
  was: AuditPolicy,
  now: AuditPolicy,
): void {
  const changed = terms.filter((term) => was[term] !== now[term]);
  if (changed.length === 0) return;
  const isConcerned = ({ policy }: Device): boolean => changed.some((term) => policy[term] === undefined);
  const concerned = [...context.state.devices.values()].filter(({ device }) => isConcerned(device));
  const subscribers = concerned.map(({ device }) => device.subscriber);
  notify(context, {
    kind: 'termsChanged',
    leaf,
    subscribers,
    facts: { was: only(was, changed), now: only(now, changed) },
  });
}

/** @param was the policy that applied to the device before, including its overrides */
export function notifyDevicePolicyChange(
  context: ApplyContext,
  leaf: LeafIndex,
  { id, subscriber }: Device,
  was: AuditPolicy,
  now: AuditPolicy,
): void {
  const changed = terms.filter((term) => was[term] !== now[term]);
  if (changed.length === 0) return;
  const facts = { device: id, was: only(was, changed), now: only(now, changed) };
  notify(context, { kind: 'termsChanged', leaf, subscribers: [subscriber], facts });
}

const only = (policy: AuditPolicy, names: readonly (keyof AuditPolicy)[]): Partial<AuditPolicy> =>
  Object.fromEntries(names.map((name) => [name, policy[name]]));
