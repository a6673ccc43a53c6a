/**
 * Enables the mock timers of `node:test` for one test, and isolates them from the timers of earlier tests in the same process.
 *
 * A socket of an earlier test may close during the current test, and then clear its old timer. If that is a mock timer, it still remembers
 * its position in the mock's queue, so clearing it removes an unrelated timer. If the queue is empty, its length becomes −1, and the timers
 * of later tests never fire. If the old timer is a real one, the mock would leave it running.
 */

import { mock } from 'node:test';
import type { HasTeardown } from './teardown.js';

type Options = NonNullable<Parameters<typeof mock.timers.enable>[0]>;

/** Lasts until `mock.timers.reset()`, or the end of the test. `mock.timers.tick` lets the time pass. */
export function mockTimers(t: HasTeardown, options: Options): void {
  const realClear = clearTimeout;
  mock.timers.enable(options);
  t.teardown(() => mock.timers.reset());
  if (options.apis?.includes('setTimeout')) clearOnlyOwn('setTimeout', 'clearTimeout', realClear);
  if (options.apis?.includes('setInterval')) clearOnlyOwn('setInterval', 'clearInterval', realClear);
}

/** The reset of the mock puts the real functions back in place of these. */
function clearOnlyOwn(
  set: 'setTimeout' | 'setInterval',
  clear: 'clearTimeout' | 'clearInterval',
  realClear: typeof clearTimeout,
): void {
  const mockSet: (callback: () => void, ...rest: never[]) => NodeJS.Timeout = globalThis[set];
  const mockClear = globalThis[clear];
  const own = new WeakSet<NodeJS.Timeout>();
  Object.assign(globalThis, {
    [set]: (callback: () => void, ...rest: never[]) => {
      const timer = mockSet(callback, ...rest);
      own.add(timer);
      return timer;
    },
    [clear]: (timer: NodeJS.Timeout) => (own.has(timer) ? mockClear(timer) : realClear(timer)),
  });
}
