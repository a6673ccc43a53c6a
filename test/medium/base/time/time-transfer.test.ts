import test from 'ava';
import { parseCggtts } from '#base/time/cggtts.js';
import { parseCircularT } from '#base/time/circular-t.js';
import { commonView, squareRoot } from '#base/time/common-view.js';
import { LeapTableError, parseLeapTable } from '#base/time/leap-table.js';
import { decimalUnits, posixOfMjd, TimeTransferError } from '#base/time/transfer-text.js';
import {
  cggtts,
  circularT,
  circularTRows,
  commonViewPair,
  nictRow,
} from '../../../support/base/time/transfer-files.js';
import type { CircularTLayout, Track } from '../../../support/base/time/transfer-files.js';
import { Random } from '../../../support/evidence/random.js';
import { relativeCost } from '../../../support/relative-cost.js';

const one: Track = { satellite: 7, mjd: 61_000, start: '001800', refSys: -123 };

// ---- CGGTTS --------------------------------------------------------------------------------------------------------

for (const version of ['02', '2E'] as const) {
  test(`CGGTTS ${version}: header, names and tracks are read`, (t) => {
    const padded = parseCggtts(cggtts(version, 'TAA1', [{ ...one, length: '0780' }]), 'definition');
    t.is(padded.tracks.length, 1, 'a length that is filled with zeros');
    const file = parseCggtts(
      cggtts(version, 'TAA1', [one, { ...one, satellite: 12, length: 600 }]),
      'definition',
    );
    t.like(file, { version, laboratory: 'TAA1', reference: 'UTC(TAA1)' });
    t.deepEqual(file.tracks, [
      {
        satellite: 'G07',
        mjd: 61_000,
        start: 1_080,
        combination: version === '2E' ? 'L3P' : '',
        refSys: -123n,
      },
    ]);
    t.deepEqual(file.skipped, { incomplete: 1, wrongChecksum: 0 });
  });
}

test('CGGTTS: invalid files are refused, and unusable tracks are left out', (t) => {
  const good = cggtts('2E', 'TAA1', [one, { ...one, satellite: 8 }]);
  const refused: [string, string, RegExp][] = [
    ['no title', good.slice(2), /line 1: it does not begin/],
    ['another version', good.replace('= 2E', '= 01'), /version 01 is not read/],
    ['a changed header', good.replace('RX-7', 'RX-8'), /header's checksum/],
    ['no checksum', good.replace(/CKSUM/, 'CKSUN'), /no checksum line/],
    ['no columns', good.replace('STTIME', 'STTIMF'), /columns/],
    ['a value too few', good.replace(' L3P ', ' '), /22 values|values for/],
    ['no tracks', cggtts('2E', 'TAA1', []), /no usable track/],
    ['only missing values', cggtts('2E', 'TAA1', [{ ...one, refSys: 99_999_999_999 }]), /no usable track/],
    ['longer than 1 MB', good + ' '.repeat(1_000_001), /longer than 1 MB/],
  ];
  for (const [what, text, message] of refused) {
    t.throws(
      () => parseCggtts(text, 'definition'),
      { instanceOf: TimeTransferError, code: 'TIME_TRANSFER_INVALID', message },
      what,
    );
  }
  const damaged = parseCggtts(good.replace('G08 FF', 'G09 FF'), 'definition');
  t.deepEqual(damaged.skipped, { incomplete: 0, wrongChecksum: 1 });
  t.is(damaged.tracks.length, 1);
});

test('common view is the mean of NICT minus own over the same satellites and tracks, with count and spread', (t) => {
  for (const version of ['02', '2E'] as const) {
    const { own, nict } = commonViewPair(version);
    const view = commonView(parseCggtts(own, 'definition'), parseCggtts(nict, 'definition'), 'definition');
    // 12.5, 12.6 and 12.7 ns, four satellites each.
    t.deepEqual(view, {
      signal: null,
      count: 12,
      satellites: 4,
      epochs: 3,
      from: posixOfMjd(61_000) + 120n,
      to: posixOfMjd(61_000) + 2_040n,
      nictMinusOwnPs: 12_600n,
      spreadPs: 85n,
    });
  }
  const own = parseCggtts(cggtts('2E', 'TAA1', [one]), 'definition');
  const other = (change: Partial<Track>) =>
    parseCggtts(cggtts('2E', 'NICT', [{ ...one, ...change }]), 'definition');
  t.is(commonView(own, other({ satellite: 8 }), 'definition'), null);
  t.is(commonView(own, other({ start: '003400' }), 'definition'), null);
  t.is(commonView(own, other({ mjd: 61_001 }), 'definition'), null);
  t.like(commonView(own, other({ refSys: -124 }), 'definition'), {
    count: 1,
    nictMinusOwnPs: -100n,
    spreadPs: 0n,
  });
});

test('common view agrees with a naive floating-point model', (t) => {
  const random = new Random(7);
  for (let round = 0; round < 50; round++) {
    const count = 1 + random.below(40);
    const pairs = Array.from({ length: count }, (_, i) => ({
      track: { ...one, satellite: 1 + (i % 30), start: `0${Math.floor(i / 30)}1800` },
      a: random.below(2_000) - 1_000,
      b: random.below(2_000) - 1_000,
    }));
    const file = (key: 'a' | 'b') =>
      parseCggtts(
        cggtts(
          '2E',
          key,
          pairs.map((pair) => ({ ...pair.track, refSys: pair[key] })),
        ),
        'definition',
      );
    const view = commonView(file('a'), file('b'), 'definition');
    const differences = pairs.map(({ a, b }) => (b - a) * 100);
    const mean = differences.reduce((sum, d) => sum + d, 0) / count;
    const spread = Math.sqrt(
      differences.reduce((sum, d) => sum + (d - mean) ** 2, 0) / Math.max(1, count - 1),
    );
    t.is(view?.count, count);
    t.true(Math.abs(Number(view?.nictMinusOwnPs) - mean) <= 0.5);
    t.true(Math.abs(Number(view?.spreadPs) - spread) <= 1);
  }
});

test('integer square roots are exact', (t) => {
  for (let n = 0n; n < 2_000n; n++) {
    const root = squareRoot(n);
    t.true(root * root <= n && (root + 1n) * (root + 1n) > n);
  }
  t.is(squareRoot(10n ** 40n - 1n), 10n ** 20n - 1n);
});

// ---- Circular T ----------------------------------------------------------------------------------------------------

const layouts: readonly CircularTLayout[] = ['present', 'before437', 'twoPages'];

for (const layout of layouts) {
  test(`Circular T, layout ${layout}: only NICT’s row of section 1 is read, and a dash is not zero`, (t) => {
    const rows =
      layout === 'twoPages'
        ? [{ ...nictRow, values: ['2', '-1', '-', '1', '0', '-12', '3'] }]
        : circularTRows;
    const { number, values, uA, uB, u, taiMinusUtc } = parseCircularT(
      circularT(layout, 456, 61_037, rows),
      'NICT',
      'definition',
    );
    t.is(number, 456);
    t.deepEqual(
      values.map(({ mjd, utcMinusUtcKPs }) => [mjd, utcMinusUtcKPs]),
      layout === 'twoPages'
        ? [
            [61_037, 2_000n],
            [61_042, -1_000n],
            [61_052, 1_000n],
            [61_057, 0n],
            [61_062, -12_000n],
            [61_067, 3_000n],
          ]
        : [
            [61_037, 2_300n],
            [61_042, -500n],
            [61_052, 1_250n],
            [61_057, 0n],
            [61_062, -12_400n],
            [61_067, 3_100n],
          ],
    );
    t.deepEqual([uA, uB, u], layout === 'twoPages' ? [null, null, null] : [300n, 1_900n, 1_900n]);
    t.deepEqual(taiMinusUtc, [{ from: '2017-01-01', seconds: 37 }]);
  });
}

test('Circular T: other and uncalibrated laboratories are read, as are two lines of TAI − UTC', (t) => {
  const text = circularT('present', 456, 61_037, circularTRows);
  t.deepEqual(parseCircularT(text, 'NIC', 'definition').uB, null);
  t.is(parseCircularT(text, 'AOS', 'definition').values[6]?.utcMinusUtcKPs, 7_000n);
  const due = text.replace('37 s.', '37 s.\n     From 2027 July 1, 0h UTC, TAI-UTC = 38 s.');
  t.deepEqual(parseCircularT(due, 'NICT', 'definition').taiMinusUtc.at(-1), {
    from: '2027-07-01',
    seconds: 38,
  });
});

test('Circular T: invalid files are refused', (t) => {
  const good = circularT('present', 456, 61_037, circularTRows);
  const refused: [string, string, RegExp][] = [
    ['something else', 'nothing', /CIRCULAR T/],
    ['no such laboratory', good.replaceAll('NICT', 'XICT'), /no value of UTC\(NICT\)/],
    [
      'only dashes',
      circularT('present', 456, 61_037, [{ ...nictRow, values: Array<string>(7).fill('-') }]),
      /no value/,
    ],
    ['a value too few', good.replace('      -12.4', ''), /9 numbers stand where 7 values/],
    ['a word', good.replace('-12.4', '-1x.4'), /not a number of nanoseconds/],
    ['finer than a picosecond', good.replace('-12.4', '-12.4001'), /not a number/],
    ['a date twice', good.replace('61042', '61037'), /two values/],
    ['longer than 1 MB', good + ' '.repeat(1_000_001), /longer than 1 MB/],
  ];
  for (const [what, text, message] of refused) {
    t.throws(
      () => parseCircularT(text, 'NICT', 'definition'),
      { instanceOf: TimeTransferError, message },
      what,
    );
  }
});

test('half a megabyte of blanks is answered at once, in one line as in many', (t) => {
  const title = 'CGGTTS     GENERIC DATA FORMAT VERSION = 2E\n';
  const section = 'CIRCULAR T 456\n1 - X\n MJD 61037\n';
  const cost = relativeCost(() => {
    for (const rules of ['definition', 'practice'] as const) {
      for (const blanks of [
        ' '.repeat(500_000),
        `${' '.repeat(990)}\nA`.repeat(500),
        ' \n'.repeat(250_000),
      ]) {
        t.throws(() => parseCggtts(`${title}A${blanks}`, rules), { instanceOf: TimeTransferError });
        t.throws(() => parseCircularT(`${section}A${blanks}`, 'NICT', rules), {
          instanceOf: TimeTransferError,
        });
        t.throws(() => parseLeapTable(`#h a${blanks}b`, '', rules), { instanceOf: LeapTableError });
      }
    }
  });
  t.true(cost < 30, String(cost));
});

test('decimals are exact', (t) => {
  const rows: [string, number, bigint | null][] = [
    ['-12.3', 3, -12_300n],
    ['+0.1', 3, 100n],
    ['5', 0, 5n],
    ['5.', 1, 50n],
    ['1.2500', 2, 125n],
    ['1.2501', 2, null],
    ['', 3, null],
    ['1e3', 3, null],
    ['--1', 3, null],
    ['1234567890123456', 0, null],
  ];
  for (const [text, decimals, expected] of rows) t.is(decimalUnits(text, decimals), expected, text);
});

/** Values as the BIPM published them (CC BY); the spacing of the columns is rebuilt. */
const published = [
  `CIRCULAR T 201                                              ISSN 1143-1393
2004 OCTOBER 11, 12h UTC

1 - Coordinated Universal Time UTC and its local realizations UTC(k). Computed values of [UTC-UTC(k)].
    From 1999 January 1, 0h UTC, TAI-UTC = 32 s.
Date 2004   0h UTC      AUG 27    SEP 1    SEP 6   SEP 11   SEP 16   SEP 21   SEP 26
       MJD               53244    53249    53254    53259    53264    53269    53274
Laboratory k                                  [UTC-UTC(k)]/ns

AOS  (Borowiec)           -4.6     -1.3      3.4     -6.9     -9.9    -15.8    -22.7
DLR  (Oberpfaffenhofen)    -        -        -        -        -        -        -
DTAG (Darmstadt)         247.0    234.1    234.1    225.2    219.5    203.8    203.7   (1)
INPL (Jerusalem)      -10736.9 -10786.5 -10844.1 -10909.1 -10968.1 -11023.3 -11084.8
`,
  `CIRCULAR T 229                                              ISSN 1143-1393
2007 FEBRUARY 15, 14h UTC

1 - Coordinated Universal Time UTC and its local realizations UTC(k). Computed values of [UTC-UTC(k)]
    and uncertainties valid for the period of this Circular.
    From 2006 January 1, 0h UTC, TAI-UTC = 33 s.
Date 2006/07 0h UTC     DEC 30    JAN 4    JAN 9   JAN 14   JAN 19   JAN 24   JAN 29  Uncertainty/ns Notes
       MJD               54099    54104    54109    54114    54119    54124    54129    uA   uB    u
Laboratory k                                  [UTC-UTC(k)]/ns

AOS  (Borowiec)          -17.6    -12.1     -8.5     -7.0    -12.1     -8.0     -9.2   1.5  5.1   5.3
BIM  (Sofiya)          -4983.2  -4998.7  -4991.6  -5013.5  -5020.3  -5053.0  -5083.0   5.0 20.0  20.6  (1)
DLR  (Oberpfaffenhofen)    -        -        -        -        -        -        -       -    -     -
`,
  `CIRCULAR T 289                                              ISSN 1143-1393
2012 FEBRUARY 09, 12h UTC

1 - Coordinated Universal Time UTC and its local realizations UTC(k). Computed values of [UTC-UTC(k)]
    and uncertainties valid for the period of this Circular.
    From 2009 January 1, 0h UTC, TAI-UTC = 34 s.
    From 2012 July 1, 0h UTC, TAI-UTC = 35 s.
Date 2011/12 0h UTC     DEC 29    JAN 3    JAN 8   JAN 13   JAN 18   JAN 23   JAN 28  Uncertainty/ns Notes
       MJD               55924    55929    55934    55939    55944    55949    55954    uA   uB    u
Laboratory k                                  [UTC-UTC(k)]/ns

APL  (Laurel)              8.6      5.0      4.2      6.4     -3.0     -4.3      -     1.0  5.2   5.3
DTAG (Frankfurt/M)        38.9     48.5     48.9     44.1     39.2     34.7     31.9   0.3 10.0  10.1
IGNA (Buenos Aires)     5787.3   5845.4   5911.7   5970.6   6028.2      -        -     1.5  5.2   5.4
`,
] as const;

test('published Circulars T are read, with or without uncertainties, leap seconds, notes and gaps', (t) => {
  const [without, noted, leaping] = published;
  const inpl = parseCircularT(without, 'INPL', 'definition');
  t.is(inpl.values[6]?.utcMinusUtcKPs, -11_084_800n);
  t.is(inpl.u, null);
  t.deepEqual(
    parseCircularT(without, 'DTAG', 'definition').values.map(({ mjd }) => mjd),
    [53_244, 53_249, 53_254, 53_259, 53_264, 53_269, 53_274],
  );
  t.throws(() => parseCircularT(without, 'DLR', 'definition'), { message: /no value/ });
  const bim = parseCircularT(noted, 'BIM', 'definition');
  t.deepEqual([bim.number, bim.uA, bim.uB, bim.u], [229, 5_000n, 20_000n, 20_600n]);
  t.is(bim.values[0]?.utcMinusUtcKPs, -4_983_200n);
  t.deepEqual(parseCircularT(leaping, 'APL', 'definition').taiMinusUtc, [
    { from: '2009-01-01', seconds: 34 },
    { from: '2012-07-01', seconds: 35 },
  ]);
  t.is(parseCircularT(leaping, 'APL', 'definition').values.length, 6);
  t.is(parseCircularT(leaping, 'IGNA', 'definition').values.length, 5);
  t.is(parseCircularT(leaping, 'DTAG', 'definition').u, 10_100n);
});
