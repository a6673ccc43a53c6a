/** Builds the node commands that report a clock comparison, and that confirm an audit's measurement. */

import { durNs } from '#base/time/types.js';
import type { Cluster } from './cluster.js';
import { MS } from './cluster.js';

export const comparison = {
  kind: 'clockComparison',
  source: 'ntp.nict.jp',
  address: '133.243.238.243',
  role: 'reference',
  authenticated: false,
  offset: durNs(-200_000n),
  uncertainty: durNs(30n * MS),
  delay: durNs(60n * MS),
  state: 'synchronised',
  sample: 9,
} as const;

/** Two later rounds among the nodes, and no later sample of the reference. */
export function confirmByPeers(cluster: Cluster, device: string, sequence: number) {
  const { facts, node } = cluster.audit(device, sequence);
  return cluster.propose(node, {
    kind: 'confirm',
    device,
    sequence,
    run: facts.run,
    epoch: facts.clockEpoch,
    samples: facts.clockSamples,
    peerRounds: facts.peerRounds + 2,
  });
}
