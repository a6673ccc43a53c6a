/** Builds a TSA whose tokens a published evidence file covers, for `taactl check --evidence`. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { DAY_S, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { AuditedDevice } from './audited-device.js';
import { optIn, publishedEvidence } from './coverage.js';

export interface CoveredTsa {
  /** Answers a time-stamp request, each time a millisecond later. */
  readonly ask: (request: Uint8Array) => Uint8Array;
  /** The flags that name its evidence file and its genesis. */
  readonly flags: readonly string[];
}

/** The log has a fixed date, so a yes is provisional once its doubts are a week old. */
export async function coveredTsa(folder: string): Promise<CoveredTsa> {
  const tsa = new AuditedDevice();
  let posixNs = tsa.cluster.now - BigInt(tsa.taiMinusUtc) * NS_PER_S + 2n * MINUTE;
  const seconds = Number(posixNs / NS_PER_S);
  const unit = createUnit('Example TSA', { notBefore: seconds - DAY_S, notAfter: seconds + DAY_S });
  tsa.units([unit.certificate]);
  optIn(tsa);
  for (let i = 0; i < 5; i++) {
    tsa.wait(MINUTE);
    tsa.audit();
  }
  const evidence = join(folder, 'tsa.evidence');
  const genesis = join(folder, 'genesis');
  writeFileSync(evidence, await publishedEvidence(tsa));
  writeFileSync(genesis, tsa.genesisFile);
  return {
    ask: (request) => answerTimeStampRequest(request, unit, (posixNs += NS_PER_MS)),
    flags: ['--evidence', evidence, '--genesis', genesis],
  };
}
