/** Loaded into a measured `taad` through NODE_OPTIONS (`--import`); nothing that ships loads it. A signal starts ./month-order.ts. */

import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { deserialize } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import type { MonthOrder } from './month-order.js';

const file = process.env['TAA_BENCH_MONTH_FILE'];

if (isMainThread && file !== undefined) {
  // Every thread loads the probe. With these modules in its small heap, the clock's thread would be busy enough to starve the node.
  const { measure } = await import('./month-order.js');
  process.on('SIGUSR2', () => {
    void measure(deserialize(readFileSync(file)) as MonthOrder).then((result) => {
      writeFileSync(`${file}.new`, JSON.stringify(result));
      renameSync(`${file}.new`, `${file}.result`);
    });
  });
}
