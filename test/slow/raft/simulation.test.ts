/**
 * Runs seeded simulations of Raft alone (../../support/raft/scenario.ts): faults of every kind with all invariants checked, and then
 * recovery. `npm run simulate -- --consensus` runs more seeds.
 */

import test from 'ava';
import { runScenario, type Outcome } from '../../support/raft/scenario.js';
import { runs } from '../../support/runs.js';

const SEEDS = runs(100, 20);

const failures = (outcomes: readonly Outcome[]): string[] =>
  outcomes
    .filter((outcome) => outcome.violations.length > 0)
    .map(
      ({ seed, violations }) =>
        `npm run simulate -- --consensus --seed ${seed}: ${violations.slice(0, 3).join(' | ')}`,
    );

test('no seed breaks an invariant, and every world recovers', (t) => {
  const outcomes = Array.from({ length: SEEDS }, (_, at) => runScenario(1 + at));
  const sum = (of: (outcome: Outcome) => number): number =>
    outcomes.reduce((total, outcome) => total + of(outcome), 0);
  const faults = new Map<string, number>();
  for (const outcome of outcomes) {
    for (const [fault, times] of outcome.faults) faults.set(fault, (faults.get(fault) ?? 0) + times);
  }
  const eventful = outcomes.filter(
    (outcome) => outcome.committed >= 100 && outcome.leaderChanges >= 2 && outcome.faults.size >= 6,
  );
  t.log(`${SEEDS} seeds, ${sum((o) => o.virtualSeconds).toFixed(0)} virtual seconds`);
  t.log(`${sum((o) => o.committed)} entries committed, ${sum((o) => o.leaderChanges)} leaders`);
  t.log(`${sum((o) => o.memberships)} memberships committed, ${sum((o) => o.reads)} reads answered`);
  t.log([...faults].map(([fault, times]) => `${fault} ${times}`).join(', '));
  t.deepEqual(failures(outcomes), []);
  // A simulator in which nothing happens proves nothing.
  t.true(eventful.length >= 0.8 * SEEDS, `${eventful.length} of ${SEEDS} worlds were eventful`);
});

test('a leader that is emptied before its departure is committed breaks no invariant (seed 40040)', (t) => {
  t.deepEqual(runScenario(40_040).violations, []);
});

test('a leader without a vote, or a witness, hands over safely (seeds 1003482 and 1005156)', (t) => {
  for (const seed of [1_003_482, 1_005_156]) t.deepEqual(runScenario(seed).violations, []);
});

test('a world empties no voter while another is still reading its log (seed 142004988)', (t) => {
  t.deepEqual(runScenario(142_004_988).violations, []);
});

test('a seed is one world: run twice, everything happens at the same instants', (t) => {
  for (let seed = 1; seed <= runs(10, 2); seed++) {
    const first = runScenario(seed);
    const second = runScenario(seed);
    t.deepEqual({ ...second, faults: [...second.faults] }, { ...first, faults: [...first.faults] });
  }
});

test('another seed is another world', (t) => {
  t.not(runScenario(1).trace, runScenario(2).trace);
});
