/** Tests which later corrections of the timescale (Circular T, common view) are shown for an audit certificate. */

import test from 'ava';
import { correctionAppliesTo } from '#operations/auditor/evidence/later-facts.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { parseUtc } from '#base/time/utc-label.js';

const posix = (label: string): bigint => BigInt(Date.parse(label)) / 1000n;
const measuredAt = parseUtc('2026-11-24T12:00:00Z', builtinLeapTable);

test('later corrections are the Circular T values around the audit, and the common view of its node and day', (t) => {
  if (measuredAt === null) throw new Error('unreachable');
  const certified = { node: 'n1', measuredAt };
  const rows: [string | null, string, string, boolean][] = [
    [null, '2026-11-19T00:00:00Z', '2026-11-19T00:00:00Z', false],
    [null, '2026-11-20T00:00:00Z', '2026-11-20T00:00:00Z', true],
    [null, '2026-11-29T00:00:00Z', '2026-11-29T00:00:00Z', true],
    [null, '2026-11-30T00:00:00Z', '2026-11-30T00:00:00Z', false],
    ['n1', '2026-11-24T00:00:00Z', '2026-11-24T11:00:00Z', true],
    ['n1', '2026-11-22T00:00:00Z', '2026-11-23T11:00:00Z', false],
    ['n1', '2026-11-25T11:00:00Z', '2026-11-25T20:00:00Z', true],
    ['n2', '2026-11-24T00:00:00Z', '2026-11-24T23:00:00Z', false],
  ];
  for (const [of, from, to, expected] of rows)
    t.is(
      correctionAppliesTo({ of, fromPosix: posix(from), toPosix: posix(to) }, certified),
      expected,
      `${of ?? 'Circular T'} ${from}`,
    );
});
