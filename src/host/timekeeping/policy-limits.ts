/** Gives the clock the limits of the cluster's policy: `taaAlarm` for holdover, and `taaStop` for the end of its service. */

import type { ClusterPolicy } from '../../authority/model.js';
import type { BoundLimits, ClockService } from '../../clock/index.js';

type Policy = Pick<ClusterPolicy, 'version' | 'taaAlarm' | 'taaStop'>;

export interface PolicyHolder {
  readonly authority: { policy(): Policy };
  impairments(): readonly string[];
  onGrowth(listener: () => void): () => void;
}

export const limitsOf = ({ taaAlarm, taaStop }: Policy): BoundLimits => ({
  syncNs: taaAlarm,
  holdNs: taaStop,
});

/** A node with one of these impairments may not have applied the newest policy yet. */
const BEHIND: ReadonlySet<string> = new Set(['NO_QUORUM', 'CATCHING_UP', 'LOG_SUSPECT', 'SHUTTING_DOWN']);

/**
 * A node that replays its log passes through old policies, whose limits could stop the clock. So an older version counts only once the
 * node has caught up, which happens when a recovery has lost the newer one.
 *
 * @returns a function that ends the subscription
 */
export function followPolicy(
  node: PolicyHolder,
  clock: Pick<ClockService, 'limits' | 'setLimits'>,
): () => void {
  const follow = (): void => {
    const policy = node.authority.policy();
    const { policyVersion = 0, syncNs, holdNs } = clock.limits;
    if (policy.version === policyVersion && policy.taaAlarm === syncNs && policy.taaStop === holdNs) return;
    if (policy.version > policyVersion || !node.impairments().some((reason) => BEHIND.has(reason)))
      clock.setLimits({ policyVersion: policy.version, ...limitsOf(policy) });
  };
  follow();
  return node.onGrowth(follow);
}
