/** Tests that the true time stays within the clock's error bound in a worst-case simulation. test/slow/clock/truth.test.ts is the long form. */

import test from 'ava';
import { edgeWorld, nothingYet } from '../../support/clock/edge-worlds.js';

test('the true time stays within the bound while path and oscillator go to the edge of the assumptions', (t) => {
  const outcome = nothingYet();
  for (let seed = 1; outcome.checks < 10_000; seed++) edgeWorld(seed, 1, outcome);
  t.is(outcome.outside, 0, outcome.first ?? '');
  t.true(outcome.served > outcome.checks / 2, `${outcome.served} of ${outcome.checks} while serving`);
});
