/** Tests that the gate keeps only a bounded list of the signing keys that it has seen in tokens and that need the operator's attention. */

import test from 'ava';
import { SignerCheck } from '#agent/core/signers.js';
import { readResponse, type Token } from '#agent/core/tokens.js';
import { nodeVerifier } from '#base/crypto.js';
import { DAY_S, NS_PER_MS } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { NOON_MS, timeOf } from '../../../support/agent/snapshots.js';

test('a full list of sightings drops the oldest signer for a new one, and tells of that change', (t) => {
  const validity = { notBefore: NOON_MS / 1000 - DAY_S, notAfter: NOON_MS / 1000 + DAY_S };
  const units = Array.from({ length: 9 }, (_, index) => createUnit(`TSU ${index}`, validity));
  const request = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n, wantsCertificate: true });
  const check = new SignerCheck(nodeVerifier);
  check.setUnits([]);
  const changesRevision = (unit: TimeStampingUnit, ms: number): boolean => {
    const before = check.revision;
    const response = answerTimeStampRequest(request, unit, BigInt(ms) * NS_PER_MS);
    check.judge(readResponse(response) as Token, response, timeOf(ms).best);
    return check.revision > before;
  };
  for (const unit of units) t.true(changesRevision(unit, NOON_MS));
  const newestEight = units.slice(1);
  t.deepEqual(
    check.sightings,
    newestEight.map(({ certificate }) => ({ verdict: 'unregistered', certificate })),
  );
  for (const unit of newestEight)
    t.false(changesRevision(unit, NOON_MS + 1_000), 'a known signer is no news');
});
