/**
 * Detects whether the hypervisor took a processor away from this virtual machine for long enough to cause a Raft election. A test must not
 * blame such an election on its own load.
 */

import { existsSync, readFileSync } from 'node:fs';

/** A leader may pause for 250 ms (src/raft/timing.ts), and needs some of that time for its own work. */
const LONG_PAUSE_MS = 150;
const TICK_MS = 10;
const SAMPLE_EVERY_MS = 200;

/** For each processor, how long the host has kept it from running: the field `steal` of proc_stat(5). */
const stolenMs = (): number[] =>
  existsSync('/proc/stat')
    ? (readFileSync('/proc/stat', 'latin1').match(/^cpu\d.*/gm) ?? []).map(
        (line) => Number(line.split(' ')[8]) * TICK_MS,
      )
    : [];

/** @returns whether the host took a processor away for so long during `action` that an election proves nothing */
export async function isPausedDuring(action: () => Promise<void>): Promise<boolean> {
  let last = stolenMs();
  let isPaused = false;
  const sample = (): void => {
    const now = stolenMs();
    isPaused ||= now.some((ms, cpu) => ms - (last[cpu] ?? ms) >= LONG_PAUSE_MS);
    last = now;
  };
  const timer = setInterval(sample, SAMPLE_EVERY_MS);
  await action().finally(() => clearInterval(timer));
  sample();
  return isPaused;
}
