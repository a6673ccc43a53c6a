/** Waits for a condition on a cluster of real processes, for much longer than it should take: the machine may be busy. */

import { setTimeout as delay } from 'node:timers/promises';

/** The time after which any wait for a cluster is taken for a hang. */
export const TIMEOUT_MS = 180_000;
const MIN_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1_000;
/** A check such as `taactl compliance status` would otherwise take the processors from the work that it waits for. */
const PAUSE_PER_CHECK_TIME = 3;

/** @throws if the condition does not hold in time; a check that fails is repeated */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + TIMEOUT_MS;
  const answered = async (): Promise<boolean> => holds();
  for (;;) {
    const begun = performance.now();
    if (await answered().catch(() => false)) return;
    const now = performance.now();
    if (now > deadline) throw new Error(`waited in vain for ${what}`);
    await delay(Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, PAUSE_PER_CHECK_TIME * (now - begun))));
  }
}
