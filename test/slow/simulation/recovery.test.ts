/** Simulates clusters that lose every site and restore an old backup. ./worlds.test.ts runs more such simulations. */
import test from 'ava';
import { describeRecovery, describeSeed } from '../../support/simulation/description.js';
import { huntMutant } from '../../support/simulation/mutant-table.js';
import { recoveryMutants } from '../../support/simulation/recovery/mutants.js';
import { runWorld } from '../../support/simulation/world.js';

test('the simulated worlds start at every version, upgrade, and restore backups under every version', (t) => {
  const worlds = Array.from({ length: 1000 }, (_, seed) => describeSeed(seed));
  const versionsOf = (some: typeof worlds): number[] =>
    [...new Set(some.map(({ born }) => born))].sort((a, b) => a - b);
  const raises = ({ orders }: (typeof worlds)[number]): number =>
    orders.filter(({ kind }) => kind === 'raise').length;
  const raised = [1, 2, 3, 4, 5, 6].map((times) =>
    versionsOf(worlds.filter((world) => raises(world) === times)),
  );
  t.deepEqual(raised, [[10, 11], [9], [8], [7], [6], [5]]);
  t.deepEqual(versionsOf(worlds.filter(({ restores }) => restores !== undefined)), [5, 6, 7, 8, 9, 10, 11]);
});

test('after a recovery, no certificate is sent until a second member is attested (seed 4)', (t) => {
  t.is(runWorld(describeRecovery(4)).violation, null);
});

test('a new member joins in time after two overlapping bursts of packet loss (seed 2000125)', (t) => {
  t.is(runWorld(describeSeed(2000125)).violation, null);
});

test('a new member takes the snapshot of another peer when its first source is no longer a peer (seed 1632)', (t) => {
  t.is(runWorld(describeSeed(1632)).violation, null);
});

test('a new member gets a snapshot from a survivor that the genesis does not name (seed 121)', (t) => {
  t.is(runWorld(describeRecovery(121)).violation, null);
});

/** Where the hunt begins, to be short. It goes on with the next seeds if that world has changed. */
const firstSeeds: Readonly<Record<string, number>> = {
  B2: 3,
  B3: 2,
  B4: 2,
  B5: 15,
  B6: 4,
  B8: 4,
  B12: 4,
  B13: 6,
  B14: 6,
};

for (const mutant of recoveryMutants) {
  test.serial(`the simulator reports a violation of ${mutant.invariant} if ${mutant.bug}`, async (t) => {
    t.timeout(600_000);
    const [found] = await huntMutant(mutant, [firstSeeds[mutant.id] ?? 1]);
    t.is(found?.invariant, mutant.invariant);
  });
}
