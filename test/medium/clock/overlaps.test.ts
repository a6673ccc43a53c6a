/**
 * Runs a sample of the clock simulations in which faults overlap (`npm run clock-worlds -- --overlaps all`). Also tests the limits of the
 * exceptions under which those simulations tolerate a wrong time.
 */

import test from 'ava';
import { HOUR, MINUTE, NS_PER_MS } from '#base/time/types.js';
import { faultsOf } from '../../support/clock/overlaps/oracle.js';
import { sceneOf, type Scene } from '../../support/clock/overlaps/scenes.js';
import { allScenes, sweep } from '../../support/clock/overlaps/sweep.js';
import type { Outcome } from '../../support/clock/overlaps/world.js';
import { runs } from '../../support/runs.js';

test('events that overlap give no false time without an excuse, and leave no clock stuck', (t) => {
  t.deepEqual(sweep(allScenes().filter((_, at) => at % runs(199, 3 * 199) === 0)).faults, []);
});

test('a clock whose oscillator changes its rate in a wait recovers within the hour, and sees no false return', (t) => {
  const { faults, slowerThanAnHour } = sweep(['public,jump1000,300,rateJump', 'public,jump60,3600,rateJump']);
  t.deepEqual([faults, slowerThanAnHour], [[], []]);
});

test('a clock that has acquired its time from the old answers of a long vote soon takes new ones', (t) => {
  const { faults, slowerThanAnHour } = sweep(['standards,halfWrong,300,rateJump']);
  t.deepEqual([faults, slowerThanAnHour], [[], []]);
});

test('an excuse of the sweep holds only for its events, its sites, its size and its time', (t) => {
  const fine: Outcome = { falseLooks: [], unansweredVoteNs: 0n, toSettleNs: 0n, toRecoverNs: null };
  const falseAt = (minute: bigint, ...errorsMs: readonly bigint[]): Partial<Outcome> => ({
    falseLooks: [
      {
        sinceHealedNs: minute * MINUTE,
        lastsNs: 20n * MINUTE,
        errorsNs: errorsMs.map((ms) => ms * NS_PER_MS),
      },
    ],
  });
  for (const [name, outcome, faults] of [
    ['public,partition,12,pause', falseAt(-108n, 490n), 0],
    ['public,partition,3600,pause', falseAt(-108n, 490n), 1],
    ['public,partition,12,pause', falseAt(-108n, 490n, 1n), 1],
    ['public,partition,12,pause', falseAt(-108n, 510n), 1],
    ['public,partition,12,pause', falseAt(-100n, 490n), 1],
    ['public,jump1000,12,rebootTwo', falseAt(0n, 990n, 990n), 0],
    ['monitors,jump1000,12,rebootTwo', falseAt(0n, 990n, 990n), 1],
    ['leased,halfWrong,12,rateJump', falseAt(-80n, 50n), 0],
    ['leased,halfWrong,12,rateJump', falseAt(-90n, 50n), 1],
    ['leased,halfWrong,12,rateJump', falseAt(2n, 50n), 1],
    ['public,lostSite,600,pause60,45,jump60', falseAt(-105n, 110n), 0],
    ['public,lostSite,600,pause60,45,jump60', falseAt(-103n, 110n), 1],
    ['public,lostSite,600,pause60,45,jump60', falseAt(-105n, 110n, 1n), 1],
    ['monitors,lostSite,600,pause60,45,drift', falseAt(-80n, 30n, 19n), 0],
    ['monitors,lostSite,600,pause60,45,drift', falseAt(-80n, 30n, 21n), 1],
    ['public,jump60,12,pause', { toSettleNs: HOUR + MINUTE, toRecoverNs: HOUR + MINUTE }, 2],
  ] as const)
    t.is(faultsOf(sceneOf(name) as Scene, { ...fine, ...outcome }).length, faults, name);
});
