/** Tests the parsing of durations and instants as people type them and programs print them. */

import { execFileSync, spawnSync } from 'node:child_process';
import test from 'ava';
import { readInstant } from '#platform/files/written-instant.js';
import { readDuration } from '#platform/files/written-duration.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { formatNs } from '#base/time/duration-text.js';
import { formatSpan, utc } from '#operations/operator/time-text.js';
import { needs } from '../../../support/needs.js';

const lengths: Readonly<Record<string, bigint>> = {
  '500ms': 500_000_000n,
  '500 ms': 500_000_000n,
  '500 MS': 500_000_000n,
  '５００ｍｓ': 500_000_000n,
  ' 5min ': 300_000_000_000n,
  '5m': 300_000_000_000n,
  '05m': 300_000_000_000n,
  '5 minutes': 300_000_000_000n,
  '5分': 300_000_000_000n,
  '1h30m': 5_400_000_000_000n,
  '1 h 30 min': 5_400_000_000_000n,
  '1時間30分': 5_400_000_000_000n,
  '1.5h': 5_400_000_000_000n,
  '2 days': 172_800_000_000_000n,
  '1w': 604_800_000_000_000n,
  '1.5 µs': 1_500n,
  '1.5 μs': 1_500n,
  '±1.5 us': 1_500n,
  '1m500ms': 60_500_000_000n,
  '0.000000001s': 1n,
};

test('durations are read in the usual notations', (t) => {
  for (const [text, ns] of Object.entries(lengths)) t.is(BigInt(readDuration(text)), ns, text);
});

test('the program reads the lengths that it prints', (t) => {
  for (const ns of [1n, 1_500n, 500_000_000n, 3_600_000_000_000n, 90_000_000_000n, 86_400_000_000_001n])
    for (const text of [formatNs(ns), formatSpan(ns)]) t.is(BigInt(readDuration(text)), ns, text);
});

test('an ambiguous duration is refused with both readings', (t) => {
  const says = (text: string, message: RegExp) => t.throws(() => readDuration(text), { message }, text);
  says('500', /"500" is not a length of time without a unit; write e\.g\. 500ms or 500s/);
  says('1:30', /could be hours or minutes; write e\.g\. 1h30m or 1m30s/);
  says('1,500ms', /has a comma/);
  says('5M', /could be minutes or months; write min/);
  says('30m1h', /out of order; write the largest first/);
  says('1h1h', /out of order/);
  says('0.1ns', /finer than a nanosecond/);
  for (const text of ['', 'ms', '-5m', '5 parsecs', '5m!', '1h and 5m', '1e3s', '5 m 3'])
    says(text, /is not a length of time; write a number with ns/);
});

const halfPast = '2026-11-01T00:30:00.000000000Z';
const instants: Readonly<Record<string, string>> = {
  '2026-11-01': '2026-11-01T00:00:00.000000000Z',
  '2026-11-01 00:30': halfPast,
  '2026-11-01T00:30:00Z': halfPast,
  '2026-11-01T00:30:00+00:00': halfPast,
  '2026-11-01T09:30:00+09:00': halfPast,
  '2026-11-01T09:30+0900': halfPast,
  '2026-10-31 17:30:00 -07': halfPast,
  '2026/11/1 9:30 JST': halfPast,
  '２０２６－１１－０１　００：３０': halfPast,
  '20261101T003000Z': halfPast,
  'Sun 2026-11-01 00:30:00 UTC': halfPast,
  '2026-11-01 00:30:00 UTC (09:30:00 JST)': halfPast,
  'Sun Nov  1 09:30:00 JST 2026': halfPast,
  'Sun, 01 Nov 2026 09:30:00 +0900': halfPast,
  'Nov  1 00:30:00 2026 GMT': halfPast,
  '1 November 2026': '2026-11-01T00:00:00.000000000Z',
  '2026-11-01T00:30:00,5Z': '2026-11-01T00:30:00.500000000Z',
  '2017-01-01T05:29:60+05:30': '2016-12-31T23:59:60.000000000Z',
};

test('instants are read in the usual notations', (t) => {
  for (const [text, label] of Object.entries(instants))
    t.is(utc(readInstant(text, builtinLeapTable)), label, text);
});

test('the program reads the instants that it prints, with and without their Z', (t) => {
  const tai = taiNs(1_795_000_000_123_000_000n);
  t.is(readInstant(utc(tai), builtinLeapTable), tai);
  t.is(readInstant(utc(tai).slice(0, 23), builtinLeapTable), tai, 'as tables have it');
});

test('an ambiguous or nonexistent instant is refused', (t) => {
  const says = (text: string, message: RegExp) =>
    t.throws(() => readInstant(text, builtinLeapTable), { message }, text);
  says('01/11/2026', /could be two dates; write the year first, e\.g\. 2026-11-24/);
  says('1.11.26 12:00', /could be two dates/);
  says('2026-11-01 09:30 CST', /zone CST, which is ambiguous; write it as \+09:00/);
  says('2026-11-01T23:59:60Z', /a second that does not exist/);
  for (const text of [
    '',
    'yesterday',
    '2026-02-30',
    '2026-13-01',
    '2026-11-01 25:00',
    '2026-11-01 9',
    '1795000000',
  ])
    says(text, /is not an instant; write e\.g\. 2026-11-24T12:00:00Z or 2026-11-24/);
});

const hasDate = spawnSync('date', ['-d', '@0', '-Is']).status === 0;
(hasDate ? test : needs('GNU date', test.skip))(
  `whatever date prints is read${hasDate ? '' : ' (GNU date is not installed)'}`,
  (t) => {
    for (const TZ of ['UTC', 'Asia/Tokyo'])
      for (const form of ['-Is', '-R', '--rfc-3339=seconds', '+%F %T %z', '+%c %Z', '+%a %b %e %T %Z %Y']) {
        const env = { ...process.env, TZ, LC_ALL: 'C' };
        const text = execFileSync('date', ['-d', '@1793493000', form], { env, encoding: 'utf8' });
        t.is(utc(readInstant(text, builtinLeapTable)), halfPast, text);
      }
  },
);
