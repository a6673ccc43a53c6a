/**
 * The clocks of this machine. Node's monotonic clock (on Linux CLOCK_MONOTONIC) stops during a suspend and the uptime does
 * not: a suspend shows in the difference.
 */

import { openSync, readSync } from 'node:fs';
import { platform } from 'node:os';
import type { LocalClocks } from './core/interlock.js';
import { type MonoNs, NS_PER_MS, monoNs } from '../time/types.js';

/** Nanoseconds on the monotonic clock of this process. */
export const monotonicNow = (): MonoNs => monoNs(process.hrtime.bigint());

/**
 * /proc/uptime, opened once. `os.uptime()` opens it at each call and, when out of file descriptors, silently returns whole seconds, which
 * looks like a jump. Other systems have no usable uptime, but their monotonic clock runs on during a suspend, so the lease simply ends. In
 * a Linux sandbox without this file no suspend is detected.
 */
const uptimeFile = openUptime();
const uptimeText = Buffer.alloc(64);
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
  const uptime = readUptime();
  const after = monotonicNow();
  return { before, uptime, after };
}

function readUptime(): bigint | null {
  if (uptimeFile === null) return null;
  const length = readSync(uptimeFile, uptimeText, 0, uptimeText.length, 0);
  // Seconds with two decimals, then the idle time.
  const [hundredths = ''] = uptimeText.toString('latin1', 0, length).replace('.', '').split(' ');
  return BigInt(hundredths) * 10n * NS_PER_MS;
}

function openUptime(): number | null {
  if (platform() !== 'linux') return null;
  try {
    return openSync('/proc/uptime', 'r');
  } catch {
    return null;
  }
}
