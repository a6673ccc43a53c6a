import test from 'ava';
import { HostileSender } from '../../support/answers/hostile-sender/check.js';
import { runs } from '../../support/runs.js';

test('no choice among genuine files changes a Yes, gives one, gives a good token a No, or hides an old refusal', async (t) => {
  t.timeout(1_800_000);
  const sender = new HostileSender();
  // The first world has only bad tokens, and the second has good ones.
  for (let seed = 1; seed <= 1 + runs(7); seed++) await sender.playWorld(seed);
  t.deepEqual(sender.violations, [], sender.report());
  // The sender's choices must reach good and bad tokens, and must matter.
  const met = Object.keys(sender.answers);
  t.true(met.includes('yes -> notShown'), sender.report());
  t.true(
    met.some((pair) => /^(no|inDoubt) -> (notShown|provisional)/.test(pair)),
    sender.report(),
  );
});
