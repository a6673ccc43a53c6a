import type { HostView } from '#clock/core/host-clock/host-sync.js';
import type { ChronydTracking } from '#clock/core/packets/chronyd-packets.js';

/** What a chronyd says that has just corrected the host's clock by the server 192.0.2.9. */
export const followingView = (wallNs: bigint, tracking: Partial<ChronydTracking> = {}): HostView => ({
  wallNs,
  tracking: {
    kind: 'tracking',
    refid: 0xc000_0209,
    address: '192.0.2.9',
    stratum: 2,
    leap: 0,
    referenceTimeNs: wallNs,
    correction: 0,
    lastOffset: 0,
    rmsOffset: 0,
    frequencyPpm: 0,
    residualFrequencyPpm: 0,
    skewPpm: 0,
    rootDelay: 0.002,
    rootDispersion: 0,
    lastUpdateInterval: 1,
    ...tracking,
  },
  selected: {
    kind: 'sourceData',
    address: '192.0.2.9',
    refid: null,
    poll: 0,
    stratum: 1,
    selected: true,
    combined: false,
    mode: 'client',
    reachability: 255,
    sinceSample: 0,
  },
});
