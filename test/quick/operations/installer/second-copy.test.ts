import test from 'ava';
import { secondCopyOf } from '../../../../cmd/taad/backup.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { parseUtc } from '#base/time/utc-label.js';

test('the date of a second copy counts from the earliest moment that it can mean', (t) => {
  const meanings = {
    '2027-01-01': '2026-12-31T10:00:00Z',
    '2027/1/1 03:17:05': '2026-12-31T13:17:05Z',
    '2027-01-01 03:17 JST': '2026-12-31T18:17:00Z',
    '2027-01-01T03:17:05Z': '2027-01-01T03:17:05Z',
  };
  for (const [written, meant] of Object.entries(meanings))
    t.deepEqual<unknown, unknown>(
      secondCopyOf(written),
      { time: parseUtc(meant, builtinLeapTable) },
      written,
    );
});

test('eight digits that could be a date are no number of records until they have commas', (t) => {
  for (const written of ['20360301', '２０３６０３０１'])
    t.throws(() => secondCopyOf(written), { message: /write 2036-03-01 or 20,360,301/ });
  t.deepEqual(secondCopyOf('20,360,301'), { records: 20_360_301 });
  t.deepEqual(secondCopyOf('20361301'), { records: 20_361_301 });
});
