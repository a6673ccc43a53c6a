/**
 * Tests the limits on the time and the memory that the PDF parser may use. The limits on nesting, values and cross-reference entries are
 * tried in revisions.test.ts, and the limit on sections in the quick test stamped-files.test.ts.
 */

import { mock } from 'node:test';
import test from 'ava';
import { asClauses } from '#evidence/messages/render.js';
import { GraphEquality } from '#verifier/documents/pdf/equality.js';
import { limits } from '#verifier/documents/pdf/errors.js';
import { PdfFile } from '#verifier/documents/pdf/file.js';
import type { Value } from '#verifier/documents/pdf/objects.js';
import { Revision } from '#verifier/documents/pdf/revision.js';
import { bytesSource } from '#verifier/documents/source.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { MAX_SIGNATURES } from '#verifier/documents/limits.js';
import { askOn, rowsOf } from '../../../../support/verifier/documents/documents.js';
import { compared, contract, Draft } from '../../../../support/verifier/documents/pdf-edits.js';
import {
  appendRevision,
  newPdf,
  stream,
  withStamp,
  type Objects,
} from '../../../../support/verifier/documents/pdf-updates.js';

const stamped = newPdf(contract);

async function verdictOn(file: Uint8Array): Promise<string> {
  const result = await compared(stamped, file);
  return 'reason' in result
    ? `${result.verdict}: ${asClauses([result.reason], 'holder').en}`
    : result.verdict;
}

const exceeding = (limit: string): string => `cannotTell: the PDF exceeds the limit of ${limit}`;

test('an object of more than 24 MB is refused with the name of the limit', async (t) => {
  const withSpaces = (count: number): Buffer => appendRevision(stamped, { 16: `[${' '.repeat(count)}]` });
  t.is(await verdictOn(withSpaces(1_000_000)), 'unchanged');
  t.is(await verdictOn(withSpaces(24_000_000)), exceeding('24000000 bytes in one object'));
});

test('the compressed streams of a PDF share one budget of inflated bytes', async (t) => {
  const padded = `[${' '.repeat(22_000_000)}]`;
  let file = stamped;
  for (const number of [16, 17])
    file = appendRevision(file, { [number]: padded }, { format: 'objectStream' });
  t.is(await verdictOn(file), 'unchanged');
  file = appendRevision(file, { 18: padded }, { format: 'objectStream' });
  t.is(await verdictOn(file), exceeding('64000000 inflated bytes'));
});

test('the large objects of a PDF share one budget of memory', async (t) => {
  const large = `[${'[]'.repeat(240_000)}]`;
  const withLargeObjects = (count: number): Buffer =>
    appendRevision(stamped, Object.fromEntries(Array.from({ length: count }, (_, i) => [16 + i, large])));
  t.is(await verdictOn(withLargeObjects(1)), 'unchanged');
  t.is(await verdictOn(withLargeObjects(7)), exceeding('400000000 bytes of memory for large objects'));
});

const reasonOfRow = async (objects: Objects): Promise<string | undefined> =>
  (await rowsOf({ 'a.pdf': appendRevision(stamped, objects) }))[0]?.reason.en;

test('a PDF with more than 200 signatures is refused with the name of the limit', async (t) => {
  const signatures = (count: number): Objects =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [16 + i, `<< /ByteRange [0 0 0 ${i}] >>`]));
  t.regex((await reasonOfRow(signatures(200))) ?? '', /No time-stamp was found/);
  t.is(await reasonOfRow(signatures(201)), 'The file exceeds the limit of 200 signatures or stamps.');
});

test('a signature of more than 10 MB is refused with the name of the limit', async (t) => {
  const digits = 20_000_002;
  const signature = `<< /ByteRange [0 0 ${digits} 0] /Contents <${'3'.repeat(digits)}> >>`;
  t.is(await reasonOfRow({ 16: signature }), 'The file exceeds the limit of 10 MB for a signature.');
});

// To take 50 million real steps would last many seconds. So each kind of work gets a file whose budget is nearly spent.

const zeros = (count: number): Value => Array<Value>(count).fill(0);

const withLongObjects = newPdf({
  ...contract,
  16: `[${'0 '.repeat(10_000)}]`,
  17: `[${' '.repeat(64 * 10_000)}]`,
  18: stream('x'.repeat(64 * 10_000)),
  19: stream('x'.repeat(64 * 10_000)),
});

const reference = (number: number): Value => ({ type: 'reference', number, generation: 0 });

const compare = (revision: Revision, a: Value, b: Value): Promise<boolean> =>
  new GraphEquality(revision, revision).areEqual(a, b, null);

/** Each takes 10,000 steps or more. */
const kindsOfWork: Record<string, (revision: Revision) => Promise<unknown>> = {
  'parsing values': (revision) => revision.resolve(reference(16)),
  'passing white space': (revision) => revision.resolve(reference(17)),
  'reading the data of streams': (revision) => compare(revision, reference(18), reference(19)),
  'comparing values': (revision) => compare(revision, zeros(5_000), zeros(5_000)),
  'searching an unchanged object for references': (revision) => {
    const unchanged = zeros(10_000);
    return compare(revision, unchanged, unchanged);
  },
};

for (const [work, run] of Object.entries(kindsOfWork))
  test(`${work} spends the steps of the PDF reader`, async (t) => {
    const withStepsLeft = async (steps: number): Promise<unknown> => {
      const file = new PdfFile(bytesSource(withLongObjects));
      file.spend('steps', limits.steps - steps);
      return run(await Revision.last(file));
    };
    await t.notThrowsAsync(withStepsLeft(100_000));
    await t.throwsAsync(withStepsLeft(8_000), { code: 'limit', message: /50000000 steps/ });
  });

test('a new field that many parents share is examined once, and not for each path to it', async (t) => {
  const draft = new Draft();
  let field = draft.add('<< /FT /Sig /T (Shared) >>');
  for (let level = 0; level < 40; level++) field = draft.add(`<< /Kids [${field} ${field}] >>`);
  draft.replace(6, '/Fields [', `$&${field} `);
  t.is(await verdictOn(draft.saveOnto(stamped)), 'unchanged');
});

test.serial(
  'a PDF with as many stamps as the limit allows has each object parsed once, and gets its Yes',
  async (t) => {
    let pdf = (await stampedPdf(askOn(1))) as Uint8Array;
    for (let stamps = 1; stamps < MAX_SIGNATURES; stamps++) pdf = await withStamp(pdf, askOn(1));
    const parse = mock.method(PdfFile.prototype, 'parseAt');
    t.teardown(() => parse.mock.restore());
    const rows = await rowsOf({ 'a.pdf': pdf });
    t.is(rows.filter(({ answer }) => answer === 'yes').length, MAX_SIGNATURES);
    // Each stamp adds four objects and a section. The search for hidden stamps reads the file too.
    t.true(parse.mock.callCount() <= 2 * 6 * MAX_SIGNATURES, String(parse.mock.callCount()));
  },
);
