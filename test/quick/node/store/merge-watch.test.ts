import test from 'ava';
import { watchMerges } from '#node/store/engines/merge-watch.js';

/** Each state is that before one write: new tables, failures so far, and free megabytes beside a database of 100 MB. */
function writeThrough(...states: readonly (readonly [number, number, number])[]) {
  let [tables, failures, bavail] = [0, 0, 0];
  const check = watchMerges(
    (name) =>
      ({ 'num-files-at-level0': tables, 'background-errors': failures, 'total-sst-files-size': 100e6 })[name],
    () => ({ bavail, bsize: 1e6 }),
  );
  for ([tables, failures, bavail] of states) check();
}

test('merges that go on failing while tables pile up are damage', (t) => {
  t.throws(() => writeThrough([12, 5, 1000], [12, 6, 1000]), { message: /^Corruption/ });
});

test('merges that fail on a nearly full volume are no damage, also after space is freed', (t) => {
  t.notThrows(() => writeThrough([12, 0, 1000], [12, 5, 50], [13, 6, 50], [13, 7, 1000], [14, 7, 1000]));
});

test('tables that pile up under load are no damage, also after an earlier failure', (t) => {
  t.notThrows(() => writeThrough([12, 0, 1000], [4, 1, 1000], [12, 2, 1000], [30, 2, 1000]));
});
