/** Tests a `Verifier` that reads its TAA's published folder: which files it requests, when it requests them again, and how it copes with a bad server. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { DAY, HOUR } from '#base/time/types.js';
import { decodeTokenListsFile, encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { TrustError, Verifier, type SentDocument, type VerifierOptions } from '#verifier/index.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { close } from '../../../support/evidence/closing.js';
import { evidenceFileOf, optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { MemoryFolder } from '../../../support/verifier/entry/memory-folder.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const INDEX = 'evidence.index';
const EVIDENCE = 'tsa.evidence';
const bytes = bytesOf('an invoice');
const sent = (token: Uint8Array): SentDocument => ({ name: 'invoice.txt', bytes, token });

/** A recording TSA stamps in two hours, and a doubt then hits its first stamp. */
async function makeScene() {
  const tsa = new StampingTsa({ isRecording: true });
  const other = new AuditedDevice(9, undefined, tsa.tsa.keyed, 'other');
  optIn(other);
  const unrecorded = sent(tsa.signPastGate(bytes));
  const first = sent(tsa.stamp(bytes));
  tsa.tsa.wait(HOUR);
  const second = sent(tsa.stamp(bytes));
  const evidence = await publishedEvidence(tsa.tsa);
  const ofOther = await evidenceFileOf(other);
  tsa.tsa.audit();
  const secondList = await tsa.hourlyList();
  tsa.token = first.token as Uint8Array;
  const firstList = await tsa.hourlyList();
  const proof = await tsa.proof();
  tsa.doubtLastToken();
  const withDoubt = await evidenceFileOf(tsa.tsa);
  const { now } = tsa;

  function open(options: Partial<VerifierOptions> = {}) {
    const site = new MemoryFolder(tsa.genesis).publish(
      { other: ofOther, tsa: evidence },
      firstList,
      secondList,
    );
    const verifier = tsa.verifier({ read: site.read, ...options });
    const check = (document: SentDocument, minutes = 0) =>
      verifier.checkDocument(document, new Date(now.getTime() + minutes * 60_000));
    return { site, verifier, check };
  }

  return { tsa, first, second, unrecorded, firstList, secondList, evidence, ofOther, withDoubt, proof, open };
}

/** No test changes it. */
const scene = makeScene();
const yes = { answer: 'yes', next: 'none', failedReads: [] };
const DAY_MINUTES = 1_440;

test('an address and a fingerprint get a recorded token its Yes, and only its files are asked for', async (t) => {
  const { tsa, first, firstList, open } = await scene;
  const { site } = open();
  const address = await site.serve(t);
  const { fingerprint } = tsa;
  const verifier = await Verifier.open({ fingerprint, read: (name) => fetch(address + name) });
  t.deepEqual(site.takeRequests(), ['genesis']);
  t.deepEqual([...verifier.geneses], [[fingerprint, new Uint8Array(tsa.genesis)]]);
  t.like(await verifier.checkDocument({ name: 'unstamped.txt', bytes }, tsa.now), { answer: 'noStamp' });
  t.like(await verifier.checkDocument({ ...first, bytes: bytesOf('x') }, tsa.now), { answer: 'altered' });
  t.deepEqual(site.takeRequests(), []);
  t.like(await verifier.checkDocument(first, tsa.now), yes);
  const proof = await verifier.makeProof(first, tsa.now);
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE, firstList.name]);
  t.like(await tsa.verifier().checkDocument({ ...first, proof }, tsa.now), yes);
});

test('Verifier.open names the cause if it gets no genesis, or that of another TAA', async (t) => {
  const { tsa, open } = await scene;
  const { fingerprint } = tsa;
  const { site } = open();
  for (const [file, code, message] of [
    [404, 'GENESIS_UNAVAILABLE', /check the folder's address/],
    [500, 'GENESIS_UNAVAILABLE', /HTTP 500.*try again later/],
    [new AuditedDevice().genesisFile, 'OTHER_GENESIS', /its fingerprint is/],
  ] as const) {
    site.files.set('genesis', file);
    await t.throwsAsync(Verifier.open({ fingerprint, read: site.read }), {
      instanceOf: TrustError,
      code,
      message,
    });
  }
  await t.throwsAsync(Verifier.open({ fingerprint }), { instanceOf: TypeError, message: /^genesis must/ });
  const read = () => 'a path' as never;
  await t.throwsAsync(Verifier.open({ fingerprint, read }), { instanceOf: TypeError, message: /^read must/ });
});

test('Verifier.open keeps the demands of its caller', async (t) => {
  const { tsa, first, open } = await scene;
  const taa = { fingerprint: tsa.fingerprint, read: open().site.read };
  for (const options of [taa, { taas: [taa] }]) {
    const verifier = await Verifier.open({ ...options, outsideDateRoots: [] });
    t.like(await verifier.checkDocument(first, tsa.now), { answer: 'notShown' });
  }
});

test('a verifier notices a doubt within an hour, also beside a proof that says Yes', async (t) => {
  const { first, second, proof, withDoubt, open } = await scene;
  const { site, check } = open();
  t.like(await check({ ...first, proof }), yes);
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE]);
  site.files.set(EVIDENCE, withDoubt);
  t.like(await check({ ...first, proof }, 59), yes);
  t.deepEqual(site.takeRequests(), []);
  t.like(await check({ ...first, proof }, 60), { answer: 'inDoubt' });
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE]);
  t.like(await check(second, 60), yes);
});

test('one check with a date in the future does not keep a file fresh until that date', async (t) => {
  const { first, withDoubt, open } = await scene;
  const { site, check } = open();
  await check(first, 365 * DAY_MINUTES);
  site.files.set(EVIDENCE, withDoubt);
  t.like(await check(first), { answer: 'inDoubt' });
});

test('neither an old file, nor a shorter index, nor a full cache takes a doubt back', async (t) => {
  const { first, proof, evidence, withDoubt, open } = await scene;
  for (const cacheBytes of [undefined, 0]) {
    const { site, check } = open({ cacheBytes });
    site.files.set(EVIDENCE, withDoubt);
    t.like(await check(first), { answer: 'inDoubt' });
    site.files.set(EVIDENCE, evidence);
    t.like(await check(first, 60), { answer: 'inDoubt' });
    site.publish({});
    t.like(await check({ ...first, proof }, 120), { answer: 'inDoubt' });
  }
});

test('an earlier version of an evidence file is a failure, and the cached one stands in for seven days', async (t) => {
  const tsa = new StampingTsa();
  const invoice = sent(tsa.stamp(bytes));
  const early = await evidenceFileOf(tsa.tsa);
  const site = new MemoryFolder(tsa.genesis).publish({ tsa: await publishedEvidence(tsa.tsa) });
  const verifier = tsa.verifier({ read: site.read });
  t.like(await verifier.checkDocument(invoice, tsa.now), yes);
  site.publish({ tsa: early });
  const failedReads = [{ file: EVIDENCE, cause: 'earlierVersion' }];
  t.like(await verifier.checkDocument(invoice, tsa.daysLater(1)), { ...yes, failedReads });
  tsa.tsa.audit();
  tsa.tsa.wait(9n * DAY);
  tsa.tsa.audit();
  const withFreshProof = await verifier.checkDocument({ ...invoice, proof: await tsa.proof() }, tsa.now);
  t.like(withFreshProof, { answer: 'yes', next: 'fetchEvidence', failedReads });
});

test('while the server fails, a verifier says so, and its cache answers for seven days', async (t) => {
  const { tsa, first, open } = await scene;
  const { site, check } = open();
  await check(first);
  site.isDown = true;
  site.takeRequests();
  const failure = { taa: tsa.fingerprint, cause: 'serverError', status: 500 };
  const failedReads = [INDEX, EVIDENCE].map((file) => ({ ...failure, file }));
  for (const minutes of [60, 64]) t.like(await check(first, minutes), { ...yes, failedReads });
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE], 'it waits five minutes before it asks again');
  t.like(await check(first, 6 * DAY_MINUTES), { next: 'none' });
  t.like(await check(first, 8 * DAY_MINUTES), { answer: 'provisional', next: 'fetchEvidence' });
  site.isDown = false;
  t.deepEqual((await check(first, 8 * DAY_MINUTES)).failedReads, []);
});

test('without a cached copy, no fault of the server lets a proof pass, or sends a document back', async (t) => {
  const { tsa, first, proof, evidence, ofOther, open } = await scene;
  const foreign = new MemoryFolder(new AuditedDevice().genesisFile).publish({}).files.get(INDEX);
  for (const [name, file, reason] of [
    [INDEX, 404, /no such file/],
    [INDEX, '<html>Log in', /a web page came/],
    [INDEX, foreign as Uint8Array, /another TAA/],
    [INDEX, new Uint8Array(17 << 20), /larger than/],
    [EVIDENCE, 403, /refuses the request \(HTTP 403\)/],
    [EVIDENCE, 302, /names another address.*HTTP 302/],
    [EVIDENCE, evidence.subarray(0, -9), /incomplete/],
    [EVIDENCE, ofOther, /not the evidence file that the index names/],
    [EVIDENCE, proof, /./],
  ] as const) {
    const { site, check } = open();
    const sound = site.files.get(name) as Uint8Array;
    site.files.set(name, file);
    const withProof = await check({ ...first, proof });
    t.like(withProof, { answer: 'yes', next: 'fetchEvidence' });
    t.is(withProof.reasonCodes.at(-1), 'EVIDENCE_NOT_FETCHED');
    const { next, failedReads } = await check(first);
    t.like(
      { next, failedReads },
      { next: 'fetchEvidence', failedReads: [{ taa: tsa.fingerprint, file: name }] },
    );
    t.regex(failedReads[0]?.reason ?? '', reason);
    site.files.set(name, sound);
    t.like(await check(first), yes);
  }
});

test('a read that throws is reported with its cause, and a ZIP file asks for a failed file once', async (t) => {
  const { first, second, open } = await scene;
  const asked: string[] = [];
  const { check } = open({
    read: (name) => {
      asked.push(name);
      throw new TypeError('fetch failed', { cause: new Error('connect ECONNREFUSED') });
    },
  });
  const zip = zipOf(
    [first, second].flatMap(
      ({ token }, i) =>
        [
          [`${i}.txt`, bytes],
          [`${i}.txt.tsr`, token as Uint8Array],
        ] as const,
    ),
  );
  const result = await check({ name: 'a.zip', bytes: zip });
  t.like(result, {
    next: 'fetchEvidence',
    contents: [{ next: 'fetchEvidence' }, { next: 'fetchEvidence' }],
    failedReads: [{ file: INDEX, cause: 'unreachable' }],
  });
  t.regex(result.failedReads[0]?.reason ?? '', /fetch failed: connect ECONNREFUSED/);
  t.deepEqual(asked, [INDEX]);
});

test('a list that is not published yet differs from a list that the server has failed to give', async (t) => {
  const { first, firstList, secondList, open } = await scene;
  const { site, check } = open();
  for (const status of [403, 404]) {
    site.files.set(firstList.name, status);
    const { next, missingLists, failedReads } = await check(first);
    t.deepEqual([next, missingLists, failedReads], ['fetchLists', [firstList.name], []]);
  }
  for (const file of [500, secondList.bytes]) {
    site.files.set(firstList.name, file);
    t.like(await check(first), { next: 'fetchEvidence', failedReads: [{ file: firstList.name }] });
  }
});

test('a verifier asks again for a cached list that lacks the token, and for no other', async (t) => {
  const { first, unrecorded, firstList, open } = await scene;
  const { site, check } = open();
  site.files.set(
    firstList.name,
    encodeTokenListsFile({ ...decodeTokenListsFile(firstList.bytes), records: [] }),
  );
  t.like(await check(first), { answer: 'notShown' });
  site.files.set(firstList.name, 500);
  t.like(await check(first), { answer: 'notShown', next: 'fetchEvidence' });
  site.files.set(firstList.name, firstList.bytes);
  t.like(await check(first), yes);
  site.takeRequests();
  t.like(await check(first), yes);
  t.deepEqual(site.takeRequests(), []);
  t.like(await check(unrecorded), { answer: 'notShown', next: 'askSender' });
  t.deepEqual(site.takeRequests(), [firstList.name]);
});

test('a token alone gets the answer about its clock from the published files, and stays without a document', async (t) => {
  const { first, second, withDoubt, open } = await scene;
  const { site, check } = open();
  site.files.set(EVIDENCE, withDoubt);
  const alone = ({ token }: SentDocument) => check({ name: 'a.tsr', bytes: token as Uint8Array });
  t.like(await alone(first), { answer: 'contentMissing', clock: 'inDoubt', next: 'askSender' });
  t.like(await alone(second), { answer: 'contentMissing', clock: 'yes', next: 'askSender' });
});

test('checks that overlap share their requests', async (t) => {
  const { first, firstList, open } = await scene;
  const { site, check } = open();
  for (const result of await Promise.all([check(first), check(first), check(first)])) t.like(result, yes);
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE, firstList.name]);
});

test('a full cache drops the list that was used longest ago, and reads that list again when it is needed', async (t) => {
  const { first, second, firstList, secondList, evidence, open } = await scene;
  const sizes = [open().site.files.get(INDEX) as Uint8Array, evidence, firstList.bytes].map(({ length }) =>
    Math.max(length, 4_096),
  );
  const { site, check } = open({ cacheBytes: sizes.reduce((a, b) => a + b) + 2_000 });
  for (const document of [first, second, second, first]) t.like(await check(document), yes);
  t.deepEqual(site.takeRequests(), [INDEX, EVIDENCE, firstList.name, secondList.name, firstList.name]);
});

test('the cached files of a TAA that has closed answer for ever', async (t) => {
  const tsa = new StampingTsa({ isRecording: true });
  const invoice = sent(tsa.stamp(bytes));
  await publishedEvidence(tsa.tsa);
  const list = await tsa.hourlyList();
  await close(tsa.tsa);
  const site = new MemoryFolder(tsa.genesis).publish({ tsa: await evidenceFileOf(tsa.tsa) }, list);
  const verifier = tsa.verifier({ read: site.read });
  await verifier.checkDocument(invoice, tsa.now);
  site.isDown = true;
  t.like(await verifier.checkDocument(invoice, tsa.daysLater(400)), { answer: 'yes', next: 'none' });
});

test('a verifier names a file that a cache has held for over an hour, or that is no longer renewed', async (t) => {
  const { first, open } = await scene;
  const { site, check } = open();
  site.headers = { age: '3600' };
  t.deepEqual((await check(first)).readWarnings, []);
  site.headers = { age: '72000' };
  const cached = [INDEX, EVIDENCE].map((file) => ({ file, cause: 'cached' }));
  for (const minutes of [60, 61]) t.like(await check(first, minutes), { ...yes, readWarnings: cached });
  site.headers = {};
  t.like(await check(first, 8 * DAY_MINUTES), { readWarnings: [{ file: EVIDENCE, cause: 'notRenewed' }] });
});
