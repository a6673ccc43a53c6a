import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { Closers } from '#node/runtime/process/closers.js';

test('resources close in reverse order, one after the other, and only once', async (t) => {
  const closed: string[] = [];
  const closers = new Closers();
  closers.add({ close: () => closed.push('store') });
  closers.add({ close: () => nextTurn().then(() => closed.push('listener')) });
  closers.add({ close: () => closed.push('job') });
  void closers.close();
  await closers.close();
  t.deepEqual(closed, ['job', 'listener', 'store']);
});
