/**
 * Tests that time server appliances which differ within their configured error (`leastErrorUs`) cause no alarm and take no clock out of
 * service, even at the fastest polling rate.
 */

import test from 'ava';
import { troubleWith, type Behaviour } from '../../../support/clock/appliances.js';

const SECONDS = 360;
const opposite: Behaviour = (appliance) => (appliance === 0 ? 1 : -1);

const behaviours: Readonly<Record<string, Behaviour>> = {
  'are off in opposite directions': opposite,
  'take turns in being silent': (appliance, second, random) =>
    second > 60 && Math.floor(second / 100) % 2 === appliance && second % 100 < 70
      ? null
      : opposite(appliance, second, random),
  'step from one limit to the other together': (_, second) => (Math.floor(second / 90) % 2 === 0 ? 1 : -1),
  'slew from one limit to the other together': (_, second) => Math.sin(second / 15),
  'jitter between the limits': (_, __, random) => 2 * random.unit() - 1,
};

for (const [how, behaviour] of Object.entries(behaviours))
  test(`nothing is reported of two appliances that ${how}`, (t) => {
    for (const us of [20, 300, 10_000]) t.deepEqual(troubleWith(behaviour, us, us, SECONDS), [], `${us} µs`);
  });

test('two appliances that differ by more than their least errors are noticed', (t) => {
  t.notDeepEqual(troubleWith(opposite, 300, 50, 90), []);
});
