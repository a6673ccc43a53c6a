/** Chooses the node whose log an auditor downloads, and the other nodes with which that log is compared. */

import type { Connection, Endpoint } from '../cluster-client/connection.js';
import { usageError } from '../cluster-client/errors.js';
import { lacksHistory } from '../cluster-client/history-copies.js';
import type { Log } from '../cluster-client/log/log.js';
import { openLog } from '../cluster-client/log/open-log.js';

interface NodeLog {
  readonly node: string;
  readonly reader: Log;
}

/**
 * The first node that is current is the primary one, or else that with the longest log; the others keep their order.
 * @param only connects to one node, for its local answers
 * @throws RpcError when none answers
 */
export async function chooseNodes(
  connection: Connection,
  only: (endpoint: Endpoint) => Connection,
): Promise<{ readonly primary: NodeLog; readonly others: readonly NodeLog[] }> {
  const nodes = (await wholeLogsFirst(connection)).map((endpoint) => ({
    node: endpoint.node,
    reader: openLog(only(endpoint)),
  }));
  if (nodes[0] === undefined) throw usageError('--endpoints names no node');
  // Whoever answers goes to the front of the call order.
  for (const { node } of nodes.toReversed()) connection.preferNode(node);
  await openLog(connection).checkpoint();
  const primary = nodes.find(({ node }) => node === connection.inCallOrder()[0]?.endpoint.node) ?? nodes[0];
  return { primary, others: nodes.filter((other) => other !== primary) };
}

/** The endpoints in their given order, with nodes that are catching up last, because their logs may be incomplete. */
async function wholeLogsFirst(connection: Connection): Promise<readonly Endpoint[]> {
  const answers = await connection.callAll('GetStatus', {});
  const behind = answers.flatMap((answer) =>
    'value' in answer && lacksHistory(answer.value) ? [answer.node] : [],
  );
  const isBehind = ({ node }: Endpoint): number => Number(behind.includes(node));
  return connection.nodes.map(({ endpoint }) => endpoint).sort((a, b) => isBehind(a) - isBehind(b));
}
