/** Finds the nodes that have not applied a committed order yet, and so still act as before it. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection } from '../../../src/client/connection.js';
import { bestView, type StatusAnswer } from '../../../src/client/answers.js';

const APPLY_TIMEOUT_MS = 3_000;
const POLL_INTERVAL_MS = 200;

/** Members that are not among the endpoints. */
const notAsked = (answers: readonly StatusAnswer[]): readonly string[] =>
  (bestView(answers)?.nodes ?? [])
    .filter(({ node, inForce }) => inForce && answers.every((answer) => answer.node !== node))
    .map(({ node }) => `${node} (not among the endpoints)`);

/**
 * @param raftIndex the Raft index of the order
 * @returns the lagging nodes, including those that do not answer
 */
export async function findLaggingNodes(
  connection: Connection,
  raftIndex: number,
): Promise<readonly string[]> {
  const deadline = performance.now() + APPLY_TIMEOUT_MS;
  for (;;) {
    const answers = await connection.callAll('GetStatus', {}, APPLY_TIMEOUT_MS);
    const late = answers.filter(
      (answer) => !('value' in answer) || Number(answer.value.appliedIndex) < raftIndex,
    );
    if (late.length === 0 || performance.now() >= deadline)
      return [...late.map(({ node }) => node), ...notAsked(answers)];
    await delay(POLL_INTERVAL_MS);
  }
}
