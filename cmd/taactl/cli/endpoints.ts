/** Discovers all nodes from one address: the node that answers reports its name and the addresses of the others. */

import type { Connection, Endpoint } from '../../../src/client/connection.js';
import { parseHostPort } from '../../../src/wire/host-port.js';

/**
 * The reported addresses are only hints: each node must still prove its name with its certificate.
 * @param given the configured endpoints, at least one of them without a name
 * @param known endpoints discovered earlier; they are asked too, and kept unless the answer has a newer address
 * @returns the endpoints that were given with a name, and the discovered ones
 * @throws RpcError if no node answers
 */
export async function discoverEndpoints(
  connect: (endpoints: readonly Endpoint[]) => Connection,
  given: readonly Endpoint[],
  known: readonly Endpoint[] = [],
): Promise<readonly Endpoint[]> {
  const connection = connect([...given, ...known]);
  const { value } = await connection.call('GetStatus', {});
  const answered = { node: value.node, address: connection.inCallOrder()[0]?.endpoint.address ?? '' };
  const reported = value.nodes.map(({ node, administration }) => ({ node, address: administration }));
  const named = given.filter(({ node }) => node !== ANY_NODE);
  const candidates = [...named, answered, ...reported, ...known].filter(
    ({ address }) => parseHostPort(address) !== null,
  );
  // A subscriber's people do not get the list of members.
  const names = new Set([answered, ...reported, ...named].map(({ node }) => node));
  return [...names].flatMap((name) => candidates.find(({ node }) => node === name) ?? []);
}

/** The node name of an endpoint that was given as an address only. */
export const ANY_NODE = '';
