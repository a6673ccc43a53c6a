/** Pages and tables of a report: each names its hash, and every text of a user stays text. */

import test from 'ava';
import { hexOf } from '../../src/base/bytes.js';
import { csvOf } from '../../src/report/rendering/csv.js';
import { htmlOf } from '../../src/report/rendering/html.js';
import { withoutNames, type Language } from '../../src/report/rendering/names.js';
import { pdfOf } from '../../src/report/rendering/pdf.js';
import { reportPage } from '../../src/report/rendering/report-page.js';
import { awkward, exampleReport, isSha256 } from './example.js';

const example = exampleReport();
const languages: readonly Language[] = ['ja', 'en'];

test('the pages name the hash of the file, and hold nothing but text', async (t) => {
  const { derived, names } = await example;
  t.true(isSha256(derived.hash, derived.file));
  for (const language of languages) {
    const html = htmlOf(reportPage(derived.report, derived.hash, names, language));
    t.true(html.includes(hexOf(derived.hash)));
    t.true(html.includes('&lt;script&gt;alert(1)&lt;/script&gt;'));
    t.false(/<(script|b|img|link|iframe)\b|https?:(?!\/\/www\.w3\.org\/2000\/svg)/i.test(html));
    t.true(html.includes('&quot;電子&quot;認証\u2069'), 'nothing turns a name around');
  }
});

test('without names a report is shown by its ids', async (t) => {
  const { report, hash } = (await example).derived;
  const html = htmlOf(reportPage(report, hash, withoutNames(report), 'en'));
  for (const { device } of report.content.devices) t.true(html.includes(device));
});

/** As RFC 4180 describes it. */
function parsed(csv: string): readonly (readonly string[])[] {
  const rows: string[][] = [[]];
  for (const [, quoted, plain = '', end] of csv.matchAll(/(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n)/g)) {
    rows.at(-1)?.push(quoted?.replaceAll('""', '"') ?? plain);
    if (end === '\r\n') rows.push([]);
  }
  return rows.slice(0, -1);
}

test('the table has a row for each device, day, failure and gap; no cell is a formula', async (t) => {
  const { derived, names } = await example;
  for (const language of languages) {
    const csv = csvOf(derived.report, derived.hash, names, language);
    t.is(csv[0], '\ufeff');
    const [title = [], ...rows] = parsed(csv.slice(1));
    t.true(rows.every((row) => row.length === title.length && row.at(-1) === hexOf(derived.hash)));
    t.true(rows.flat().every((cell) => !/^[=@\t\r]|^[+-](?!\d+(\.\d+)?$)/.test(cell)));
    t.deepEqual(new Set(rows.map((row) => row[2])).has(`'${awkward.first}`), true);
    t.deepEqual(new Set(rows.map((row) => row[2])).has(awkward.second.replace('\n', ' ')), true);
    const count = (about: string): number => rows.filter((row) => row[0] === about).length;
    t.deepEqual(['device', 'device-day', 'failure', 'gap', 'stop', 'clock', 'clock-day'].map(count), [
      2,
      28 + 26,
      2,
      3,
      1,
      2,
      60,
    ]);
  }
});

test('the same report gives the same PDF, with its font inside', async (t) => {
  const { derived, names } = await example;
  const page = reportPage(derived.report, derived.hash, names, 'ja');
  const [one, other] = [await pdfOf(page, 0), await pdfOf(page, 0)];
  const text = Buffer.from(one).toString('latin1');
  t.is(text, Buffer.from(other).toString('latin1'));
  t.true(text.startsWith('%PDF-1.') && text.includes('/FontFile2'));
  t.true(one.length < 200_000);
});
