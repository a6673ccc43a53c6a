/** Notifies subscribers that certificates are in doubt, and marks the monthly reports on that period for correction. */

import type { LeafIndex } from '#audit/types.js';
import type { TaiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { notify } from '../subscribers/outbox.js';
import { markReportsAffectedSince } from '../subscribers/reports.js';
import type { ApplyContext } from '../apply-context.js';
import type { doubtCauseTitles } from './titles.js';

interface Period {
  /** Null: from the first certificate on. */
  readonly since: TaiNs | null;
  /** Null: without an end. */
  readonly until: TaiNs | null;
}

export interface DoubtChange extends Period {
  readonly change: 'proposed' | 'raised' | 'corrected' | 'withdrawn';
  /** The number by which people name the doubt. */
  readonly doubt: number;
  readonly cause: keyof typeof doubtCauseTitles;
  readonly devices: readonly string[] | 'all';
  readonly node?: string | undefined;
  /** The period before a correction. */
  readonly was?: Period | undefined;
  /** A further change will follow, so only the reports are marked. */
  readonly isInterim?: boolean;
}

const kinds = {
  proposed: 'doubtProposed',
  raised: 'doubtRaised',
  corrected: 'doubtCorrected',
  withdrawn: 'doubtWithdrawn',
} as const;

/** @param leaf the record that raises, corrects or withdraws the doubt */
export function notifyDoubtChange(context: ApplyContext, leaf: LeafIndex, doubt: DoubtChange): void {
  if (!hasFeature(context.state.version, 'doubts')) return;
  const { change, cause, node, was = doubt } = doubt;
  const [since, until] = [doubt.since ?? undefined, doubt.until ?? undefined];
  for (const { device, subscriber } of addresseesOf(context, doubt.devices)) {
    const subscribers = subscriber === null ? 'all' : [subscriber];
    // The orders that revoke a device key or a node key send this notice themselves. No order revokes a unit's key for a device.
    if (change === 'raised' && cause === 'unitKey')
      notify(context, { kind: 'keyCompromised', leaf, subscribers, facts: { device, key: cause, since } });
    const facts = { doubt: doubt.doubt, cause, device, node, since, until };
    if (doubt.isInterim !== true) notify(context, { kind: kinds[change], leaf, subscribers, facts });
    for (const period of [doubt, was])
      markReportsAffectedSince(context, leaf, subscribers, period.since ?? 0n);
  }
}

interface Addressee {
  readonly device?: string;
  /** Null: every subscriber. */
  readonly subscriber: string | null;
}

function addresseesOf({ state }: ApplyContext, devices: DoubtChange['devices']): readonly Addressee[] {
  if (devices === 'all') return [{ subscriber: null }];
  return [...new Set(devices)].sort().flatMap((device) => {
    const subscriber = state.devices.get(device)?.device.subscriber;
    return subscriber === undefined ? [] : [{ device, subscriber }];
  });
}
