/**
 * Lets a benchmark ask the cluster of another build as it asks its own. That build's laboratory connects with that build's client, whose
 * methods and answers differ: up to 0.17.0, a 64-bit number is a string, which this build's code would join to a sum without an error.
 */

import { LabCluster } from '#lab/lab-cluster.js';

/** Replaces the connections that the cluster hands out. The cluster still gives its own orders through its own client. */
export function withOwnClient(cluster: LabCluster): LabCluster {
  if (Object.getPrototypeOf(cluster) === LabCluster.prototype) return cluster;
  cluster.connectTo = LabCluster.prototype.connectTo.bind(cluster);
  const operator = cluster.connect(cluster.files.administrator);
  Object.defineProperty(cluster, 'operator', { value: operator });
  cluster.status = () => operator.call('GetStatus', {});
  const close = cluster.close.bind(cluster);
  cluster.close = () => {
    operator.close();
    return close();
  };
  return cluster;
}
