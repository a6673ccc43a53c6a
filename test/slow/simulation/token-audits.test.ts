import test from 'ava';
import { auditUntil } from '../../support/simulation/token-audits/single-audits.js';

test('the truth lies inside the interval of 10,000 simulated audits by token that pass, and of all others among them', (t) => {
  const { fails, inconclusive } = auditUntil(10_000);
  t.log(`10,000 passed, ${fails} failed, ${inconclusive} were inconclusive`);
  t.true(fails > 500 && inconclusive > 100);
});
