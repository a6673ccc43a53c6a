/** Fuzzes the parsers of time-stamped documents. This is a short run of `npm run fuzz`. */
import test from 'ava';
import { documentTargets } from '../../support/fuzz/document-targets.js';
import { pdfTargets } from '../../support/fuzz/pdf-targets.js';
import { fuzz } from '../../support/fuzz/target.js';
import { runs } from '../../support/runs.js';

for (const target of documentTargets) {
  test(`${target.name}: every input gets a row, and only stamped bytes get a yes`, async (t) => {
    const { failure, outcomes } = await fuzz(target, runs(2_000), 1);
    t.is(failure, null);
    t.true(outcomes.has('altered') && outcomes.has('unreadable'));
  });
}

for (const target of pdfTargets) {
  test(`${target.name}: every input gets a verdict, and none a false one`, async (t) => {
    const { failure, outcomes } = await fuzz(target, runs(3_000), 1);
    t.is(failure, null);
    t.true(outcomes.size > 1);
  });
}
