/** Real time for the node: Node's event loop behind the Timers door. */

import { monoNs, type DurNs, type MonoNs, type Timers } from '../../time/types.js';

export const hostMono = (): MonoNs => monoNs(process.hrtime.bigint());

export const hostTimers: Timers = {
  after(delay: DurNs, task: () => void): () => void {
    if (delay <= 0n) {
      const handle = setImmediate(task);
      return () => clearImmediate(handle);
    }
    // Node cuts off fractions and counts from when it last looked at the clock. What wakes too early only waits again.
    const handle = setTimeout(task, Math.ceil(Number(delay) / 1e6) + 1);
    return () => clearTimeout(handle);
  },
};
