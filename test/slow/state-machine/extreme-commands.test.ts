/**
 * Tests every command that the state machine accepts with the most extreme values that its declaration allows. Neither `apply` nor any code
 * that reads its results may throw, because all nodes would crash together.
 */

import test from 'ava';
import { nodeCommandKinds } from '#state-machine/commands/node-commands.js';
import { orderNames } from '#state-machine/orders/index.js';
import { deviceReportKinds } from '#evidence/device-reports.js';
import { runs } from '../../support/runs.js';
import { examples } from '../../support/state-machine/extremes/examples.js';
import { followVariants, newTally } from '../../support/state-machine/extremes/follow.js';

const all = examples(runs(24, 1));

for (const name of [
  ...orderNames,
  ...deviceReportKinds,
  ...nodeCommandKinds.filter((kind) => kind !== 'deviceReport'),
])
  test.serial(
    `${name} with extreme values passes through apply, snapshot, notices, index and report`,
    async (t) => {
      const tally = newTally();
      for (const [seed, example] of all.filter((one) => one.name === name).entries())
        await followVariants(example, seed, tally);
      t.deepEqual([...tally.failures.values()], []);
      t.true(
        tally.accepted > 0,
        'add an accepted example to test/support/state-machine/extremes/examples.ts',
      );
      t.true(tally.reports > 0, 'no example leads to a report');
    },
  );
