/** Makes the log of a cluster long. */

import { closedLoop } from '../support/closed-loop.js';
import type { TaaTarget } from '../support/taa-target.js';

const STEP_MS = 5_000;

/** Appends at least `appends` records, `concurrency` at a time; returns how many were appended. */
export async function age(target: TaaTarget, appends: number, concurrency: number): Promise<number> {
  let done = 0;
  while (done < appends) {
    await target.followLeader();
    const { opsPerSecond } = await closedLoop(target, concurrency, { warmMs: 0, runMs: STEP_MS });
    done += Math.round((opsPerSecond * STEP_MS) / 1000);
    console.error(`${done} of ${appends} appended, ${Math.round(opsPerSecond)}/s`);
  }
  return done;
}
