/**
 * Runs a worker thread that opens the node's own keys. Decrypting takes most of a second, which would delay a leader's heartbeats.
 *
 * The worker reads files, and `process.exit` would wait for a worker whose read hangs. So the worker runs as a job in the queue that reads
 * the node's key files (src/platform/files/read-lane.ts). The process checks that queue for a hanging read before it exits.
 */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { asError } from '#base/thrown.js';
import { readLanes } from '#platform/files/read-lane.js';

/** A busy host may need many seconds to load the worker and decrypt three keys. */
const HANG_MS = 120_000;

const ending = new AbortController();

/** Called when the process begins to end, so that a worker that only computes is not taken for a read that hangs. */
export const endKeyWorkers = (): void => ending.abort();

/**
 * Never settles after `endKeyWorkers`, because no answer matters then.
 * @param files what the worker reads, for the finding if it hangs
 * @returns the worker's one message @throws StalledReadError, or the worker's error
 */
export function askKeyWorker<T>(script: URL, workerData: unknown, files: string): Promise<T> {
  return new Promise((resolve, reject) => {
    readLanes.ownKeys
      .run(files, () => runWorker<T>(script, workerData), HANG_MS)
      .then(resolve, (error: unknown) => {
        if (!ending.signal.aborted) reject(asError(error));
      });
  });
}

async function runWorker<T>(script: URL, workerData: unknown): Promise<T> {
  ending.signal.throwIfAborted();
  const worker = new Worker(script, { workerData });
  try {
    const [answer] = (await once(worker, 'message', { signal: ending.signal })) as [T];
    return answer;
  } finally {
    await worker.terminate();
  }
}
