/**
 * Tests that the clocks of two sites recover from a disagreement when the third site is down and the machine of one of the two was paused.
 * test/slow/clock/core/disputes.test.ts has the disagreements that must persist.
 */

import test from 'ava';
import { HOUR, MINUTE } from '#base/time/types.js';
import { setups } from '../../../../support/clock/overlaps/scenes.js';
import { ms } from '../../../../support/clock/service/stories.js';
import { BOTH, STEP_NS, WithoutOsaka } from '../../../../support/clock/service/without-osaka.js';

for (const [line, options] of Object.entries({
  'the public servers': setups.monitors,
  'a leased line': { ...setups.leased, ...setups.monitors },
}))
  for (const [paused, pauseMs] of [
    ['tokyo', 40],
    ['fukuoka', 5000],
  ] as const)
    test(`with two monitors and ${line}, both clocks audit again within five minutes of a pause of ${pauseMs} ms`, (t) => {
      const world = new WithoutOsaka(options);
      world.pause(paused, pauseMs);
      world.run(STEP_NS);
      t.deepEqual([world.disputed, world.auditing], [BOTH, []]);
      for (const name of BOTH) t.not(world.status(name).toSynchronisationNs, null, 'nobody is called');
      world.run(5n * MINUTE - STEP_NS);
      t.deepEqual([world.disputed, world.auditing], [[], BOTH]);
      for (const name of BOTH) t.is(world.sites[name].world.reading().peers, 'agree');
    });

for (const [how, jumpMs] of [
  ['reboot', -1000],
  // The earlier bound has grown over this jump.
  ['restart', 40],
] as const)
  test(`a node that returns to disputed peers after a ${how} does not follow a jump, and serves once they are released`, (t) => {
    const world = new WithoutOsaka(setups.public);
    world.pause('tokyo', 300);
    world.run(5n * MINUTE);
    world.around.jumpNs = ms(jumpMs);
    world.run(HOUR);
    world.sites.osaka.restart(world.now, how);
    world.run(10n * MINUTE);
    const { waitsFor, toSynchronisationNs } = world.status('osaka');
    t.deepEqual([world.auditing, waitsFor, toSynchronisationNs], [[], 'disputedPeers', null]);
    world.around.jumpNs = 0n;
    world.run(20n * MINUTE);
    world.release('tokyo');
    world.run(5n * MINUTE);
    t.deepEqual(world.auditing, ['tokyo', 'osaka']);
  });
