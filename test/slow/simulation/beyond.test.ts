/** Simulates clusters that lose more disks than Raft tolerates. Such a cluster may stop for good, but must never state anything false. */
import test from 'ava';
import { runs } from '../../support/runs.js';
import { describeBeyond } from '../../support/simulation/description.js';
import { runWorld } from '../../support/simulation/world.js';

const SEEDS = runs(30, 8);

test('a cluster that has lost too much says nothing false', (t) => {
  let silent = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { violation, leads } = runWorld(describeBeyond(seed));
    t.is(violation?.message, undefined, `seed ${seed}`);
    if (!leads) silent += 1;
  }
  t.true(silent >= runs(8), `${silent} clusters stopped for good`);
});
