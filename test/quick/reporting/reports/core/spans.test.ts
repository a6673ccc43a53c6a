/** Tests that adding and subtracting sets of time spans gives the same results as with sets of whole numbers. */

import test from 'ava';
import { addSpan, subtractSpans } from '#reporting/reports/core/spans.js';
import type { Span } from '#reporting/reports/core/format.js';
import { taiNs } from '#base/time/types.js';
import { Random } from '../../../../support/evidence/random.js';

const membersOf = (spans: readonly Span[]): ReadonlySet<bigint> =>
  new Set(
    spans.flatMap(({ from, to }) => Array.from({ length: Number(to - from) }, (_, i) => from + BigInt(i))),
  );

test('spans can be added in any order, and subtracted from others', (t) => {
  const random = new Random(7);
  const some = (): Span[] => {
    const spans: Span[] = [];
    const naive = new Set<bigint>();
    for (let i = 0; i < 8; i++) {
      const from = BigInt(random.below(60));
      const to = from + BigInt(random.below(9));
      addSpan(spans, { from: taiNs(from), to: taiNs(to) });
      for (let at = from; at < to; at++) naive.add(at);
    }
    t.deepEqual(new Set([...membersOf(spans)].sort()), new Set([...naive].sort()));
    t.true(spans.every(({ from }, i) => i === 0 || (spans[i - 1] as Span).to < from));
    return spans;
  };
  for (let round = 0; round < 60; round++) {
    const all = some();
    const others = some();
    const left = new Set([...membersOf(all)].filter((at) => !membersOf(others).has(at)));
    t.deepEqual(membersOf(subtractSpans(all, others)), left);
  }
});
