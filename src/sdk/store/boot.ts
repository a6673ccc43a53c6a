/** Reads Linux's boot id and time namespace, which show whether two processes read the same monotonic clock. */

import { readFileSync } from 'node:fs';
import { nullIfMissing } from './durable-file.js';

/** @throws the system's error on other systems than Linux, and in a sandbox that hides the file */
export const readBootId = (): string => readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim();

/** A name that two processes share only if they read the same monotonic clock; null if the system does not tell. */
export function readMonotonicClockName(): string | null {
  try {
    return readBootId() + (readTimeNamespace() ?? '');
  } catch {
    return null;
  }
}

/** A container may shift its monotonic clock (time_namespaces(7)). Null if the kernel has no time namespaces. */
function readTimeNamespace(): string | null {
  try {
    return readFileSync('/proc/self/timens_offsets', 'latin1');
  } catch (error) {
    return nullIfMissing(error);
  }
}
