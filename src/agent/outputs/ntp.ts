/**
 * Serves the TAA's time by NTP to programs that watch the host's clock. The time is also served while the interlock is closed, because those
 * programs must then see how wrong the clock is.
 */

import { DISTRIBUTED_TIME_REFID, servedTimeOf, type ServedTime } from '#clock/ntp-server/served-time.js';
import { startNtpServer } from '#clock/ntp-server/server.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { leapToday, timeAt } from '../core/status.js';
import { listenError } from '../network.js';
import type { Observation, SharedState } from '../shared-state.js';

/** A server of UTC(NICT) is 1, and a node 2. */
const STRATUM = 3;

/** Null, which clients see as unsynchronised, in holdover and while the time is unknown. */
export function ntpTimeOf({ snapshot, clocks }: Omit<Observation, 'status'>): ServedTime | null {
  const time = timeAt(snapshot, clocks);
  return time?.state === 'synchronised' ? servedTimeOf(time, leapToday(time)) : null;
}

/** Serves until the thread ends. @throws AgentError */
export async function serveNtp(address: HostPort, shared: SharedState): Promise<void> {
  const now = (): ServedTime | null => ntpTimeOf(shared.observe());
  await startNtpServer({ ...address, stratum: STRATUM, refid: DISTRIBUTED_TIME_REFID, now }).catch(
    (cause: unknown) => {
      throw listenError('ntp', address, cause);
    },
  );
}
