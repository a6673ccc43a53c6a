import type { LeafIndex } from '../../audit/types.js';
import { equalBytes } from '../../base/bytes.js';
import type { TaiNs } from '../../time/types.js';
import { optional, orderFormat, reason, spki } from '../../verify/order-fields.js';
import { judgeCredential, refuseElsewhere } from '../audits/device-keys.js';
import { noteDoubts } from '../doubts.js';
import { tell } from '../subscribers/outbox.js';
import type { Turn } from '../apply-context.js';
import { device, instant } from './fields.js';
import { orderKind } from './kind.js';

export interface Revocation {
  readonly device: string;
  readonly spki: Uint8Array;
  /** Since when somebody else may have had the key; absent if unknown. */
  readonly since?: TaiNs | undefined;
  readonly reason: string;
}

const format = orderFormat<'revokeCredential', Revocation>('revokeCredential', {
  device,
  spki,
  since: optional(instant),
  reason,
});

/** Permanently revokes a compromised key, for every device that has it. */
export const revokeCredential = orderKind(format, {
  since: 6,
  needs: ({ since }) => (since === undefined ? 6 : 7),
  notes: { spki: 'refused for ever: somebody else may have it', since: 'optional, from version 7: TAI ns' },
  roles: ['admin', 'security-officer'],
  approval: 'atOnce',
  record: 'credential',
  repeats: (order) => ({
    device: order.device,
    spki: order.spki,
    since: order.since,
    reason: order.reason,
    change: 'compromised',
  }),
  obey: (turn, order, { record }) => {
    const outcome = judgeCredential(turn, order, 'compromised', record);
    if (outcome.ok && outcome.leaf !== null) {
      refuseElsewhere(turn, order, outcome.leaf);
      tellHolders(turn, order, outcome.leaf);
      noteDoubts(turn, outcome.leaf);
    }
    return outcome;
  },
});

/** Notifies the subscribers whose devices had the key. */
function tellHolders(turn: Turn, order: Revocation, leaf: LeafIndex): void {
  const { devices, version } = turn.state;
  const holders = [...devices.values()]
    .map(({ device }) => device)
    .filter(({ credentials }) => credentials.some((key) => equalBytes(key.spki, order.spki)));
  const notify = (subscribers: readonly string[], device: string): void => {
    tell(turn, { kind: 'keyCompromised', leaf, subscribers, facts: { device, since: order.since } });
  };
  const subscribers = holders.map(({ subscriber }) => subscriber);
  if (version < 7) {
    notify(subscribers, order.device);
    return;
  }
  // Each notice names one of the recipient's own devices, so that nobody learns of another subscriber's device.
  for (const subscriber of [...new Set(subscribers)].sort()) {
    const own = holders.filter((holder) => holder.subscriber === subscriber).map(({ id }) => id);
    notify([subscriber], own.includes(order.device) ? order.device : (own.sort()[0] ?? order.device));
  }
}
