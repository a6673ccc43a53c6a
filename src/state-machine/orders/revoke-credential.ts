import type { LeafIndex } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { optional, orderFormat, reason, spki } from '#evidence/order-fields.js';
import { setCredentialStatus, revokeOnOtherDevices } from '../audits/device-keys.js';
import { updateDoubts } from '../doubts.js';
import { notify } from '../subscribers/outbox.js';
import type { ApplyContext } from '../apply-context.js';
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
  requiredVersion: ({ since }) =>
    since === undefined ? firstVersionWith.keyCompromise : firstVersionWith.doubts,
  notes: { spki: 'refused for ever: somebody else may have it', since: 'optional, from version 7: TAI ns' },
  roles: ['admin', 'security-officer'],
  approval: 'atOnce',
  outlivesClosing: () => true,
  record: 'credential',
  recordFields: (order) => ({
    device: order.device,
    spki: order.spki,
    since: order.since,
    reason: order.reason,
    change: 'compromised',
  }),
  apply: (context, order, { record }) => {
    const outcome = setCredentialStatus(context, order, 'compromised', record);
    if (outcome.ok && outcome.leaf !== null) {
      revokeOnOtherDevices(context, order, outcome.leaf);
      notifyKeyHolders(context, order, outcome.leaf);
      updateDoubts(context, outcome.leaf);
    }
    return outcome;
  },
});

/** Notifies the subscribers whose devices had the key. */
function notifyKeyHolders(context: ApplyContext, order: Revocation, leaf: LeafIndex): void {
  const { devices, version } = context.state;
  const holders = [...devices.values()]
    .map(({ device }) => device)
    .filter(({ credentials }) => credentials.some((key) => equalBytes(key.spki, order.spki)));
  const notifyAbout = (subscribers: readonly string[], device: string): void => {
    notify(context, { kind: 'keyCompromised', leaf, subscribers, facts: { device, since: order.since } });
  };
  const subscribers = holders.map(({ subscriber }) => subscriber);
  if (!hasFeature(version, 'concernNotices')) {
    notifyAbout(subscribers, order.device);
    return;
  }
  // Each notice names one of the recipient's own devices, so that nobody learns of another subscriber's device.
  for (const subscriber of [...new Set(subscribers)].sort()) {
    const own = holders.filter((holder) => holder.subscriber === subscriber).map(({ id }) => id);
    notifyAbout([subscriber], own.includes(order.device) ? order.device : (own.sort()[0] ?? order.device));
  }
}
