/**
 * Tests the rule that ends a dispute (two clocks contradict each other, and no majority of nodes agrees with either) without an operator.
 * Each condition of the rule has a scenario in which only that condition fails.
 */

import test from 'ava';
import { MINUTE } from '#base/time/types.js';
import type { Site } from '../../../support/clock/distant-site.js';
import { setups } from '../../../support/clock/overlaps/scenes.js';
import { sweep } from '../../../support/clock/overlaps/sweep.js';
import { jumpOf, ms, reasonsOf } from '../../../support/clock/service/stories.js';
import { BOTH, WithoutOsaka } from '../../../support/clock/service/without-osaka.js';
import { symmetricPath } from '../../../support/clock/simulated-world.js';

/** Monitors on another continent agree with any time within 400 ms. */
const DISTANT = { path: symmetricPath(ms(400), ms(1)) };

test('only the paused clock is quarantined by three disputes within an hour', (t) => {
  const world = new WithoutOsaka();
  for (let pauses = 0; pauses < 3; pauses++) {
    world.pause('tokyo', 300);
    world.run(5n * MINUTE);
  }
  t.is(world.sites.tokyo.world.reading().state, 'quarantined');
  t.false(reasonsOf(world.sites.fukuoka).includes('repeatedDisruption'));
});

const STAYS: Readonly<
  Record<string, { options?: Partial<Site>; meanwhile?: (world: WithoutOsaka) => void }>
> = {
  'without monitors': { options: setups.public },
  'with two monitors of one operator': { options: { ...setups.monitors, operators: { a: 'A', b: 'A' } } },
  'with monitors that are not authenticated': {
    meanwhile: (world) => world.setMonitors({ authenticated: false }),
  },
  'with monitors that have not answered since': { meanwhile: (world) => world.setMonitors({ up: false }) },
  'if the reference returns only when the earlier bound is stale': {
    meanwhile(world) {
      world.around.hasUplink = false;
      world.after(12n * MINUTE, () => (world.around.hasUplink = true));
    },
  },
  'if the reference steps back by as much, and the monitors are too far away to tell': {
    meanwhile(world) {
      world.setMonitors(DISTANT);
      world.around.jumpNs = ms(-300);
    },
  },
};

for (const [when, { options, meanwhile }] of Object.entries(STAYS))
  test(`a dispute waits for a person ${when}`, (t) => {
    const world = new WithoutOsaka(options);
    meanwhile?.(world);
    world.pause('tokyo', 300);
    world.run(20n * MINUTE);
    t.deepEqual([world.disputed, world.auditing], [BOTH, []]);
    for (const name of BOTH) t.is(world.status(name).toSynchronisationNs, null);
  });

test('a dispute stays if one oscillator leaps ahead and the reference jumps equally, which only the monitors can tell from a pause', (t) => {
  const world = new WithoutOsaka();
  world.around.jumpNs = ms(300);
  world.pause('tokyo', -300);
  world.run(5n * MINUTE);
  t.deepEqual(world.auditing, []);
});

test('the clock that ran ahead has one try, because its earlier bound grows over a small jump', (t) => {
  const world = new WithoutOsaka();
  world.setMonitors(DISTANT);
  world.around.jumpNs = ms(-10);
  world.pause('fukuoka', 300);
  world.run(13n * MINUTE);
  t.deepEqual(world.disputed, BOTH);
});

test('a clock that has followed its witness stops when the witness finds a jump that the clock cannot see', (t) => {
  const world = new WithoutOsaka();
  world.pause('fukuoka', 300);
  world.run(5n * MINUTE);
  world.setMonitors(DISTANT);
  world.around.jumpNs = ms(20);
  world.excused = 'fukuoka';
  world.run(15n * MINUTE);
  t.not(jumpOf(world.sites.tokyo), null);
  t.true(reasonsOf(world.sites.fukuoka).includes('outvoted'));
});

test('monitors approve no jump by what was measured before a pause, and a clock that has moved with the reference joins the wait', (t) => {
  const { falseScenes } = sweep([
    'monitors,longStop,600,jump60,100,pause60',
    'monitors,longStop,600,jump25,45,pause60',
    'monitors,lostSite,600,jump150,100,leap150',
  ]);
  t.deepEqual(falseScenes, []);
});

test('a node that has begun to serve in a partition stops without a doubt when it hears of the dispute, until it is released', (t) => {
  const world = new WithoutOsaka(setups.public);
  world.pause('tokyo', 300);
  world.run(MINUTE);
  world.around.isPartitioned = true;
  world.sites.osaka.restart(world.now, 'reboot');
  world.run(3n * MINUTE);
  t.deepEqual(world.auditing, ['osaka']);
  world.around.isPartitioned = false;
  world.run(3n * MINUTE);
  t.deepEqual([world.auditing, reasonsOf(world.sites.osaka).at(-1)], [[], 'reacquiring']);
  world.release('osaka');
  world.run(MINUTE);
  t.deepEqual(world.auditing, ['osaka']);
});
