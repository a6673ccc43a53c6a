/** Tests the answers that `Verifier` of `taa/verify` gives about an audit certificate. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { MINUTE } from '#base/time/types.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { thefts } from '../../../support/evidence/stories/answer-stories.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

async function makeScene() {
  const tsa = new StampingTsa();
  const receipt = await receiptFromLog(tsa.tsa.log(), tsa.device, 1);
  tsa.tsa.wait(MINUTE);
  const doubts = await tsa.tsa.doubtsFile();
  const { now } = tsa;
  const monthLater = tsa.daysLater(30);
  thefts.deviceKey(tsa.tsa);
  const evidenceAfterTheft = await publishedEvidence(tsa.tsa);

  return { tsa, receipt, doubts, now, monthLater, evidenceAfterTheft };
}

/** No test changes it. */
const scene = makeScene();

test('a certificate with current doubts gets a Yes as plain JSON', async (t) => {
  const { tsa, receipt, doubts, now } = await scene;
  const result = tsa.verifier().checkCertificate({ receipt, doubts }, now);
  t.deepEqual(JSON.parse(JSON.stringify(result)), result);
  t.like(result, {
    answer: 'yes',
    next: 'none',
    audit: { device: tsa.device, sequence: '1', verdict: 'pass' },
  });
  t.regex(result.audit?.measuredAt ?? '', /^2026-12-23T.*Z$/);
});

test('a certificate without doubts, or with old ones, needs evidence', async (t) => {
  const { tsa, receipt, doubts, now, monthLater } = await scene;
  const expected = { answer: 'provisional', next: 'fetchEvidence' };
  t.like(tsa.verifier().checkCertificate({ receipt }, now), expected);
  t.like(tsa.verifier().checkCertificate({ receipt, doubts }, monthLater), expected);
  const broken = tsa.verifier().checkCertificate({ receipt, doubts: doubts.subarray(0, 99) }, now);
  t.like(broken, { ...expected, refusedEvidence: [{ file: 'doubts' }] });
});

test("the caller's evidence file puts a certificate in doubt, whatever doubts its sender chose", async (t) => {
  const { tsa, receipt, doubts, evidenceAfterTheft } = await scene;
  const verifier = tsa.verifier();
  verifier.addEvidence(evidenceAfterTheft);
  t.like(verifier.checkCertificate({ receipt, doubts }, tsa.now), { answer: 'inDoubt', next: 'askSender' });
});

test('a file that is no genuine receipt of this TAA tells nothing about an audit', async (t) => {
  const { tsa, receipt, doubts, now } = await scene;
  const check = (sent: Uint8Array, certificate?: Uint8Array) =>
    tsa.verifier().checkCertificate({ receipt: sent, certificate, doubts }, now);
  const refused = { next: 'askSender', audit: null, reasonCodes: ['EVIDENCE_NOT_VERIFIED'] };
  t.like(check(bytesOf('no receipt')), { ...refused, answer: 'notVerified' });
  t.like(check(readFileSync(fixture('formats/receipt-members.cbor'))), refused);
  t.like(check(receipt, bytesOf('another certificate')), refused);
});
