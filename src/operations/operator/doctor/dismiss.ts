/** Dismisses findings that stay until a person has acknowledged them. Each node holds its own findings, so every node is asked. */

import type { Connection } from '../../cluster-client/connection.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';

/** A node that refuses or does not answer keeps its findings, which doctor then shows. @returns the nodes that had such findings */
export async function dismissFindings(
  connection: Connection,
  code: string,
  reason: string,
): Promise<readonly string[]> {
  const answers = await connection.callAll('DismissFinding', { code, reason });
  const nodes = answers.filter((answer) => 'value' in answer && answer.value.count > 0);
  if (nodes.length > 0) return nodes.map(({ node }) => node);
  for (const answer of answers) if ('error' in answer) throw answer.error;
  throw new CliError(
    exitCodes.failed,
    'NOT_FOUND',
    `no node has a finding ${code} that a person can dismiss; the finding of a repeated check ends when its cause is removed`,
  );
}
