/** Runs cluster simulations in which people give orders while all clocks, or only the leader's clock, serve no time. */
import test from 'ava';
import { describeClockOutage } from '../../support/simulation/description.js';
import { runWorld } from '../../support/simulation/world.js';
import { runs } from '../../support/runs.js';

test('no certificate or change of units bears a frozen time, and every other order is committed', (t) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= runs(24, 8); seed++) {
    const { violation, events } = runWorld(describeClockOutage(seed));
    t.is(violation?.message, undefined, `seed ${seed}`);
    for (const event of Object.keys(events)) seen.add(event);
  }
  t.true(seen.has('registerUnits noClusterTime in an outage'));
  for (const order of ['stopClient', 'releaseClient', 'suspendCredential', 'suspendService', 'openEntry'])
    t.true(seen.has(`${order} accepted in an outage`), order);
});
