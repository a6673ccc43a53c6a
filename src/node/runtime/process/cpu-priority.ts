/**
 * Sets the CPU priorities of the node's Linux session and threads. Linux gives every session an equal share of the processors, and a `nice`
 * value counts only within a session (autogroups, sched(7)). A service has its own session, so its `nice` value alone would not help
 * against other programs.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

/**
 * Copies a raised process priority to the session, if this process leads the session. Does nothing if the kernel has no autogroups or
 * denies the change (`LimitNICE` in deploy/taad.service).
 */
export function raiseSessionPriority(): void {
  try {
    const priority = getPriority();
    if (priority < 0 && sessionOf('/proc/self/stat') === process.pid)
      writeFileSync('/proc/self/autogroup', priority.toString());
  } catch {
    // No such file, or not permitted.
  }
}

/** The name in parentheses may hold anything; the session is the sixth field. */
function sessionOf(file: string): number {
  const stat = readFileSync(file, 'latin1');
  return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[3]);
}

/** Lowers the priority of the calling thread, if that is permitted. @param nice from 1 to 19, the lowest */
export function lowerThreadPriority(nice: number): void {
  try {
    setPriority(0, nice);
  } catch {
    // The thread keeps its normal priority.
  }
}
