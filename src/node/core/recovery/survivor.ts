/**
 * Refuses audits while the survivor of a recovery is the only member. The survivor can publish checkpoints alone, but a verifier accepts a
 * receipt only if a second node has also cosigned its checkpoint with a time stamp.
 */

import type { StateMachine } from '#state-machine/api.js';
import { possibleMeasurers } from '#evidence/log/checkpoint.js';
import type { Refusal } from '#platform/wire/messages.js';

const ALONE: Refusal = {
  reason: 'SECOND_MEMBER_NEEDED',
  detail:
    'the cluster was recovered with a single node, which cannot issue certificates alone; unless taactl node list shows one joining, the operator must add a second member (taactl node add)',
};

/** Why the cluster cannot certify yet after a recovery, or null. That lasts until a checkpoint attests the second member. */
export function aloneRefusal(
  stateMachine: Pick<StateMachine, 'checkpointPolicy' | 'recoveries'>,
): Refusal | null {
  const isAlone = possibleMeasurers(stateMachine.checkpointPolicy(Infinity)).length === 0;
  return isAlone && stateMachine.recoveries().length > 0 ? ALONE : null;
}
