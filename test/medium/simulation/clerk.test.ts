/** Runs cluster simulations in which people give orders about subscribers, service interruptions and the register while faults are injected. */
import test from 'ava';
import { describeWithClerk } from '../../support/simulation/description.js';
import { runWorld } from '../../support/simulation/world.js';
import { runs } from '../../support/runs.js';

const SEEDS = runs(24, 17);

test('contacts, erasures, interruptions and entries leave all nodes alike, and the service goes on', (t) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { violation, events } = runWorld(describeWithClerk(seed));
    t.is(violation?.message, undefined, `seed ${seed}`);
    for (const event of Object.keys(events)) seen.add(event);
  }
  for (const event of [
    'setSubscriber',
    'eraseSubscriber',
    'suspendService',
    'openEntry',
    'closeEntry',
    'compromiseKey',
    'correctDoubt',
    'withdrawDoubt',
    'snapshot',
  ])
    t.true(seen.has(event), event);
});
