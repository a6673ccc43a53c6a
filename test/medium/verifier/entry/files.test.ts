/** Tests `Verifier.checkFiles`, which checks many files at once. */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { DAY } from '#base/time/types.js';
import type { FilesCheck, FileToCheck } from '#verifier/index.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { signatureOver, withSignatureStamp } from '../../../support/verifier/documents/signatures.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { MemoryFolder } from '../../../support/verifier/entry/memory-folder.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader, type NamedFiles } from '../../../support/verifier/interfaces.js';

const toCheck = (files: NamedFiles): FileToCheck[] =>
  Object.entries(files).map(([name, bytes]) => ({ name, open: () => bytes }));

const answersOf = async (check: FilesCheck) =>
  Object.fromEntries((await Array.fromAsync(check)).map(({ file, answer }) => [file, answer]));

const first = bytesOf('the first invoice');
const second = bytesOf('the second invoice');

/** The TSA stamps one invoice, and another a day later. `noon` lies between the two. */
async function makeScene() {
  const tsa = new StampingTsa();
  const firstToken = tsa.stamp(first);
  const noon = tsa.daysLater(0.5);
  tsa.tsa.wait(DAY);
  const secondToken = tsa.stamp(second);
  const evidence = await publishedEvidence(tsa.tsa);
  const invoices = { 'a.txt': first, 'a.txt.tsr': firstToken, 'b.txt': second, 'b.txt.tsr': secondToken };
  return { tsa, noon, invoices, evidence, now: tsa.now };
}

/** No test changes it. */
const scene = makeScene();

test('many files get the same answers from a verifier as from taactl check', async (t) => {
  const { tsa, invoices, evidence, now } = await scene;
  const files = {
    ...invoices,
    'b.txt': bytesOf('another amount'),
    'letter.txt': bytesOf('no stamp'),
    'Thumbs.db': bytesOf('pictures'),
    'cut.proof': evidence.subarray(0, 99),
    'tsa.evidence': evidence,
  };
  const check = tsa.verifier().checkFiles(toCheck(files), now);
  const expected = { 'a.txt': 'yes', 'b.txt': 'altered', 'letter.txt': 'noStamp' };
  t.deepEqual(await answersOf(check), expected);
  const { results } = await new Reader(tsa.genesis, now).check(files);
  t.deepEqual(Object.fromEntries(Object.entries(results).map(([file, one]) => [file, one.answer])), expected);
  const summary = await check.summary();
  t.like(summary, {
    next: 'askSender',
    documents: 3,
    skipped: ['Thumbs.db'],
    usedEvidence: ['tsa.evidence'],
  });
  t.like(summary.refusedEvidence, [{ file: 'cut.proof' }]);
  t.deepEqual(JSON.parse(JSON.stringify(summary)), summary);
});

test('evidence that a browser has renamed is no second document in a ZIP file, for one file or for many', async (t) => {
  const { tsa, invoices, evidence, now } = await scene;
  const zip = zipOf([
    ['a.txt', first],
    ['a.txt.tsr', invoices['a.txt.tsr']],
    ['download (1).bin', evidence],
  ]);
  const many = await Array.fromAsync(tsa.verifier().checkFiles(toCheck({ 'sent.zip': zip }), now));
  t.is(many.length, 1);
  t.like(many, [{ file: 'sent.zip/a.txt', answer: 'yes' }]);
  t.deepEqual(many, (await tsa.verifier().checkDocument({ name: 'sent.zip', bytes: zip }, now)).contents);
});

test('a period leaves out only the documents that a known TSA has dated outside it', async (t) => {
  const { tsa, noon, invoices, evidence, now } = await scene;
  const files = toCheck({ ...invoices, 'tsa.evidence': evidence });
  const later = tsa.verifier().checkFiles(files, now, { from: noon });
  t.deepEqual(await answersOf(later), { 'b.txt': 'yes' });
  t.like(await later.summary(), { next: 'none', documents: 1, outsidePeriod: 1 });
  t.deepEqual(await answersOf(tsa.verifier().checkFiles(files, now, { until: noon })), { 'a.txt': 'yes' });
  t.like(await tsa.verifier().checkFiles(files, now, { from: now }).summary(), { next: null, documents: 0 });
  const unknown = tsa.verifier().checkFiles(toCheck(invoices), now, { from: now });
  t.deepEqual(await answersOf(unknown), { 'a.txt': 'noEvidence', 'b.txt': 'noEvidence' });
});

test('a theft in the last of many files counts for the first answer', async (t) => {
  const robbed = new StampingTsa();
  const token = robbed.stamp(first);
  const proof = await robbed.settle().proof();
  const files = { 'a.txt': first, 'a.txt.tsr': token, 'a.txt.proof': proof };
  t.deepEqual(await answersOf(robbed.verifier().checkFiles(toCheck(files), robbed.now)), { 'a.txt': 'yes' });
  robbed.reportTheft();
  const withTheft = toCheck({ ...files, 'z.doubts': await robbed.tsa.doubtsFile() });
  t.deepEqual(await answersOf(robbed.verifier().checkFiles(withTheft, robbed.now)), { 'a.txt': 'inDoubt' });
});

test('both demands of a verifier hold for many files', async (t) => {
  const { tsa, invoices, evidence, now } = await scene;
  const files = toCheck({ ...invoices, 'tsa.evidence': evidence });
  for (const demand of [{ confirmed: true }, { outsideDateRoots: [] }]) {
    const answers = await answersOf(tsa.verifier(demand).checkFiles(files, now));
    t.deepEqual(answers, { 'a.txt': 'notShown', 'b.txt': 'notShown' });
  }
});

test('a check of many files reads the published folder once, and names what the server has not given', async (t) => {
  const { tsa, invoices, evidence, now } = await scene;
  const site = new MemoryFolder(tsa.genesis).publish({ tsa: evidence });
  const check = () => tsa.verifier({ read: site.read }).checkFiles(toCheck(invoices), now);
  t.deepEqual(await answersOf(check()), { 'a.txt': 'yes', 'b.txt': 'yes' });
  t.deepEqual(site.takeRequests(), ['evidence.index', 'tsa.evidence']);
  site.isDown = true;
  t.like(await check().summary(), { next: 'fetchEvidence', failedReads: [{ file: 'evidence.index' }] });
});

test('a service gives each document its own token, signature or proof, without names for them', async (t) => {
  const tsa = new StampingTsa();
  const token = tsa.stamp(first);
  const proof = await tsa.settle().proof();
  const signature = signatureOver(second, { unsigned: withSignatureStamp });
  const files = [
    { name: '1/a.txt', open: () => first, token: () => token, proof: () => proof },
    { name: '2/a.txt', open: () => second, token: () => signature, proof: () => bytesOf('%PDF-1.7') },
  ];
  const check = tsa.verifier().checkFiles(files, tsa.now);
  t.deepEqual(await answersOf(check), { '1/a.txt': 'yes', '2/a.txt': 'noEvidence' });
  t.like((await check.summary()).refusedEvidence, [{ file: '2/a.txt.proof' }]);
});

test('a file that cannot be opened hides no other answer, and a recycle bin gets none', async (t) => {
  const { tsa, invoices, evidence, now } = await scene;
  const files = [
    { name: 'gone.pdf', open: () => Promise.reject(new Error('the disk has failed')) },
    { name: 'tsa.evidence', open: () => new Blob([new Uint8Array(evidence)]) },
    ...toCheck({ ...invoices, 'D:\\$RECYCLE.BIN\\old.txt': first }),
  ];
  const check = tsa.verifier().checkFiles(files, now);
  t.deepEqual(await answersOf(check), { 'a.txt': 'yes', 'b.txt': 'yes', 'gone.pdf': 'unreadable' });
  t.like(await check.summary(), { skipped: ['D:/$RECYCLE.BIN'] });
});

test('an answer comes before the next document is read, and leaving the loop loses no document', async (t) => {
  const { tsa, now } = await scene;
  const opened: string[] = [];
  const pdf = bytesOf('%PDF-1.7');
  const files = ['a.pdf', 'b.pdf', 'c.pdf'].map((name) => ({
    name,
    open: () => {
      opened.push(name);
      return pdf;
    },
  }));
  const check = tsa.verifier().checkFiles(files, now);
  for await (const { file } of check) {
    t.is(opened.splice(0).at(-1), file);
    break;
  }
  const [summary, again] = await Promise.all([check.summary(), Array.fromAsync(check)]);
  t.is(summary.documents, 3);
  t.deepEqual(
    again.map(({ file }) => file),
    ['a.pdf', 'b.pdf', 'c.pdf'],
  );
  t.false(opened.includes('a.pdf'));
});

test('a check of many files keeps the bytes of none', async (t) => {
  const tsa = new StampingTsa();
  const pdf = await tsa.stampPdf();
  const token = tsa.stamp(first);
  const evidence = await publishedEvidence(tsa.tsa);
  const buffers: WeakRef<ArrayBuffer>[] = [];
  const files = Object.entries({ 'a.pdf': pdf, 'b.txt': first, 'b.txt.tsr': token, 'c.evidence': evidence });
  const copies = files.map(([name, bytes]) => ({
    name,
    open: () => {
      const copy = new Uint8Array(bytes);
      buffers.push(new WeakRef(copy.buffer));
      return copy;
    },
  }));
  const check = tsa.verifier().checkFiles(copies, tsa.now);
  // The check has given both answers but has not ended, so it still has its pairs and its evidence.
  const answers = check[Symbol.asyncIterator]();
  t.like(await answers.next(), { value: { answer: 'yes' } });
  t.like(await answers.next(), { value: { answer: 'yes' } });
  // A weak reference holds its target until the present turn of the event loop ends.
  await new Promise(setImmediate);
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  t.is(buffers.filter((buffer) => buffer.deref() !== undefined).length, 0);
  t.like(await check.summary(), { documents: 2 });
});

test('a check of many files that has failed gives no summary', async (t) => {
  const { tsa, invoices, now } = await scene;
  const check = tsa.verifier({ read: () => 'text' as never }).checkFiles(toCheck(invoices), now);
  await t.throwsAsync(Array.fromAsync(check), { instanceOf: TypeError });
  await t.throwsAsync(check.summary(), { instanceOf: TypeError });
});

test('checkFiles refuses wrong arguments before it opens a file', async (t) => {
  const { tsa, noon, now } = await scene;
  const file = { name: 'a.txt', open: () => first };
  const refuses = (message: RegExp, ...given: readonly unknown[]) =>
    t.throws(() => tsa.verifier().checkFiles(...(given as [[], Date])), { instanceOf: TypeError, message });
  refuses(/^files must be an array/, 'invoices', now);
  refuses(/^each of files/, ['a.txt'], now);
  refuses(/^each of files/, [{ name: 'a.txt', bytes: first }], now);
  refuses(/^token and proof/, [{ ...file, token: first }], now);
  refuses(/^two files are named a\.txt/, [file, file], now);
  refuses(/^now must/, [file], { from: noon });
  refuses(/^from must be a Date/, [file], now, { from: '2026-10' });
  refuses(/is named from$/, [file], now, { since: noon });
  refuses(/^until must be later/, [file], now, { from: now, until: noon });
});

test("an answer says when the TSA's certificate ends", async (t) => {
  const { tsa, invoices, now } = await scene;
  const ends = new Date(4e12).toISOString().replace('Z', '000000Z');
  const check = (name: string, bytes: Uint8Array, token?: Uint8Array) =>
    tsa.verifier().checkDocument({ name, bytes, token }, now);
  t.like(await check('a.txt', first, invoices['a.txt.tsr']), { certificateEnds: ends });
  t.like(await check('a.txt', first), { certificateEnds: null });
  const zip = zipOf(
    Object.entries({ ...invoices, 'a.txt': bytesOf('altered'), 'letter.txt': bytesOf('no stamp') }),
  );
  t.like(await check('all.zip', zip), { certificateEnds: ends });
});
