/** Reads each TSA's newest lease from the replicated state. ./service.ts counts these leases to decide whether the TSAs have lost the service. */

import type { StateMachine } from '#state-machine/api.js';
import { turnsDown, type LastLease } from '#reporting/diagnosis/service-loss.js';
import type { DeviceCondition } from '#state-machine/audits/conditions.js';
import { conditionFactsOf, conditionOf, lastResultsOf } from '#state-machine/audits/device-condition.js';
import { leasesOf } from '#state-machine/audits/leases.js';
import type { Device } from '#state-machine/model.js';
import type { HeldLeases } from '../../core/health/held-leases.js';

export interface DeviceLease extends LastLease {
  /** The id of the device. */
  readonly id: string;
  readonly device: Device;
  /** The TAA refuses the device a lease on purpose, for example because it is stopped. */
  readonly isRefused: boolean;
}

/** In these conditions the TAA refuses a lease on purpose. */
const REFUSED: readonly DeviceCondition[] = ['compromised', 'held', 'stopped', 'suspended', 'failed'];

/** One for each device whose policy gives a lease. @param now TAI ns */
export function lastLeases(
  stateMachine: Pick<StateMachine, 'devices' | 'audit' | 'policyFor' | 'evidenceGap'>,
  held: Pick<HeldLeases, 'resultsOf'>,
  now: bigint,
): readonly DeviceLease[] {
  return stateMachine.devices().flatMap((device) => {
    const { id } = device;
    const { lease } = stateMachine.policyFor(device);
    if (lease === 0n || device.tokenAudit !== undefined) return [];
    const facts = conditionFactsOf(stateMachine, device, held.resultsOf(device));
    const { certified } = facts;
    if (certified?.lease === 0n) return [];
    const condition = conditionOf(facts, now);
    const isRefused = REFUSED.includes(condition);
    const known = {
      id,
      device,
      isRefused,
      isTurnedDown: condition === 'expired' && turnsDown(stateMachine.evidenceGap(id)),
    };
    if (certified !== null) return { ...known, from: certified.at, until: certified.at + certified.lease };
    // The state's own end of the lease would be that of a certificate that is not published.
    if (lastResultsOf(stateMachine, device).certified !== null) return { ...known, from: 0n, until: 0n };
    // Audits without a certificate may have pushed the last certified one out of the state.
    const { until } = leasesOf(device);
    return { ...known, from: until === 0n ? 0n : until - lease, until };
  });
}
