import test from 'ava';
import { CoverageComparison } from '../../support/answers/coverage.js';
import { runs } from '../../support/runs.js';
import { S } from '../../support/simulation/units.js';

test('an evidence file gives no Yes that the bracket does not give, and 99 % of those that it gives', async (t) => {
  t.timeout(900_000);
  const comparison = new CoverageComparison();
  for (let seed = 1; seed <= runs(12); seed++) await comparison.addWorld(seed);
  // This world crosses midnight.
  await comparison.addWorld(13, { method: 'agent', interval: 60 * S, faults: ['unregisteredUnit'] });
  t.deepEqual(comparison.failures, [], comparison.report());
});
