/** Tests that the bound on an oscillator's frequency error allows for future wander, because samples prove only the past frequency. */

import test from 'ava';
import { tuning } from '#clock/core/profile.js';
import { RateProof } from '#clock/core/rate-proof.js';
import { HOUR, MINUTE } from '#base/time/types.js';
import { exactSample } from '../../../support/clock/exact-sample.js';
import { NOVEMBER_2026 } from '../../../support/clock/simulated-world.js';

test('a rate bound is proven only if it leaves room for later wander of the oscillator', (t) => {
  const RHO_PPB = 15_000n;
  const proof = new RateProof(15n * MINUTE);
  // The oscillator has kept the exact rate.
  for (const mono of [0n, HOUR]) proof.add(exactSample(mono, NOVEMBER_2026));
  const room = RHO_PPB - tuning.rhoWanderPpb;
  for (const sign of [1n, -1n]) {
    t.true(proof.proves(sign * (room - 10n), RHO_PPB));
    t.false(proof.proves(sign * (room + 10n), RHO_PPB));
  }
});

test('a rate is no longer proven by samples from long before the oscillator changed', (t) => {
  const proof = new RateProof(15n * MINUTE);
  const QUARTER = 15n * MINUTE;
  const QUARTERS = 400n;
  for (let quarter = 0n; quarter <= QUARTERS; quarter++)
    proof.add(exactSample(quarter * QUARTER, NOVEMBER_2026));
  t.true(proof.proves(0n, 15_000n));
  // For the last hour the rate is 40 ppm, while its average over all 101 hours stays below 1 ppm.
  for (let quarter = 1n; quarter <= 4n; quarter++)
    proof.add(exactSample((QUARTERS + quarter) * QUARTER, NOVEMBER_2026 + (quarter * QUARTER) / 25_000n));
  t.false(proof.proves(0n, 15_000n));
  t.true(proof.proves(40_000n, 15_000n));
});
