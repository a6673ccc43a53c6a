/** Tests that verify.html tells the user the one thing to add, remove or wait for when the given files are faulty. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { isDoubtsFile } from '#evidence/moment/files.js';
import { decodeProofFile } from '#evidence/proof/file.js';
import { bytesSource } from '#verifier/documents/source.js';
import type { FileProblem } from '#verifier/examination/advice.js';
import { problemWords } from '#verifier/pages/banner/advice.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { wholeText } from '../../../support/verifier/pages/banners.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { withFiles } from '#verifier/pages/same-names.js';
import { proofFor } from '../../../support/answers/hostile-sender/dispute.js';
import { evidenceFileOf } from '../../../support/evidence/coverage.js';
import { tokenOver, eachResult } from '../../../support/verifier/documents/documents.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader, type NamedFiles } from '../../../support/verifier/interfaces.js';

const invoice = bytesOf('an invoice');
const second = bytesOf('the invoice of another supplier');

async function tell() {
  const scene = new StampingTsa();
  const token = scene.stamp(invoice);
  const fresh = { proof: await scene.proof(), date: scene.now };
  const secondToken = scene.stamp(second);
  const secondProof = await scene.settle().proof();
  scene.token = token;
  return {
    scene,
    token,
    secondToken,
    secondProof,
    fresh,
    proof: await scene.proof(),
    reader: new Reader(scene.genesis, scene.now),
  };
}

let told: ReturnType<typeof tell> | undefined;
const story = () => (told ??= tell());

/** The banner with its details. */
async function leadOf(reader: Reader, files: NamedFiles): Promise<string> {
  const { banner } = await reader.checkOnPage(files);
  return (banner ? wholeText(banner).en : '').replaceAll(/[\u2068\u2069]/g, '');
}

test('with the token forgotten, cut off or wrong, the page names the token, and never the proof file', async (t) => {
  const { reader, token, proof } = await story();
  const cases = [
    [{}, /^a\.txt: Add the stamp file/m],
    [{ 'a.tsr': token.subarray(0, 300) }, /^a\.tsr: This stamp file is empty, cut off/m],
    [{ 'a.tsr': tokenOver(second) }, /^a\.tsr: This stamp file fits neither/m],
    [{ 'b.tsr': tokenOver(second) }, /^a\.txt: Add the stamp file[^]*^b\.tsr: This stamp counts for none/m],
  ] as const;
  for (const [files, advice] of cases) {
    const lead = await leadOf(reader, { 'a.txt': invoice, 'a.txt.proof': proof, ...files });
    t.regex(lead, advice);
    t.notRegex(lead, /a\.txt\.proof|Ask the sender for the original/);
  }
});

test('each fault of the files gets its own advice, and no other', async (t) => {
  const { reader, token, proof, fresh, secondProof } = await story();
  const stamped = { 'a.txt': invoice, 'a.tsr': token };
  const good = { ...stamped, 'a.txt.proof': proof };
  const damaged = Uint8Array.from(proof).with(-200, (proof.at(-200) ?? 0) ^ 1);
  const cutOff = proof.subarray(0, 300);
  const { files: parts } = decodeProofFile(fresh.proof);
  const doubts = parts.find(isDoubtsFile) as Uint8Array;
  const foreign = doubts.with(Buffer.from(doubts).indexOf('/log\n') - 1, 0x7a);
  const cases: readonly (readonly [FileProblem, NamedFiles])[] = [
    ['noStamp', { 'a.txt': invoice }],
    ['stampFileMissing', { 'a.txt': invoice, 'a.txt.proof': proof }],
    ['stampFileUnreadable', { ...good, 'a.tsr': token.subarray(0, 300) }],
    ['otherStampFile', { ...good, 'a.tsr': tokenOver(second) }],
    ['mismatchedStampFile', { ...good, 'a.txt.tsr': tokenOver(second) }],
    ['spareStampFileUnreadable', { ...good, 'a.txt.tsr': token.subarray(0, 300) }],
    ['documentUnreadable', { ...good, 'b.zip': bytesOf('PK\x03\x04 and no more') }],
    ['caFileUnreadable', { ...good, 'ca.crl': token.subarray(0, 300) }],
    ['strayProof', { ...good, 'b.proof': secondProof }],
    ['evidenceUnreadable', { ...stamped, 'a.txt.proof': cutOff }],
    ['evidencePartlyForeign', { ...stamped, 'a.txt.proof': proofFor(token, [...parts, foreign]) }],
    ['evidenceForeign', { ...stamped, 'a.doubts': foreign }],
    ['evidenceNotNeeded', { ...good, 'b.proof': damaged }],
  ];
  for (const [problem, files] of cases) {
    const lead = await leadOf(reader, files);
    const given = Object.entries(problemWords).filter(([, { en }]) => lead.includes(en.slice(0, 50)));
    t.deepEqual(
      given.map(([name]) => name),
      [problem],
      lead,
    );
  }
});

test('an altered document with its own token and proof is sent back, and its replacement is checked afresh', async (t) => {
  const { reader, token, proof } = await story();
  t.regex(
    await leadOf(reader, { 'a.txt': second, 'a.tsr': token, 'a.txt.proof': proof }),
    /Ask the sender for the original.*Press “Start again”/s,
  );
});

test('an altered file with the name of an earlier one has No stamp, in whatever order the files come', async (t) => {
  const { reader, token, proof } = await story();
  for (const name of ['a.tsr', 'a.txt.tsr']) {
    const original = { 'a.txt': invoice };
    const altered = { 'a.txt': second };
    const rest = { [name]: token, 'a.txt.proof': proof };
    for (const choices of [
      [original, rest, altered],
      [altered, rest, original],
      [rest, original, altered],
    ]) {
      const { results } = await reader.checkOnPage(...choices);
      t.deepEqual(
        Object.values(results)
          .map(({ answer }) => answer)
          .sort(),
        ['noStamp', 'yes'],
        name,
      );
    }
  }
});

test('the files of two suppliers that bear the same names get their Yes, in whatever order they come', async (t) => {
  const { reader, token, proof, secondToken, secondProof } = await story();
  const { results } = await reader.checkOnPage(
    { 'a.txt': invoice },
    { 'a.txt': second },
    { 'a.txt.tsr': secondToken, 'a.txt.proof': secondProof },
    { 'a.txt.tsr': token, 'a.txt.proof': proof },
  );
  t.deepEqual(
    Object.values(results).map(({ answer }) => answer),
    ['yes', 'yes'],
  );
});

test('the page says from when an evidence file covers a new stamp, also after the wait has ended', async (t) => {
  const { scene, token, fresh } = await story();
  const files = { 'a.txt': invoice, 'a.tsr': token, 'a.txt.proof': fresh.proof };
  const after = (days: number) =>
    leadOf(new Reader(scene.genesis, new Date(fresh.date.getTime() + days * 86_400_000)), files);
  const published = /An evidence file covers this date only from 2026-12-26 23:59/;
  t.regex(await after(0), /Wait until 2026-12-25 /);
  t.regex(await after(0), published);
  t.regex(await after(2.1), published);
  t.notRegex(await after(5), /Wait until|only from/);
});

test('a green banner says that a damaged file was set aside, and does not call it altered', async (t) => {
  const { reader, token, proof } = await story();
  const damaged = Uint8Array.from(proof).with(-200, (proof.at(-200) ?? 0) ^ 1);
  const files = { 'a.txt': invoice, 'a.tsr': token, 'a.txt.proof': proof, 'b.proof': damaged };
  t.is((await reader.checkOnPage(files)).banner?.tone, 'good');
  const lead = await leadOf(reader, files);
  t.regex(lead, /^b\.proof: This file could not be used/m);
  t.notRegex(lead, /altered/);
});

test('a file that was edited after it was added says so, and is replaced when it is added again', async (t) => {
  const stale = {
    name: 'a.txt',
    open: () => Promise.reject(new DOMException('permission problems', 'NotReadableError')),
  };
  const [result] = await Array.fromAsync(eachResult([stale], () => null));
  t.regex(result?.reason.en ?? '', /changed or moved after it was added/);
  const again = await readGivenFile({ name: 'a.txt', open: () => Promise.resolve(bytesSource(invoice)) });
  t.like(await withFiles([await readGivenFile(stale)], [again]), {
    length: 1,
    0: { name: 'a.txt', open: again.open },
  });
});

test('the banner offers to remove a stray file, also from a folder, but not from a ZIP file', async (t) => {
  const { reader, token, proof, secondProof } = await story();
  const good = { 'a.txt': invoice, 'a.tsr': token, 'a.txt.proof': proof };
  const inFolder = (await reader.checkOnPage({ ...good, 'sent/b.proof': secondProof })).banner;
  t.deepEqual(inFolder?.action, { is: 'remove', files: ['sent/b.proof'] });
  t.regex(inFolder?.lead.en ?? '', /press “Remove”/);
  const zip = zipOf([...Object.entries(good), ['b.proof', secondProof]]);
  const inZip = (await reader.checkOnPage({ 'sent.zip': zip })).banner;
  t.is(inZip?.action, undefined);
  t.regex(inZip?.lead.en ?? '', /^(?!.*remove).*for another document/i);
});

test('a note without a stamp does not take the next step from a stamped document', async (t) => {
  const { reader, token } = await story();
  const { banner } = await reader.checkOnPage({
    'a.txt': invoice,
    'a.tsr': token,
    'note.txt': bytesOf('a note'),
  });
  t.regex(banner?.lead.en ?? '', /a\.txt.: Ask the sender or the TSA for the proof file/);
});

test('the banner offers to remove the wrong or cut-off one of two stamp files of one name, in either order', async (t) => {
  const { reader, token, proof, secondToken } = await story();
  for (const [bad, english, japanese] of [
    [secondToken, /by mistake, press “Remove”; .*may have been changed/, /誤って追加した場合は「外す」/],
    [token.subarray(0, 300), /[Pp]ress “Remove”/, /「外す」を押し/],
  ] as const)
    for (const [first, later, badName] of [
      [bad, token, 'a.txt.tsr'],
      [token, bad, 'a (2).txt.tsr'],
    ] as const) {
      const { banner } = await reader.checkOnPage(
        { 'a.txt': invoice, 'a.txt.proof': proof },
        { 'a.txt.tsr': first },
        { 'a.txt.tsr': later },
      );
      t.like(banner, { tone: 'doubt', action: { is: 'remove', files: [badName] } });
      t.regex(banner?.lead.en ?? '', english);
      t.regex(banner?.lead.ja ?? '', japanese);
    }
});

test('a wrong stamp file is not offered for removal if it lies in a ZIP file, or dates another document', async (t) => {
  const { reader, token, proof, secondToken, secondProof } = await story();
  const files = { 'a.txt': invoice, 'a.tsr': token, 'a.txt.proof': proof, 'a.txt.tsr': secondToken };
  const inZip = (await reader.checkOnPage({ 'sent.zip': zipOf(Object.entries(files)) })).banner;
  t.is(inZip?.action, undefined);
  t.regex(inZip?.lead.en ?? '', /does not fit\. Ask the sender why/);
  const { banner } = await reader.checkOnPage({ ...files, 'b.txt': second, 'b.txt.proof': secondProof });
  t.is(banner?.action, undefined);
  t.regex(banner?.lead.en ?? '', /a\.txt.: Read the warning/);
});

test('an altered document names the stamp file with which it was compared', async (t) => {
  const { reader, secondToken } = await story();
  t.regex(
    await leadOf(reader, { 'a.txt': invoice, 'a.txt.tsr': secondToken }),
    /^a\.txt\.tsr: The document was compared with this stamp file/m,
  );
});

test('nobody is asked for the original of a document whose date alone is in doubt', async (t) => {
  const scene = new StampingTsa();
  const token = scene.stamp(invoice);
  scene.doubtLastToken();
  const files = { 'a.txt': invoice, 'a.tsr': token, 'a.txt.proof': await scene.settle().proof() };
  const lead = await leadOf(new Reader(scene.genesis, scene.now), files);
  t.regex(lead, /^a\.txt: The document matches its stamp, but its date is not proven/m);
  t.notRegex(lead, /original/);
});

test('the banner of an altered document gives one short step, and leaves the guess about a mix-up to the details', async (t) => {
  const { reader, secondToken } = await story();
  const { banner } = await reader.checkOnPage({ 'a.txt': invoice, 'a.txt.tsr': secondToken });
  t.is(banner?.tone, 'bad');
  t.regex(banner?.lead.en ?? '', /a\.txt.: Ask the sender for the original with its stamp\.$/);
  t.regex(banner?.lead.ja ?? '', /a\.txt.：原本とそのタイムスタンプを提供者に請求してください。$/);
  t.regex(banner?.details?.[0]?.en ?? '', /If the document came with another one, add that/);
});

test('a saved page mentions roots if no evidence knows the TSA, also for a token alone', async (t) => {
  const { reader, scene } = await story();
  const token = tokenOver(invoice);
  const ofDocument = await reader.checkOnPage({ 'a.txt': invoice, 'a.txt.tsr': token });
  const ofToken = await reader.askPage({ 'a.tsr': token, 'tsa.evidence': await evidenceFileOf(scene.tsa) });
  for (const { banner } of [ofDocument, ofToken]) {
    t.regex(banner?.lead.en ?? '', /root certificate from that CA, never from the sender/);
    t.regex(banner?.lead.ja ?? '', /ルート証明書を提供者からではなく、信頼できる認証局から/);
    t.deepEqual(banner?.action, { is: 'showRoots' });
  }
});

test('the banner does not count a stamp file as a document', async (t) => {
  const { reader, token, proof, secondToken } = await story();
  const files = { 'a.txt': invoice, 'a.tsr': token, 'a.txt.proof': proof, 'b.tsr': secondToken };
  const lead = await leadOf(reader, files);
  t.regex(lead, /^1 document: 1 Yes, by audits\.$/m);
  t.regex(lead, /^No document: b\.tsr$/m);
  t.notRegex(await leadOf(reader, { 'a.tsr': token, 'b.tsr': secondToken }), /\d documents?:/);
});

test('each of two stamp files that may show an edit has a button of its own', async (t) => {
  const { reader, secondToken, proof } = await story();
  const files = {
    'a.txt': invoice,
    'a.txt.proof': proof,
    'a.txt.tsr': secondToken,
    'a.txt.tst': tokenOver(second),
  };
  const { banner } = await reader.checkOnPage(files);
  t.deepEqual(
    [banner, ...(banner?.details ?? [])].flatMap((line) => line?.action ?? []),
    [
      { is: 'remove', files: ['a.txt.tsr'] },
      { is: 'remove', files: ['a.txt.tst'] },
    ],
  );
});

test('an edited document in a folder is not told for ever to add the stamp file that lies outside', async (t) => {
  const { reader, token } = await story();
  const { banner } = await reader.checkOnPage({ 'in/a.txt': second }, { 'a.txt.tsr': token });
  t.is(banner?.lead.en, `\u2068in/a.txt\u2069: ${problemWords.stampFileOfNamesake.en}`);
  t.regex(banner?.lead.ja ?? '', /^.in\/a\.txt.：.*文書が変更された可能性/);
});
