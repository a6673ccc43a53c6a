/** Provides a file watcher that polls only when the test says so. It has its own queue of file reads, because test files share a process. */

import type { ExecutionContext } from 'ava';
import { HOUR_MS } from '#base/time/types.js';
import { FileWatcher } from '#platform/files/file-watcher.js';
import { ReadLane } from '#platform/files/read-lane.js';

/** @param hangMs after which a read counts as hung; by default as in a service */
export function manualWatcher(t: ExecutionContext, hangMs?: number) {
  const lane = new ReadLane(hangMs);
  const watcher = new FileWatcher(lane, HOUR_MS);
  t.teardown(() => watcher.close());
  /** Two polls, after which a change counts. */
  const settle = async (): Promise<void> => {
    await watcher.poll();
    await watcher.poll();
  };
  return { lane, watcher, settle };
}
