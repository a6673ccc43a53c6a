/** Between callbacks and promises: the node's core and its storage interfaces know callbacks only. */

import { asError } from './errors.js';

/** The answer of a callback interface as a promise. */
export function asked<T>(call: (done: (error: Error | null, value?: T) => void) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    call((error, value) => {
      if (error !== null) reject(error);
      else resolve(value as T);
    });
  });
}

/**
 * A promise's outcome to a callback, exactly once. Outside the promise, so that what the callback throws is an uncaught
 * exception and ends the process, instead of coming back as a second outcome.
 */
export function deliver<T>(outcome: Promise<T>, done: (error: Error | null, value?: T) => void): void {
  outcome.then(
    (value) => process.nextTick(done, null, value),
    (error: unknown) => process.nextTick(done, asError(error)),
  );
}
