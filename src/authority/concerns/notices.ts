/** Notices about restrictions of devices, addressed to the subscribers that own them. */

import type { LeafIndex } from '../../audit/types.js';
import { notify } from '../subscribers/outbox.js';
import type { ApplyContext } from '../apply-context.js';

/** Sends one notice per subscriber, however many of its devices were released from the hold after a recovery. */
export function notifyHoldRelease(context: ApplyContext, leaf: LeafIndex, devices: readonly string[]): void {
  const bySubscriber = new Map<string, string[]>();
  for (const device of [...new Set(devices)].sort()) {
    const subscriber = context.state.devices.get(device)?.device.subscriber;
    if (subscriber === undefined) continue;
    const own = bySubscriber.get(subscriber) ?? [];
    own.push(device);
    bySubscriber.set(subscriber, own);
  }
  for (const [subscriber, own] of bySubscriber) {
    const facts = { device: own.length === 1 ? own[0] : undefined, released: own.length };
    notify(context, { kind: 'holdReleased', leaf, subscribers: [subscriber], facts });
  }
}
