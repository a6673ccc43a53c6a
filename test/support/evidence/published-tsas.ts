/** Builds several TSAs of one TAA, each with a unit and a published evidence file of its own. */

import { MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { AuditedDevice } from './audited-device.js';
import { evidenceFileOf, optIn, recordDueDays, waitUntilDue } from './coverage.js';

export async function publishedTsas(count: number) {
  const first = new AuditedDevice();
  const { cluster, keyed, genesisFile: genesis } = first;
  const tsas = [first];
  for (let n = 1; n < count; n++)
    tsas.push(new AuditedDevice(undefined, undefined, keyed, `other${n}`, `other-${n}`));
  const units = tsas.map((tsa, n) => {
    const unit = createUnit(`TSA ${n}`, { notBefore: 1e9, notAfter: 4e9 });
    tsa.units([unit.certificate]);
    optIn(tsa);
    return unit;
  });
  let posixNs = cluster.now - BigInt(first.taiMinusUtc) * NS_PER_S + 2n * MINUTE;
  for (let round = 0; round < 5; round++) {
    first.wait(MINUTE);
    for (const tsa of tsas) tsa.audit();
  }
  waitUntilDue(first);
  await recordDueDays(first);
  const evidence: Uint8Array[] = [];
  for (const tsa of tsas) evidence.push(await evidenceFileOf(tsa));
  return {
    tsas,
    units,
    genesis,
    evidence,
    /** Answers a time-stamp request at a time that the evidence covers, by default as the first TSA. */
    ask: (request: Uint8Array, unit = units[0] as (typeof units)[number]): Uint8Array =>
      answerTimeStampRequest(request, unit, (posixNs += NS_PER_MS)),
  };
}
