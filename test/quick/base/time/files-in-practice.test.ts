/**
 * Tests the parsers of time laboratories' files (CGGTTS, Circular T, leap-seconds.list) on the variants that receivers write and that people
 * save or paste. These parsing rules apply from state machine version 6.
 */

import test from 'ava';
import { parseCggtts } from '#base/time/cggtts.js';
import { parseCircularT } from '#base/time/circular-t.js';
import { commonView } from '#base/time/common-view.js';
import { builtinLeapTable, LeapTableError, parseLeapTable } from '#base/time/leap-table.js';
import { TimeTransferError } from '#base/time/transfer-text.js';
import {
  cggtts,
  circularT,
  circularTRows,
  leapSecondsList,
  nictRow,
  type Summed,
  type Track,
} from '../../../support/base/time/transfer-files.js';
import { relativeCost } from '../../../support/relative-cost.js';

const one: Track = { satellite: 7, mjd: 61_000, start: '001800', refSys: -123 };
const tracks = [7, 8, 9, 10].map((satellite): Track => ({ ...one, satellite }));
const good = cggtts('2E', 'TAA1', tracks);
const read = (text: string) => parseCggtts(text, 'practice');
const utf16 = (text: string): string => Buffer.from(`\uFEFF${text}`, 'utf16le').toString('latin1');
const mark = '\xEF\xBB\xBF';

/** What happens to any text file on its way, and changes nothing in it. */
const journeys: readonly (readonly [string, (text: string) => string])[] = [
  ['Windows line ends', (text) => text.replaceAll('\n', '\r\n')],
  ['old Macintosh line ends', (text) => text.replaceAll('\n', '\r')],
  ['a byte order mark', (text) => mark + text],
  ['the end of a DOS file', (text) => `${text}\x1A`],
  ['blank lines after it', (text) => `${text}\n \n\n`],
  ['blanks at the ends of lines', (text) => text.replaceAll('\n', ' \n')],
  ['blanks copied from a browser', (text) => text.replaceAll(' ', '\xC2\xA0')],
];

// ---- CGGTTS --------------------------------------------------------------------------------------------------------

const receivers: readonly (readonly [string, Summed])[] = [
  ['without the last blank', (lines) => `${lines.join('')}CKSUM =`],
  ['with line ends', (lines) => `${lines.join('\n')}\nCKSUM = `],
  [
    '50 columns of a line, and not the first letter of CKSUM',
    (lines) => `${lines.map((line) => line.slice(0, 50).trimEnd()).join('')}KSUM = `,
  ],
];

for (const [how, summed] of receivers) {
  test(`CGGTTS: a header checksum is accepted in this variant: ${how}`, (t) => {
    const text = cggtts('2E', 'TAA1', tracks, summed);
    t.like(read(text), { headerChecksum: 'agrees', laboratory: 'TAA1' });
    t.is(read(text).tracks.length, 4);
    t.throws(() => parseCggtts(text, 'definition'), { message: /header's checksum is/ });
  });
}

test('CGGTTS: a header that was changed, or has no checksum, is a warning beside good tracks', (t) => {
  t.like(read(good.replace('INT DLY = 30.0', 'INT DLY = 31.0')), { headerChecksum: 'differs' });
  t.like(read(good.replace(/CKSUM.*\n/, '')), { headerChecksum: 'none', reference: 'UTC(TAA1)' });
});

test('CGGTTS: a wrong track is left out with its line named; a file of wrong tracks is refused', (t) => {
  const damaged = read(good.replace('G08 FF', 'G09 FF'));
  t.like(damaged, { skipped: { incomplete: 0, wrongChecksum: 1 }, wrongLines: [21] });
  t.deepEqual(
    damaged.tracks.map(({ satellite }) => satellite),
    ['G07', 'G09', 'G10'],
  );
  // One of 256 changed lines has a checksum that fits by chance.
  const blanksLost = good.replaceAll(/^(G.*?) {2}/gm, '$1 ');
  t.throws(() => read(blanksLost), { message: /line 20: .*\(4 of 4\): .*only blanks/ });
  const cut = read(good.slice(0, -30));
  t.like(cut, { skipped: { incomplete: 0, wrongChecksum: 1 }, wrongLines: [23] });
});

test('CGGTTS: version 01, other satellite systems, and means of several satellites are read', (t) => {
  t.deepEqual(
    read(cggtts('01', 'TAA1', [one])).tracks,
    parseCggtts(cggtts('02', 'TAA1', [one]), 'definition').tracks,
  );
  const systems = ['G', 'R', 'E', 'C', 'J'].map((system): Track => ({ ...one, system }));
  t.deepEqual(
    read(cggtts('2E', 'TAA1', systems)).tracks.map(({ satellite }) => satellite),
    ['G07', 'R07', 'E07', 'C07', 'J07'],
  );
  const mean = read(cggtts('2E', 'TAA1', [{ ...one, satellite: 99 }]));
  t.is(commonView(mean, mean, 'practice'), null, 'not the same satellites');
});

test('CGGTTS: common edits of a file are tolerated, or reported', (t) => {
  for (const [what, travel] of journeys) t.deepEqual(read(travel(good)), read(good), what);
  t.deepEqual(read(`Dear colleague,\nhere it is:\n\n${good}`).tracks, read(good).tracks);
  t.throws(() => read(utf16(good)), { instanceOf: TimeTransferError, message: /UTF-16.*iconv/ });
  t.throws(() => read(good + good), { message: /line 24: another file begins here/ });
  t.throws(() => read(good.replaceAll(/ +/g, ';')), { message: /CGGTTS title/ });
  t.throws(() => read(good + ' '.repeat(2_000_000)), { message: /longer than 2 MB/ });
});

test('common view: one signal counts, and a code whose delay nobody measured does not', (t) => {
  const file = (laboratory: string, l3p: number, l1c: number) =>
    read(
      cggtts('2E', laboratory, [
        { ...one, refSys: l3p },
        ...[1, 2, 3].map((satellite): Track => ({ ...one, satellite, combination: 'L1C', refSys: l1c })),
        { ...one, system: 'E', refSys: l3p + 70 },
        { ...one, system: 'E', satellite: 8, refSys: l3p + 70 },
      ]),
    );
  const own = file('TAA1', 0, 0);
  const nict = file('NICT', 125, 400);
  t.like(commonView(own, nict, 'practice'), { signal: 'E L3P', count: 2, nictMinusOwnPs: 12_500n });
  t.like(commonView(own, nict, 'definition'), { signal: null, count: 6, nictMinusOwnPs: 26_250n });
});

// ---- Circular T ----------------------------------------------------------------------------------------------------

const circular = (text: string, laboratory = 'NICT') => parseCircularT(text, laboratory, 'practice');
const present = circularT('present', 456, 61_037, circularTRows);

test('Circular T: uncertainty headings one line below the dates are read', (t) => {
  const text = circularT('namedBelow', 206, 53_399, circularTRows);
  t.deepEqual(circular(text), { ...circular(circularT('before437', 206, 53_399, circularTRows)) });
  t.like(circular(text), { uA: 300n, uB: 1_900n, u: 1_900n });
  const alone = present.replace(/^( +MJD.*?) +uA +uB +u$/m, '$1\n                 uA    uB    u');
  t.deepEqual(circular(alone), circular(present));
  t.throws(() => parseCircularT(text, 'NICT', 'definition'), { message: /10 numbers stand where 7/ });
});

test('Circular T: uncertainties belong to the columns under which they stand', (t) => {
  const turned = present
    .replace('uA    uB    u', 'u    uA    uB')
    .replace('0.3   1.9   1.9', '1.9   0.3   1.8');
  t.like(circular(turned, 'AOS'), { u: 1_900n, uA: 300n, uB: 1_800n });
});

test('Circular T: three missing values are not three uncertainties', (t) => {
  const row = '2.3 -0.5 1.25 0.0';
  const text = present.replace(/^(NICT \(Tokyo\)).*0\.3.*$/m, `$1 ${row} 0.3 1.9 1.9`);
  t.is(parseCircularT(text, 'NICT', 'definition').values[4]?.utcMinusUtcKPs, 300n, 'it was read as a value');
  t.throws(() => circular(text), { message: /7 numbers stand where 7 values and 3 uncertainties.*a dash/ });
  const none = present.replace(/^(NICT \(Tokyo\)).*0\.3.*$/m, '$1 - - - - - - -');
  t.throws(() => circular(none), { message: /no value of UTC\(NICT\)/ });
});

test('Circular T: saved and pasted copies are read', (t) => {
  const table = present.slice(present.indexOf('Date 2025'), present.indexOf('2 - International'));
  const expected = circular(present);
  for (const [what, travel] of journeys) t.deepEqual(circular(travel(present)), expected, what);
  t.deepEqual(circular(`From: the office\n\n${present}`), expected);
  t.deepEqual(circular(present.replaceAll(/ {2,}/g, '\t')), expected);
  t.deepEqual(circular(present.replaceAll('-12.4', '\xE2\x88\x9212.4')), expected);
  t.like(circular(`BIPM Circular T No. 456\n${table}`), { number: 456, values: expected.values });
  t.throws(() => circular(table), { message: /copy it from its first line on/ });
  t.throws(() => circular(present.replace(']/ns', ']/us')), { message: /microseconds/ });
  t.throws(() => circular(utf16(present)), { message: /UTF-16/ });
});

test('Circular T: an offset that is stated in two sections is one', (t) => {
  const line = '     From 2017 January 1, 0h UTC, TAI-UTC = 37 s.';
  const twice = circularT('before437', 456, 61_037, [nictRow]) + `\n${line}\n`;
  t.deepEqual(circular(twice).taiMinusUtc, [{ from: '2017-01-01', seconds: 37 }]);
});

test('Circular T: a file with thousands of offsets is refused quickly, because every node must parse it', (t) => {
  const lines = Array.from({ length: 30_000 }, (_, i) => {
    const year = 1000 + Math.floor(i / 28);
    const day = 1 + (i % 28);
    return `From ${year} May ${day}, 0h UTC, TAI-UTC = 37 s.`;
  });
  const text = `${circularT('before437', 456, 61_037, [nictRow])}\n${lines.join('\n')}\n`;
  const cost = relativeCost(() => {
    t.throws(() => circular(text), { message: /TAI-UTC from more than 16 dates/ });
  });
  t.true(cost < 15, String(cost));
});

// ---- leap seconds --------------------------------------------------------------------------------------------------

test('leap-seconds.list: saved copies are read, and a file without a hash is refused with the right file’s name', (t) => {
  const list = leapSecondsList(builtinLeapTable);
  for (const [what, travel] of journeys) {
    t.is(parseLeapTable(travel(list), 'x', 'practice').hash, builtinLeapTable.hash, what);
  }
  const refused: [string, RegExp][] = [
    [utf16(list), /UTF-16/],
    ['# Leap\nLeap\t1972\tJun\t30\t23:59:60\t+\tS\n', /tzdb.*take leap-seconds\.list/],
    ['#  MJD\n    41317.0    1  1 1972       10\n', /Leap_Second\.dat.*take leap-seconds\.list/],
  ];
  for (const [text, message] of refused) {
    t.throws(() => parseLeapTable(text, 'x', 'practice'), { instanceOf: LeapTableError, message });
  }
});
