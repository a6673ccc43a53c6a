/** Tests that a clock fault is dated from the clock's last valid reading before the disruption. */

import test from 'ava';
import { LastKnownTime } from '#node/core/cluster-time/last-known.js';
import { NS_PER_S, monoNs, taiNs } from '#base/time/types.js';
import type { ClockReading } from '#base/time/types.js';

const WIDEST = 1n << 62n;

const reading = (seconds: bigint, epoch: number, tai: bigint | null): ClockReading => ({
  earliest: taiNs(tai === null ? -(2n ** 63n) : tai - 10n),
  best: taiNs(tai ?? 0n),
  latest: taiNs(tai === null ? 2n ** 63n - 1n : tai + 10n),
  mono: monoNs(seconds * NS_PER_S),
  state: tai === null ? 'disrupted' : 'synchronised',
  epoch,
  samples: 8,
  rhoPpb: 15_000,
  taiMinusUtc: 37,
  leap: 'none',
  unmonitored: true,
  anomaly: 'none',
  peers: 'unknown',
  peerRounds: 0,
});

test('there is no last known time before the clock has had one', (t) => {
  const known = new LastKnownTime();
  t.deepEqual(known.at(reading(1n, 1, null)), { earliest: taiNs(-WIDEST), latest: taiNs(WIDEST) });
});

test('a fault is dated by the epoch that it ended, until the next epoch has been observed', (t) => {
  const known = new LastKnownTime();
  const tai = 1_000n * NS_PER_S;
  known.update(reading(1n, 1, tai));
  t.is(known.at(reading(2n, 1, tai + NS_PER_S)).earliest, taiNs(tai + NS_PER_S - 10n), 'as it is read now');
  const carried = {
    earliest: taiNs(tai + NS_PER_S - 1_000_011n),
    latest: taiNs(tai + NS_PER_S + 1_000_011n),
  };
  t.deepEqual(known.at(reading(2n, 2, null)), carried, 'nothing is known any more');
  t.deepEqual(known.at(reading(2n, 2, tai + 3600n * NS_PER_S)), carried, 'something else is known already');
  known.update(reading(2n, 2, null));
  t.deepEqual(known.at(reading(2n, 2, null)), carried);
  known.update(reading(2n, 2, tai + 3600n * NS_PER_S));
  t.is(known.at(reading(2n, 2, tai + 3600n * NS_PER_S)).latest, taiNs(tai + 3600n * NS_PER_S + 10n));
});
