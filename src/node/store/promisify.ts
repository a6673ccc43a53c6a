/** Converts between callbacks and promises. The node's core and its storage interfaces use only callbacks. */

import { asError } from '#base/thrown.js';

/** Makes a callback-style call and returns its result as a promise. */
export function promisifyCall<T>(call: (done: (error: Error | null, value?: T) => void) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    call((error, value) => {
      if (error !== null) reject(error);
      else resolve(value as T);
    });
  });
}

/**
 * Passes a promise's outcome to a callback, exactly once. The callback runs outside the promise chain, so an exception from it is uncaught
 * and ends the process, instead of causing a second call.
 */
export function deliver<T>(outcome: Promise<T>, done: (error: Error | null, value?: T) => void): void {
  outcome.then(
    (value) => process.nextTick(done, null, value),
    (error: unknown) => process.nextTick(done, asError(error)),
  );
}
