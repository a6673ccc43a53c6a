/**
 * Loaded into a measured `taad` through NODE_OPTIONS (`--import`); nothing that ships loads it. The thread of the history never begins,
 * so that the node hands it nothing.
 */

import { workerData } from 'node:worker_threads';

if (typeof workerData === 'string' && workerData.endsWith('/history'))
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
