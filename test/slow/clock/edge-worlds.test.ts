/** Tests a clock's error bound in simulations with many faults at once. This is a short run of `npm run clock-worlds`. */

import test from 'ava';
import { breaches, mixedWorld, nothingMixed, troubles } from '../../support/clock/edge-worlds-mixed.js';

test('the bound contains the true time under all tolerated network faults, and a broken assumption is noticed', (t) => {
  const outcome = nothingMixed();
  for (let seed = 1; seed <= 60; seed++) mixedWorld(seed, outcome);
  t.is(outcome.first, null);
  t.is(outcome.outside + outcome.backward, 0);
  t.true(outcome.checks > 25_000 && outcome.served > 0.9 * outcome.checks, JSON.stringify(outcome));
  // None of it is a reason to stop, but for a new route that looks like another reference.
  t.true(outcome.alarms <= 3, `${outcome.alarms} needless stops`);
  for (const trouble of troubles) t.true(outcome.troubles[trouble] > 10, trouble);
  for (const breach of breaches) t.true(outcome.noticed[breach] > 2, breach);
});
