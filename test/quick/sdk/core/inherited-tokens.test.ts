/** Tests what the SDK reports about tokens that an earlier, killed process left in the on-disk queue of tokens to be recorded. */

import test from 'ava';
import { DisciplinedClock } from '#sdk/core/disciplined-clock.js';
import { UnconfirmedTimes } from '#sdk/core/unconfirmed-times.js';
import { durNs, NS_PER_S as S, taiNs } from '#base/time/types.js';

const NOW = 1_800_000_000n * S;
const time = { earliest: taiNs(NOW), latest: taiNs(NOW + S / 100n) };
const LIMIT = durNs(S / 2n);

/** The journal has tokens from 100 s, 62 s and 60 s ago. */
function successor() {
  const times = new UnconfirmedTimes(new DisciplinedClock());
  times.inherit([NOW - 62n * S, NOW - 100n * S, NOW - 60n * S]);
  return (errorS: bigint, uptimeS: bigint) =>
    times.settleInherited(time, taiNs(NOW + errorS * S), uptimeS * S, LIMIT)?.fault;
}

test('a clock that is behind puts the times of the inherited tokens in doubt, once', (t) => {
  const compare = successor();
  t.like(compare(-59n, 3600n), { from: NOW - 103n * S, until: NOW - 57n * S, offset: -59n * S });
  t.is(compare(-59n, 3600n), undefined);
});

test('a clock that is right or ahead shows no pause, so the inherited tokens stay', (t) => {
  t.is(successor()(0n, 3600n), undefined);
  t.is(successor()(59n, 3600n), undefined);
});

test('a clock that is behind says nothing against the tokens from before the boot', (t) => {
  t.is(successor()(-59n, 30n), undefined);
  t.like(successor()(-59n, 80n), { from: NOW - 65n * S });
});
