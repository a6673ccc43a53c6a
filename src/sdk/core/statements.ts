/**
 * The statements that a TSA signs with the key of its TLS certificate: the clock readings in an audit, and the acknowledgement of a stop
 * order. The statements are deterministic CBOR (proto/taa/v1/time.proto); the bytes that are signed are also those sent and stored.
 */

import type { TaiNs } from '#base/time/types.js';
import { encode } from '#base/cbor.js';
import type { HostReport } from '#evidence/host-report.js';
import type { InterlockReport } from '#evidence/interlock-report.js';

const VERSION = 1;

/** The answer to one probe: its nonce, and the audited clock when the probe arrived and when the answer left. */
export interface ProbeReading {
  readonly nonce: Uint8Array;
  readonly received: TaiNs;
  readonly transmitted: TaiNs;
}

const boundsBody = (bounds: InterlockReport['probedOffset']) =>
  bounds && { low: bounds.low, high: bounds.high };

export function readingsStatement(statement: {
  readonly cluster: string;
  readonly device: string;
  readonly session: Uint8Array;
  readonly request: number;
  readonly timescale: 'tai' | 'utc';
  readonly readings: readonly ProbeReading[];
  readonly interlock?: InterlockReport | undefined;
  readonly host?: HostReport | undefined;
}): Uint8Array {
  const { readings, interlock, host, ...rest } = statement;
  return encode({
    v: VERSION,
    ...rest,
    interlock: interlock && {
      checks: interlock.checks,
      probed: interlock.probed,
      records: interlock.records,
      probedOffset: boundsBody(interlock.probedOffset),
      wrongProbe: boundsBody(interlock.wrongProbe),
    },
    host: host && { uptime: host.uptime, wrongClock: boundsBody(host.wrongClock) },
    readings: readings.map((r) => [r.nonce, r.received, r.transmitted]),
  });
}

/** For a node that would refuse the readings otherwise. */
export const withoutProbedOffset = ({ checks, probed, records }: InterlockReport): InterlockReport => ({
  checks,
  probed,
  records,
});

/** @param stoppedAt the TSA's clock when the stop was stored; null if it had no reading */
export function stopStatement(cluster: string, order: number, stoppedAt: TaiNs | null): Uint8Array {
  return encode({ v: VERSION, cluster, order, stoppedAt });
}
