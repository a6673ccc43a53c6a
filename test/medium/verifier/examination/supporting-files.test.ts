/** Tests that an evidence file that does not verify, or that is about another token, hides no answer in any of the verifier's interfaces. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { HOUR, MINUTE, taiNs } from '#base/time/types.js';
import { decodeTokenListsFile, encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { printCertificate } from '#operations/auditor/printed-certificate.js';
import { checkOnPage, openPage } from '#verifier/pages/checking.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { bytesSource } from '#verifier/documents/source.js';
import { close } from '../../../support/evidence/closing.js';
import { evidenceFileOf, publishedEvidence } from '../../../support/evidence/coverage.js';
import { openDoubtBeforeRecovery } from '../../../support/evidence/stories/outdated-doubts.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader, type NamedFiles } from '../../../support/verifier/interfaces.js';
import { askAudits } from '../../../support/evidence/asking.js';

const invoice = bytesOf('an invoice');
const YES = { answer: 'yes', next: 'none', overdue: null };
const flipped = (file: Uint8Array, at = -20): Uint8Array =>
  Uint8Array.from(file).with(at, (file.at(at) ?? 0) ^ 1);

async function bracketOfNow({ tsa }: StampingTsa): Promise<Uint8Array> {
  const at = taiNs(tsa.cluster.now);
  return (await momentFilesFromLog(tsa.log(), tsa.device, { earliest: at, latest: at })).bracket;
}

async function goodInvoice(isRecording = false) {
  const scene = new StampingTsa({ isRecording });
  const other = await bracketOfNow(scene);
  scene.tsa.wait(HOUR);
  const token = scene.stamp(invoice);
  scene.settle();
  const evidence = await publishedEvidence(scene.tsa);
  const [bracket = other, doubts = other] = (await scene.fetch()).files;
  const reader = new Reader(scene.genesis, scene.now);
  return { scene, other, token, evidence, bracket, doubts, reader };
}

/** What each interface says about the token with this evidence. */
async function askAll(reader: Reader, token: Uint8Array, evidence: NamedFiles) {
  const alone = { ...evidence, 'a.tsr': token };
  const files = { ...alone, 'a.txt': invoice };
  const checks = [
    await reader.check(files),
    await reader.checkOnPage(files),
    await reader.checkInVerifier(files),
  ];
  return [
    ...checks.map(({ results, setAside }) => ({ ...results['a.txt'], setAside })),
    await reader.certVerify(alone, 'a.tsr'),
    await reader.askPage(alone),
  ];
}

test('a loose bracket of another moment leaves the Yes of the published evidence', async (t) => {
  const { reader, token, other, evidence } = await goodInvoice();
  for (const said of await askAll(reader, token, { 'other.bracket': other, 'tsa.evidence': evidence }))
    t.like(said, { ...YES, setAside: { length: 0 } });
});

test('a loose bracket and its doubts file give a document its Yes, and can be saved as its proof', async (t) => {
  const { reader, token, bracket, doubts, scene } = await goodInvoice();
  for (const said of await askAll(reader, token, { 'x.bracket': bracket, 'x.doubts': doubts }))
    t.like(said, YES);
  const verifier = scene.verifier();
  const receipt = await receiptFromLog(scene.tsa.log(), scene.device, 1);
  for (const file of [bracket, doubts, receipt]) t.true(verifier.addEvidence(file).ok);
  const document = { name: 'a.txt', bytes: invoice, token };
  const proof = await verifier.makeProof(document, scene.now);
  t.like(await scene.verifier().checkDocument({ ...document, proof }, scene.now), YES);
});

test('the loose bracket of one stamp does not fail a document that has another stamp', async (t) => {
  const scene = new StampingTsa();
  const stampAndWait = (): Uint8Array => {
    const token = scene.stamp(invoice);
    scene.settle();
    return token;
  };
  const earlier = stampAndWait();
  const token = stampAndWait();
  const [bracket = invoice, doubts = invoice] = (await scene.fetch()).files;
  const later = stampAndWait();
  const reader = new Reader(scene.genesis, scene.now);
  const own = { 'a.txt': invoice, 'a.tsr': token, 'a.bracket': bracket, 'a.doubts': doubts };
  for (const other of [earlier, later]) {
    const files = { ...own, 'a.txt.tsr': other };
    t.like(await reader.check(files), { results: { 'a.txt': YES }, exitCode: 0 });
    t.like(await reader.checkInVerifier(files), { results: { 'a.txt': YES } });
  }
});

test('cert verify asks for --token, and does not answer for the certificate in place of the token', async (t) => {
  const { reader, token, doubts, scene } = await goodInvoice();
  const receipt = await receiptFromLog(scene.tsa.log(), scene.device, 1);
  const files = { 'x.receipt': receipt, 'x.doubts': doubts, 'a.tsr': token };
  const { code, err } = await reader.taactl(files, ['cert', 'verify', 'x.receipt', 'a.tsr']);
  t.is(code, 2);
  t.regex(err, /a\.tsr is a token; give it with --token/);
});

test('cert verify gives no Yes beside a document, which it does not compare with the token', async (t) => {
  const { reader, token, evidence } = await goodInvoice();
  const files = { 'tsa.evidence': evidence, 'a.tsr': token, 'a.txt': bytesOf('another invoice') };
  const { code, err } = await reader.taactl(files, [
    'cert',
    'verify',
    'tsa.evidence',
    'a.txt',
    '--token',
    'a.tsr',
  ]);
  t.is(code, 2);
  t.regex(err, /a\.txt is no evidence.*compares no document/);
});

test('--doubts refuses sound evidence that holds no doubts, and names the file that does', async (t) => {
  const { reader, token, bracket, doubts, evidence, scene } = await goodInvoice();
  const files = {
    'a.tsr': token,
    'x.bracket': bracket,
    'x.doubts': doubts,
    'x.proof': encodeProofFile([{ token: scene.read, files: [bracket, doubts] }]),
    'today.bracket': bracket,
    'today.receipt': await receiptFromLog(scene.tsa.log(), scene.device, 1),
    'tsa.evidence': evidence,
  };
  const verify = (file: string, doubtsFile: string) =>
    reader.taactl(files, ['cert', 'verify', file, '--token', 'a.tsr', '--doubts', doubtsFile]);
  for (const name of ['today.bracket', 'today.receipt']) {
    const { code, err } = await verify('x.bracket', name);
    t.is(code, 2, name);
    t.true(err.includes(`${name} is not a doubts file`), err);
  }
  t.regex((await verify('x.proof', 'tsa.evidence')).out, /doubts file +\S*tsa\.evidence/);
});

test('cert verify says that --tsa-roots has verified nothing if published evidence gives the answer', async (t) => {
  const { reader, token, evidence } = await goodInvoice();
  const files = { 'tsa.evidence': evidence, 'a.tsr': token, 'root.cer': createUnit('Outside').root };
  const words = ['cert', 'verify', 'tsa.evidence', '--token', 'a.tsr'];
  const { out } = await reader.taactl(files, [...words, '--tsa-roots', 'root.cer']);
  t.regex(out, /^anchor +Not verified/m);
  t.notRegex((await reader.taactl(files, words)).out, /Not verified/);
});

test('a doubts file that is cut off is named as that, with the command that fetches another', async (t) => {
  const { reader, doubts, scene } = await goodInvoice();
  const receipt = await receiptFromLog(scene.tsa.log(), scene.device, 1);
  const files = { 'x.receipt': receipt, 'cut.doubts': doubts.subarray(0, -1) };
  for (const named of [['cut.doubts'], ['x.receipt', 'cut.doubts']]) {
    const { code, err } = await reader.taactl(files, ['cert', 'verify', ...named]);
    t.is(code, 2);
    t.regex(err, /cut\.doubts is not a doubts file, or it is damaged.*--doubts-only/);
  }
});

test('among many loose brackets, those of the token are found', async (t) => {
  const scene = new StampingTsa();
  const others: Uint8Array[] = [];
  const collect = async (): Promise<void> => {
    for (let i = 0; i < 20; i++) {
      scene.tsa.wait(MINUTE);
      scene.tsa.audit();
      others.push(await bracketOfNow(scene));
    }
  };
  await collect();
  const token = scene.stamp(invoice);
  await collect();
  const { files } = await scene.settle().fetch();
  const judged = askAudits([...others, ...files], { token }, scene.tsa.trust, nodeVerifier, [], scene.now);
  t.like(judged, { answer: 'yes' });
});

test('a damaged file is set aside and named if other evidence replaces it', async (t) => {
  const { reader, token, bracket, doubts, evidence, scene } = await goodInvoice();
  const damaged: NamedFiles = {
    'sent.doubts': flipped(doubts),
    'sent.bracket': flipped(bracket),
    'sent.evidence': evidence.subarray(0, -1),
    'sent.proof': encodeProofFile([{ token: scene.read, files: [flipped(bracket)] }]),
  };
  for (const [name, bytes] of Object.entries(damaged))
    for (const said of await askAll(reader, token, { [name]: bytes, 'tsa.evidence': evidence }))
      t.like(said, { ...YES, setAside: [name] }, name);
});

test('a damaged file keeps its refusal if nothing replaces it, or if a flag names it', async (t) => {
  const { reader, token, bracket, doubts, evidence, scene } = await goodInvoice();
  const receipt = await receiptFromLog(scene.tsa.log(), scene.device, 1);
  const codeOf = async (files: NamedFiles, ...words: readonly string[]) =>
    (await reader.taactl({ ...files, 'a.tsr': token, 'a.txt': invoice }, words)).code;
  const good = { 'x.bracket': bracket, 'tsa.evidence': evidence, 'bad.doubts': flipped(doubts) };
  const asked = ['--token', 'a.tsr'];
  t.is(await codeOf(good, 'cert', 'verify', 'x.bracket', 'tsa.evidence', 'bad.doubts', ...asked), 0);
  t.is(await codeOf(good, 'cert', 'verify', 'x.bracket', 'bad.doubts', ...asked), 4);
  t.is(
    await codeOf(good, 'cert', 'verify', 'x.bracket', 'tsa.evidence', '--doubts', 'bad.doubts', ...asked),
    4,
  );
  t.is(await codeOf(good, 'check', 'a.txt', '--evidence', 'tsa.evidence', '--evidence', 'bad.doubts'), 4);
  t.is(
    await codeOf(
      { ...good, 'x.receipt': flipped(receipt, receipt.length >> 1) },
      'cert',
      'verify',
      'x.receipt',
      'tsa.evidence',
    ),
    4,
  );
});

test('a list without its records does not stop the search for the list beside the evidence file', async (t) => {
  const { reader, token, evidence, scene } = await goodInvoice(true);
  const list = await scene.hourlyList();
  const stripped = encodeTokenListsFile({ ...decodeTokenListsFile(list.bytes), records: [] });
  const files = {
    'in/a.txt': invoice,
    'in/a.tsr': token,
    'in/sent.zip': zipOf([['x.tokens', stripped]]),
    'published/tsa.evidence': evidence,
    [`published/${list.name}`]: list.bytes,
  };
  const words = ['check', 'in/a.txt', 'in/sent.zip', '--evidence', 'published/tsa.evidence', '-o', 'json'];
  t.like((await reader.taactl(files, words)).json(), { documents: [YES] });

  // The page offers to fetch the list, and then reads it although the visitor's file has its name.
  const fileOf = (name: string, bytes: Uint8Array) => ({
    name,
    open: () => Promise.resolve(bytesSource(bytes)),
  });
  const given = [fileOf('a.txt', invoice), fileOf('a.tsr', token), fileOf(list.name, stripped)];
  const checkedAt = taiFromDate(scene.now.getTime());
  const onPage = async (fetched: readonly ReturnType<typeof fileOf>[]) => {
    const page = openPage({ genesis: scene.genesis, evidence }, checkedAt);
    return checkOnPage({
      files: await Promise.all(given.map(readGivenFile)),
      trusted: page?.trusted.map((one) => ({ ...one, pinnedBy: 'page' as const })) ?? [],
      pools: page?.pools ?? null,
      findList: () => fetched,
      checkedAt,
      from: null,
      until: null,
    });
  };
  t.deepEqual((await onPage([])).unfoundLists, [list.name]);
  t.like((await onPage([fileOf(`./${list.name}`, list.bytes)])).record, { documents: [YES] });
});

test('the page answers for a printed certificate beside the current evidence file', async (t) => {
  const { scene, doubts } = await goodInvoice();
  const { genesis, tsa } = scene;
  const receipt = await receiptFromLog(tsa.log(), scene.device, 1);
  const names = { taa: null, subscriber: null, tsa: null, origin: 'typed' } as const;
  const { pdf } = await printCertificate(
    { genesis, receipt, doubts: [doubts], present: 'justFetched' },
    names,
    'en',
  );
  const evidence = await publishedEvidence(scene.idle(30).tsa);
  const reader = new Reader(genesis, scene.now);
  for (const [files, expected] of [
    [{ 'sheet.pdf': pdf }, { answer: 'provisional', overdue: 'oldDoubts' }],
    [{ 'sheet.pdf': pdf, 'tsa.evidence': evidence }, YES],
  ] as const) {
    t.like(await reader.askPage(files), expected);
    t.like(await reader.certVerify(files), expected);
  }
});

test('after a closing, a token without a record exits with 6, and says that it can never become final', async (t) => {
  const { scene, token } = await goodInvoice();
  await close(scene.tsa);
  const reader = new Reader(scene.genesis, scene.daysLater(3_650));
  const expected = { answer: 'provisional', next: 'askSender', overdue: 'neverFinal' };
  for (const evidence of [
    { 'tsa.evidence': await evidenceFileOf(scene.tsa) },
    { 'a.txt.proof': await scene.proof() },
  ]) {
    for (const said of await askAll(reader, token, evidence)) t.like(said, expected);
    t.like(await reader.check({ ...evidence, 'a.txt': invoice, 'a.tsr': token }), { exitCode: 6 });
    t.like(await reader.certVerify({ ...evidence, 'a.tsr': token }, 'a.tsr'), { exitCode: 6 });
  }
  t.like(
    (await scene.fetch()).judged,
    { answer: 'provisional', overdue: 'neverFinal' },
    'beside the cluster',
  );
});

async function afterRecovery(isLost: boolean) {
  const { scene, ofFailure, proof } = await openDoubtBeforeRecovery(invoice, isLost);
  const files = { 'a.txt.proof': proof, 'old.doubts': ofFailure };
  return askAll(new Reader(scene.genesis, scene.now), scene.token, files);
}

test('an open doubt of a file that survived a recovery takes its later end', async (t) => {
  for (const said of await afterRecovery(false)) t.like(said, YES);
});

test('an open doubt of a file that a recovery has lost ends with that recovery', async (t) => {
  for (const said of await afterRecovery(true)) t.like(said, YES);
});
