/** Tests the answers that `Verifier` of `taa/verify` gives about a time without a token. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { MINUTE } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { release, stop } from '../../../support/evidence/stories/token-stories.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader } from '../../../support/verifier/interfaces.js';

const bytes = bytesOf('an invoice');

/** The question about the time of the TSA's last token. */
async function questionOf(tsa: StampingTsa, device = tsa.device) {
  const { files } = await tsa.fetch(device);
  return { at: formatUtc(tsa.read.time, builtinLeapTable), evidence: files };
}

async function makeScene() {
  const tsa = new StampingTsa();
  tsa.stamp(bytes);
  const fresh = { question: await questionOf(tsa), now: tsa.now };
  const question = await questionOf(tsa.settle());
  return { tsa, fresh, question, now: tsa.now };
}

/** No test changes it. */
const scene = makeScene();

test('a time between two passed audits gets a Yes as plain JSON, as from taactl cert verify --at', async (t) => {
  const { tsa, question, now } = await scene;
  const result = tsa.verifier().checkTime(question, now);
  t.deepEqual(JSON.parse(JSON.stringify(result)), result);
  t.like(result, { answer: 'yes', next: 'none', device: tsa.device, taa: { hash: tsa.fingerprint } });
  t.deepEqual(tsa.verifier().checkTime({ ...question, at: new Date(question.at) }, now), result);
  t.deepEqual(tsa.verifier({ confirmed: true, outsideDateRoots: [] }).checkTime(question, now), result);
  const files = Object.fromEntries(question.evidence.map((file, i) => [`file-${i}`, file]));
  const words = ['cert', 'verify', ...Object.keys(files), '--at', question.at, '-o', 'json'];
  const { json } = await new Reader(tsa.genesis, now).taactl(files, words);
  t.like(json(), { answer: 'yes', reasonCodes: result.reasonCodes });
});

test('the answer about a fresh time waits, and one from old evidence needs new evidence', async (t) => {
  const { tsa, fresh, question } = await scene;
  const waiting = tsa.verifier().checkTime(fresh.question, fresh.now);
  t.like(waiting, { answer: 'provisional', next: 'wait' });
  t.regex(waiting.askAgainAt ?? '', /^2026-12-25T/);
  const old = tsa.verifier().checkTime(question, tsa.daysLater(30));
  t.like(old, { answer: 'provisional', next: 'fetchEvidence', askAgainAt: null });
});

test("a time during a stop gets No, whatever another TSA's added bracket says", async (t) => {
  const tsa = new StampingTsa();
  const partner = tsa.partner();
  partner.audit();
  stop(tsa.tsa);
  tsa.signPastGate(bytes);
  partner.audit();
  tsa.tsa.wait(MINUTE);
  release(tsa.tsa);
  tsa.tsa.audit();
  tsa.settle();
  partner.audit();
  const bracketOf = async (device: string) => (await questionOf(tsa, device)).evidence.slice(0, 1);
  const stopped = { ...(await questionOf(tsa)), evidence: await bracketOf(tsa.device) };
  const ofPartner = await bracketOf(partner.device);
  const verifier = tsa.verifier();
  for (const file of ofPartner) t.like(verifier.addEvidence(file), { kind: 'bracket' });
  t.like(verifier.checkTime(stopped, tsa.now), { answer: 'no', device: tsa.device });
  t.like(verifier.checkTime({ ...stopped, evidence: [] }, tsa.now), { device: null, next: 'askSender' });
});

test('a doubt that the verifier has seen counts against older evidence about a time', async (t) => {
  const tsa = new StampingTsa();
  tsa.stamp(bytes);
  const before = await questionOf(tsa.settle());
  tsa.doubtLastToken();
  const after = await questionOf(tsa);
  const verifier = tsa.verifier();
  const answers = [before, after, before].map((question) => verifier.checkTime(question, tsa.now).answer);
  t.deepEqual(answers, ['yes', 'inDoubt', 'inDoubt']);
});

test('files that do not verify give no answer about a time, and take none away', async (t) => {
  const { tsa, question, now } = await scene;
  const junk = bytesOf('<html>Not found');
  const beside = tsa.verifier().checkTime({ ...question, evidence: [junk, ...question.evidence] }, now);
  t.like(beside, { answer: 'yes', refusedEvidence: [{ index: 0 }] });
  const refused = { answer: 'notVerified', next: 'askSender', device: null };
  t.like(tsa.verifier().checkTime({ ...question, evidence: [junk] }, now), refused);
  t.like(new StampingTsa().verifier().checkTime(question, now), { next: 'askSender', device: null });
});

test('checkTime refuses a time without a zone, and evidence that is no array of files', async (t) => {
  const { tsa, question, now } = await scene;
  const refuses = (wrong: object, message: RegExp) =>
    t.throws(() => tsa.verifier().checkTime({ ...question, ...wrong }, now), {
      instanceOf: TypeError,
      message,
    });
  for (const at of ['2026-12-23T00:00:00', '2026-12-23T00:00:60Z', 1e12, new Date(NaN), undefined])
    refuses({ at }, /^at must be/);
  for (const evidence of [bytes, ['a.bracket'], undefined]) refuses({ evidence }, /^evidence must be/);
});
