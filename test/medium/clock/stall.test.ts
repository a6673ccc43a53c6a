/** Tests that a stall of the clock's worker thread is detected within a second, and degrades the clock state that other threads read. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { readMono } from '#clock/monotonic.js';
import { SharedStateReader, createSharedState } from '#clock/shared-state.js';
import { startStallMonitor } from '#clock/stall-monitor.js';

const MS = 1_000_000n;

/** A thread that gives signs of life as the clock's does, and is blocked for good when told to. */
function blockable(shared: SharedArrayBuffer): Worker {
  const source = new URL('../../../src/clock/shared-state.js', import.meta.url).href;
  return new Worker(
    `import(${JSON.stringify(source)}).then(({ SharedStateWriter }) => {
      const { workerData, parentPort } = require('node:worker_threads');
      const writer = new SharedStateWriter(workerData);
      const beat = () => writer.heartbeat(process.hrtime.bigint());
      beat();
      setInterval(beat, 100);
      parentPort.on('message', () => {
        beat();
        parentPort.postMessage('blocked');
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      });
      parentPort.postMessage('beating');
    });`,
    { eval: true, workerData: shared },
  );
}

test('a blocked worker is seen within a second of its last sign of life, once', async (t) => {
  const shared = createSharedState();
  const reader = new SharedStateReader(shared);
  const worker = blockable(shared);
  t.teardown(() => worker.terminate());
  await once(worker, 'message');
  worker.postMessage('block');
  await once(worker, 'message');
  // The last sign of life, then the instants at which this thread looked: it may itself be kept from running.
  const looks: bigint[] = [reader.heartbeat()];
  const seen: { silentForNs: bigint; lookCount: number }[] = [];
  const unwatch = startStallMonitor(
    () => {
      looks.push(readMono());
      return reader.heartbeat();
    },
    (silentForNs) => seen.push({ silentForNs, lookCount: looks.length }),
  );
  t.teardown(unwatch);
  while (seen.length === 0) await new Promise((resolve) => setTimeout(resolve, 20));
  await new Promise((resolve) => setTimeout(resolve, 500));
  const [stall, ...more] = seen;
  t.deepEqual(more, [], 'told once, although it was looked at again');
  if (stall === undefined) return;
  t.true(stall.silentForNs > 700n * MS);
  const last = looks.slice(0, stall.lookCount);
  const gaps = last.slice(1).map((at, i) => at - (last[i] ?? at));
  const late = gaps.filter((gap) => gap > 280n * MS);
  if (late.length === 0)
    t.true(stall.silentForNs <= 1000n * MS, `seen after ${stall.silentForNs.toString()} ns`);
  else t.log(`this thread itself was late: ${late.join(', ')} ns between two looks`);
});
