/**
 * Checks and compresses the bundles of a backup in worker threads, ahead of the thread that writes them during a restore. The workers only
 * save time: a bundle that none of them delivers, because it is damaged or because a thread has failed, takes the ordinary way through
 * ./restore-pieces.ts.
 */

import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { PreparedBundle } from './restore-worker.js';

/** With more threads than this, the writing thread is the limit. */
const MAX_THREADS = 8;
/** Enough that a thread is never idle, and few enough to bound the memory. */
const BUNDLES_AHEAD_PER_THREAD = 4;
/** Fewer bundles are restored before a thread has started. */
const BUNDLES_PER_THREAD = 16;

/** A thread also pays on a single core, because its way is cheaper than the ordinary one. */
export const restoreThreadsFor = (bundles: number): number =>
  Math.min(availableParallelism(), MAX_THREADS, Math.floor(bundles / BUNDLES_PER_THREAD));

function startThread(backup: string) {
  const worker = new Worker(new URL('restore-worker.js', import.meta.url), { workerData: backup });
  /** Oldest first. Null once the thread has ended. */
  let waiting: ((prepared: PreparedBundle | null) => void)[] | null = [];
  worker.on('message', (prepared: PreparedBundle | null) => waiting?.shift()?.(prepared));
  worker.on('messageerror', () => waiting?.shift()?.(null));
  // An error is followed by the exit.
  worker.on('error', () => undefined);
  worker.on('exit', () => {
    for (const resolve of waiting ?? []) resolve(null);
    waiting = null;
  });
  const prepare = (index: number): Promise<PreparedBundle | null> =>
    new Promise((resolve) => {
      if (waiting?.push(resolve) === undefined) resolve(null);
      else worker.postMessage(index);
    });
  return { prepare, stop: () => worker.terminate() };
}

/** Yields the bundles `first` … `count` − 1 in order. */
export async function* preparedBundles(
  backup: string,
  count: number,
  threadCount = restoreThreadsFor(count),
  first = 0,
): AsyncGenerator<readonly [index: number, prepared: PreparedBundle | null], void> {
  const threads = Array.from({ length: threadCount }, () => startThread(backup));
  const ahead: (Promise<PreparedBundle | null> | undefined)[] = [];
  try {
    for (let index = first, next = first; index < count; index++) {
      for (; next < count && next <= index + BUNDLES_AHEAD_PER_THREAD * threadCount; next++)
        ahead.push(threads[next % threadCount]?.prepare(next));
      yield [index, (await ahead.shift()) ?? null];
    }
  } finally {
    await Promise.all(threads.map(({ stop }) => stop()));
  }
}
