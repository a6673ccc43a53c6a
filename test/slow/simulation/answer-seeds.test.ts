/** Regression tests: replays the seeds with which `npm run answers` once found a wrong answer about a token. */

import test from 'ava';
import { checkWorld } from '../../support/answers/check.js';
import { describeSeed } from '../../support/answers/description.js';
import { emptySummary, failuresOf } from '../../support/answers/summary.js';

const keptSeeds = [
  ['a drifting clock without the gate is in doubt for one lease', 1557],
  ['a failure says nothing about the times after its unit was removed', 10_136],
  ['hosts that no longer share a unit get an answer each', 10_524],
  ['a TSA keeps a stop that a recovery has lost', 10_549],
  ['a failure that is recorded late widens its doubt by at most twice the delay', 10_594],
  ['a failure holds although an earlier audit is certified after it', 10_495],
  ['a faked failure suspends only the times that it names', 11_150],
] as const;

for (const [title, seed] of keptSeeds)
  test.serial(`${title} (seed ${seed})`, async (t) => {
    t.timeout(600_000);
    const summary = emptySummary();
    await checkWorld(
      describeSeed(seed, {
        clockStep: null,
        moves: [],
        stepsAgain: false,
        hasLongOutage: false,
        overlaps: [],
      }),
      summary,
    );
    t.deepEqual(failuresOf(summary), []);
  });

/** Unlike the seeds above, these need the traits that the seed draws for moving keys and long outages. */
const keptWholeSeeds = [
  ['a restart refutes the tokens of a host that reached no node while its clock ran ahead', 201],
  ['a gate with a lease that a recovery lost does not count as closed', 1363],
  ['leaving out a renewal does not put a failure after the lease', 917],
  ['a token that is dated after the last lease before a long outage needs no record', 1019],
  ['a stolen key of a stopped device says nothing about the audits of its partner', 668],
  ['a partner that has left the group just after a leap second is left out of the evidence', 1388],
  [
    'the doubt about a wrong probe ends when a round confirms the clock, although the agent stays closed',
    406,
  ],
  ['a TSA that reopens after a wrong probe gets its Yes at once', 812],
  ['a second report of the same error puts no earlier token in doubt', 1710],
  ['the token of a thief gets an answer after the host of the stolen unit was replaced', 930_000_249],
  ['the tokens of a paused host get no Yes if its program is killed before it has compared its time', 159],
  ['the tokens of a host that was paused in an outage get no Yes after a restart', 256],
  ['a recorded token of a stopped host gets a No although its partner was allowed to issue', 396],
  ['leaving out the audit before a recorded token does not turn the token over to its group', 804],
] as const;

for (const [title, seed] of keptWholeSeeds)
  test.serial(`${title} (seed ${seed})`, async (t) => {
    t.timeout(600_000);
    const summary = emptySummary();
    await checkWorld(describeSeed(seed, { overlaps: [] }), summary);
    t.deepEqual(failuresOf(summary), []);
  });

for (const [title, seed] of [
  ['a wrong boot that only one site sees takes one decision', 1985],
  ['the doubt about withheld tokens ends when the probes confirm the clock', 931_000_256],
  ['an agent without the gate reports a lasting fault in advance', 932_000_186],
  ['leaving out the audit after a leap second does not turn a No into a Yes', 932_000_271],
  ['a stop counts from when a node finds that it cannot commit the stop', 940_000_089],
  ['a stop does not count while a node that was just cut off tries to commit the stop', 940_000_515],
  ['a certificate that is recorded after its lease does not hide when the gate opened', 940_000_635],
  ['certificates that are recorded out of order do not hide when the gate opened', 933_000_143],
] as const)
  test.serial(`${title} (seed ${seed})`, async (t) => {
    t.timeout(600_000);
    const summary = emptySummary();
    await checkWorld(describeSeed(seed, {}), summary);
    t.deepEqual(failuresOf(summary), []);
  });

test.serial(
  "the old host's bracket of another moment gives no No about a token of its successor",
  async (t) => {
    t.timeout(600_000);
    const summary = emptySummary();
    const description = describeSeed(931_000_138);
    t.like(description, { faults: ['hostClock'], moves: ['replacement', 'correction'] });
    await checkWorld(description, summary);
    t.deepEqual(failuresOf(summary), []);
  },
);
