/** Notifies the affected subscribers when the audit policy changes, with the old and new values. */

import type { LeafIndex } from '../../audit/types.js';
import type { AuditPolicy, Device } from '../model.js';
import { tell } from './outbox.js';
import type { Turn } from '../apply-context.js';

const terms = ['limit', 'interval', 'maxDelay', 'certificateLife', 'lease', 'voidAfter'] as const;

/** Notifies of a change of the cluster's policy. Devices that override all the changed values are not affected. */
export function tellNewPolicy(turn: Turn, leaf: LeafIndex, was: AuditPolicy, now: AuditPolicy): void {
  const changed = terms.filter((term) => was[term] !== now[term]);
  if (changed.length === 0) return;
  const isConcerned = ({ policy }: Device): boolean => changed.some((term) => policy[term] === undefined);
  const concerned = [...turn.state.devices.values()].filter(({ device }) => isConcerned(device));
  const subscribers = concerned.map(({ device }) => device.subscriber);
  tell(turn, {
    kind: 'termsChanged',
    leaf,
    subscribers,
    facts: { was: only(was, changed), now: only(now, changed) },
  });
}

/** @param was the policy that applied to the device before, including its overrides */
export function tellNewTerms(
  turn: Turn,
  leaf: LeafIndex,
  { id, subscriber }: Device,
  was: AuditPolicy,
  now: AuditPolicy,
): void {
  const changed = terms.filter((term) => was[term] !== now[term]);
  if (changed.length === 0) return;
  const facts = { device: id, was: only(was, changed), now: only(now, changed) };
  tell(turn, { kind: 'termsChanged', leaf, subscribers: [subscriber], facts });
}

const only = (policy: AuditPolicy, names: readonly (keyof AuditPolicy)[]): Partial<AuditPolicy> =>
  Object.fromEntries(names.map((name) => [name, policy[name]]));
