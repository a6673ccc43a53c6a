// Tests the intake without a cluster or a network. The samples are of fixed dates, so each check is given such a date as its present.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Verifier } from 'taa/verify';
import { Archive } from './archive.mjs';
import { openVerifier, takeIn } from './intake.mjs';
import { runNightly } from './nightly.mjs';
import { parseQuarter, reportQuarter } from './report.mjs';

const fingerprint = '5cd43bc01d352ee31c3852552857aa59c2b106a2d02b0c9b306a1037928fb414';
const samples = join(import.meta.dirname, 'samples');
const firstDay = { address: join(samples, 'taa'), now: new Date('2026-12-27') };
/** The TAA has published the day of fresh.pdf, and a doubt about the time of doubted.txt. */
const later = { address: join(samples, 'taa-later'), now: new Date('2026-12-30') };
const outage = { address: join(samples, 'nothing'), now: new Date('2027-01-30') };

const scratch = mkdtempSync(join(tmpdir(), 'intake-'));
after(() => rmSync(scratch, { recursive: true }));

/** @param {string} name */
const sample = (name) => readFileSync(join(samples, 'documents', name));
/** @param {string} name */
const alone = (name) => ({ name, bytes: sample(name) });
/** @param {string} name */
const withToken = (name) => ({ ...alone(name), token: sample(`${name}.tsr`) });

/** Takes these documents into a new archive on the first day. @param {import('taa/verify').SentDocument[]} documents */
async function intakeOf(...documents) {
  const archive = new Archive(mkdtempSync(join(scratch, 'archive-')));
  const verifier = await openVerifier([{ address: firstDay.address, fingerprint }], archive);
  const taken = [];
  for (const document of documents) taken.push(await takeIn(verifier, document, archive, firstDay.now));
  return { archive, taken };
}

/**
 * @param {Archive} archive
 * @param {typeof firstDay} day
 */
async function nightOf(archive, { address, now }) {
  const verifier = await openVerifier([{ address, fingerprint }], archive);
  const lines = [];
  for await (const { result, status } of runNightly(verifier, archive, now))
    lines.push(`${result?.file}: ${status}`);
  return lines.sort();
}

test('a good invoice is archived with a proof and a genesis, and needs no other evidence', async () => {
  const { archive, taken } = await intakeOf(alone('good.pdf'));
  const genesis = archive.genesis(fingerprint);
  assert.ok(genesis);
  const { document } = archive.read('accepted', taken[0].id);
  const again = await new Verifier({ genesis, fingerprint }).checkDocument(document, firstDay.now);
  assert.equal(again.answer, 'yes');
});

test('a fresh invoice is pending until its evidence is published', async () => {
  const { archive, taken } = await intakeOf(alone('fresh.pdf'));
  assert.match(String(taken[0].result.askAgainAt), /^2026-12-29T/);
  assert.deepEqual(await nightOf(archive, firstDay), ['fresh.pdf: pending']);
  assert.deepEqual(await nightOf(archive, later), ['fresh.pdf: accepted']);
  assert.deepEqual(archive.ids('pending'), []);
  assert.deepEqual(archive.ids('accepted'), [taken[0].id]);
});

test('the nightly job names the invoice that a doubt hits, even if the server hides the doubt again', async () => {
  const { archive } = await intakeOf(alone('good.pdf'), withToken('doubted.txt'));
  assert.deepEqual(await nightOf(archive, firstDay), []);
  assert.deepEqual(await nightOf(archive, later), ['doubted.txt: withdrawn']);
  assert.deepEqual(await nightOf(archive, { ...later, address: firstDay.address }), [
    'doubted.txt: withdrawn',
  ]);
});

test("while the TAA's server is down, no Yes is withdrawn, and no invoice is returned", async () => {
  const { archive } = await intakeOf(alone('good.pdf'), alone('fresh.pdf'));
  assert.deepEqual(await nightOf(archive, outage), ['fresh.pdf: pending', 'good.pdf: unchecked']);
});

test('an invoice whose evidence never comes is returned after two weeks, and is kept', async () => {
  const { archive, taken } = await intakeOf(alone('fresh.pdf'));
  assert.deepEqual(await nightOf(archive, { ...firstDay, now: outage.now }), ['fresh.pdf: returned']);
  assert.deepEqual(archive.ids('pending'), []);
  assert.deepEqual(archive.ids('returned'), [taken[0].id]);
});

test('the report for a quarter names each invoice of that quarter as its sender did', async () => {
  const { archive } = await intakeOf(alone('good.pdf'), withToken('doubted.txt'));
  const verifier = await openVerifier([{ address: firstDay.address, fingerprint }], archive);
  /** @param {string} firstMonth */
  const reportFrom = (firstMonth) => {
    const quarter = parseQuarter(firstMonth, 'ja');
    assert.ok(quarter);
    return reportQuarter(verifier, archive, { ...quarter, language: 'ja' }, firstDay.now);
  };
  const { html, summary } = await reportFrom('2026-10');
  assert.match(html, /good\.pdf/);
  assert.match(html, /doubted\.txt/);
  assert.partialDeepStrictEqual(summary, { next: 'none', documents: 2 });
  assert.partialDeepStrictEqual((await reportFrom('2027-01')).summary, { documents: 0, outsidePeriod: 2 });
});

const bad = [
  { document: withToken('altered.txt'), answer: 'altered' },
  { document: withToken('unrecorded.txt'), answer: 'notShown' },
  { document: withToken('stopped.txt'), answer: 'notShown' },
  { document: alone('unstamped.txt'), answer: 'noStamp' },
];
for (const { document, answer } of bad)
  test(`${document.name} is returned, and not archived`, async () => {
    const { archive, taken } = await intakeOf(document);
    assert.equal(taken[0].status, 'returned');
    assert.equal(taken[0].result.answer, answer);
    assert.deepEqual([...archive.ids('accepted'), ...archive.ids('pending')], []);
  });

test('the folder of another TAA is refused', async () => {
  const taas = [{ address: firstDay.address, fingerprint: '0'.repeat(64) }];
  await assert.rejects(openVerifier(taas, new Archive(scratch)), { code: 'OTHER_GENESIS' });
});
