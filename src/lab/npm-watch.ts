/**
 * Detects that the npm which started this process has ended. npm runs programs through a shell that does not forward signals, so ending npm
 * (by a supervisor, a container or `kill %1`) would otherwise leave the program running for ever.
 */

import { readFileSync } from 'node:fs';

const POLL_INTERVAL_MS = 500;

interface ProcessFacts {
  readonly parent: number;
  readonly command: readonly string[];
}

/** Returns null on systems without /proc, where only the end of the direct parent is detected. */
function factsOf(pid: number): ProcessFacts | null {
  try {
    // proc(5): the second field is a name in parentheses, which may hold spaces; the fourth is the parent.
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const parent = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
    return { parent, command: readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0') };
  } catch {
    return null;
  }
}

/**
 * Calls `ended` once when the npm that started this process has ended. Does nothing in a process that npm did not start: that one may
 * outlive its shell.
 *
 * @param parent the parent at the start of this process, if it may have ended since
 */
export function whenNpmEnds(ended: () => void, parent = process.ppid): void {
  if (process.env['npm_command'] === undefined) return;
  const shell = factsOf(parent);
  // After a SIGKILL of npm, its shell still waits for this process, and only the shell's parent has changed.
  const npm = shell?.command[1] === '-c' ? shell.parent : null;
  const timer = setInterval(() => {
    if (process.ppid === parent && (npm === null || factsOf(parent)?.parent === npm)) return;
    clearInterval(timer);
    ended();
  }, POLL_INTERVAL_MS);
  timer.unref();
}
