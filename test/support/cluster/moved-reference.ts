/** For tests that move the reference to let days pass, which no clock follows by itself. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContinuityMemory } from '../../../src/clock/core/continuity/continuity.js';
import { loadMemory, memoryText, readOscillatorIdentity } from '../../../src/clock/memory-file.js';
import type { LabCluster } from '../../../src/lab/lab-cluster.js';
import { clockOf } from './one-node.js';
import { until } from './until.js';

/** Makes the hosts of stopped nodes look rebooted. Otherwise their oscillators show that no days have passed. */
export function rebootHosts(
  cluster: LabCluster,
  names: readonly string[] = cluster.names,
  more: Partial<ContinuityMemory> = {},
): void {
  const identity = readOscillatorIdentity();
  for (const name of names) {
    const path = join(cluster.dataDirectory(name), 'clock', 'memory');
    const { memory } = loadMemory(path, identity, 0n, true);
    if (memory.continuity === undefined) continue;
    const continuity = { ...memory.continuity, wallOffsetNs: 0n, ...more };
    writeFileSync(path, memoryText({ ...memory, continuity }, identity));
  }
}

/** Releases each clock that waits after the jump, until all serve. Call it once every clock has stopped serving the earlier time. */
export const followReference = (cluster: LabCluster): Promise<void> =>
  until('the clocks to follow the reference', async () => {
    const clocks = await Promise.all(cluster.names.map((name) => clockOf(cluster, name)));
    for (const { node } of clocks.filter(({ referenceJumpNs }) => referenceJumpNs !== '0'))
      await cluster.order({
        command: 'releaseClock',
        clock: node,
        what: 'latch',
        reason: 'moved on purpose',
      });
    return clocks.every(({ state }) => state === 'CLOCK_STATE_SYNCHRONISED');
  });
