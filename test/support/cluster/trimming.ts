/** Makes the nodes of a cluster trim the front of their consensus logs, which they usually do once an hour. */

import type { LabCluster } from '#lab/lab-cluster.js';
import { RunningNode, StoreError } from '#node/store/index.js';
import { append } from './appender.js';
import { leaderOf } from './one-node.js';
import { until } from './until.js';

/** Section `store` of a node that trims once a second. */
export const EAGER_TRIMMING = { keepEntries: 16, trimMiB: 1, trimSeconds: 1, syncSeconds: 1 };

/** Reads the directory of the running node, as a backup does. */
async function lacksEntry(dataDirectory: string, index: number): Promise<boolean> {
  try {
    await RunningNode.withReader(dataDirectory, (node) => node.entriesAfter(index - 1));
    return false;
  } catch (error) {
    return error instanceof StoreError && error.message.includes('the log begins at entry');
  }
}

/** Waits until no running node has this entry. A log is trimmed only up to a snapshot that a later entry has caused, so entries are added. */
export async function trimPast(cluster: LabCluster, index: number): Promise<void> {
  for (const name of cluster.names.filter((node) => cluster.isRunning(node)))
    await until(`${name} to trim entry ${index}`, async () => {
      if (await lacksEntry(cluster.dataDirectory(name), index)) return true;
      await append(cluster, await leaderOf(cluster), 1, 600);
      return false;
    });
}
