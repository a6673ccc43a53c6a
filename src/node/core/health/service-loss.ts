/**
 * Judges the service by its result: which TSAs have a lease. A *loss of service* is a moment at which most of the TSAs that were being
 * served got their last certificate. Each bar runs from a device's last certificate to the end of that lease:
 *
 *   a   ├────┤                               a was switched off long before, and takes no part
 *   b                ├───────┤
 *   c                  ├───────┤             b, c and d still had a lease at the moment ▲, and none has been renewed
 *   d                    ├───────┤
 *   e                                 ├───────┤   e is served, but one is fewer than three
 *                        ▲                 now
 *
 * The service is also lost once no TSA has a lease, however far apart the leases ended. The loss follows from the log alone, so every
 * node finds the same one, also after a restart.
 */

import type { StateMachine } from '#state-machine/api.js';
import type { DeviceCondition, EvidenceGap } from '#state-machine/audits/conditions.js';
import { conditionFactsOf, conditionOf, lastResultsOf } from '#state-machine/audits/device-condition.js';
import { leasesOf } from '#state-machine/audits/leases.js';
import type { Device } from '#state-machine/model.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import type { HeldLeases } from './held-leases.js';

/** A device's newest lease, in TAI ns. Both are 0 if it never had one. */
export interface LastLease {
  readonly from: bigint;
  readonly until: bigint;
  /** The device is still audited, but its own audits earn no new lease. */
  readonly isTurnedDown?: boolean;
}

export interface DeviceLease extends LastLease {
  readonly device: Pick<Device, 'id' | 'identity'>;
}

export interface ServiceLoss {
  /** When the last of the devices was certified. Unit: TAI ns. */
  readonly at: bigint;
  readonly lost: number;
  /** The devices that were certified later, or still have a lease. */
  readonly kept: number;
}

/** In these conditions the TAA refuses a lease on purpose. */
const REFUSED: readonly DeviceCondition[] = ['compromised', 'held', 'stopped', 'suspended', 'failed'];

const TURNED_DOWN: readonly (EvidenceGap | null)[] = ['inconclusive', 'notRecording'];

/** A device that has been away for so long no longer keeps another from being the only one. */
const ABSENT_AFTER = BigInt(DAY_S) * NS_PER_S;

/** One for each device that should have a lease. @param now TAI ns */
export function lastLeases(
  stateMachine: Pick<StateMachine, 'devices' | 'audit' | 'policyFor' | 'evidenceGap'>,
  held: Pick<HeldLeases, 'resultsOf'>,
  now: bigint,
): readonly DeviceLease[] {
  return stateMachine.devices().flatMap((device) => {
    const { lease } = stateMachine.policyFor(device);
    if (lease === 0n || device.tokenAudit !== undefined) return [];
    const facts = conditionFactsOf(stateMachine, device, held.resultsOf(device));
    const { certified } = facts;
    const condition = conditionOf(facts, now);
    if (certified?.lease === 0n || REFUSED.includes(condition)) return [];
    const isTurnedDown = condition === 'expired' && TURNED_DOWN.includes(stateMachine.evidenceGap(device.id));
    if (certified !== null)
      return { device, isTurnedDown, from: certified.at, until: certified.at + certified.lease };
    // The state's own end of the lease would be that of a certificate that is not published.
    if (lastResultsOf(stateMachine, device).certified !== null) return { device, from: 0n, until: 0n };
    // Audits without a certificate may have pushed the last certified one out of the state.
    const { until } = leasesOf(device);
    return { device, isTurnedDown, from: until === 0n ? 0n : until - lease, until };
  });
}

export const countLeased = (leases: readonly LastLease[], now: bigint): number =>
  leases.filter(({ until }) => until >= now).length;

/**
 * The newest loss of service from which the devices have not come back; null if there is none.
 * @param dismissedAt leases that ended before this time are no loss. Unit: TAI ns.
 */
export function findServiceLoss(
  leases: readonly LastLease[],
  now: bigint,
  dismissedAt = 0n,
): ServiceLoss | null {
  const lapsed = leases.filter(({ until }) => until > dismissedAt && until < now);
  const leased = countLeased(leases, now);
  const starts = lapsed.map(({ from }) => from).sort(newestFirst);
  const ends = lapsed.map(({ until }) => until).sort(newestFirst);
  // Going back in time: `begunLater` leases began after `at`, and `lasting` ones had not ended by then.
  let lasting = 0;
  for (const [begunLater, at] of starts.entries()) {
    if (at === starts[begunLater - 1]) continue;
    while ((ends[lasting] ?? -1n) >= at) lasting += 1;
    const lost = lasting - begunLater;
    const kept = leased + begunLater;
    if (lost > kept && (lost >= 2 || isAlone(leases, at))) return { at, lost, kept };
  }
  const isNoneServed = leased === 0 && lapsed.some(({ isTurnedDown = false }) => !isTurnedDown);
  return isNoneServed ? { at: starts[0] ?? 0n, lost: lapsed.length, kept: 0 } : null;
}

const isAlone = (leases: readonly LastLease[], at: bigint): boolean =>
  leases.filter(({ until }) => until > 0n && until >= at - ABSENT_AFTER).length === 1;

const newestFirst = (a: bigint, b: bigint): number => Number(b - a);
