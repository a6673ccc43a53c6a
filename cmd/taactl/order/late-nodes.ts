/** Finds the nodes that have not yet applied a committed order, and so still behave as before that order. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection } from '#operations/cluster-client/connection.js';
import { bestView, type StatusAnswer } from '#operations/cluster-client/answers.js';

const APPLY_TIMEOUT_MS = 3_000;
const POLL_INTERVAL_MS = 200;

/** Members that are not among the endpoints. */
const notAsked = (answers: readonly StatusAnswer[]): readonly string[] =>
  (bestView(answers)?.nodes ?? [])
    .filter(({ node, inForce }) => inForce && answers.every((answer) => answer.node !== node))
    .map(({ node }) => `${node} (not among the endpoints)`);

const appliedIndexIn = (answer: StatusAnswer): number =>
  'value' in answer ? Number(answer.value.appliedIndex) : 0;

/**
 * @param raftIndex the Raft index of the order; 0 for an earlier order, which the most advanced node has applied
 * @param refusesCaller the order locks out the caller, so a node that refuses the caller has applied it
 * @returns the lagging nodes, including those that do not answer
 */
export async function findLaggingNodes(
  connection: Connection,
  raftIndex: number,
  refusesCaller: boolean,
): Promise<readonly string[]> {
  const deadline = performance.now() + APPLY_TIMEOUT_MS;
  let wanted = raftIndex;
  for (;;) {
    const answers = await connection.callAll('GetStatus', {}, APPLY_TIMEOUT_MS);
    wanted ||= Math.max(...answers.map(appliedIndexIn));
    const late = answers.filter((answer) =>
      'value' in answer
        ? appliedIndexIn(answer) < wanted
        : !refusesCaller || answer.error.reason !== 'CREDENTIAL_SUSPENDED',
    );
    if (late.length === 0 || performance.now() >= deadline)
      return [...late.map(({ node }) => node), ...notAsked(answers)];
    await delay(POLL_INTERVAL_MS);
  }
}
