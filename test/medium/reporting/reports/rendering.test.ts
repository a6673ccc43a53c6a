/** Tests the pages and CSV tables of a monthly report: each names the report's hash, and users' text never becomes markup or a formula. */

import { spawnSync } from 'node:child_process';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import type { DeviceReport, ReportContent, Span } from '#reporting/reports/core/format.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { msText } from '#reporting/reports/rendering/figures.js';
import { fontWarning, missingInFont, printable } from '#reporting/reports/rendering/font.js';
import { htmlOf } from '#reporting/reports/rendering/html.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { pdfOf } from '#reporting/reports/rendering/pdf.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { durNs } from '#base/time/types.js';
import { needs } from '../../../support/needs.js';
import {
  withoutNames,
  awkward,
  exampleReport,
  isSha256,
} from '../../../support/reporting/reports/example.js';
import type { Language } from '#base/language.js';

const example = exampleReport();
const languages: readonly Language[] = ['ja', 'en'];

test('the pages name the hash of the file, and hold nothing but text', async (t) => {
  const { derived, names } = await example;
  t.true(isSha256(derived.hash, derived.file));
  for (const language of languages) {
    const html = htmlOf(reportPage(derived.report, derived.hash, names, language));
    t.true(html.includes(hexOf(derived.hash)));
    t.true(html.includes('&lt;script&gt;alert(1)&lt;/script&gt;'));
    t.true(html.includes('/script&gt; 二号機') && !html.includes('\n二号機'), 'a name is one line');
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

test('in format 1, the table has a row for each device, day, failure and gap; no cell is a formula', async (t) => {
  const { derived, names } = await exampleReport(6);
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
  const one = await pdfOf(page, 0);
  const other = await pdfOf(page, 0);
  const text = Buffer.from(one).toString('latin1');
  t.is(text, Buffer.from(other).toString('latin1'));
  t.true(text.startsWith('%PDF-1.') && text.includes('/FontFile2'));
  t.true(one.length < 200_000);
});

test('a character that the font of the PDF lacks is named, and printed by its code', (t) => {
  t.deepEqual(missingInFont('株式会社𠮷田'), ['𠮷']);
  t.is(printable('株式会社𠮷田'), '株式会社[U+20BB7]田');
  t.is(printable('한국'), '[U+D55C][U+AD6D]');
  t.regex(fontWarning('时间戳') ?? '', /lacks 时 \(U\+65F6\), 间 \(U\+95F4\).* as \[U\+65F6\]/);
  for (const name of [
    '髙橋﨑',
    'Société Müller',
    '㈱ｱｲ①',
    '𠮟',
    '\ufa19戸',
    'カ\u3099ス',
    '葛\u{e0100}飾',
    'A\u00a0B',
  ])
    t.is(fontWarning(name), null, name);
  t.is(
    printable('カ\u3099\ufa19'),
    'ガ\ufa19',
    'marks are joined, and an ideograph of a name stays the one that it is',
  );
});

test('the font has every character of the pages themselves', async (t) => {
  const { report, hash } = (await example).derived;
  for (const language of languages) {
    const page = reportPage(report, hash, withoutNames(report), language);
    t.deepEqual(missingInFont(`${textOf(page)}${page.fontNote}${page.title}↑↓`), []);
  }
});

const hasPdftotext = spawnSync('pdftotext', ['-v']).error === undefined;

(hasPdftotext ? test : needs('pdftotext', test.skip))(
  'the PDF says what it prints in place of such a character (needs pdftotext)',
  async (t) => {
    const { derived, names } = await example;
    const textWith = async (subscriber: string): Promise<string> => {
      const input = await pdfOf(reportPage(derived.report, derived.hash, { ...names, subscriber }, 'en'), 0);
      return spawnSync('pdftotext', ['-l', '1', '-', '-'], { input, encoding: 'utf8' }).stdout;
    };
    t.regex(await textWith('株式会社𠮷田'), /株式会社\[U\+20BB7\]田.*font of this PDF lacks/s);
    t.notRegex(await textWith('株式会社吉田'), /U\+/);
  },
);

(hasPdftotext ? test : needs('pdftotext', test.skip))(
  'no sheet holds only leftover rows, and the TAA’s clocks never share the first (needs pdftotext)',
  async (t) => {
    const { derived, names } = await example;
    const { report, hash } = derived;
    const [device] = report.content.devices as [DeviceReport];
    // Each further row moves every later block, until the TSA's lists have passed the end of a sheet.
    for (let count = 1; count <= 25; count += 3) {
      const gaps = Array.from({ length: count }, () => device.gaps[0] as Span);
      const content = { ...report.content, devices: [{ ...device, gaps }] };
      const input = await pdfOf(reportPage({ ...report, content }, hash, names, 'en'), 0);
      const text = spawnSync('pdftotext', ['-layout', '-', '-'], { input, encoding: 'utf8' }).stdout;
      const sheets = text.split('\f').slice(0, -1);
      for (const sheet of sheets) t.true(sheet.split(/\n+/).length > 10, sheet);
      t.notRegex(sheets[0] ?? '', /Clocks of the/);
      t.regex(sheets.at(-1) ?? '', /About this report.*To verify it/s);
    }
  },
);

test('a value beyond the axis of a plot is written at its edge', async (t) => {
  const { report, hash } = (await example).derived;
  const html = htmlOf(reportPage(report, hash, withoutNames(report), 'en'));
  const highest = report.content.devices[0]?.offset?.highest ?? 0n;
  t.true(highest > 640_000_000n);
  t.deepEqual(html.match(/[↑↓][^<]+/g), [`↑ ${msText(highest)} ms`]);
});

test('samples that scatter beyond the stated bound are explained, unless their uncertainty cannot explain them', async (t) => {
  const { report, hash } = (await example).derived;
  const pageWith = (uncertainty: bigint): string => {
    const offset = { lowest: durNs(-3_752_000n), mean: durNs(0n), highest: durNs(2_138_000n) };
    const measured = { offset, bound: durNs(328_000n), uncertainty: durNs(uncertainty) };
    const clocks = report.content.clocks.map((clock) => ({ ...clock, ...measured }));
    return textOf(
      reportPage({ ...report, content: { ...report.content, clocks } }, hash, withoutNames(report), 'en'),
    );
  };
  t.regex(
    pageWith(4_000_000n),
    /±0\.328\n0\n.*\n-3\.752 to \+2\.138\n±4\.000\n.*samples scatter more widely/s,
  );
  t.notRegex(pageWith(4_000_000n), /lay beyond/);
  t.regex(pageWith(3_000_000n), /A sample of .*tokyo \/ n1.* lay beyond the stated bound/);
});

/** The example with other content. */
async function changedPage(language: Language, change: (content: ReportContent) => Partial<ReportContent>) {
  const { derived, names } = await example;
  const { report, hash } = derived;
  const content = { ...report.content, ...change(report.content) };
  return htmlOf(reportPage({ ...report, content }, hash, names, language));
}

test('a report names UTC(NICT) only if that is the source of its cluster', async (t) => {
  for (const language of languages) {
    const withSource = (name: string) =>
      changedPage(language, ({ source }) => ({ source: { ...source, name } }));
    const laboratory = await withSource('a <laboratory>');
    t.notRegex(laboratory, /NICT|<laboratory>/);
    t.regex(laboratory, /a &lt;laboratory&gt;.*TSA( - reference|－基準時刻源) \[ms\]/s);
    t.regex(await withSource('UTC(NICT)'), /TSA( - |－)UTC\(NICT\) \[ms\]/);
  }
});

test('a report says how many failed audits it counts as one anomaly', async (t) => {
  t.regex(await changedPage('en', () => ({})), /1 \(3 failed audits; failures in a row count as one/);
  t.regex(await changedPage('ja', () => ({})), /1件 （不合格の時刻監査は3回。/);
});

test('a mean of the samples that lies beyond the stated bound is explained', async (t) => {
  const withBound = (bound: bigint) =>
    changedPage('en', ({ clocks }) => ({
      clocks: clocks.map((clock) => ({
        ...clock,
        offset: { lowest: durNs(-2_000_000n), mean: durNs(-1_328_000n), highest: durNs(0n) },
        uncertainty: durNs(3_000_000n),
        bound: durNs(bound),
      })),
    }));
  t.regex(await withBound(536_000n), /their mean is not the error of the clock/);
  t.notRegex(await withBound(1_400_000n), /their mean is not/);
});
