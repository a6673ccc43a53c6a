/** Reads the host's time since boot, which keeps counting while the host is suspended. */

import { openSync, readSync } from 'node:fs';
import { platform } from 'node:os';
import { NS_PER_MS } from '#base/time/types.js';

/**
 * Opens /proc/uptime for good. `os.uptime()` opens the file at each call and, when out of file descriptors, silently returns whole seconds,
 * which looks like a suspend.
 *
 * @returns a function that reads nanoseconds, in steps of 10 ms; null on other systems than Linux, and in a sandbox that hides the file
 */
export function openUptime(): (() => bigint) | null {
  if (platform() !== 'linux') return null;
  let file: number;
  try {
    file = openSync('/proc/uptime', 'r');
  } catch {
    return null;
  }
  const text = Buffer.alloc(64);
  return () => {
    const length = readSync(file, text, 0, text.length, 0);
    // Seconds with two decimals, then the idle time.
    const [hundredths = ''] = text.toString('latin1', 0, length).replace('.', '').split(' ');
    return BigInt(hundredths) * 10n * NS_PER_MS;
  };
}
