import { mock } from 'node:test';
import test from 'ava';
import { mockTimers } from '../../support/mock-timers.js';

test.serial('a mock timer that an earlier test clears late disturbs no timer of a later test', (t) => {
  mockTimers(t, { apis: ['setInterval'] });
  const leftOver = setInterval(() => undefined, 1_000);
  mock.timers.reset();

  mockTimers(t, { apis: ['setInterval'] });
  let fired = 0;
  clearInterval(leftOver);
  const own = setInterval(() => fired++, 1_000);
  mock.timers.tick(1_000);
  clearInterval(own);
  mock.timers.tick(1_000);
  t.is(fired, 1);
});
