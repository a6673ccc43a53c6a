/** Shared set-up for tests that run the SDK's state machine against the scripted cluster of ./virtual-cluster.ts. */

import { durNs } from '#base/time/types.js';
import { S, VirtualCluster, VirtualTsa, policy } from './virtual-cluster.js';

export function scene(options?: ConstructorParameters<typeof VirtualTsa>[1]): {
  cluster: VirtualCluster;
  tsa: VirtualTsa;
} {
  const cluster = new VirtualCluster();
  return { cluster, tsa: new VirtualTsa(cluster, options) };
}

/** Longest time between two certificates, and when the first came. */
export function gaps(tsa: VirtualTsa): { readonly first: bigint; readonly all: readonly bigint[] } {
  const times = tsa.notices.flatMap(({ at, notice }) => (notice.kind === 'certificate' ? [at] : []));
  return { first: times[0] ?? 0n, all: times.slice(1).map((at, i) => at - (times[i] ?? 0n)) };
}

/** What opens within seconds here was not left to the next planned audit. */
export const rarelyAudited = { ...policy, interval: durNs(60n * S), lease: durNs(180n * S) };
