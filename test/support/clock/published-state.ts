/** Builds the state that the clock's worker thread publishes, for tests of the code that reads the time from that state. */

import type { PublishedClockState } from '#clock/core/reading.js';
import { NS_PER_MS, NS_PER_S, taiNs, type MonoNs } from '#base/time/types.js';

/**
 * A synchronised clock that took its last sample at `mono`, when it served `tai`. The true time was then within 1 ms of `tai`, and that
 * bound does not grow. A sample is stale after 600 s.
 */
export function publishedAt(mono: MonoNs, tai: bigint) {
  return {
    state: 'synchronised',
    epoch: 3,
    samples: 8,
    known: {
      bound: { mono, lo: tai - mono - NS_PER_MS, hi: tai - mono + NS_PER_MS, ratePpb: 0n, rhoPpb: 0n },
      overlay: { mono, tai: taiNs(tai), ratePpb: 0n, untilMono: mono, afterPpb: 0n },
      lastSampleMono: mono,
    },
    limits: {
      samplesNeeded: 8,
      addressesNeeded: 1,
      staleAfterNs: 600n * NS_PER_S,
      syncNs: 10n * NS_PER_MS,
      holdNs: 50n * NS_PER_MS,
    },
    leap: 'none',
    unmonitored: true,
    anomaly: 'none',
    peers: 'agree',
    peerRounds: 4,
  } as const satisfies PublishedClockState;
}
