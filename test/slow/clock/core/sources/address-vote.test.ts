/** Follows a wrong server of the reference for two days, from the vote against it to its return. */

import test from 'ava';
import { DAY, HOUR } from '#base/time/types.js';
import {
  anomaliesOf,
  excludedBy,
  ms,
  MACHINE,
  withWrong,
} from '../../../../support/clock/service/stories.js';
import { SITES } from '../../../../support/clock/three-sites.js';

test('a wrong machine is outvoted at every site, named once, tested each day without a pause, and readmitted once it is right', (t) => {
  const world = withWrong(MACHINE, ms(30));
  const { tokyo } = world.sites;
  world.run(HOUR);
  t.deepEqual(
    SITES.map((name) => excludedBy(world.sites[name])),
    [MACHINE, MACHINE, MACHINE],
  );
  const before = tokyo.events.length;
  world.run(23n * HOUR);
  const tested = tokyo.events
    .slice(before)
    .flatMap((e) => (e.kind === 'sampleRejected' && e.test === 'innovation' ? [e.address] : []));
  t.true(MACHINE.every((address) => tested.includes(address)));
  t.deepEqual(
    anomaliesOf(tokyo, 'addressOutvoted')
      .map((detail) => detail.split(' ')[0])
      .sort(),
    MACHINE,
  );
  world.around.errorAt.clear();
  world.run(DAY);
  t.deepEqual(
    SITES.flatMap((name) => excludedBy(world.sites[name])),
    [],
  );
  t.is(anomaliesOf(tokyo, 'addressReadmitted').length, 2);
});
