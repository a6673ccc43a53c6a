/** Lists the certificates to which doubts apply, from the past audits that a running node has indexed. */

import type { Connection } from '../../cluster-client/connection.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import type { Log } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import { fetchClients } from '../../cluster-client/answers.js';
import { doubtsOfAudit } from '#reporting/history/audit-row.js';
import { HOUR, taiNs, type TaiNs } from '#base/time/types.js';
import { DATING_TOLERANCE } from '#evidence/certificate/dating.js';
import { concernsDevice, isWithdrawn, type Doubt } from '#evidence/doubts/doubt.js';
import { RpcError } from '#platform/wire/rpc-error.js';

export interface CertificatesOfDevice {
  readonly device: string;
  /** Numbers of the audits with a certificate, ascending. */
  readonly audits: readonly number[];
}

export interface CertificatesInDoubt {
  /** One entry for each device that has such certificates. */
  readonly devices: readonly CertificatesOfDevice[];
  /** Null if the list is complete. Otherwise audits before this time were not read. */
  readonly listedSince: TaiNs | null;
  /** The name of each TSA, by its id. */
  readonly names: ReadonlyMap<string, string>;
}

/** A doubt without a beginning may concern every audit of ten years. Reading this many takes a second or two. */
const MAX_AUDITS_READ = 50_000;

/**
 * @param devices ids; null for all
 * @returns null if no node has its index ready, and for a subscriber
 */
export async function certificatesInDoubt(
  connection: Connection,
  doubts: readonly Doubt[],
  devices: readonly string[] | null = null,
  budget = MAX_AUDITS_READ,
): Promise<CertificatesInDoubt | null> {
  const log = openLog(connection);
  // Subscribers can list audits only for 92 days at a time; their monthly reports count the certificates in doubt.
  if (log.isPartial) return null;
  try {
    const clients = await fetchClients(connection);
    const names = new Map(clients.map((client) => [client.device, nameOf(client)]));
    const ids = devices ?? [...names.keys()];
    return { ...(await newestCertificatesInDoubt(log, doubts, ids, budget)), names };
  } catch (error) {
    if (error instanceof RpcError) return null;
    throw error;
  }
}

/** Reads each doubt's period backwards in growing steps, and stops after the step that exceeds `budget` audits. */
export async function newestCertificatesInDoubt(
  log: Log,
  doubts: readonly Doubt[],
  devices: readonly string[],
  budget: number,
): Promise<Omit<CertificatesInDoubt, 'names'>> {
  const found = new Map(devices.map((device) => [device, new Set<number>()]));
  let listedSince: TaiNs | null = null;
  for (const doubt of doubts.filter((one) => !isWithdrawn(one) && one.cause !== 'wrongTime')) {
    // Nodes select audits by the midpoint of the measurement, but any overlap with the doubt counts. So a wider period is fetched.
    const first =
      doubt.since === null || doubt.since < DATING_TOLERANCE ? 0n : doubt.since - DATING_TOLERANCE;
    let to = doubt.until + DATING_TOLERANCE;
    let read = 0;
    for (let step: bigint = HOUR; to > first && read <= budget; step *= 2n) {
      const period = { from: to - step > first ? to - step : first, to };
      for (const device of devices.filter((id) => concernsDevice(doubt, id))) {
        const audits = await log.audits({ device, period, failed: false });
        read += audits.length;
        for (const audit of audits)
          if (doubtsOfAudit([doubt], device, audit).length > 0) found.get(device)?.add(audit.sequence);
      }
      to = period.from;
    }
    if (to > first && to > (listedSince ?? 0n)) listedSince = taiNs(to);
  }
  const listed = Array.from(found, ([device, audits]) => ({
    device,
    audits: [...audits].sort((a, b) => a - b),
  }));
  return { devices: listed.filter(({ audits }) => audits.length > 0), listedSince };
}
