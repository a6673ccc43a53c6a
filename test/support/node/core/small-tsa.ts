/** Registers one test TSA with the simulated cluster of ./small-cluster.ts. */

import { clientKey, registrationOf } from '../../simulation/genesis.js';
import { Prng } from '../../simulation/prng.js';
import { simulatedSign } from '../../simulation/environment/signatures.js';
import { SimulatedTsa } from '../../simulation/tsa.js';
import { S, type SmallCluster, type SmallNode } from './small-cluster.js';

const TSA = 'honest';
const registration = registrationOf(TSA);
export const { device } = registration;

/** A registered TSA that has sessions with this node alone. */
export function tsaOf(cluster: SmallCluster, node: SmallNode): SimulatedTsa {
  let registered = false;
  node.core?.submitSigned(registration.command, (result) => (registered = result.status === 'accepted'));
  cluster.until(() => registered, 10n * S, 'the TSA is registered');
  return new SimulatedTsa(
    cluster.scheduler,
    new Prng(7),
    {
      nodes: 1,
      dial: (_node, send, ended) =>
        node.core?.openSession(
          {
            identity: `taa://${cluster.genesis.clusterId}/client/${TSA}`,
            spki: clientKey(TSA),
            address: 'simulated',
          },
          send,
          ended,
        ) ?? null,
      reference: () => 0n,
      allowance: () => 0n,
    },
    { outcome: () => undefined },
    {
      name: TSA,
      cluster: cluster.genesis.clusterId,
      lies: 0,
      interval: 1_000_000_000,
      sign: (message) => simulatedSign(clientKey(TSA), message),
    },
    0n,
  );
}
