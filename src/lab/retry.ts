/** Repeats the laboratory's calls to its cluster. On a busy machine a call may time out or meet an election, and no operator is there to try again. */

import { setTimeout as delay } from 'node:timers/promises';
import { RpcError } from '#platform/wire/rpc-error.js';

/** Far less than the ten minutes for which a signed order is valid. */
const RETRY_FOR_MS = 180_000;
const PAUSE_MS = 250;

/**
 * Repeats a call for as long as it fails with an error that is marked as retryable.
 * @param call must do no harm if it takes effect twice
 * @param mayRecover false once nobody is left to answer
 * @throws the last error
 */
export async function retry<T>(
  call: () => Promise<T>,
  mayRecover: () => boolean,
  withinMs = RETRY_FOR_MS,
): Promise<T> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof RpcError && error.retryable)) throw error;
      await delay(PAUSE_MS);
      if (!mayRecover() || performance.now() > deadline) throw error;
    }
  }
}
