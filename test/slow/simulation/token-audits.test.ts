import test from 'ava';
import { runs } from '../../support/runs.js';
import { describeSeed } from '../../support/simulation/description.js';
import { auditUntil } from '../../support/simulation/token-audits/single-audits.js';
import { runWorld } from '../../support/simulation/world.js';

const PASSES = runs(10_000);

test(`the truth lies inside the interval of ${PASSES} simulated audits by token that pass, and of all others among them`, (t) => {
  const { fails, inconclusive } = auditUntil(PASSES);
  t.log(`${PASSES} passed, ${fails} failed, ${inconclusive} were inconclusive`);
  t.true(fails > PASSES / 20 && inconclusive > PASSES / 100);
});

test('in worlds that cut a node off, its wrong signer is recorded after a later pass, and still counts', (t) => {
  const wanted = runs(2);
  let late = 0;
  for (let seed = 1; seed < 3_000 && late < wanted; seed++) {
    const description = describeSeed(seed);
    if (description.tokenTsa?.cutsOffAt === undefined) continue;
    const { violation, events } = runWorld(description);
    t.is(violation, null, `seed ${seed}`);
    late += events['tokenLateFailure'] ?? 0;
  }
  t.true(late >= wanted);
});
