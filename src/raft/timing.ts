/** Timer profiles. Safety never depends on any of these numbers; how soon a lost leader is replaced does. */

import { durNs, NS_PER_MS } from '#base/time/types.js';
import type { RaftLimits, TimingProfile } from './driver-api.js';

const milliseconds = (value: bigint): TimingProfile['heartbeat'] => durNs(value * NS_PER_MS);

/**
 * For sites a few milliseconds apart. A single fsync may stall for 400 ms without an election. Heartbeats are most of an idle node's work,
 * so only three fit into the shortest election timeout. After any heartbeat, a process may pause for 250 ms.
 */
export const LAN_TIMING: TimingProfile = {
  heartbeat: milliseconds(100n),
  electionMin: milliseconds(350n),
  electionMax: milliseconds(650n),
};

/**
 * Sites up to 200 ms apart (round trip), over links that sometimes pause. The wait for a quiet leader outlasts a pause of 0.5 s that begins
 * just before a heartbeat. A turn lasts a round trip, in which a candidate collects its pre-votes.
 */
export const WAN_TIMING: TimingProfile = {
  heartbeat: milliseconds(200n),
  electionMin: milliseconds(1500n),
  electionMax: milliseconds(3000n),
  quietLeader: { wait: milliseconds(1000n), turn: milliseconds(200n) },
};

const MIB = 1 << 20;

/**
 * Enough for some thousand 512-byte records in flight; a few MiB of memory a node. One append message occupies both ends for
 * some milliseconds a MiB, in which no heartbeat is read or sent: hence many small ones rather than a large one.
 */
export const DEFAULT_LIMITS: Required<RaftLimits> = {
  maxUncommittedBytes: 16 * MIB,
  maxAppendBytes: MIB / 4,
  maxInflightAppends: 64,
  maxInflightBytes: 8 * MIB,
  maxCacheBytes: 16 * MIB,
  trailingEntries: 10_240,
  trimBytes: 64 * MIB,
  trimIntervalNs: 3_600_000_000_000,
};
