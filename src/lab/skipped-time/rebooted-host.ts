/** Simulates a reboot of a laboratory node's host, by editing the file in which the node's clock keeps its state across restarts. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContinuityMemory } from '#clock/core/continuity/continuity.js';
import { loadMemory, memoryText, readOscillatorIdentity } from '#clock/memory-file.js';

/** Makes the host of a stopped node look rebooted. Otherwise the node's oscillator would prove how little time has passed. */
export function rebootHost(dataDirectory: string, more: Partial<ContinuityMemory> = {}): void {
  const identity = readOscillatorIdentity();
  const path = join(dataDirectory, 'clock', 'memory');
  const { memory } = loadMemory(path, identity, 0n);
  if (memory.continuity === undefined) return;
  const continuity = { ...memory.continuity, wallOffsetNs: 0n, ...more };
  writeFileSync(path, memoryText({ ...memory, continuity }, identity));
}
