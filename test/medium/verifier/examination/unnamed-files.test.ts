/** Tests that a check is never aborted by a file that the user did not name, whatever that file's name, size or kind. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { answerRequest } from '#verifier/pages/outcome.js';
import { directoryFor } from '../../../support/directory-for.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { taactl } from '../../../support/taactl/run.js';
import { onDate } from '../../../support/today.js';
import { sample, tokenOver } from '../../../support/verifier/documents/documents.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader } from '../../../support/verifier/interfaces.js';
import { unnamed } from '../../../support/verifier/pages/named-taas.js';

const invoice = bytesOf('an invoice');

async function tell() {
  const scene = new StampingTsa();
  const token = scene.stamp(invoice);
  const evidence = await publishedEvidence(scene.settle().tsa);
  const { certificate } = decodeReceipt(await receiptFromLog(scene.tsa.log(), scene.device, 1));
  const contents = {
    junk: bytesOf('x'),
    'a PDF': sample('stamped.pdf'),
    'an audit certificate': certificate,
    'a token': tokenOver(bytesOf('another document')),
    "another TAA's genesis": new StampingTsa().genesis,
    'a damaged genesis': Uint8Array.from(scene.genesis).with(-1, (scene.genesis.at(-1) ?? 0) ^ 1),
  };
  return { scene, token, evidence, contents, reader: new Reader(scene.genesis, scene.now) };
}

let told: ReturnType<typeof tell> | undefined;
const story = () => (told ??= tell());

const oddFiles: Readonly<Record<string, (path: string) => void>> = {
  'a dead link': (path) => symlinkSync('nothing', path),
  'a folder': (path) => mkdirSync(path),
  'a named pipe': (path) => void execFileSync('mkfifo', [path]),
  'a file of 70 MB': (path) => {
    writeFileSync(path, '');
    truncateSync(path, 70e6);
  },
};

/** A folder with the invoice, its token, the reader's evidence and the genesis. */
async function goodFolder(folder: string) {
  const { scene, token, evidence, contents } = await story();
  mkdirSync(folder);
  const files = { 'a.txt': invoice, 'a.tsr': token, 'own.evidence': evidence, genesis: scene.genesis };
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, name), bytes);
  const run = (...words: readonly string[]) =>
    onDate(taiFromDate(scene.now.getTime()), () => taactl([...words, '-o', 'json']));
  return { scene, contents, run };
}

async function fileMakers(): Promise<readonly (readonly [string, (path: string) => void])[]> {
  const ordinary = Object.entries((await story()).contents).map(
    ([what, bytes]) => [what, (path: string) => writeFileSync(path, bytes)] as const,
  );
  return [...ordinary, ...Object.entries(oddFiles)];
}

test.serial('check answers beside any file that is named like a genesis or like evidence', async (t) => {
  const root = directoryFor(t);
  for (const [what, make] of await fileMakers()) {
    const folder = join(root, what);
    const { scene, run } = await goodFolder(folder);
    for (const name of ['x.genesis', 'x.proof', 'x.doubts', 'x.tokens']) make(join(folder, name));
    const { json, code } = await run('check', folder, '--genesis-hash', scene.fingerprint);
    t.like(json(), { documents: [{ file: join(folder, 'a.txt'), answer: 'yes', next: 'none' }] }, what);
    // A PDF and a token get a line under any name, and an empty folder holds nothing to set aside.
    if (['a PDF', 'a token', 'a folder'].includes(what)) continue;
    t.is(code, 0, what);
    const refused = json()['refusedEvidence'] as unknown as readonly { readonly file: string }[];
    const named = [
      ...refused.map(({ file }) => file),
      ...(json()['usedEvidence'] as unknown as readonly string[]),
    ];
    t.true(named.includes(join(folder, 'x.genesis')), what);
  }
});

test.serial('check finds the genesis in a folder whose name is in Shift_JIS', async (t) => {
  const { scene, token, evidence } = await story();
  const root = directoryFor(t);
  const inner = Buffer.concat([Buffer.from(`${root}/`), Buffer.of(0x90, 0xbf, 0x8b, 0x81)]);
  mkdirSync(inner);
  writeFileSync(Buffer.concat([inner, Buffer.from('/genesis')]), scene.genesis);
  for (const [name, bytes] of Object.entries({ 'a.txt': invoice, 'a.tsr': token, 'own.evidence': evidence }))
    writeFileSync(join(root, name), bytes);
  const words = ['check', root, '--genesis-hash', scene.fingerprint];
  t.like(await onDate(taiFromDate(scene.now.getTime()), () => taactl(words)), { code: 0 });
});

test.serial(
  'cert verify answers whatever a proof file holds, and whatever lies beside the evidence',
  async (t) => {
    const root = directoryFor(t);
    for (const [what, make] of await fileMakers()) {
      const folder = join(root, what);
      const { run } = await goodFolder(folder);
      const path = (name: string): string => join(folder, name);
      for (const name of ['x.proof', 'own.doubts', 'own.anchors']) make(path(name));
      // A pipe that the reader names is read, as that of `<(command)` must be.
      const proofs = what === 'a named pipe' ? [] : [path('x.proof')];
      const question = ['--token', path('a.tsr'), '--genesis', path('genesis')];
      const { json, code, err } = await run('cert', 'verify', ...proofs, path('own.evidence'), ...question);
      t.is(code, 0, `${what}: ${err}`);
      const refusedEvidence = [...proofs, ...(what === 'a dead link' ? [] : [path('own.doubts')])].map(
        (file) => ({ file }),
      );
      t.like(json(), { answer: 'yes', refusedEvidence }, what);
    }
  },
);

test.serial('cert verify still refuses a proof file that does not exist', async (t) => {
  const folder = join(directoryFor(t), 'files');
  const { run } = await goodFolder(folder);
  const files = ['own.evidence', 'mistyped.proof'].map((name) => join(folder, name));
  const question = ['--token', join(folder, 'a.tsr'), '--genesis', join(folder, 'genesis')];
  t.like(await run('cert', 'verify', ...files, ...question), { code: 2 });
});

test.serial(
  'the page and Verifier answer, and name the file, whatever it holds under whatever name',
  async (t) => {
    const { reader, token, evidence, contents } = await story();
    for (const [what, bytes] of Object.entries(contents))
      for (const name of ['terms.bin', 'x.genesis', 'x.proof']) {
        const files = { 'a.txt': invoice, 'a.tsr': token, 'own.evidence': evidence, [name]: bytes };
        for (const { results } of [await reader.checkOnPage(files), await reader.checkInVerifier(files)])
          t.like(results['a.txt'], { answer: 'yes', next: 'none' }, `${what} as ${name}`);
      }
    const foreign = {
      'a.tsr': token,
      'own.evidence': evidence,
      'x.genesis': contents["another TAA's genesis"],
    };
    t.deepEqual((await reader.checkOnPage({ ...foreign, 'a.txt': invoice })).setAside, ['x.genesis']);
    t.like(await reader.askPage({ ...foreign, 'x.proof': contents['an audit certificate'] }), {
      answer: 'yes',
      setAside: ['x.proof', 'x.genesis'],
    });
  },
);

test.serial(
  'a page without a genesis of its own trusts the typed fingerprint beside any other genesis',
  async (t) => {
    const { scene, contents } = await story();
    for (const other of [contents["another TAA's genesis"], contents['a damaged genesis']]) {
      const files = [other, scene.genesis, contents['a PDF']].map(unnamed);
      t.like(answerRequest({ files, at: '', published: scene.fingerprint }), {
        is: 'documents',
        trusted: { length: 1 },
      });
    }
  },
);

test.serial('a PDF that is cut off anywhere is said to be so, and never to have no stamp', async (t) => {
  const { scene, reader } = await story();
  const pdf = sample('stamped.pdf');
  const verifier = scene.verifier();
  const answers = new Set<string>();
  for (let length = '%PDF-'.length; length < pdf.lastIndexOf('%%EOF') + '%%EOF'.length; length += 13) {
    const bytes = pdf.subarray(0, length);
    // The revision before the stamp is a whole PDF.
    if (bytes.toString('latin1').trimEnd().endsWith('%%EOF')) continue;
    const { answer, reasonCodes } = await verifier.checkDocument({ name: 'a.pdf', bytes }, scene.now);
    t.true(reasonCodes.includes('PDF_CUT_OFF'), `${length} bytes give ${reasonCodes.join()}`);
    answers.add(answer);
  }
  t.deepEqual([...answers], ['unreadable', 'altered']);
  const { results, banner } = await reader.checkOnPage({ 'a.pdf': pdf.subarray(0, 1_000) });
  t.like(results, { 'a.pdf': { answer: 'unreadable', next: 'askSender' } });
  t.regex(banner?.lead.en ?? '', /get it again from its sender/);
});

test.serial(
  'a whole PDF is not called cut off, and a stamp over a cut-off PDF keeps its answer',
  async (t) => {
    const { reader } = await story();
    const whole = bytesOf('%PDF-1.4\n1 0 obj\n<< >>\nendobj\n%%EOF\n');
    const cut = whole.subarray(0, 20);
    const zip = zipOf([['cut.pdf', sample('stamped.pdf').subarray(0, 500)]]);
    const { results } = await reader.checkOnPage({
      'whole.pdf': whole,
      'padded.pdf': Buffer.concat([whole, Buffer.alloc(4_096), bytesOf('<html>')]),
      'cut.pdf': cut,
      'cut.pdf.tsr': tokenOver(cut),
      'x.zip': zip,
      'x.zip.tsr': tokenOver(zip),
    });
    t.deepEqual(Object.fromEntries(Object.entries(results).map(([name, { answer }]) => [name, answer])), {
      'whole.pdf': 'noStamp',
      'padded.pdf': 'noStamp',
      'cut.pdf': 'noEvidence',
      'x.zip': 'noEvidence',
    });
  },
);

test.serial(
  'a token in hexadecimal is read up to 1 MB, and a longer one is refused by that limit',
  async (t) => {
    const { reader, scene, token, evidence } = await story();
    const padded = (length: number): Buffer => Buffer.concat([token, Buffer.alloc(length - token.length)]);
    const asText = (length: number, encoding: 'hex' | 'base64'): Uint8Array =>
      bytesOf(padded(length).toString(encoding));
    const verifier = scene.verifier();
    verifier.addEvidence(evidence);
    const check = (stamp: Uint8Array) =>
      verifier.checkDocument({ name: 'a.txt', bytes: invoice, token: stamp }, scene.now);
    for (const stamp of [asText(100_000, 'hex'), asText(800_000, 'base64'), padded(1_100_000)])
      t.like(await check(stamp), { answer: 'yes' });
    const long = asText(500_001, 'hex');
    t.like(await check(long), { answer: 'unreadable', reasonCodes: ['FILE_EXCEEDS_LIMIT'] });
    const files = { 'a.tsr': long, 'own.evidence': evidence };
    t.like(await reader.checkOnPage({ ...files, 'a.txt': invoice }), {
      results: { 'a.txt': { answer: 'unreadable' } },
    });
    t.like(await reader.certVerify(files, 'a.tsr'), { exitCode: 2 });
  },
);
