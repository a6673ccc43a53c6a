/** A few worlds of `npm run answers`. */
import test from 'ava';
import { memoisations } from '../../support/answers/builds.js';
import { checkWorld } from '../../support/answers/check.js';
import { answerMutants } from '../../support/answers/mutants.js';
import { emptySummary, failuresOf } from '../../support/answers/summary.js';
import { altered, compiledText } from '../../support/cluster/altered-build.js';

const worlds = [
  [2, ['sdk', 'leaving']],
  [279, ['agent', 'stopWithoutQuorum', 'stolenSpareKey']],
  [1, ['byToken', 'tsaClock', 'rollOver']],
] as const;

for (const [seed, variations] of worlds)
  test.serial(`every token gets a true answer in a world with ${variations.join(', ')}`, async (t) => {
    t.timeout(600_000);
    const summary = emptySummary();
    await checkWorld(seed, summary);
    t.deepEqual(failuresOf(summary), []);
    t.like(summary.variations, Object.fromEntries(variations.map((name) => [name, 1])));
    t.true('yes' in summary.answers || 'yesWithoutInterlock' in summary.answers);
  });

test('the mutants and caches of the worlds of answers fit the compiled program', (t) => {
  for (const alteration of [...answerMutants, ...memoisations])
    t.notThrows(() => altered(compiledText(alteration.file), alteration));
});
