/** Which nodes have not carried out an order yet. It is committed, and they will; until then they act as before. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection } from '../../../src/operator/connection.js';
import { bestView, type StatusAnswer } from '../../../src/operator/answers.js';

const PATIENCE_MS = 3_000;
const ASK_AGAIN_MS = 200;

/** Members that are not among the endpoints. */
const notAsked = (answers: readonly StatusAnswer[]): readonly string[] =>
  (bestView(answers)?.nodes ?? [])
    .filter(({ node, inForce }) => inForce && answers.every((answer) => answer.node !== node))
    .map(({ node }) => `${node} (not among the endpoints)`);

/** @param raftIndex of the order @returns also the endpoints that do not answer */
export async function lateNodes(connection: Connection, raftIndex: number): Promise<readonly string[]> {
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const answers = await connection.callAll('GetStatus', {}, PATIENCE_MS);
    const late = answers.filter(
      (answer) => !('value' in answer) || Number(answer.value.appliedIndex) < raftIndex,
    );
    if (late.length === 0 || performance.now() >= deadline)
      return [...late.map(({ node }) => node), ...notAsked(answers)];
    await delay(ASK_AGAIN_MS);
  }
}
