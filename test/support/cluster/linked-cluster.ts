import { LabCluster, type LabClusterOptions } from '#lab/lab-cluster.js';
import { LinkProxy } from '#lab/link-proxy.js';

const SITES = ['tokyo', 'osaka', 'fukuoka'];

/** Prepares three nodes whose links a test can delay and cut. The clocks reach each other directly. */
export async function linkedCluster(options: LabClusterOptions) {
  const links = new Map<string, LinkProxy>();
  for (const from of SITES)
    for (const to of SITES.filter((site) => site !== from))
      links.set(`${from} ${to}`, await LinkProxy.start(() => cluster.ports.get(to)?.peers ?? null));
  const cluster: LabCluster = await LabCluster.prepare({
    ...options,
    peerAddress: (from, to) => `127.0.0.1:${links.get(`${from} ${to}`)?.port}`,
    clockAddress: (_from, to, ports) => `127.0.0.1:${ports.get(to)?.peers}`,
  });
  return {
    cluster,
    linksOf: (node: string): LinkProxy[] =>
      [...links].flatMap(([ends, link]) => (ends.includes(node) ? link : [])),
    close: async (): Promise<void> => {
      cluster.killAll();
      await Promise.all([cluster, ...links.values()].map((each) => each.close()));
    },
  };
}
