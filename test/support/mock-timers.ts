/**
 * Enables the mock timers of `node:test` for one test, safe from what earlier tests of the process have left behind.
 *
 * A socket of an earlier test may close during this one, and clear its timer then. A mock timer keeps its place in the queue
 * after a reset, so clearing it removes another timer. If the queue is empty, its length becomes −1, and the timers of the next tests
 * never fire. The mock would also leave an earlier test's real timer running.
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
