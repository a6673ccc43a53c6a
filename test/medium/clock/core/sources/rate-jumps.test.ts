/** Tests that samples of the reference reveal a jump in the frequency of a node's oscillator, because the peers cannot detect every such jump. */

import test from 'ava';
import { HOUR, MINUTE } from '#base/time/types.js';
import { anomaliesOf, jumpOf, ms, reasonsOf, warmWorld } from '../../../../support/clock/service/stories.js';
import { SITES } from '../../../../support/clock/three-sites.js';

test('after a change of route, the bound grows like that of a cold oscillator until the rate is proved again', (t) => {
  const world = warmWorld(({ around }) => (around.detours.tokyo = { there: 0n, back: ms(10) }));
  const { tokyo } = world.sites;
  t.true(tokyo.world.reading().rhoPpb < 20_000);
  world.around.detours.tokyo = { there: ms(10), back: 0n };
  world.run(15n * MINUTE);
  t.is(anomaliesOf(tokyo, 'routeChanged').length, 1);
  t.true(tokyo.world.reading().rhoPpb >= 50_000);
  world.run(2n * HOUR);
  t.true(tokyo.world.reading().rhoPpb < 20_000);
});

test('samples that creep away disrupt the clock, which serves again without a person once the other voters have found no jump', (t) => {
  const world = warmWorld();
  const { tokyo } = world.sites;
  world.excuse(['tokyo'], ['pause', 'outage', 'doubt', 'alarm'], 25n * MINUTE);
  world.excuseFalse(['tokyo'], { name: 'a jump of the rate', sizeNs: ms(10), forNs: 15n * MINUTE });
  tokyo.migrate(0n, 28_000n);
  world.run(15n * MINUTE);
  t.true(reasonsOf(tokyo).includes('emptyIntersection'));
  world.run(HOUR);
  t.is(jumpOf(tokyo), null);
});

test('a clock that was disrupted within the hour does not serve on through a contradiction', (t) => {
  const world = warmWorld();
  const { tokyo, osaka } = world.sites;
  world.excuse(SITES, ['pause', 'alarm'], HOUR);
  world.excuseFalse(['tokyo'], { name: 'a pause, until the next round', sizeNs: ms(500), forNs: MINUTE });
  world.excuse(['tokyo'], ['outage', 'doubt'], HOUR);
  tokyo.migrate(ms(500), 0n);
  world.run(20n * MINUTE);
  world.around.jumpNs = ms(30);
  world.run(10n * MINUTE);
  t.not(jumpOf(osaka), null);
  t.deepEqual([world.serves('tokyo'), world.serves('osaka')], [false, true]);
});
