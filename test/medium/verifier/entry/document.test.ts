/** Tests the results of `Verifier.checkDocument`, with which a document service checks each upload. */

import test from 'ava';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { MINUTE } from '#base/time/types.js';
import type { DocumentAnswer, SentDocument, Verifier } from '#verifier/index.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { release, stop } from '../../../support/evidence/stories/token-stories.js';
import { sample } from '../../../support/verifier/documents/documents.js';
import { signatureOver, withSignatureStamp } from '../../../support/verifier/documents/signatures.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const bytes = bytesOf('an invoice');
const name = 'invoice.txt';

/** One day of a TSA that records its tokens. Its evidence is published, and then the TSA stamps one more invoice. */
async function makeScene() {
  const tsa = new StampingTsa({ isRecording: true });
  const pdf = await tsa.stampPdf();
  const unrecorded = { name, bytes, token: tsa.signPastGate(bytes) };
  const good = { name, bytes, token: tsa.stamp(bytes) };
  const evidence = await publishedEvidence(tsa.tsa);
  const list = await tsa.hourlyList();
  tsa.tsa.audit();
  const proof = await tsa.proof();
  const fresh = { name, bytes, token: tsa.stamp(bytes) };
  const freshProof = await tsa.proof();
  const { now } = tsa;

  function withPublished(files = [evidence, list.bytes]): Verifier {
    const verifier = tsa.verifier();
    for (const file of files) verifier.addEvidence(file);
    return verifier;
  }

  const check = (document: SentDocument, time = now): Promise<DocumentAnswer> =>
    withPublished().checkDocument(document, time);

  return { tsa, pdf, good, unrecorded, fresh, evidence, list, proof, freshProof, now, withPublished, check };
}

/** No test changes it. */
const scene = makeScene();

test('the result of the entry is plain JSON with times in UTC', async (t) => {
  const { good, check } = await scene;
  const result = await check(good);
  t.deepEqual(JSON.parse(JSON.stringify(result)), result);
  t.like(result, {
    file: name,
    sha256: hexOf(sha256(bytes)),
    answer: 'yes',
    next: 'none',
    integrity: 'unchanged',
    isConfirmed: true,
    contents: [],
  });
  t.regex(result.time ?? '', /^2026-12-23T00:\d\d:\d\d\.\d{9}Z$/);
  t.is(new Date(result.knownAt ?? '').toISOString().slice(0, 10), '2026-12-26');
});

test('a fresh invoice waits for the published evidence, and a bad one does not', async (t) => {
  const { good, unrecorded, fresh, check } = await scene;
  const waiting = await check(fresh);
  t.like(waiting, { answer: 'notShown', next: 'wait' });
  t.is(waiting.askAgainAt?.slice(0, 10), '2026-12-29');
  const afterwards = new Date(Date.parse(waiting.askAgainAt ?? '') + 1_000);
  t.like(await check(fresh, afterwards), { answer: 'notShown', next: 'fetchEvidence', askAgainAt: null });
  t.like(await check(unrecorded), { answer: 'notShown', next: 'askSender', askAgainAt: null });
  t.like(await check({ ...good, bytes: bytesOf('another') }), { answer: 'altered', next: 'askSender' });
  t.like(await check({ name, bytes }), { answer: 'noStamp', next: 'askSender' });
});

test('a fresh proof waits for its settlement', async (t) => {
  const { tsa, fresh, freshProof, check } = await scene;
  const waiting = await check({ ...fresh, proof: freshProof });
  t.like(waiting, { answer: 'provisional', next: 'wait' });
  t.is(waiting.askAgainAt?.slice(0, 10), '2026-12-28');
  t.like(await check({ ...fresh, proof: freshProof }, tsa.daysLater(3)), { next: 'fetchEvidence' });
});

test('the entry names the hourly list that the caller must fetch', async (t) => {
  const { good, evidence, list, now, withPublished } = await scene;
  const result = await withPublished([evidence]).checkDocument(good, now);
  t.like(result, { answer: 'notShown', next: 'fetchLists', missingLists: [list.name] });
});

test('a gap in the published periods needs a proof file, which then says No', async (t) => {
  const stopped = new StampingTsa();
  stop(stopped.tsa);
  stopped.tsa.wait(MINUTE);
  const document = { name, bytes, token: stopped.signPastGate(bytes) };
  stopped.tsa.wait(MINUTE);
  release(stopped.tsa);
  stopped.tsa.audit();
  const verifier = stopped.verifier();
  verifier.addEvidence(await publishedEvidence(stopped.tsa));
  t.like(await verifier.checkDocument(document, stopped.now), { answer: 'notShown', next: 'askForProof' });
  const withProof = { ...document, proof: await stopped.proof() };
  t.like(await verifier.checkDocument(withProof, stopped.now), { answer: 'no', next: 'askSender' });
});

test('a changed document is sent back, although the answer for its token could still improve', async (t) => {
  const early = new StampingTsa();
  const changed = Buffer.concat([await early.stampPdf(), bytesOf('added later')]);
  const sent = { name: 'a.pdf', bytes: changed, proof: await early.proof() };
  t.like(await early.verifier().checkDocument(sent, early.now), { next: 'askSender', askAgainAt: null });
});

test("a sender's broken proof is named, and takes no Yes away", async (t) => {
  const { pdf, good, proof, check } = await scene;
  for (const broken of [proof.subarray(0, 900), new Uint8Array(0), bytesOf('<html>'), pdf]) {
    const { answer, refusedEvidence } = await check({ ...good, proof: broken });
    t.is(answer, 'yes');
    t.deepEqual(
      refusedEvidence.map(({ file }) => file),
      ['invoice.txt.proof'],
    );
  }
});

test('a document gets its one result under any name', async (t) => {
  const { tsa, pdf, good, proof, now, check } = await scene;
  const names = [
    'a.proof',
    '~$請求書.xlsx',
    'Thumbs.db',
    '._a',
    'a.tsq',
    'a.evidence',
    '',
    '.',
    'a/',
    '../b',
  ];
  for (const file of names) {
    t.like(await check({ ...good, name: file }), { file, answer: 'yes', contents: [] }, file);
    t.like(await check({ ...good, name: file, bytes: proof }), { file, answer: 'altered' }, file);
    t.like(await check({ name: file, bytes }), { file, answer: 'noStamp' }, file);
    t.like(await check({ name: file, bytes: pdf }), { file, answer: 'yes' }, file);
    t.like(await tsa.verifier().checkDocument({ ...good, name: file, proof }, now), { answer: 'yes' }, file);
  }
});

test('no mix of names, bytes and tokens without a stamp of the document is relied on', async (t) => {
  const { good, proof, check } = await scene;
  const litter = zipOf([['Thumbs.db', bytes]]);
  const contents = [new Uint8Array(0), good.token, proof, litter, sample('invoice.txt.p7s')];
  const tokens = [null, new Uint8Array(0), good.token, sample('attached.p7m'), sample('invoice.txt.p7s')];
  for (const file of ['a.pdf', 'a.zip', '~$a.zip', 'a.tsr', 'a.p7s', 'a.p7m'])
    for (const content of contents)
      for (const token of tokens) {
        const result = await check({ name: file, bytes: content, token });
        t.like(result, { file, next: 'askSender' }, result.reason.en);
      }
});

test('a token is taken as a response, as text, or within a detached signature', async (t) => {
  const { good, check } = await scene;
  const asText = (der: Uint8Array): Uint8Array => bytesOf(Buffer.from(der).toString('base64'));
  t.like(await check({ ...good, token: asText(good.token) }), { answer: 'yes' });
  const signature = signatureOver(bytes, { unsigned: withSignatureStamp });
  for (const token of [signature, asText(signature)])
    t.like(await check({ name, bytes, token }), { integrity: 'matches', answer: 'noEvidence' });
  const enclosing = signatureOver(bytesOf('another'), { isAttached: true, unsigned: withSignatureStamp });
  t.like(await check({ name, bytes, token: enclosing }), { file: name, answer: 'noStamp' });
});

test('a ZIP file gets the gravest answer and the most urgent step of its documents', async (t) => {
  const { pdf, fresh, check } = await scene;
  const entries: [string, Uint8Array][] = [
    ['good.pdf', pdf],
    ['Thumbs.db', bytes],
    ['fresh.txt', fresh.bytes],
    ['fresh.txt.tsr', fresh.token],
  ];
  const zip = zipOf(entries);
  const result = await check({ name: '~$march.zip', bytes: zip });
  t.like(result, {
    file: '~$march.zip',
    sha256: hexOf(sha256(zip)),
    answer: 'notShown',
    next: 'wait',
    skipped: ['~$march.zip/Thumbs.db'],
  });
  t.deepEqual(
    result.contents.map(({ file, answer }) => [file, answer]),
    [
      ['~$march.zip/fresh.txt', 'notShown'],
      ['~$march.zip/good.pdf', 'yes'],
    ],
  );
  const withUnstamped = zipOf([...entries, ['note.txt', bytesOf('no stamp')]]);
  t.like(await check({ name: 'a.zip', bytes: withUnstamped }), { next: 'askSender', askAgainAt: null });
});

test('the entry uses a proof file within a ZIP file', async (t) => {
  const { tsa, good, proof, now } = await scene;
  const zip = zipOf([
    [name, bytes],
    [`${name}.tsr`, good.token],
    [`${name}.proof`, proof],
  ]);
  t.like(await tsa.verifier().checkDocument({ name: 'a.zip', bytes: zip }, now), {
    answer: 'yes',
    skipped: [],
  });
});

test('the proof that the entry makes gives the Yes without any other evidence', async (t) => {
  const { tsa, pdf, good, now, withPublished } = await scene;
  const zip = zipOf([
    ['a.pdf', pdf],
    [name, bytes],
    [`${name}.tsr`, good.token],
  ]);
  for (const document of [good, { name: 'a.zip', bytes: zip }]) {
    const made = await withPublished().makeProof(document, now);
    t.like(await tsa.verifier().checkDocument({ ...document, proof: made }, now), { answer: 'yes' });
  }
  t.is(await withPublished().makeProof({ ...good, bytes: bytesOf('another') }, now), null);
  t.is(await tsa.verifier().makeProof(good, now), null);
});

test('the demands of a verifier hold for each of its checks', async (t) => {
  const plain = new StampingTsa();
  const document = { name, bytes, token: plain.stamp(bytes), proof: await plain.settle().proof() };
  t.like(await plain.verifier().checkDocument(document, plain.now), { answer: 'yes', isConfirmed: false });
  for (const demand of [{ confirmed: true }, { outsideDateRoots: [] }])
    t.like(await plain.verifier(demand).checkDocument(document, plain.now), {
      answer: 'notShown',
      next: 'askSender',
    });
});
