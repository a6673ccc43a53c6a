/**
 * Gives the node's clock the policy's limits on its error bound: `taaAlarm`, above which the clock is in holdover, and `taaStop`, at which it
 * stops serving time. The policy also says whether the clock may rely on a frequency standard while the reference is silent.
 */

import type { ClusterPolicy } from '#state-machine/model.js';
import type { BoundLimits, ClockService } from '#clock/index.js';
import { hasFeature } from '#evidence/features.js';

type Policy = Pick<ClusterPolicy, 'version' | 'taaAlarm' | 'taaStop'>;

export interface PolicyHolder {
  readonly stateMachine: { policy(): Policy; stateMachineVersion(): number };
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
 * A node that replays its log passes through old policies, whose limits could stop the clock. So an older version, of the policy or of the
 * state machine, counts only once the node has caught up, which happens when a recovery has lost the newer one.
 *
 * @returns a function that ends the subscription
 */
export function followPolicy(
  node: PolicyHolder,
  clock: Pick<ClockService, 'limits' | 'setLimits'>,
): () => void {
  const follow = (): void => {
    const policy = node.stateMachine.policy();
    const { policyVersion = 0, syncNs, holdNs, mayCarry = false } = clock.limits;
    const isEnabled = hasFeature(node.stateMachine.stateMachineVersion(), 'frequencyStandards');
    const isSame =
      policy.version === policyVersion && policy.taaAlarm === syncNs && policy.taaStop === holdNs;
    if (isSame && isEnabled === mayCarry) return;
    const limits = { policyVersion: policy.version, ...limitsOf(policy) };
    if (!node.impairments().some((reason) => BEHIND.has(reason)))
      clock.setLimits({ ...limits, mayCarry: isEnabled });
    else if (policy.version > policyVersion) clock.setLimits({ ...limits, mayCarry: isEnabled || mayCarry });
  };
  follow();
  return node.onGrowth(follow);
}
