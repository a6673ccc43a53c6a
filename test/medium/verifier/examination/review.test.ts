/**
 * Tests that a document which shows signs of a later edit keeps the Yes for its date, but that every interface of the verifier asks a
 * person to review it.
 */

import test from 'ava';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { replaced, sample } from '../../../support/verifier/documents/documents.js';
import { appendRevision, stream } from '../../../support/verifier/documents/pdf-updates.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader, type NamedFiles } from '../../../support/verifier/interfaces.js';

/** The signature of pyHanko, with another type for the attribute that holds its time-stamp. */
const signed = replaced(sample('signed.pdf'), /(?<=2A864886F70D01091002)0E/i, '7F');
const edits = {
  changedAfterSignature: appendRevision(signed, { 3: stream('BT (Amount: 90000 yen) Tj ET') }),
  signatureMismatch: replaced(signed, '10000 yen', '90000 yen'),
};

function stamped(pdf: Uint8Array): { readonly scene: StampingTsa; readonly files: NamedFiles } {
  const scene = new StampingTsa();
  return { scene, files: { 'a.pdf': pdf, 'a.pdf.tsr': scene.stamp(pdf) } };
}

async function askAll(scene: StampingTsa, files: NamedFiles, date = scene.now) {
  const reader = new Reader(scene.genesis, date);
  const check = await reader.check(files);
  const page = await reader.checkOnPage(files);
  const all = [check, page, await reader.checkInVerifier(files)];
  return { said: all.map(({ results }) => results['a.pdf']), exitCode: check.exitCode, banner: page.banner };
}

const thrice = (answer: string, next: string) => Array.from({ length: 3 }, () => ({ answer, next }));

for (const [code, pdf] of Object.entries(edits))
  test(`a document with the warning ${code} gets Yes, review, exit code 6 and no green`, async (t) => {
    const { scene, files } = stamped(pdf);
    const evidence = await publishedEvidence(scene.settle().tsa);
    const answers = await askAll(scene, { ...files, 'tsa.evidence': evidence });
    t.like(answers, {
      said: thrice('yes', 'review'),
      exitCode: 6,
      banner: { tone: 'doubt', title: { en: 'A document shows signs of an edit' } },
    });
    t.regex(answers.banner?.lead.en ?? '', /a\.pdf.: Read the warning/);
    const document = { name: 'a.pdf', bytes: pdf, token: scene.token, proof: await scene.proof() };
    t.like(await scene.verifier().checkDocument(document, scene.now), {
      next: 'review',
      warnings: [{ code }],
    });
  });

test('a signed document without an edit needs no review', async (t) => {
  const { scene, files } = stamped(signed);
  const evidence = await publishedEvidence(scene.settle().tsa);
  t.like(await askAll(scene, { ...files, 'tsa.evidence': evidence }), {
    said: thrice('yes', 'none'),
    exitCode: 0,
    banner: { tone: 'good' },
  });
});

test('review replaces the wait for a provisional answer, but not the need for newer evidence', async (t) => {
  const { scene, files } = stamped(edits.changedAfterSignature);
  const proof = await scene.proof();
  const withProof = { ...files, 'a.pdf.proof': proof };
  t.like(await askAll(scene, withProof), { said: thrice('provisional', 'review'), exitCode: 6 });
  t.like(await askAll(scene, withProof, scene.daysLater(3)), {
    said: thrice('provisional', 'fetchEvidence'),
    exitCode: 6,
  });
  const document = { name: 'a.pdf', bytes: edits.changedAfterSignature, token: scene.token, proof };
  t.like(await scene.verifier().checkDocument(document, scene.now), { next: 'review', askAgainAt: null });
});

test('review does not replace the step of a document in doubt', async (t) => {
  const { scene, files } = stamped(edits.changedAfterSignature);
  scene.doubtLastToken();
  const evidence = await publishedEvidence(scene.settle().tsa);
  t.like(await askAll(scene, { ...files, 'tsa.evidence': evidence }), {
    said: thrice('inDoubt', 'askSender'),
  });
});
