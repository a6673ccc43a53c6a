/** Tests that the simulations of `npm run answers` find each bug that once gave a wrong answer, and that the Python verifier agrees on their tokens. */
import test from 'ava';
import { loadBuild } from '../../support/answers/builds.js';
import type { Sample } from '../../support/answers/check.js';
import { describeSeed, type Traits } from '../../support/answers/description.js';
import { answerMutants, PLAIN, UNSEEN_PAUSE } from '../../support/answers/mutants.js';
import { compareWithPython } from '../../support/answers/python.js';
import { emptySummary, failuresOf } from '../../support/answers/summary.js';
import { needs } from '../../support/needs.js';
import { runs } from '../../support/runs.js';
import { S } from '../../support/simulation/units.js';
import { hasPython, withoutPython } from '../../support/evidence/second-verifier.js';

/** The hunt ends at the first world that finds the bug, which is usually one of the first few. */
const MOST_SEEDS = 100;

let sound: ReturnType<typeof loadBuild> | undefined;
const soundBuild = (): ReturnType<typeof loadBuild> => (sound ??= loadBuild());

for (const mutant of answerMutants.slice(0, runs(answerMutants.length, 2)))
  test.serial(`"${mutant.property}" is violated if ${mutant.bug}`, async (t) => {
    t.timeout(600_000);
    const checkWorld = await loadBuild([mutant]);
    const summary = emptySummary();
    const isFound = (): boolean =>
      failuresOf(summary).some((line) => line.includes(`violates "${mutant.property}"`));
    for (let seed = 1; seed <= MOST_SEEDS && !isFound(); seed++)
      await checkWorld(describeSeed(seed, mutant.traits), summary);
    t.true(isFound());
  });

(hasPython ? test.serial : needs('python3', test.serial.skip))(
  `without the bugs, these worlds get true answers from both verifiers${withoutPython}`,
  async (t) => {
    t.timeout(600_000);
    const checkWorld = await soundBuild();
    const summary = emptySummary();
    for (const [seed, { traits }] of answerMutants.entries()) {
      // The limit is for one world, so that a busy machine may take longer for all.
      t.timeout(600_000);
      const samples: Sample[] = [];
      await checkWorld(describeSeed(seed, traits), summary, { sample: (sample) => samples.push(sample) });
      await compareWithPython(seed, samples, summary);
    }
    t.deepEqual(failuresOf(summary), []);
    t.true(summary.compared > answerMutants.length);
  },
);

/** Kinds of worlds that once got a wrong answer. */
const keptWorlds: Readonly<Record<string, Traits>> = {
  'a measurement that reaches the log days late spoils no evidence': {
    method: 'sdkOwnClock',
    hosts: 2,
    faults: ['voidingByNode', 'voidingByTsa'],
  },
  'a unit counts from its record, although a lost majority delays the commit': {
    method: 'agent',
    faults: ['unregisteredUnit', 'stopWithoutQuorum'],
  },
  'an audit that a stolen node dated ahead hides no later change of units': {
    method: 'sdkOwnClock',
    faults: ['stolenNode', 'unregisteredUnit'],
  },
  'a unit that is approved for one host of a pair counts for both': {
    method: 'sdk',
    hosts: 2,
    faults: ['unregisteredUnit'],
  },
  'the first failure of a new unit reaches back to the last audit of the old one': {
    method: 'byToken',
    faults: ['hostClock'],
    reactions: ['removedUnit', 'outage'],
    isEndless: true,
    clockStep: -20 * S,
  },
  'a standby without the gate that boots with a wrong clock leaves the tokens before its power cut their Yes':
    {
      method: 'gateless',
      hosts: 2,
      faults: ['standby'],
    },
  'a short fault without the gate leaves later tokens their Yes': {
    method: 'gateless',
    hasProbes: true,
    faults: ['tsaClock'],
  },
};

for (const [title, traits] of Object.entries(keptWorlds))
  test.serial(title, async (t) => {
    t.timeout(600_000);
    const checkWorld = await soundBuild();
    const summary = emptySummary();
    for (let seed = 1; seed <= runs(4); seed++)
      await checkWorld(describeSeed(seed, { ...PLAIN, ...traits }), summary);
    t.deepEqual(failuresOf(summary), []);
  });

for (const [fault, event, isErased] of [
  ['pauseBeforeReboot', 'is rebooted', true],
  ['pauseBeforeStall', 'has its clock corrected while its agent stalls', false],
] as const)
  test.serial(
    `no wrong token gets ${isErased ? 'a plain' : 'any'} Yes if a host that reaches no node is paused, and ${event}`,
    async (t) => {
      t.timeout(600_000);
      const checkWorld = await soundBuild();
      const summary = emptySummary();
      for (let seed = 1; seed <= runs(4); seed++)
        await checkWorld(describeSeed(seed, { ...UNSEEN_PAUSE, faults: [fault] }), summary);
      t.deepEqual(failuresOf(summary), []);
      t.deepEqual(summary.plainExceptions, {});
      t.is((summary.exceptions['unprovedError'] ?? 0) > 0, isErased, 'wrong tokens get a Yes by audits');
    },
  );

test.serial('without faults, at least 99 % of the tokens of a recording gate get a plain Yes', async (t) => {
  t.timeout(600_000);
  const checkWorld = await soundBuild();
  const summary = emptySummary();
  for (let seed = 1; seed <= runs(4); seed++)
    await checkWorld(
      describeSeed(seed, { ...PLAIN, method: 'agent', records: true, moves: [], hasLongOutage: false }),
      summary,
    );
  t.deepEqual(failuresOf(summary), []);
  t.true((summary.ofRecordingGates['yes'] ?? 0) > 100);
});
