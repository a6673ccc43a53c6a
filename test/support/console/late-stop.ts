/** A test fixture: a stop that two nodes carry out without a majority, and that reaches the log 45 s later. */

import { taiNs } from '#base/time/types.js';
import { TwoSubscribers } from '../rpc/two-subscribers.js';
import { S } from '../state-machine/cluster.js';

/** @param firstRecord whether the first record says itself when a node had carried the stop out */
export function lateStop(firstRecord: 'dated' | 'undated') {
  const world = new TwoSubscribers();
  world.wait(60n * S);
  world.audit();
  world.wait(10n * S);
  const stoppedAt = taiNs(world.cluster.now);
  const happened = { earliest: stoppedAt, latest: stoppedAt };
  const order = world.signed({ command: 'stopClient', device: world.device, reason: 'no majority' });
  world.wait(45n * S);
  const recordedAt = taiNs(world.cluster.now);
  if (firstRecord === 'undated') world.cluster.propose('n1', order);
  world.cluster.propose('n2', order, happened);
  return { world, stoppedAt, recordedAt };
}
