/** Raises the priority of the clock's thread, so that time stamps do not wait for other threads. Linux has a priority per thread. */

import { setPriority } from 'node:os';

const CLOCK_NICE = -15;

/**
 * Raises the priority of the calling thread. Without the permission to do so (`LimitNICE` in deploy/taad.service gives it) the
 * thread keeps the priority of its process; then a busy node states wider intervals, and nothing else changes.
 */
export function raiseThreadPriority(): void {
  try {
    setPriority(0, CLOCK_NICE);
  } catch {
    // Not permitted.
  }
}
