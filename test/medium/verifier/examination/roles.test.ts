/**
 * Tests that a document cannot escape a check by having the name or the contents of an evidence file, and that a bad ZIP file does not fail
 * the documents outside that ZIP file.
 */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { replaced, tokenOver } from '../../../support/verifier/documents/documents.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader, type NamedFiles } from '../../../support/verifier/interfaces.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';

const invoice = bytesOf('an invoice');

async function tell() {
  const scene = new StampingTsa();
  const pdf = await scene.stampPdf('first');
  const token = scene.stamp(invoice);
  const evidence = await publishedEvidence(scene.settle().tsa);
  return {
    scene,
    pdf,
    token,
    evidence,
    proof: await scene.proof(),
    reader: new Reader(scene.genesis, scene.now),
  };
}

let told: ReturnType<typeof tell> | undefined;
const story = () => (told ??= tell());

/** The answer for each document, which must be the same in `taactl check`, on the page and, without a ZIP file, in `Verifier`. */
async function answersOf(files: NamedFiles): Promise<readonly Record<string, string>[]> {
  const { reader } = await story();
  const checks = [await reader.check(files), await reader.checkOnPage(files)];
  if (!Object.keys(files).some((name) => name.endsWith('.zip')))
    checks.push(await reader.checkInVerifier(files));
  return checks.map(({ results }) =>
    Object.fromEntries(Object.entries(results).map(([name, { answer }]) => [name, answer])),
  );
}

const answersAre = test.macro(
  async (
    t,
    filesOf: (told: Awaited<ReturnType<typeof tell>>) => NamedFiles,
    expected: Record<string, string>,
  ) => {
    for (const answers of await answersOf(filesOf(await story()))) t.deepEqual(answers, expected);
  },
);

const pem = (file: Uint8Array): string =>
  `-----BEGIN X-----\n${Buffer.from(file).toString('base64')}\n-----END X-----\n`;
const forged = (token: Uint8Array): Uint8Array => Uint8Array.from(token).with(-3, (token.at(-3) ?? 0) ^ 1);
const unrelated = tokenOver(bytesOf('another document'));

test(
  'an altered PDF with a block of evidence in a comment stays in the check, under any name',
  answersAre,
  ({ pdf, evidence }) => {
    const hidden = replaced(pdf, '\n', `\n%${pem(encodeProofFile([])).replaceAll('\n', ' ')}\n`);
    return { 'good.pdf': pdf, 'hidden.pdf': hidden, 'hidden.bin': hidden, 'tsa.evidence': evidence };
  },
  { 'good.pdf': 'yes', 'hidden.pdf': 'altered', 'hidden.bin': 'altered' },
);

test(
  'a stamped document that was overwritten with genuine evidence is altered',
  answersAre,
  ({ token, proof }) => ({ 'a.txt': proof, 'a.tsr': token }),
  { 'a.txt': 'altered' },
);

test(
  'a stamped document that was overwritten with the genesis is altered',
  answersAre,
  ({ token, scene }) => ({ 'a.txt': scene.genesis, 'a.tsr': token }),
  { 'a.txt': 'altered' },
);

test(
  'evidence counts by its contents under another name, also as PEM or Base64',
  answersAre,
  ({ pdf, token, proof, evidence, scene }) => ({
    'a.txt': invoice,
    'a.tsr': token,
    'b.pdf': pdf,
    'download.txt': bytesOf(pem(proof)),
    attachment: bytesOf(Buffer.from(evidence).toString('base64')),
    genesis: scene.genesis,
  }),
  { 'a.txt': 'yes', 'b.pdf': 'yes' },
);

test(
  'a file that only looks like evidence is a document: an empty proof, a damaged one, and a text around a block',
  answersAre,
  ({ proof }) => ({
    'empty.txt': encodeProofFile([]),
    'cut.txt': proof.subarray(0, -1),
    'letter.txt': bytesOf(`Dear court\n${pem(proof)}`),
  }),
  { 'empty.txt': 'noStamp', 'cut.txt': 'noStamp', 'letter.txt': 'noStamp' },
);

test('the document that is given to Verifier gets a result, although it is genuine evidence', async (t) => {
  const { scene, proof } = await story();
  t.like(await scene.verifier().checkDocument({ name: 'a.bin', bytes: proof }, scene.now), {
    file: 'a.bin',
    answer: 'noStamp',
  });
});

test(
  'an unrelated or damaged token in a ZIP file leaves the Yes of documents outside, and gets a result of its own',
  answersAre,
  ({ pdf, token, evidence }) => ({
    'a.txt': invoice,
    'a.tsr': token,
    'b.pdf': pdf,
    'tsa.evidence': evidence,
    'sent.zip': zipOf([
      ['b.pdf.tsr', unrelated],
      ['x.tsr', forged(token)],
    ]),
  }),
  {
    'a.txt': 'yes',
    'b.pdf': 'yes',
    'sent.zip/b.pdf.tsr': 'contentMissing',
    'sent.zip/x.tsr': 'contentMissing',
  },
);

test(
  'a token in a ZIP file that is the only stamp of a document outside gives it a Yes, or Altered',
  answersAre,
  ({ token, evidence }) => ({
    'a.txt': invoice,
    'b.txt': bytesOf('edited'),
    'tsa.evidence': evidence,
    'tokens.zip': zipOf([
      ['a.txt.tsr', token],
      ['b.txt.tsr', unrelated],
    ]),
  }),
  { 'a.txt': 'yes', 'b.txt': 'altered' },
);

test(
  'an ignored token in a ZIP file hides no bytes that were added to a PDF',
  answersAre,
  ({ pdf, evidence }) => ({
    'b.pdf': Buffer.concat([pdf, bytesOf('added')]),
    'c.pdf': Buffer.concat([pdf, bytesOf('added too')]),
    'tsa.evidence': evidence,
    'sent.zip': zipOf([['b.pdf.tsr', unrelated]]),
  }),
  { 'b.pdf': 'cannotTell', 'c.pdf': 'cannotTell', 'sent.zip/b.pdf.tsr': 'contentMissing' },
);

test('a flood of damaged tokens in a ZIP file leaves the Yes of the document outside', async (t) => {
  const { token, evidence } = await story();
  const flood = Array.from({ length: 250 }, (_, i) => [`${i}.tsr`, forged(token)] as const);
  const files = { 'a.txt': invoice, 'a.tsr': token, 'tsa.evidence': evidence, 'sent.zip': zipOf(flood) };
  for (const answers of await answersOf(files)) {
    t.is(answers['a.txt'], 'yes');
    t.is(Object.keys(answers).length, 251);
  }
});
