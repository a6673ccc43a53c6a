/** Waits for a condition on a cluster of real processes, for much longer than it should take: the machine may be busy. */

import { setTimeout as delay } from 'node:timers/promises';

/** The time after which any wait for a cluster is taken for a hang. */
export const TIMEOUT_MS = 180_000;
const MIN_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1_000;
/** A check such as `taactl compliance status` would otherwise take the processors from the work that it waits for. */
const PAUSE_PER_CHECK_TIME = 3;

/**
 * Whether the error may only mean "not yet": a call, a command or the reading of a file has failed. The errors of the language itself
 * mean a bug, and a failed assertion has already failed the test.
 */
function isExpected(error: unknown): error is Error {
  // fetch reports a lost connection as a TypeError with a cause.
  if (error instanceof TypeError) return error.cause !== undefined;
  // A command that has failed prints no JSON.
  if (error instanceof SyntaxError) return error.message.includes('JSON');
  if (error instanceof RangeError || error instanceof ReferenceError) return false;
  return error instanceof Error && !/^(AssertionError|TestFailure)$/.test(error.name);
}

/** @throws at once what a check throws unexpectedly; otherwise, with the last expected error, if the condition does not hold in time */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  timeoutMs = TIMEOUT_MS,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  let lastError: Error | undefined;
  for (;;) {
    const begun = performance.now();
    try {
      if (await holds()) return;
    } catch (error) {
      if (!isExpected(error)) throw error;
      lastError = error;
    }
    const now = performance.now();
    if (now > deadline) {
      const last = lastError === undefined ? '' : `; the last error was: ${lastError.message}`;
      throw new Error(`waited in vain for ${what}${last}`, { cause: lastError });
    }
    await delay(Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, PAUSE_PER_CHECK_TIME * (now - begun))));
  }
}
