/**
 * Tests that a clock's error bound stays true if the time of its frequency standard jumped while the standard was unreachable. When the
 * standard responds again, its agreement with the clock rules out only a large jump, so the bound must allow for a small one.
 */

import test from 'ava';
import { HOUR, MINUTE, NS_PER_MS } from '#base/time/types.js';
import { distantSite } from '../../../../support/clock/distant-site.js';
import { SimulatedStandard } from '../../../../support/clock/sites-with-standards.js';

for (const stepMs of [4n, -4n])
  test(`a confirmed link is the hull with the clock's own bound, so an unobserved step of ${stepMs} ms gives no false interval`, (t) => {
    const world = distantSite({ seed: 1, roundTripMs: 3, standardPpb: 100n });
    const standard = new SimulatedStandard(world.truth, 3n * HOUR, 20n);
    world.server('standard').count = standard.count;
    world.input({ kind: 'limits', limits: { ...world.discipline.limits, policyVersion: 1, mayCarry: true } });
    world.run(3n * HOUR);

    // The clock's own bound grows over the step before the standard answers again.
    world.server().up = false;
    world.server('standard').up = false;
    world.run(6n * MINUTE);
    standard.step(stepMs * NS_PER_MS);
    world.server('standard').up = true;
    world.run(15n * MINUTE);

    const { earliest, latest } = world.reading();
    t.is(world.discipline.status().standard?.state, 'carrying');
    t.true(earliest <= world.truth && world.truth <= latest);
  });
