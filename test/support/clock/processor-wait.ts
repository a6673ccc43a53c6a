/** How long a process was kept from running by others: on a busy host that is no fault of the clock. Linux. */

import { readFileSync, readdirSync } from 'node:fs';

/** Of the thread that waited longest since it began, nanoseconds: the sum over its life. */
function waits(pid: number): ReadonlyMap<string, bigint> {
  const tasks = `/proc/${pid}/task`;
  return new Map(
    readdirSync(tasks).flatMap((task) => {
      try {
        // Time on a processor, time spent waiting for one, turns.
        const waited = readFileSync(`${tasks}/${task}/schedstat`, 'utf8').split(' ')[1];
        return waited === undefined ? [] : [[task, BigInt(waited)] as const];
      } catch {
        return [];
      }
    }),
  );
}

/** @returns how long a thread of the process has waited for a processor since this call, at most, nanoseconds */
export function processorWait(pid: number): () => bigint {
  const before = waits(pid);
  return () => {
    let longest = 0n;
    for (const [task, waited] of waits(pid)) {
      const since = waited - (before.get(task) ?? 0n);
      if (since > longest) longest = since;
    }
    return longest;
  };
}
