/**
 * Detects from another thread that the clock's worker is stalled, within a second of its last heartbeat. The worker sends a heartbeat at
 * least every 100 ms. A stall is 700 ms without a heartbeat. Each check is timed for the moment at which the last heartbeat would be 700 ms
 * old, so a stall is found within 800 ms, unless the checking thread was itself delayed.
 */

import { NS_PER_MS, type MonoNs } from '#base/time/types.js';
import { WORKER_STALL_NS } from './core/reading.js';
import { readMono } from './monotonic.js';

/** The time between two checks during a stall. */
const RECHECK_MS = 200;
/** Keeps checks apart while a heartbeat is about to become too old. */
const MARGIN_MS = 100;

/**
 * @param onStall called once for each stall, with the time since the last heartbeat
 * @returns a function that stops the monitor
 */
export function startStallMonitor(
  heartbeat: () => MonoNs,
  onStall: (silentForNs: bigint) => void,
): () => void {
  let stalled = false;
  let timer: NodeJS.Timeout;
  const checkAfter = (ms: number): void => {
    timer = setTimeout(() => {
      const silentFor = readMono() - heartbeat();
      const isStalled = silentFor > WORKER_STALL_NS;
      checkAfter(isStalled ? RECHECK_MS : Number((WORKER_STALL_NS - silentFor) / NS_PER_MS) + MARGIN_MS);
      if (isStalled && !stalled) onStall(silentFor);
      stalled = isStalled;
    }, ms).unref();
  };
  checkAfter(RECHECK_MS);
  return () => clearTimeout(timer);
}
