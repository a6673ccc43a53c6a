/** Samples prove a past rate, but the bound needs the rate until the next fit. */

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
