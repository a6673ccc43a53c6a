/** Tests the report and the CSV file that `Verifier` writes. test/slow/verifier/pages/printed-report.test.ts prints the report. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parse } from 'csv-parse/sync';
import { bytesOf } from '#base/bytes.js';
import { HOUR } from '#base/time/types.js';
import type { FileToCheck, PaperOptions } from '#verifier/index.js';
import { directoryFor } from '../../../support/directory-for.js';
import { anchor, first } from '../../../support/evidence/anchoring.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';
import { Reader, type NamedFiles } from '../../../support/verifier/interfaces.js';

const toCheck = (files: NamedFiles): FileToCheck[] =>
  Object.entries(files).map(([name, bytes]) => ({ name, open: () => bytes }));

/** `good.txt` has a proof with its audits and an outside date. `altered.txt` does not match its token. */
async function makeScene() {
  const tsa = new StampingTsa({ isRecording: true });
  const good = bytesOf('a good invoice');
  const altered = {
    'altered.txt': bytesOf('another amount'),
    'altered.txt.tsr': tsa.stamp(bytesOf('an amount')),
  };
  const token = tsa.stamp(good);
  await anchor(tsa.tsa, 2n * HOUR);
  const proof = await tsa.settle().proof();
  const files = { ...altered, 'good.txt': good, 'good.txt.tsr': token, 'good.txt.proof': proof };
  return { tsa, files, now: tsa.now };
}

/** No test changes it. */
const scene = makeScene();

/** The part of the report that only paper shows. */
const briefOf = (html: string): string => /<section id="brief">.*?<\/section>/.exec(html)?.[0] ?? '';

test.serial('a verifier writes the same report and CSV file as taactl check', async (t) => {
  const { tsa, files, now } = await scene;
  const html = join(directoryFor(t), 'report.html');
  const csv = join(directoryFor(t), 'stamps.csv');
  const flags = ['--details', '--language', 'ja', '--since', '2026-10', '--until', '2026-12'];
  const words = ['check', '.', ...flags, '--report', html, '--csv-file', csv];
  const { prefix } = await new Reader(tsa.genesis, now).taactl(files, words);
  const quarter = { from: new Date('2026-10-01T00:00+09:00'), until: new Date('2027-01-01T00:00+09:00') };
  const inFolder = toCheck(files).map((file) => ({ ...file, name: prefix + file.name }));
  const check = tsa.verifier().checkFiles(inFolder, now, { ...quarter, details: true });
  const report = await check.report({ language: 'ja' });
  t.is(report, readFileSync(html, 'utf8'));
  t.is(await check.csv({ language: 'ja' }), readFileSync(csv, 'utf8'));
  t.true(report.includes('2026-10-01 00:00:00（日本時間）から 2027-01-01 00:00:00（日本時間）の直前まで'));
});

test("the report calls each document by its title, and shows the caller's columns", async (t) => {
  const { tsa, files, now } = await scene;
  const report = await tsa
    .verifier()
    .checkFiles(toCheck(files), now)
    .report({
      title: ({ file }) => (file === 'good.txt' ? 'Invoice 1' : 'Invoice 2'),
      columns: { Supplier: () => 'Example Ltd', Amount: ({ next }) => (next === 'none' ? 0 : null) },
    });
  t.regex(report, /id="verdict".*Altered: .Invoice 2.\n/);
  t.regex(report, /<tbody><tr><td data-title="File"><bdi>Invoice 2<.*?Supplier.*?Example Ltd.*?altered\.txt/);
  const cells = [...briefOf(report).matchAll(/<td>(?:<bdi>)?([^<]+)/g)].map(([, text]) => text);
  t.like(cells, ['Invoice 1', 'Example Ltd', '0']);
  t.regex(cells[3] ?? '', /^2026-12-23 00:\d\d:\d\d$/);
});

test('titles, headings and cells stay text in the report and in the CSV file', async (t) => {
  const { tsa, files, now } = await scene;
  const text = '=1+1,"</td><img src=x>\r\n\u202e';
  const own = { title: () => text, columns: { [text]: () => text } };
  for (const details of [false, true]) {
    const check = tsa.verifier().checkFiles(toCheck(files), now, { details });
    t.notRegex(await check.report(own), /<img|\u202e/);
    const plain = parse(await check.csv(), { bom: true });
    const rows = parse(await check.csv(own), { bom: true });
    t.deepEqual(
      rows.map((row) => row.slice(0, -2)),
      plain,
    );
    const [heading, ...cells] = rows.flatMap((row) => row.slice(-2));
    t.is(heading, 'Title');
    for (const cell of cells) t.regex(cell, /^'=1\+1,"<\/td><img src=x>[^\r\n\u202e]*$/);
  }
});

test('with details, the report shows a good document in full with its audits, and none for an altered one', async (t) => {
  const { tsa, files, now } = await scene;
  const reportWith = (details: boolean) =>
    tsa.verifier().checkFiles(toCheck(files), now, { details }).report();
  const report = await reportWith(true);
  t.regex(
    report,
    /Details of .good\.txt., stamp of [^<]*: Yes<.*Audit \d+.*Audit \d+.*No details for 1 document/,
  );
  t.notRegex(report, /Details of .altered|class="brief"|id="brief"/);
  t.notRegex(await reportWith(false), /Details of|No details/);
});

test('the line of a good document stands below the outside service that has dated it', async (t) => {
  const { tsa, files, now } = await scene;
  const strict = tsa.verifier({ confirmed: true, outsideDateRoots: [first.root] });
  const report = await strict.checkFiles(toCheck(files), now).report();
  t.regex(
    briefOf(report),
    /1 document · Yes · TSA: .Example TSA.*2096-10-02 · Outside date by: .First.*good\.txt/,
  );
  t.regex(report, /Confirmed stamps were demanded.*An outside date was demanded/);
});

test('only a document that is green by itself takes one line on paper', async (t) => {
  const tsa = new StampingTsa();
  const text = bytesOf('an invoice');
  const zip = zipOf([['inner.txt', bytesOf('packed')]]);
  const early = {
    'good.txt': text,
    'good.txt.tsr': tsa.stamp(text),
    'a.zip': zip,
    'a.zip.tsr': tsa.stamp(zip),
  };
  const evidence = await publishedEvidence(tsa.tsa);
  tsa.tsa.audit();
  const fresh = { 'fresh.pdf': await tsa.stampPdf(), 'fresh.pdf.proof': await tsa.proof() };
  const files = toCheck({ ...early, ...fresh, 'letter.txt': bytesOf('no stamp'), 'tsa.evidence': evidence });
  const report = await tsa.verifier().checkFiles(files, tsa.now).report();
  const inFull = [...report.matchAll(/<tbody><tr><td data-title="File"><bdi>([\w.]+)/g)].map(
    ([, name]) => name,
  );
  t.deepEqual(inFull, ['letter.txt', 'fresh.pdf', 'a.zip']);
  t.deepEqual(briefOf(report).match(/(?<=<bdi>)[^<]+/g), ['good.txt']);
});

test('a report refuses options that it would show as nonsense', async (t) => {
  const { tsa, files, now } = await scene;
  const check = tsa.verifier().checkFiles(toCheck(files), now);
  for (const [wrong, message] of [
    ['ja', /^options must be/],
    [{ language: 'jp' }, /^language must be en or ja/],
    [{ title: 'Invoices' }, /^title must be a function/],
    [{ columns: ['Supplier'] }, /^columns must/],
    [{ columns: new Map([['Supplier', () => 'Example Ltd']]) }, /^columns must/],
    [{ columns: { Supplier: () => Promise.resolve('Example Ltd') } }, /no promise$/],
  ] as const) {
    await t.throwsAsync(check.report(wrong as PaperOptions), { instanceOf: TypeError, message });
    await t.throwsAsync(check.csv(wrong as PaperOptions), { instanceOf: TypeError, message });
  }
});
