/**
 * Reads the clocks of this machine. Node's monotonic clock (on Linux CLOCK_MONOTONIC) stops during a suspend, but the uptime does not, so
 * the difference between the two reveals a suspend.
 */

import { openUptime } from '#platform/files/uptime.js';
import type { LocalClocks } from './core/interlock.js';
import { type MonoNs, NS_PER_MS, monoNs } from '#base/time/types.js';

/** Nanoseconds on the monotonic clock of this process. */
export const monotonicNow = (): MonoNs => monoNs(process.hrtime.bigint());

/**
 * Other systems than Linux have no usable uptime, but their monotonic clock runs on during a suspend, so the lease simply ends. In a Linux
 * sandbox without /proc/uptime no suspend is detected.
 */
const readUptime = openUptime();
const SLOW_READ = 5n * NS_PER_MS;
const ATTEMPTS = 3;

export function readLocalClocks(): LocalClocks {
  let clocks = readOnce();
  // Retry a slow reading: the process may have been preempted, and a small jump could hide in the gap.
  for (let i = 1; i < ATTEMPTS && clocks.after - clocks.before > SLOW_READ; i += 1) clocks = readOnce();
  return clocks;
}

function readOnce(): LocalClocks {
  const before = monotonicNow();
  const uptime = readUptime?.() ?? null;
  const after = monotonicNow();
  return { before, uptime, after };
}
