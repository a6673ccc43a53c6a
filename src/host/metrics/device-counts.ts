/** Counts the TSAs by state for the metrics: how many may issue according to the log, and why the others may not. */

import type { Authority } from '../../authority/api.js';
import type { Device } from '../../authority/model.js';
import type { LastResults } from '../../rpc/backend.js';
import { MAX_INTERVALS_APART } from '../../verify/moment/clock.js';

/**
 * `certified`: the lease of the last certificate is running. `expired`: that lease has ended. `failed`: the last audit found the clock
 * wrong. `stopped`: by an order, or because all its keys are suspended. `new`: never audited.
 */
export const deviceStates = ['certified', 'expired', 'failed', 'stopped', 'new'] as const;
type DeviceState = (typeof deviceStates)[number];

export interface DeviceCounts {
  readonly states: Readonly<Record<DeviceState, number>>;
  /** Age of the oldest certificate whose lease runs. Unit: ns. Null if there is none. */
  readonly oldestCertificate: bigint | null;
}

type DeviceAudits = Pick<Authority, 'devices' | 'audit' | 'policyFor'>;

/** @param now TAI, ns */
export function countDevices(authority: DeviceAudits, now: bigint): DeviceCounts {
  const states = { certified: 0, expired: 0, failed: 0, stopped: 0, new: 0 };
  let oldestCertificate: bigint | null = null;
  for (const device of authority.devices()) {
    const { state, age } = deviceStateOf(authority, device, now);
    states[state]++;
    if (state === 'certified' && (oldestCertificate === null || age > oldestCertificate))
      oldestCertificate = age;
  }
  return { states, oldestCertificate };
}

function deviceStateOf(
  authority: DeviceAudits,
  device: Device,
  now: bigint,
): { readonly state: DeviceState; readonly age: bigint } {
  const without = (state: DeviceState) => ({ state, age: 0n });
  const byToken = device.tokenAudit !== undefined;
  if (device.stop !== null || (!byToken && device.credentials.every(({ suspended }) => suspended)))
    return without('stopped');
  if (device.lastSequence === 0) return without('new');
  const { certified, failed } = lastResultsOf(authority, device);
  if (failed || certified === null) return without(failed ? 'failed' : 'expired');
  const age = now - certified.at;
  // A TSA without interlock has no lease. Its certificate counts for as long as the next one could still vouch for the time between.
  const counts = byToken ? MAX_INTERVALS_APART * authority.policyFor(device).interval : certified.lease;
  return { state: age <= counts ? 'certified' : 'expired', age };
}

export function lastResultsOf(
  authority: Pick<Authority, 'audit'>,
  { id, lastSequence }: Device,
): LastResults {
  let failed = false;
  for (let sequence = lastSequence; sequence > 0; sequence--) {
    const audit = authority.audit(id, sequence);
    // The audits that the cluster remembers span more than one lease, so older ones do not matter.
    if (audit === undefined) break;
    const { outcome, deadline, policy } = audit;
    if (outcome?.kind === 'certified')
      return { certified: { sequence, at: deadline - policy.voidAfter, lease: policy.lease }, failed };
    failed ||= outcome?.kind === 'failed';
  }
  return { certified: null, failed };
}
