/**
 * Checks whether the host's chronyd currently follows a time source. Its leap status is not enough: chronyd reports itself as synchronised
 * in `local` or `orphan` mode without any source, and in any mode long after its last update.
 */

import type { ChronydSource, ChronydTracking } from '../packets/chronyd-packets.js';
import { isLocalClock } from '../packets/refid-marks.js';
import { refidText } from '../packets/ntp-packet.js';

/** chronyd's reply to one query, and the host's wall clock at that moment in POSIX nanoseconds. */
export interface HostView {
  readonly tracking: ChronydTracking;
  /** The source that chronyd has selected; null if it has none. */
  readonly selected: ChronydSource | null;
  readonly wallNs: bigint;
}

/** The first test in this order that fails is reported. */
export const hostSyncTests = [
  'hostSynchronised',
  'hostFollowsSource',
  'hostSourceSelected',
  'hostSourceReachable',
  'hostUpdatedLately',
] as const;

export type HostSyncTest = (typeof hostSyncTests)[number];

/**
 * chronyd reports itself as synchronised long after its last update. After eight missed updates it is no longer trusted (as in
 * ClockBound).
 */
const MAX_MISSED_UPDATES = 8n;
const MIN_UPDATE_INTERVAL_NS = 1_000_000_000n;
/** More seconds than 64 bits of nanoseconds can hold. */
export const ABSURD_S = 2 ** 32;

export const nsNear = (seconds: number): bigint =>
  Math.abs(seconds) < ABSURD_S ? BigInt(Math.round(seconds * 1e9)) : 1n << 62n;

/** Time since chronyd's last update of its clock, nanoseconds; not negative. */
export function updateAge({ tracking, wallNs }: HostView): bigint {
  const since = wallNs - tracking.referenceTimeNs;
  return since > 0n ? since : 0n;
}

function updateInterval({ tracking, selected }: HostView): bigint {
  const last = nsNear(Math.max(0, tracking.lastUpdateInterval));
  const poll = selected === null ? 0n : nsNear(2 ** Math.max(-8, Math.min(20, selected.poll)));
  const longest = last > poll ? last : poll;
  return longest > MIN_UPDATE_INTERVAL_NS ? longest : MIN_UPDATE_INTERVAL_NS;
}

/**
 * Whether the tracking report is about the selected source. In local mode a source can still be selected, while the report
 * states the local clock, with no delay and no dispersion.
 */
function isAboutSelected({ tracking, selected }: HostView): boolean {
  if (isLocalClock(tracking.refid)) return false;
  if (selected === null) return true;
  if (selected.mode === 'referenceClock')
    return tracking.address === null && refidText(tracking.refid) === selected.refid;
  return tracking.address === selected.address;
}

export function checkHostSync(view: HostView): Readonly<Record<HostSyncTest, boolean>> {
  const { tracking, selected } = view;
  return {
    hostSynchronised: tracking.leap !== 3 && tracking.refid !== 0 && tracking.stratum < 16,
    hostFollowsSource: isAboutSelected(view),
    hostSourceSelected: selected !== null,
    hostSourceReachable: selected !== null && selected.reachability !== 0,
    hostUpdatedLately: updateAge(view) <= MAX_MISSED_UPDATES * updateInterval(view),
  };
}
