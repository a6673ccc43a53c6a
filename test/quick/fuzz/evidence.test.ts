import test from 'ava';
import { evidenceTargets } from '../../support/fuzz/evidence-targets.js';
import { fuzz } from '../../support/fuzz/target.js';

for (const target of evidenceTargets) {
  test(`${target.name}: 5,000 damaged files are refused, or say what was signed`, (t) => {
    const { failure, outcomes } = fuzz(target, 5_000, 1);
    t.is(failure, null);
    t.true((outcomes.get('refused') ?? 0) > 1_000);
  });
}
