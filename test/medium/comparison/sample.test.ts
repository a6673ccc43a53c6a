/** Tests that the inputs of `npm run compare` cover every rule and kind of event, because the comparison notices changes only in cases that it runs. */

import test from 'ava';
import { fetchOwnFiles, judge } from '../../support/comparison/answers.js';
import { generateHistory } from '../../support/comparison/histories.js';
import { eventKinds, outlineOfMonth, setUps } from '../../support/comparison/months.js';
import { loadProgram } from '../../support/comparison/program.js';
import { ruleNames, rulesMetBy } from '../../support/comparison/rules-met.js';
import { SAMPLE } from '../../support/comparison/sample.js';
import { fixedStories, questionOfStory } from '../../support/comparison/token-stories.js';

const REMEDY = 'add a seed to test/support/comparison/sample.ts; npm run compare -- --find NAME gives one';

test('each rule of the answer changes the result of some history in the sample', async (t) => {
  t.timeout(600_000);
  const program = await loadProgram(process.cwd());
  const unmet = new Set(ruleNames);
  t.is(unmet.size, ruleNames.length, 'two rules have the same name');
  for (const seed of SAMPLE.histories) {
    if (unmet.size === 0) break;
    const question = await generateHistory(seed, [program]);
    for (const rule of await rulesMetBy(program, question, unmet)) unmet.delete(rule);
  }
  t.deepEqual([...unmet], [], REMEDY);
});

test('each set-up and each kind of event occurs in some month of the sample', (t) => {
  const met = new Set(SAMPLE.months.flatMap(outlineOfMonth));
  const unmet = [...setUps, ...eventKinds].filter((name) => !met.has(name));
  t.deepEqual(unmet, [], REMEDY);
});

test('each fixed story of the sample has the answer for which it was written', async (t) => {
  const program = await loadProgram(process.cwd());
  for (const [title, [answer]] of fixedStories) {
    const question = questionOfStory(title);
    t.is(judge(program, question, await fetchOwnFiles(program, question)).answer, answer, title);
  }
});
