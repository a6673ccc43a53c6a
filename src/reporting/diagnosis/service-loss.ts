/**
 * Decides from the TSAs' leases whether the service is lost, for the nodes' alarm SERVICE_LOST and for `taactl doctor`. The service is *lost*
 * if most of the TSAs that had a lease at some moment have got no certificate since, and their leases have ended. Each bar runs from a
 * device's last certificate to the end of that lease:
 *
 *   a   ├────┤                               a was switched off long before, and takes no part
 *   b                ├───────┤
 *   c                  ├───────┤             b, c and d still had a lease at the moment ▲, and none has been renewed
 *   d                    ├───────┤
 *   e                                 ├───────┤   e is served, but one is fewer than three
 *                        ▲                 now
 *
 * The service is also lost once no TSA has a lease, however far apart the leases ended. The leases come from the log, so every node
 * finds the same loss, also after a restart.
 */

import { DAY_S, NS_PER_S } from '#base/time/types.js';

/** A device's newest lease, in TAI ns. Both are 0 if it never had one. */
export interface LastLease {
  readonly from: bigint;
  readonly until: bigint;
  /** The device is still audited, but its own audits earn no new lease. */
  readonly isTurnedDown?: boolean;
}

/** Whether this gap in a TSA's evidence keeps the TSA from getting a lease, although none of its audits fails. */
export const turnsDown = (gap: string | null): boolean => gap === 'inconclusive' || gap === 'notRecording';

export interface ServiceLoss {
  /** When the last of the devices was certified. Unit: TAI ns. */
  readonly at: bigint;
  readonly lost: number;
  /** The devices that were certified later, or still have a lease. */
  readonly kept: number;
}

/** A device that has been away for so long no longer keeps another from being the only one. */
const ABSENT_AFTER = BigInt(DAY_S) * NS_PER_S;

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

/**
 * A shutdown of a TSA by its owner at a time when the service was not lost, and this TSA was not stopped. Such a shutdown must start no
 * alarm. For example, a and b above may have gone long ago, one after the other, and e is shut down each night. No TSA then has a lease,
 * but nothing has happened to a and b that was not known in the day.
 */
export interface QuietShutDown {
  /** Unit: TAI ns. */
  readonly at: bigint;
  /** The ids of the TSAs that the TAA refused a lease then, as during a suspension. They are expected back once they are released. */
  readonly refused: readonly string[];
}

/** Whether every lease that has ended by `now` was already missing at the shutdown. There is then no loss of service. */
export function haveEndedBefore(
  leases: readonly (LastLease & { readonly id: string })[],
  now: bigint,
  shutDown: QuietShutDown | null,
): boolean {
  if (shutDown === null) return false;
  const refused = new Set(shutDown.refused);
  const ended = leases.filter(({ until }) => until > 0n && until < now);
  return ended.every(({ id, until }) => until < shutDown.at && !refused.has(id));
}

const isAlone = (leases: readonly LastLease[], at: bigint): boolean =>
  leases.filter(({ until }) => until > 0n && until >= at - ABSENT_AFTER).length === 1;

const newestFirst = (a: bigint, b: bigint): number => Number(b - a);
