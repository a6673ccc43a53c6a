/** Provides virtual time for a loop that pauses with `node:timers/promises`, and reads `performance.now()`. Only one test at a time may use it. */

import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import type { ExecutionContext } from 'ava';

/** A loop that has paused for longer counts as endless. Its next pause throws, so that the test fails instead of hanging. */
const ENDLESS_AFTER_MS = 300_000;

/**
 * Ends each pause at once, and advances the clock by its length.
 * @param onPause lets the partner of the loop act during a pause
 * @returns the lengths of the pauses so far, in milliseconds
 */
export function skipPauses(t: ExecutionContext, onPause?: (count: number) => unknown): readonly number[] {
  const { setTimeout } = timers;
  const now = performance.now.bind(performance);
  const pauses: number[] = [];
  let skippedMs = 0;
  const skip = async (ms: number): Promise<void> => {
    if (skippedMs > ENDLESS_AFTER_MS) throw new Error('the loop does not end');
    pauses.push(ms);
    skippedMs += ms;
    await onPause?.(pauses.length);
    await timers.setImmediate();
  };
  Object.assign(timers, { setTimeout: skip });
  performance.now = () => now() + skippedMs;
  syncBuiltinESMExports();
  t.teardown(() => {
    Object.assign(timers, { setTimeout });
    Reflect.deleteProperty(performance, 'now');
    syncBuiltinESMExports();
  });
  return pauses;
}
