/** Takes snapshots of the log that each simulated node would serve during a run. They include lagging nodes, and records that a recovery will lose. */

import type { DetachedBody } from '#audit/types.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { S } from '../../simulation/units.js';
import type { Node } from '../cluster.js';
import { copyOfLog, type LogCopy } from '../log-copy.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';

/** Every fault of the first day is over by then. */
const DURATIONS_WATCHED = 4;
/** A node is also asked this often while its doubts stay the same. */
const LEAVES_BETWEEN = 40;

export interface Snapshot {
  readonly leaves: readonly Uint8Array[];
  /** @param like a log of the same cluster */
  readonly doubtsFiles: (like: LogCopy) => Promise<ReadonlyMap<string, Uint8Array>>;
}

export function* keepSnapshots({ time, cluster, description }: World, kept: Snapshot[]): Story {
  const lastAsked = new Map<Node, number>();
  while (time.now < DURATIONS_WATCHED * description.duration) {
    for (const node of cluster.nodes.filter(({ isReady }) => isReady)) {
      const published = node.core.publication.newest();
      const last = lastAsked.get(node) ?? 0;
      const root = node.core.stateMachine.doubts().lastRoot?.leaf ?? -1;
      if (published === null || published.size > node.core.ledger.size) continue;
      if (!(last <= root && root < published.size) && published.size < last + LEAVES_BETWEEN) continue;
      lastAsked.set(node, published.size);
      // As a holder's request does, this brings a new root also while the doubts stay the same.
      if (root < last) node.core.nodeCommands.doubtRoot(() => undefined);
      readLog(node, published.size, (leaves, bodies) =>
        kept.push(snapshotOf(node, published.note, leaves, bodies)),
      );
    }
    yield S;
  }
}

/** A node that dies meanwhile never answers. */
function readLog(
  node: Node,
  size: number,
  done: (leaves: readonly Uint8Array[], bodies: readonly DetachedBody[]) => void,
  leaves: readonly Uint8Array[] = [],
): void {
  if (leaves.length < size)
    node.core.ledger.leaves(leaves.length, Math.min(256, size - leaves.length), (error, more = []) => {
      if (error === null) readLog(node, size, done, [...leaves, ...more]);
    });
  else
    node.disk.ledger(node.life).readBodies(new Uint8Array(0), Infinity, (error, bodies = []) => {
      if (error === null) done(leaves, bodies);
    });
}

const snapshotOf = (
  { core: { stateMachine } }: Node,
  note: Uint8Array,
  leaves: readonly Uint8Array[],
  bodies: readonly DetachedBody[],
): Snapshot => ({
  leaves,
  doubtsFiles: ({ genesis, genesisFile }) =>
    doubtsFilesOf(copyOfLog({ leaves, note, bodies, stateMachine, genesis, genesisFile })),
});

/** By device. */
export async function doubtsFilesOf(log: LogCopy): Promise<ReadonlyMap<string, Uint8Array>> {
  const files = new Map<string, Uint8Array>();
  for (const { device } of log.devices) {
    const fetched = await doubtsFileFromLog(log, device);
    if (fetched.ok) files.set(device, fetched.file);
  }
  return files;
}
