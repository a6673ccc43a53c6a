import test from 'ava';
import { insideLimit, outsideLimit } from '#base/time/interval.js';

test('limits are exclusive: an interval that touches one from within is neither inside nor outside', (t) => {
  const cases: [bigint, bigint, boolean, boolean][] = [
    [-99n, 99n, true, false],
    [-100n, 0n, false, false],
    [0n, 100n, false, false],
    [100n, 200n, false, true],
    [-200n, -100n, false, true],
    [-200n, 200n, false, false],
  ];
  for (const [lo, hi, inside, outside] of cases) {
    t.is(insideLimit({ lo, hi }, 100n), inside, `[${lo.toString()}, ${hi.toString()}]`);
    t.is(outsideLimit({ lo, hi }, 100n), outside, `[${lo.toString()}, ${hi.toString()}]`);
  }
});
