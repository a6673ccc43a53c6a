/** Tests that verify.html caches its reading of each document, and still gives the same answers as if it had read every file anew. */

import { readFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { bytesSource } from '#verifier/documents/source.js';
import { checkOnPage } from '#verifier/pages/checking.js';
import { readGivenFile, type PageFile } from '#verifier/pages/given-files.js';
import { RememberedFiles } from '#verifier/pages/remembered-files.js';
import { directoryFor } from '../../../support/directory-for.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { tokenOver } from '../../../support/verifier/documents/documents.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';

async function openPage(t: ExecutionContext) {
  const scene = await recordedInvoice(directoryFor(t));
  const trusted = [
    { ...verifyGenesis(readFileSync(scene.genesis), nodeVerifier), pinnedBy: 'page' as const },
  ];
  const remembered = new RememberedFiles(() => Promise.resolve());
  const files = new Map<string, PageFile>();
  const unreadable = new Set<string>();
  const bytesRead = new Map<string, number>();
  const give = async (given: Readonly<Record<string, Uint8Array>>): Promise<void> => {
    for (const [name, bytes] of Object.entries(given)) {
      const read = (offset: number, length: number): Promise<Uint8Array> => {
        if (unreadable.has(name)) return Promise.reject(new DOMException('changed', 'NotReadableError'));
        bytesRead.set(name, (bytesRead.get(name) ?? 0) + length);
        return bytesSource(bytes).read(offset, length);
      };
      files.set(
        name,
        await readGivenFile({ name, open: () => Promise.resolve({ size: bytes.length, read }) }),
      );
    }
  };
  const resultsOf = async (some: readonly PageFile[]) => {
    const period = { checkedAt: taiFromDate(scene.nowMs), from: null, until: null };
    return (await checkOnPage({ files: some, trusted, pools: null, ...period })).record.documents;
  };
  /** Compares the results with those of a page that remembers nothing. */
  const check = async () => {
    const expected = await resultsOf([...files.values()]);
    bytesRead.clear();
    const results = await resultsOf(await remembered.forCheck([...files.values()]));
    t.deepEqual(results, expected);
    return Object.fromEntries(results.map(({ file, answer }) => [file, answer]));
  };
  return { scene, give, check, bytesRead, unreadable };
}

test('when evidence or other files are added, the page reads one byte of each earlier document', async (t) => {
  const { scene, give, check, bytesRead } = await openPage(t);
  const pdf = readFileSync(scene.genuine);
  const text = bytesOf('an order');
  const documents = {
    'a.pdf': pdf,
    'b.txt': text,
    'b.txt.tsr': tokenOver(text),
    'edited.txt': bytesOf('another order'),
    'edited.txt.tsr': tokenOver(bytesOf('the original')),
    'notes.txt': bytesOf('no stamp'),
    'sent.zip': zipOf([['c.pdf', pdf]]),
  };
  await give(documents);
  t.like(await check(), { 'a.pdf': 'noEvidence' });
  for (const name of Object.keys(documents)) t.true((bytesRead.get(name) ?? 0) > 1, name);
  for (const added of [
    { 'tsa.evidence': readFileSync(scene.evidence) },
    { 'hour.tokens': readFileSync(scene.list) },
    { 'notes.txt.tsr': tokenOver(documents['notes.txt']), 'a.pdf.tsr': tokenOver(pdf) },
  ]) {
    await give(added);
    await check();
    for (const name of Object.keys(documents)) t.is(bytesRead.get(name), 1, name);
  }
  t.like(await check(), { 'sent.zip/c.pdf': 'yes', 'edited.txt': 'altered' });
});

test('a document or a token that has changed loses its answer, and gets it back if it can be read again', async (t) => {
  const { scene, give, check, unreadable } = await openPage(t);
  const text = bytesOf('an order');
  await give({ 'a.pdf': readFileSync(scene.genuine), 'b.txt': text, 'b.txt.tsr': tokenOver(text) });
  await give({ 'tsa.evidence': readFileSync(scene.evidence), 'hour.tokens': readFileSync(scene.list) });
  const sound = { 'a.pdf': 'yes', 'b.txt': 'noEvidence' };
  t.deepEqual(await check(), sound);
  unreadable.add('a.pdf').add('b.txt.tsr');
  t.deepEqual(await check(), { 'a.pdf': 'unreadable', 'b.txt': 'unreadable' });
  unreadable.clear();
  t.deepEqual(await check(), sound);
});

test('a token that replaces another of the same name is compared anew', async (t) => {
  const { give, check } = await openPage(t);
  const text = bytesOf('an order');
  await give({ 'b.txt': text, 'b.txt.tsr': tokenOver(text) });
  t.deepEqual(await check(), { 'b.txt': 'noEvidence' });
  await give({ 'b.txt.tsr': tokenOver(bytesOf('another order')) });
  t.deepEqual(await check(), { 'b.txt': 'altered' });
});
