/** Finds out whether a subscriber is without service through the TAA's fault. A node tells a subscriber neither its leader nor its faults. */

import type { Connection } from '#operations/cluster-client/connection.js';
import type { Device } from '#operations/cluster-client/device-summary.js';
import { hasLapsed } from '#operations/cluster-client/device-troubles.js';
import { servesTime, type Survey } from '#operations/cluster-client/survey.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/**
 * An audit needs a clock, a majority, and a checkpoint. A read of the checkpoint is current only if the cluster has the last two.
 * @param devices the subscriber's; retired ones are owed no service
 */
export async function isWithoutService(
  connection: Connection,
  { isTimeKnown, seen, silent }: Survey,
  devices: readonly Device[],
): Promise<boolean> {
  if (devices.every(({ retired }) => retired)) return false;
  if (!isTimeKnown || connection.possiblyOld !== null) return true;
  // The question makes the nodes sign a checkpoint, so a page that shows nothing amiss does not ask it.
  const areNodesSound = silent.length === 0 && seen.every(({ clock }) => servesTime(clock));
  if (areNodesSound && !devices.some((device) => !device.retired && hasLapsed(device))) return false;
  // A late checkpoint must not mark the page's other data as old.
  const probe = connection.forTask();
  await probe.call('GetCheckpoint', {}).catch((error: unknown) => {
    if (!(error instanceof RpcError)) throw error;
  });
  return probe.possiblyOld !== null;
}
