import test from 'ava';
import { progressText, throttleProgress } from '#operations/auditor/progress.js';

test('a long verification reports its progress every ten seconds, and a short one does not', (t) => {
  const told: number[] = [];
  let now = 5_000;
  const progress = throttleProgress(
    ({ leaves }) => told.push(leaves),
    () => now,
  );
  for (let leaf = 1; leaf <= 100; leaf += 1) {
    progress(leaf, 100);
    now += 300;
  }
  t.deepEqual(told, [35, 69]);
});

test('the time left follows from the speed of this run, also if it began in the middle of the log', (t) => {
  const told: string[] = [];
  let now = 0;
  const progress = throttleProgress(
    (at) => told.push(progressText(at)),
    () => now,
  );
  for (const leaves of [900_000, 900_100, 950_000, 999_000, 1_000_005]) {
    progress(leaves, 1_000_000);
    now += 100_000;
  }
  t.deepEqual(told, [
    '900100 of 1000000 leaves verified (90 %), about 27 h 45 min left',
    '950000 of 1000000 leaves verified (95 %), about 3 min left',
    '999000 of 1000000 leaves verified (99 %), about 4 s left',
    '1000005 of 1000005 leaves verified (100 %), about 0 s left',
  ]);
});
