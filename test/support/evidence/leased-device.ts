/** Helpers that let any node audit a test device that gets leases, and that list the resulting doubts and notices. */

import { decode, encode, type CborMap } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { taiNs } from '#base/time/types.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import type { HostReport } from '#evidence/host-report.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { factsOf, MS, S, signedFacts } from '../state-machine/cluster.js';
import type { AuditedDevice } from './audited-device.js';
import { periodsOf, recordsWith } from './stories/wrong-clock-story.js';

/** What the device's doubts file holds, in seconds since `start`. */
export async function listed(tsa: AuditedDevice, start: bigint) {
  const file = verifyDoubts(await tsa.doubtsFile(), tsa.trust, nodeVerifier);
  if (!file.ok) throw new Error(file.message);
  return file.doubts.map(
    (doubt) => `${doubt.proposed ? 'proposed' : 'in force'} ${periodsOf([doubt], start).flat().join(' to ')}`,
  );
}

export const notices = (tsa: AuditedDevice) =>
  recordsWith(tsa, 'type', 'notice')
    .map((leaf) => recordOf(leaf)?.get('kind') as string)
    .filter((kind) => kind.startsWith('doubt'));

export interface MeasureOptions extends Partial<InterlockReport> {
  /** Between the probes and the record. */
  readonly delay?: bigint;
  readonly roundTrip?: bigint;
  readonly host?: HostReport;
  /** What the node states about its own clock. */
  readonly facts?: Partial<MeasurementFacts>;
}

/** An audit ten seconds from now, without a certificate. @param error in seconds */
export function measure(
  tsa: AuditedDevice,
  node: string,
  error: number,
  checks?: InterlockReport['checks'],
  { delay = 0n, roundTrip = 2n * MS, host, facts: given, ...stated }: MeasureOptions = {},
): void {
  const { cluster, device, key } = tsa;
  tsa.wait(10n * S);
  const t1 = taiNs(cluster.now - delay - roundTrip);
  const t4 = taiNs(cluster.now - delay);
  const read = taiNs(cluster.now - delay - (roundTrip - 2n * MS) / 2n + BigInt(error) * S);
  const unsigned = {
    ...factsOf(device, node, cluster.index, 0n, node),
    samples: [{ t1, t2: read, t3: read, t4 }],
    ...given,
  };
  const facts = signedFacts(unsigned, (statement) => statement, node);
  const interlock = checks && { checks, probed: true, records: false, ...stated };
  const clientStatement = encode({
    ...Object.fromEntries(decode(facts.clientStatement) as CborMap),
    interlock,
    host: host && { ...host },
  });
  const step = cluster.measure(node, {
    ...facts,
    clientStatement,
    clientSignature: key.signNow(clientStatement),
  });
  if (!step.accepted) throw new Error(step.reason);
}
