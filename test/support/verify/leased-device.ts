/** Audits of a device with a lease by any node, and the doubts that follow. */

import { decode, encode, type CborMap } from '../../../src/base/cbor.js';
import { nodeVerifier } from '../../../src/base/crypto.js';
import { taiNs } from '../../../src/time/types.js';
import { verifyDoubts } from '../../../src/verify/doubts/file.js';
import type { InterlockReport } from '../../../src/verify/interlock-report.js';
import { recordOf } from '../../../src/verify/log/audit-records.js';
import { factsOf, MS, S, signedFacts } from '../state-machine/cluster.js';
import type { AuditedDevice } from './audited-device.js';
import { periodsOf, recordsWith } from './wrong-clock-story.js';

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

/** An audit ten seconds from now, without a certificate. `delay` lies between its probes and its record. @param error in seconds */
export function measure(
  tsa: AuditedDevice,
  node: string,
  error: number,
  checks?: InterlockReport['checks'],
  { delay = 0n, ...stated }: Partial<InterlockReport> & { readonly delay?: bigint } = {},
): void {
  const { cluster, device, key } = tsa;
  tsa.wait(10n * S);
  const [t1, t4, read] = [
    taiNs(cluster.now - delay - 2n * MS),
    taiNs(cluster.now - delay),
    taiNs(cluster.now - delay + BigInt(error) * S),
  ];
  const unsigned = {
    ...factsOf(device, node, cluster.index, 0n, node),
    samples: [{ t1, t2: read, t3: read, t4 }],
  };
  const facts = signedFacts(unsigned, (statement) => statement, node);
  const interlock = checks && { checks, probed: true, records: false, ...stated };
  const clientStatement = encode({
    ...Object.fromEntries(decode(facts.clientStatement) as CborMap),
    interlock,
  });
  const step = cluster.measure(node, {
    ...facts,
    clientStatement,
    clientSignature: key.signNow(clientStatement),
  });
  if (!step.accepted) throw new Error(step.reason);
}
