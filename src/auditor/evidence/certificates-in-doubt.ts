/** Lists the certificates to which doubts apply, from the past audits that a running node has indexed. */

import type { Connection } from '../../operator/connection.js';
import { LogReader } from '../../operator/log-reader.js';
import { DATING_TOLERANCE } from '../../verify/certificate/dating.js';
import { concernsDevice, doubtsAbout, isWithdrawn, type Doubt } from '../../verify/doubts/doubt.js';
import { RpcError } from '../../wire/rpc-error.js';

export interface CertificatesOfDevice {
  readonly device: string;
  /** Numbers of the audits with a certificate, ascending. */
  readonly audits: readonly number[];
}

/**
 * @param devices ids; null for all
 * @returns one entry for each device that has such certificates; null if no node has its index ready
 */
export async function certificatesInDoubt(
  connection: Connection,
  doubts: readonly Doubt[],
  devices: readonly string[] | null = null,
): Promise<readonly CertificatesOfDevice[] | null> {
  const log = new LogReader(connection);
  const found: CertificatesOfDevice[] = [];
  try {
    const ids =
      devices ??
      (await connection.call('ListClients', { device: '' })).value.clients.map(({ device }) => device);
    for (const device of ids) {
      const audits = new Set<number>();
      for (const doubt of doubts.filter((one) => concernsDevice(one, device) && !isWithdrawn(one)))
        for (const sequence of await auditsUnder(log, device, doubt)) audits.add(sequence);
      if (audits.size > 0) found.push({ device, audits: [...audits].sort((a, b) => a - b) });
    }
  } catch (error) {
    if (error instanceof RpcError) return null;
    throw error;
  }
  return found;
}

async function auditsUnder(log: LogReader, device: string, doubt: Doubt): Promise<readonly number[]> {
  // Nodes select audits by the midpoint of the measurement, but any overlap with the doubt counts. So a wider period is fetched.
  const from = doubt.since === null ? 0n : doubt.since - DATING_TOLERANCE;
  const period = { from: from > 0n ? from : 0n, to: doubt.until + DATING_TOLERANCE };
  const audits = await log.audits({ device, period, failed: false });
  return audits.flatMap(({ sequence, node, found, end }) =>
    end?.kind === 'certified' &&
    found !== null &&
    doubtsAbout([doubt], { device, certificates: [{ node, measured: found }] }).length > 0
      ? [sequence]
      : [],
  );
}
