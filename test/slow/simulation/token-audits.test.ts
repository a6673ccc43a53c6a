import test from 'ava';
import { describeSeed } from '../../support/simulation/description.js';
import { auditUntil } from '../../support/simulation/token-audits/single-audits.js';
import { runWorld } from '../../support/simulation/world.js';

test('the truth lies inside the interval of 10,000 simulated audits by token that pass, and of all others among them', (t) => {
  const { fails, inconclusive } = auditUntil(10_000);
  t.log(`10,000 passed, ${fails} failed, ${inconclusive} were inconclusive`);
  t.true(fails > 500 && inconclusive > 100);
});

test('in worlds that cut a node off, its wrong signer is recorded after a later pass, and still counts', (t) => {
  let late = 0;
  for (let seed = 1; seed < 3_000 && late < 2; seed++) {
    const description = describeSeed(seed);
    if (description.tokenTsa?.cutsOffAt === undefined) continue;
    const { violation, events } = runWorld(description);
    t.is(violation, null, `seed ${seed}`);
    late += events['tokenLateFailure'] ?? 0;
  }
  t.true(late >= 2);
});
