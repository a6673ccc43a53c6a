import test from 'ava';
import { throttleProgress } from '../../../src/auditor/progress.js';

test('a verification of hours tells where it is every ten seconds, one of seconds nothing', (t) => {
  const told: number[] = [];
  let now = 5_000;
  const progress = throttleProgress(
    (leaves) => told.push(leaves),
    () => now,
  );
  for (let leaf = 1; leaf <= 100; leaf += 1) {
    progress(leaf);
    now += 300;
  }
  t.deepEqual(told, [35, 69]);
});
