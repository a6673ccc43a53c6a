/** Imitates the network of one TSA: a proxy on its path to each node, which a test can slow down or cut. */

import { LinkProxy } from '#lab/link-proxy.js';
import type { ConnectOptions } from '#sdk/index.js';

export interface TsaNetwork {
  /** For a TSA that does not learn the nodes' own addresses (`discover: false`). */
  readonly endpoints: ConnectOptions['endpoints'];
  /** By node. */
  readonly paths: ReadonlyMap<string, LinkProxy>;
  readonly close: () => Promise<void>;
}

export async function proxiedEndpoints(direct: ConnectOptions['endpoints']): Promise<TsaNetwork> {
  const paths = new Map<string, LinkProxy>();
  for (const { node, address } of direct)
    paths.set(node, await LinkProxy.start(() => Number(address.split(':').at(-1))));
  return {
    endpoints: [...paths].map(([node, { port }]) => ({ node, address: `127.0.0.1:${port}` })),
    paths,
    close: async () => {
      await Promise.all([...paths.values()].map((path) => path.close()));
    },
  };
}
