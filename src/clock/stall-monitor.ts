/**
 * Detects from another thread that the clock's worker is stalled, within a second of its last heartbeat. The worker sends a
 * heartbeat at least every 100 ms. 700 ms without one are a stall. The check runs every 200 ms, so a stall is found after 900
 * ms at most, unless this thread was itself delayed.
 */

import type { MonoNs } from '../time/types.js';
import { WORKER_STALL_NS } from './core/reading.js';
import { readMono } from './monotonic.js';

const CHECK_INTERVAL_MS = 200;

/**
 * @param onStall called once for each stall, with the time since the last heartbeat
 * @returns a function that stops the monitor
 */
export function startStallMonitor(
  heartbeat: () => MonoNs,
  onStall: (silentForNs: bigint) => void,
): () => void {
  let stalled = false;
  const timer = setInterval(() => {
    const silentFor = readMono() - heartbeat();
    const isStalled = silentFor > WORKER_STALL_NS;
    if (isStalled && !stalled) onStall(silentFor);
    stalled = isStalled;
  }, CHECK_INTERVAL_MS);
  timer.unref();
  return () => clearInterval(timer);
}
