import test from 'ava';
import { skipTarget } from '#lab/month-end.js';

test('the end of the month skips to the report day, and always far enough to settle earlier answers', (t) => {
  const target = (now: string, reportDay: number): string =>
    new Date(1000 * Number(skipTarget(BigInt(Date.parse(now) / 1000), reportDay))).toISOString();
  t.is(target('2026-11-30T23:00:00Z', 20), '2026-12-20T00:02:00.000Z');
  t.is(target('2026-11-24T12:00:00Z', 1), '2026-12-01T00:02:00.000Z');
  t.is(target('2026-11-30T12:00:00Z', 1), '2026-12-02T12:02:00.000Z');
  t.is(target('2026-12-31T12:00:00Z', 2), '2027-01-02T12:02:00.000Z');
});
