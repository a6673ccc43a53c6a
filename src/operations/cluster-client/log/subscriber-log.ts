/**
 * Reads the part of a cluster's log that a subscriber may see: the evidence about its own devices. A subscriber cannot ask for leaves by
 * their position, so those reads are made from searches and inclusion proofs.
 */

import { min } from '#base/time/arithmetic.js';
import { DAY } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { OWN_AUDITS_DAYS } from '#platform/wire/past-audits.js';
import { commonOf } from '#state-machine/records/index.js';
import type { Connection } from '../connection.js';
import { askFirstAt, clusterLog } from './cluster-log.js';
import { eachRecord, bisectByTime, type Log } from './log.js';

/** @param device whose records `leaves` yields. Without a device, `leaves` and `firstAt` fail with ROLE_NOT_ALLOWED */
export function subscriberLog(connection: Connection, device: string | undefined): Log {
  const cluster = clusterLog(connection);
  const log: Log = {
    ...cluster,
    isPartial: true,
    // The tree of a published checkpoint would lack the records of an outage.
    page: async (start) => [(await cluster.inclusionProof(start, start + 1)).leaf],
    audits: async (query) => {
      const { value } = await connection.call('GetStatus', {});
      // No audit is dated much ahead of cluster time.
      const last = min(query.period.to, value.clusterTimeTaiNs + DAY);
      // A node serves a subscriber only this much time in one call.
      const span = BigInt(OWN_AUDITS_DAYS) * DAY;
      const parts = [];
      for (let from = query.period.from; from <= last; from += span)
        parts.push(await cluster.audits({ ...query, period: { from, to: min(from + span - 1n, last) } }));
      return parts.flat().sort((a, b) => a.leaf - b.leaf);
    },
  };
  if (device === undefined)
    return { ...log, firstAt: (time, size) => bisectByTime(cluster.leaves, time, size) };
  const leaves: Log['leaves'] = (start, end) => eachRecord(cluster, { device }, start, end);
  return {
    ...log,
    leaves,
    firstAt: async (time, size) =>
      (await askFirstAt(connection, time, size, device)) ?? bisectOwnRecords(leaves, time, size),
  };
}

/** Finds the position after the device's last record before `time`. For this device, that is as good as the first leaf of that time. */
async function bisectOwnRecords(leaves: Log['leaves'], time: bigint, size: number): Promise<number> {
  let low = 0;
  let high = size;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const next = await leaves(middle, high).next();
    if (next.done !== true && (commonOf(recordOf(next.value.leaf)).time ?? 0n) < time)
      low = next.value.index + 1;
    else high = middle;
  }
  return low;
}
