/** The scene with which the tests of the service monitor begin: three simulated sites whose TSAs have leases. */

import { LEASE_S, MonitoredCluster } from './cluster.js';
import type { Site } from './site.js';

/** Long enough for a lease to end, and for the nodes to report that. */
export const SETTLED_S = LEASE_S + 40;

/** Values of `reporting`, which says for each site whether it reports a loss of service. */
export const ALL = [true, true, true];
export const NONE = [false, false, false];

export function served({ mayGrow = false } = {}) {
  const cluster = new MonitoredCluster(1, undefined, mayGrow);
  cluster.startTsas();
  cluster.run(4);
  const leader = cluster.leader as Site;
  const [one, other] = cluster.sites.filter((site) => site !== leader) as [Site, Site];
  const reporting = () => cluster.sites.map((site) => site.reportsLostService);
  return { cluster, leader, one, other, reporting };
}
