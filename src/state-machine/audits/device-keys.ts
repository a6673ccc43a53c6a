/** Suspends, restores and revokes the keys of devices. */

import { equalBytes } from '#base/bytes.js';
import { compareKeys } from '#base/cbor.js';
import { voidForKey } from './apply.js';
import { changeDevice } from './sessions.js';
import type { Credential } from '../model.js';
import type { GivenFor } from '../orders/kind.js';
import { notify } from '../subscribers/outbox.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { withRestriction, restrictionFields } from './device-state.js';
import type { ApplyContext } from '../apply-context.js';

/** Changes the status of a key. A suspended key can still become compromised; a compromised key is never restored. */
export function setCredentialStatus(
  context: ApplyContext,
  { device, spki }: { readonly device: string; readonly spki: Uint8Array },
  verdict: 'suspended' | 'restored' | 'compromised',
  record: GivenFor<'credential'>['record'],
): CommandOutcome {
  const { state } = context;
  const entry = state.devices.get(device);
  if (entry === undefined) return refuse('DEVICE_UNKNOWN');
  const { credentials } = entry.device;
  const concerned = credentials.find((key) => equalBytes(key.spki, spki));
  if (concerned === undefined) return refuse('CREDENTIAL_UNKNOWN');
  if (concerned.compromised) return refuse('KEY_COMPROMISED');
  const suspended = verdict !== 'restored';
  const compromised = verdict === 'compromised';
  if (!compromised && concerned.suspended === suspended) return refuse('CREDENTIAL_UNKNOWN');
  const leaf = record(suspended ? restrictionFields(state, entry.device) : {});
  const judged = { ...concerned, suspended, ...(compromised ? { compromised: true as const } : {}) };
  if (suspended) entry.device = withRestriction(state, entry.device);
  changeDevice(context, entry, {
    credentials: credentials.map((credential) => (credential === concerned ? judged : credential)),
  });
  if (suspended) voidForKey(context, entry.device);
  if (!compromised) {
    const kind = suspended ? 'keySuspended' : 'keyRestored';
    notify(context, { kind, leaf, subscribers: [entry.device.subscriber], facts: { device } });
  }
  return accept(leaf);
}

/**
 * Revokes a compromised key on all other devices that use it.
 * @param order the leaf of the order's record
 */
export function revokeOnOtherDevices(
  context: ApplyContext,
  { spki, reason }: { readonly spki: Uint8Array; readonly reason: string },
  order: number,
): void {
  const { state } = context;
  const isMeant = (key: Credential): boolean => !key.compromised && equalBytes(key.spki, spki);
  const concerned = [...state.devices].filter(([, { device }]) => device.credentials.some(isMeant));
  // Sorted, because a state restored from a snapshot iterates in a different order.
  for (const [device, entry] of concerned.sort(([a], [b]) => compareKeys(a, b))) {
    context.record('credential', {
      device,
      spki,
      change: 'compromised',
      reason,
      extends: order,
      ...restrictionFields(state, entry.device),
    });
    entry.device = withRestriction(state, entry.device);
    changeDevice(context, entry, {
      credentials: entry.device.credentials.map((key) =>
        isMeant(key) ? { ...key, suspended: true, compromised: true as const } : key,
      ),
    });
    voidForKey(context, entry.device);
  }
}
