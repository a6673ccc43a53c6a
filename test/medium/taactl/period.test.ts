import test from 'ava';
import { periodOf, type PeriodFlags } from '../../../cmd/taactl/cli/period.js';
import { encode } from '#base/cbor.js';
import { csvOf } from '#base/csv.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { parseUtc } from '#base/time/utc-label.js';
import { utc } from '#operations/operator/time-text.js';
import { taiNs } from '#base/time/types.js';
import { twoNodes } from '../../support/taactl/two-nodes.js';

const now = parseUtc('2026-12-22T16:30:00Z', builtinLeapTable) ?? undefined;

const label = (given: PeriodFlags, zone?: string): string => {
  const { from, to } = periodOf(given, now, '--since', zone);
  return [from, to].map((at) => (at === null ? '-' : utc(at).slice(0, 16))).join(' ');
};

for (const [since, until, expected] of [
  ['2026-12', '2026-12', '2026-12-01T00:00 2027-01-01T00:00'],
  ['Dec 2026', undefined, '2026-12-01T00:00 -'],
  ['2026-12-22', '2026/12/22', '2026-12-22T00:00 2026-12-23T00:00'],
  ['2026-12-22 JST', '2026-12-22+09:00', '2026-12-21T15:00 2026-12-22T15:00'],
  ['2026-12-22 09:30 JST', '2026-12-22T01:00Z', '2026-12-22T00:30 2026-12-22T01:00'],
  ['2026年12月1日', '２０２６年１２月', '2026-11-30T15:00 2026-12-31T15:00'],
  ['2026年12月1日 UTC', '2026年12月2日 09:30Z', '2026-12-01T00:00 2026-12-02T09:30'],
  ['令和8年4月1日', 'R8.4.1', '2026-03-31T15:00 2026-04-01T15:00'],
  ['令和八年四月一日（水）9時5分', 'R8.4.12 13:30', '2026-04-01T00:05 2026-04-12T04:30'],
  ['R8.4', '2027年2月末', '2026-03-31T15:00 2027-02-28T15:00'],
  ['2026年度', '令和8年度', '2026-03-31T15:00 2027-03-31T15:00'],
  ['2026 JST', '2026 jst', '2025-12-31T15:00 2026-12-31T15:00'],
  ['2026年', '2026年', '2025-12-31T15:00 2026-12-31T15:00'],
  ['yesterday', 'yesterday', '2026-12-21T00:00 2026-12-22T00:00'],
  // In Japan it is the 23rd already.
  ['today JST', undefined, '2026-12-22T15:00 -'],
  ['1h30m', undefined, '2026-12-22T15:00 -'],
] as const) {
  test(`--since ${since} --until ${until ?? '-'} is a period`, (t) => {
    t.is(label({ since, until }), expected);
  });
}

test("a period without a zone takes the reader's zone, and a written zone stays", (t) => {
  const inJapan = (since: string, until: string) => label({ since, until }, 'JST');
  t.is(inJapan('2026', '2026-12'), '2025-12-31T15:00 2026-12-31T15:00');
  t.is(inJapan('2026-12-22 09:30', '2026-12-22'), '2026-12-22T00:30 2026-12-22T15:00');
  t.is(inJapan('2026 UTC', '2026Z'), '2026-01-01T00:00 2027-01-01T00:00');
  t.is(inJapan('today', 'today'), '2026-12-22T15:00 2026-12-23T15:00');
  t.is(inJapan('2026-12 UTC', '2026-12-22T01:00Z'), '2026-12-01T00:00 2026-12-22T01:00');
});

test('an invalid period is refused with the reason', (t) => {
  t.throws(() => periodOf({ since: '2026-13' }, now), { message: /--since: .*month that does not exist/ });
  t.throws(() => periodOf({ since: 'R8.2.30' }, now), {
    message: /"R8.2.30" names a day that does not exist/,
  });
  t.throws(() => periodOf({ since: '8年度' }, now), { message: /two centuries or eras/ });
  t.throws(() => periodOf({ until: '11/12/2026' }, now), { message: /--until: .*could be two dates/ });
  t.throws(() => periodOf({ since: '2026-12-23', until: '2026-12-22' }, now), {
    message: /before it begins/,
  });
});

test('clock history includes the day of --until, and excludes that of --to', async (t) => {
  const { ask, first, second } = await twoNodes(t);
  // The leaves of a fake node have no time to search by.
  first.backend.log.entries = second.backend.log.entries = () => Promise.resolve([encode({ time: 1n })]);
  const history = (flags: string) => ask('clock', 'history', '-o', 'json', ...flags.split(' '));
  for (const [flags, expected] of [
    ['--since 2026-11-01 --until 2026-11-24', '2026-11-01T00 2026-11-25T00'],
    ['--from 2026-11-01 --to 2026-11-24', '2026-11-01T00 2026-11-24T00'],
    ['--since 2h --to 2026-11-24', '2026-11-23T22 2026-11-24T00'],
    ['--since 2026年11月1日 --until 2026年11月', '2026-10-31T15 2026-11-30T15'],
  ] as const) {
    const { fromTaiNs, toTaiNs } = (await history(flags)).json();
    const hours = [fromTaiNs, toTaiNs].map((ns) => utc(taiNs(BigInt(ns as string))).slice(0, 13));
    t.is(hours.join(' '), expected);
  }
  t.is((await history('--to 2026-11-24 --until 2026-11-24')).code, 2);
});

test('CSV cells cannot become formulas', (t) => {
  const line = ['=1+1', '+0.643', '-7', '@SUM(A1)', 'a "b", c', '東京'];
  t.is(csvOf([line]), `\ufeff'=1+1,+0.643,-7,'@SUM(A1),"a ""b"", c",東京\r\n`);
});
