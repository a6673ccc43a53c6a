/** Releases the clocks of running nodes after a test has made their reference jump, because no clock follows a jump by itself. */

import type { LabCluster } from '#lab/lab-cluster.js';
import { clockOf } from './one-node.js';
import { until } from './until.js';

/** Releases each clock that waits after the jump, until all serve. Call it once every clock has stopped serving the earlier time. */
export const followReference = (cluster: LabCluster): Promise<void> =>
  until('the clocks to follow the reference', async () => {
    const clocks = await Promise.all(cluster.names.map((name) => clockOf(cluster, name)));
    for (const { node } of clocks.filter(({ referenceJumpNs }) => referenceJumpNs !== 0n))
      await cluster.order({
        command: 'releaseClock',
        clock: node,
        what: 'latch',
        reason: 'moved on purpose',
      });
    return clocks.every(({ state }) => state === 'synchronised');
  });
