/** Ends a process that reads files in the background. `process.exit` waits for every pending read, so it would never finish while a mount hangs. */

import { setTimeout as delay } from 'node:timers/promises';
import { readLanes } from '../files/read-lane.js';

/** The read of an ordinary poll ends well within this time. */
const WAIT_MS = 1_000;
const STEP_MS = 10;

/**
 * Exits with `code`, or by a signal if a read does not end.
 * @param signal by default one that systemd judges as it judges the code: SIGTERM is a clean end, and SIGKILL is a failure
 */
export async function exitProcess(
  code: number,
  signal: NodeJS.Signals = code === 0 ? 'SIGTERM' : 'SIGKILL',
): Promise<never> {
  for (let waitedMs = 0; isReading() && waitedMs < WAIT_MS; waitedMs += STEP_MS) await delay(STEP_MS);
  if (isReading()) {
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }
  process.exit(code);
}

/** Whether a read in the background is outstanding. */
export const isReading = (): boolean => Object.values(readLanes).some((lane) => lane.isReading);
