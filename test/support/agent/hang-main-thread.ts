/**
 * Loaded into an agent with `--import`. On SIGUSR2, the agent's main thread, and no other thread, hangs for as long as the file
 * TAA_TEST_HANG exists. Without that file, the signal makes the main thread throw.
 */

import { existsSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

if (isMainThread)
  process.on('SIGUSR2', () => {
    if (!existsSync(process.env['TAA_TEST_HANG'] ?? '')) throw new Error('a planted fault');
    while (existsSync(process.env['TAA_TEST_HANG'] ?? ''))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  });
