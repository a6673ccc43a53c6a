/** Tests which genesis a `Verifier` accepts, what it keeps between checks, and how it reports a caller's mistakes. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { TrustError, Verifier } from '#verifier/index.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { genesisFixture, signGenesis } from '../../../support/evidence/genesis-fixture.js';
import { withBusyHours } from '../../../support/verifier/entry/later-lists.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const bytes = bytesOf('an invoice');

async function makeScene() {
  const tsa = new StampingTsa();
  const invoice = { name: 'invoice.txt', bytes, token: tsa.stamp(bytes) };
  const evidence = await publishedEvidence(tsa.tsa);
  tsa.tsa.audit();
  const proof = await tsa.proof();
  const { genesis, fingerprint, now } = tsa;

  return { tsa, invoice, evidence, proof, genesis, fingerprint, now };
}

/** No test changes it. */
const scene = makeScene();

test('a verifier refuses every genesis but the one that its fingerprint names', async (t) => {
  const { proof, genesis, fingerprint } = await scene;
  const other = genesisFixture();
  const refused = (options: object, code: string) =>
    t.throws(() => new Verifier({ genesis, fingerprint, ...options }), { instanceOf: TrustError, code });
  refused({ genesis: signGenesis(other.genesis, other.admin) }, 'OTHER_GENESIS');
  refused({ genesis: proof }, 'GENESIS_MALFORMED');
  for (const wrong of [undefined, '', fingerprint.slice(1), fingerprint + fingerprint, Buffer.alloc(32)])
    refused({ fingerprint: wrong }, 'FINGERPRINT_INVALID');
  t.true(new Verifier({ genesis, fingerprint: ` ${fingerprint.toUpperCase()}\n` }).isLaboratory);
});

test('each check of one verifier has its own present time, also when checks overlap', async (t) => {
  const { tsa, invoice, evidence, now } = await scene;
  const verifier = tsa.verifier();
  verifier.addEvidence(evidence);
  const times = [now, tsa.daysLater(30), now];
  const results = await Promise.all(times.map((time) => verifier.checkDocument(invoice, time)));
  t.deepEqual(
    results.map(({ answer, next }) => [answer, next]),
    [
      ['yes', 'none'],
      ['provisional', 'fetchEvidence'],
      ['yes', 'none'],
    ],
  );
});

test("a verifier keeps no sender's evidence for the next check", async (t) => {
  const { tsa, invoice, evidence, proof, now } = await scene;
  const verifier = tsa.verifier();
  for (const sent of [proof, evidence]) {
    t.like(await verifier.checkDocument({ ...invoice, proof: sent }, now), { answer: 'yes' });
    t.like(await verifier.checkDocument(invoice, now), { answer: 'noEvidence', next: 'askForProof' });
  }
});

test("a theft that one sender's proof shows counts against the next sender's older proof", async (t) => {
  const { invoice } = await scene;
  const robbed = new StampingTsa();
  const stolen = { ...invoice, token: robbed.stamp(bytes) };
  const before = await robbed.settle().proof();
  robbed.reportTheft();
  const after = await robbed.proof();
  const verifier = robbed.verifier();
  const answers = [];
  for (const sent of [before, after, before])
    answers.push((await verifier.checkDocument({ ...stolen, proof: sent }, robbed.now)).answer);
  t.deepEqual(answers, ['yes', 'inDoubt', 'inDoubt']);
});

test('addEvidence names the kind of a file or refuses it, and keeps its own copy', async (t) => {
  const { tsa, invoice, evidence, proof, now } = await scene;
  const verifier = tsa.verifier();
  const buffer = Buffer.from(proof);
  t.deepEqual(verifier.addEvidence(buffer), { ok: true, kind: 'proof' });
  buffer.fill(0);
  t.like(await verifier.checkDocument(invoice, now), { answer: 'yes' });
  t.deepEqual(verifier.addEvidence(proof), { ok: true, kind: 'proof' });
  t.deepEqual(verifier.addEvidence(evidence), { ok: true, kind: 'evidence' });
  t.like(verifier.addEvidence(bytesOf('<html>Not found')), { ok: false, code: 'EVIDENCE_UNREADABLE' });
  t.like(verifier.addEvidence(evidence.subarray(0, -9)), { ok: false });
});

test('at its limit of lists, a verifier still takes every other file, and a list that it has', async (t) => {
  const { tsa, ownList, laterList, evidence } = await withBusyHours(2);
  const verifier = tsa.verifier({ maxListBytes: ownList.length });
  const files = [ownList, laterList(1), ownList, evidence, await tsa.proof(), await tsa.tsa.doubtsFile()];
  t.deepEqual(
    files.map((file) => verifier.addEvidence(file).ok),
    [true, false, true, true, true, true],
  );
});

test("a caller's mistake throws a TypeError, and is not blamed on the sender", async (t) => {
  const { tsa, invoice, now } = await scene;
  const verifier = tsa.verifier();
  const path = 'invoice.txt.proof' as unknown as Uint8Array;
  const error = { instanceOf: TypeError };
  for (const time of [undefined, Date.now(), new Date('no date')] as Date[])
    await t.throwsAsync(verifier.checkDocument(invoice, time), { ...error, message: /^now / });
  await t.throwsAsync(verifier.checkDocument({ ...invoice, proof: path }, now), {
    ...error,
    message: /^proof /,
  });
  t.throws(() => verifier.checkCertificate({ receipt: path }, now), { ...error, message: /^receipt / });
  t.throws(() => verifier.addEvidence(path), error);
});
