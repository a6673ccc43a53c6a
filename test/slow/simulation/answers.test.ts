/** The worlds of `npm run answers` find each bug that once gave a wrong answer, and the Python verifier agrees on their tokens. */
import test from 'ava';
import { loadBuild } from '../../support/answers/builds.js';
import type { Sample } from '../../support/answers/check.js';
import { describeSeed, type Description } from '../../support/answers/description.js';
import { answerMutants } from '../../support/answers/mutants.js';
import { compareWithPython } from '../../support/answers/python.js';
import { emptySummary, failuresOf } from '../../support/answers/summary.js';
import { needs } from '../../support/needs.js';
import { hasPython, withoutPython } from '../../support/verify/second-verifier.js';

/** A change of the product's timing can change a world, so the hunt goes on in worlds of the same kind. */
function* seedsLike(first: number): Generator<number> {
  const kindOf = ({ method, decimals, faults, changes }: Description): string =>
    [method, decimals, faults.length > 0 ? faults : changes].join();
  const kind = kindOf(describeSeed(first));
  for (let seed = first, left = 30; left > 0; seed++)
    if (kindOf(describeSeed(seed)) === kind) {
      left -= 1;
      yield seed;
    }
}

for (const mutant of answerMutants)
  test.serial(`"${mutant.property}" is violated if ${mutant.bug}`, async (t) => {
    t.timeout(600_000);
    const [checkWorld, summary] = [await loadBuild([mutant]), emptySummary()];
    const isFound = (): boolean =>
      failuresOf(summary).some((line) => line.includes(`violates "${mutant.property}"`));
    for (const seed of seedsLike(mutant.seed)) {
      await checkWorld(seed, summary);
      if (isFound()) break;
    }
    t.true(isFound());
  });

(hasPython ? test.serial : needs('python3', test.serial.skip))(
  `without the bugs, these worlds get true answers from both verifiers${withoutPython}`,
  async (t) => {
    t.timeout(600_000);
    const [checkWorld, summary] = [await loadBuild(), emptySummary()];
    for (const { seed } of answerMutants) {
      const samples: Sample[] = [];
      await checkWorld(seed, summary, { sample: (sample) => samples.push(sample) });
      await compareWithPython(seed, samples, summary);
    }
    t.deepEqual(failuresOf(summary), []);
    t.true(summary.compared > answerMutants.length);
  },
);

const keptSeeds = [
  ['a measurement that reaches the log days late spoils no evidence', [988]],
  ['a unit counts from its record, although a lost majority delays the commit', [7_000_704]],
  ['an audit that a stolen node dated ahead hides no later change of units', [7_000_573, 7_000_965]],
  ['a unit that is approved for one host of a pair counts for both', [8_000_216]],
] as const;

for (const [title, seeds] of keptSeeds)
  test.serial(`${title} (seed ${seeds.join(', ')})`, async (t) => {
    t.timeout(600_000);
    const [checkWorld, summary] = [await loadBuild(), emptySummary()];
    for (const seed of seeds) await checkWorld(seed, summary);
    t.deepEqual(failuresOf(summary), []);
  });
