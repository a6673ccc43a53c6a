/**
 * Preloaded into each node that the laboratory or a test starts. The node's otherwise unused IPC channel closes when its parent ends for
 * any reason, and the node then stops as on SIGTERM, even during start-up.
 */

import { isMainThread } from 'node:worker_threads';

const stop = (): void => void process.kill(process.pid, 'SIGTERM');

if (isMainThread) {
  if (process.connected) process.once('disconnect', stop);
  else stop();
}
