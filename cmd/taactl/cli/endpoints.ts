/** From an address alone to all nodes: whoever answers there says its name, and where the others listen. */

import type { Connection, Endpoint } from '../../../src/operator/connection.js';
import { parseHostPort } from '../../../src/wire/host-port.js';

/**
 * What a node says only shows the way: each of the others must prove by its certificate that it is the node of that name.
 * @param given at least one without a name
 * @param known what was learnt before; it is asked, too, and stays while the node that answers knows no better
 * @returns every one that was given with a name, and what is learnt
 * @throws RpcError if none answers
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
  // The people of a subscriber are told no members.
  const names = new Set([answered, ...told, ...named].map(({ node }) => node));
  return [...names].flatMap((name) => ways.find(({ node }) => node === name) ?? []);
}

/** In the place of the name of an endpoint. */
export const ANY_NODE = '';
