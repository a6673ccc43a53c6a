/**
 * Linux gives every session the same share of the processors, and a `nice` value counts only within one (sched(7), the autogroup
 * feature). A service has a session of its own: its priority would not help it against any other program.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { getPriority } from 'node:os';

/**
 * Gives this process's session the priority that the process has, if that is raised and the session is its own. Where the kernel does
 * not group by session, or does not permit it (`LimitNICE` in deploy/taad.service), everything stays as it is.
 */
export function preferThisSession(): void {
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
