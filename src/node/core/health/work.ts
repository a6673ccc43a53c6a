/** Reports the progress of each stage of a node's work, such as commit and apply, so that the runtime can detect a stage that has stalled. */

import { votersOf } from '#evidence/members/membership.js';
import type { NodeContext } from '../components.js';
import type { Progress } from './stall-timer.js';

/**
 * In the order of the pipeline, so that the first stalled stage is nearest to the cause. The last stage is the result: every other stage may
 * advance in fits, each time too late for the client that asked.
 */
export const stages = ['commit', 'apply', 'command', 'certificate', 'verdict'] as const;
export type Stage = (typeof stages)[number];

/**
 * @param certified how many audits this node has certified
 * @param sessions the work that its clients wait for
 */
export function workOf(
  { components, options }: NodeContext,
  certified: number,
  sessions: Progress,
): Record<Stage, Progress> {
  const { raft, proposals, stateMachine } = components();
  const { lastIndex, commitIndex, appliedIndex } = raft.status();
  // Unless peers confirm it, an audit rightly waits for the next sample of the reference, which may take minutes.
  const isPrompt =
    stateMachine.policy().confirmBy === 'peers' && votersOf(stateMachine.membership().current).length > 1;
  return {
    commit: { isWaiting: lastIndex > commitIndex, position: commitIndex },
    apply: { isWaiting: commitIndex > appliedIndex, position: appliedIndex },
    command: proposals.progress,
    certificate: {
      isWaiting: isPrompt && stateMachine.pending(options.node).length > 0,
      position: certified,
    },
    verdict: { ...sessions, isWaiting: isPrompt && sessions.isWaiting },
  };
}
