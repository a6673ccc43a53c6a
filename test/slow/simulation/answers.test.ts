/** The worlds of `npm run answers` find each bug that once gave a wrong answer, and the Python verifier agrees on their tokens. */
import test from 'ava';
import { loadBuild } from '../../support/answers/builds.js';
import type { Sample } from '../../support/answers/check.js';
import { answerMutants } from '../../support/answers/mutants.js';
import { compareWithPython } from '../../support/answers/python.js';
import { emptySummary, failuresOf } from '../../support/answers/summary.js';
import { hasPython, withoutPython } from '../../support/verify/second-verifier.js';

for (const mutant of answerMutants)
  test.serial(`"${mutant.property}" is violated if ${mutant.bug}`, async (t) => {
    t.timeout(600_000);
    const [checkWorld, summary] = [await loadBuild([mutant]), emptySummary()];
    await checkWorld(mutant.seed, summary);
    t.regex(failuresOf(summary).join('\n'), new RegExp(`violates "${mutant.property}"`));
  });

(hasPython ? test.serial : test.serial.skip)(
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
