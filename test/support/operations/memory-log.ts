/** Provides a stored log whose leaves are in memory, for tests of the code that reads logs. */

import { withoutIndex } from '#operations/auditor/scanning.js';
import type { Log } from '#operations/cluster-client/log/log.js';

const notGiven = (): Promise<never> => Promise.reject(new Error('this log of a test has only leaves'));

/** @param reads adds or replaces plain reads, such as checkpoints and proofs. The searches of the log use them */
export const memoryLog = (leaves: readonly Uint8Array[], reads: Partial<Log> = {}): Log =>
  withoutIndex({
    size: () => Promise.resolve(leaves.length),
    page: (start, count) => Promise.resolve(leaves.slice(start, start + count)),
    async *leaves(start, end) {
      for (let index = start; index < Math.min(end, leaves.length); index++)
        yield await Promise.resolve({ index, leaf: leaves[index] as Uint8Array });
    },
    checkpoint: notGiven,
    body: notGiven,
    inclusionProof: notGiven,
    consistencyProof: notGiven,
    ...reads,
  });

/** The same log as a cluster has it, whose index answers searches with `findPage`. */
export const withIndex = (log: Log, findPage: Log['findPage']): Log => ({
  ...log,
  isStored: false,
  findPage,
});
