/** Fuzzes the parsers of time laboratories' files (CGGTTS, Circular T). This is a short run of `npm run fuzz`. */
import test from 'ava';
import { fuzz } from '../../support/fuzz/target.js';
import { transferTargets } from '../../support/fuzz/transfer-targets.js';
import { runs } from '../../support/runs.js';

for (const target of transferTargets) {
  test(`${target.name}: no throw but the typed verdict, no false statement`, async (t) => {
    const report = await fuzz(target, runs(5_000, 1_000), 20_261_124);
    t.is(report.failure?.input, undefined, String(report.failure?.error));
    t.true(report.outcomes.size >= 2, 'the inputs must reach more than one outcome');
    t.log([...report.outcomes].map(([outcome, count]) => `${outcome} ${count}`).join(', '));
  });
}
