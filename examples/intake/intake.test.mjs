// Tests the intake without a cluster or a network. The samples are of a fixed date, so each check is given that date as its present.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Verifier } from 'taa/verify';
import { openVerifier, takeIn } from './intake.mjs';

const FINGERPRINT = 'bdcc240a4747dfc264ed5e0036cf38ed3bff375bfde368be7807b6560cbeeb85';
const NOW = new Date('2026-12-27T00:00:00Z');
const taa = join(import.meta.dirname, 'samples', 'taa');
const genesis = readFileSync(join(taa, 'genesis'));
const verifier = openVerifier(taa, FINGERPRINT);

const scratch = mkdtempSync(join(tmpdir(), 'intake-'));
after(() => rmSync(scratch, { recursive: true }));
const newArchive = () => mkdtempSync(join(scratch, 'archive-'));

/** @param {string} name */
const sample = (name) => readFileSync(join(import.meta.dirname, 'samples', 'documents', name));
/** @param {string} name */
const alone = (name) => ({ name, bytes: sample(name) });
/** @param {string} name */
const withToken = (name) => ({ ...alone(name), token: sample(`${name}.tsr`) });

test('a good invoice is archived with a proof that needs no other evidence', async () => {
  const archive = newArchive();
  const { status, result } = await takeIn(verifier, alone('good.pdf'), archive, NOW);
  assert.equal(status, 'accepted');

  const proof = readFileSync(join(archive, String(result.sha256), 'document.proof'));
  const withoutEvidence = new Verifier({ genesis, fingerprint: FINGERPRINT });
  const again = await withoutEvidence.checkDocument({ ...alone('good.pdf'), proof }, NOW);
  assert.equal(again.answer, 'yes');
});

test('a fresh invoice is pending until its evidence is published', async () => {
  const { status, result } = await takeIn(verifier, alone('fresh.pdf'), newArchive(), NOW);
  assert.equal(status, 'pending');
  assert.match(String(result.askAgainAt), /^2026-12-29T/);
});

test('a good invoice is pending if the nightly download has failed for a month', async () => {
  const later = new Date('2027-01-27T00:00:00Z');
  const { status, result } = await takeIn(verifier, alone('good.pdf'), newArchive(), later);
  assert.equal(status, 'pending');
  assert.equal(result.next, 'fetchEvidence');
});

const bad = [
  { document: withToken('altered.txt'), answer: 'altered' },
  { document: withToken('unrecorded.txt'), answer: 'notShown' },
  { document: withToken('stopped.txt'), answer: 'notShown' },
  { document: alone('unstamped.txt'), answer: 'noStamp' },
];
for (const { document, answer } of bad)
  test(`${document.name} is returned, and not archived`, async () => {
    const archive = newArchive();
    const { status, result } = await takeIn(verifier, document, archive, NOW);
    assert.equal(status, 'returned');
    assert.equal(result.answer, answer);
    assert.deepEqual(readdirSync(archive), []);
  });

test('the genesis of another TAA is refused', () => {
  assert.throws(() => openVerifier(taa, '0'.repeat(64)), { code: 'OTHER_GENESIS' });
});
