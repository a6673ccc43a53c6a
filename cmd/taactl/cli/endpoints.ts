/** Discovers all nodes from one address: the node that answers reports its name and the addresses of the others. */

import type { Connection, Endpoint } from '../../../src/operator/connection.js';
import { parseHostPort } from '../../../src/wire/host-port.js';

/**
 * The reported addresses are only hints: each node must still prove its name with its certificate.
 * @param given the configured endpoints, at least one of them without a name
 * @param known endpoints discovered earlier; they are asked too, and kept unless the answer has a newer address
 * @returns the endpoints that were given with a name, and the discovered ones
 * @throws RpcError if no node answers
 */
export async function learnEndpoints(
  connect: (endpoints: readonly Endpoint[]) => Connection,
  given: readonly Endpoint[],
  known: readonly Endpoint[] = [],
): Promise<readonly Endpoint[]> {
  const asked = connect([...given, ...known]);
  const { value } = await asked.call('GetStatus', {});
  const answered = { node: value.node, address: asked.inTurn()[0]?.endpoint.address ?? '' };
  const told = value.nodes.map(({ node, administration }) => ({ node, address: administration }));
  const named = given.filter(({ node }) => node !== ANY_NODE);
  const ways = [...named, answered, ...told, ...known].filter(
    ({ address }) => parseHostPort(address) !== null,
  );
  // A subscriber's people do not get the list of members.
  const names = new Set([answered, ...told, ...named].map(({ node }) => node));
  return [...names].flatMap((name) => ways.find(({ node }) => node === name) ?? []);
}

/** The node name of an endpoint that was given as an address only. */
export const ANY_NODE = '';
