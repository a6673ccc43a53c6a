/** Reads from a cluster for how long a TSA has held a lease without a gap. On a busy machine, a short lease may run out at any time. */

import type { LabCluster } from '#lab/lab-cluster.js';

const AUDITS_A_PAGE = 20_000;

/** TAI ns. All are 0 before the first certificate. */
export interface UnbrokenLease {
  readonly from: bigint;
  readonly until: bigint;
  /** When the newest certified audit was measured. */
  readonly lastPass: bigint;
}

/** The newest lease, joined with the earlier ones that were renewed in time. It takes no notice of stops and failed audits. */
export async function unbrokenLease(cluster: LabCluster, device: string): Promise<UnbrokenLease> {
  const { value } = await cluster.operator.call('ListAudits', { device, count: AUDITS_A_PAGE });
  let lease: UnbrokenLease = { from: 0n, until: 0n, lastPass: 0n };
  for (const { measured, end, leaseNs } of value.audits) {
    if (measured === null || end?.voided !== '') continue;
    lease = {
      from: end.recordedTaiNs <= lease.until ? lease.from : end.recordedTaiNs,
      until: measured.earliestTaiNs + leaseNs,
      lastPass: measured.earliestTaiNs,
    };
  }
  return lease;
}
