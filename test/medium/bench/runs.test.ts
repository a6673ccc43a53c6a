import test from 'ava';
import { ratiosTo } from '../../../bench/support/print.js';
import { summariesOf } from '../../../bench/support/runs.js';

test('a ratio to another program is the median of its runs with their range, for each comparison by itself', (t) => {
  const result = (of: string, ours: number, theirs: number) => ({
    bench: 'replicate',
    rate: ours,
    etcd: { rate: theirs },
    rounds: [1, 2],
    ratios: ratiosTo('etcd', of, { rate: ours / theirs }),
  });
  const [batched, ...others] = summariesOf([
    ...[result('batched', 113, 100), result('single', 1, 2), { bench: 'replicate' }],
    ...[result('batched', 122, 200), result('single', 1, 2)],
    ...[result('batched', 231, 300), result('single', 1, 2)],
  ]);
  t.deepEqual(batched, {
    bench: 'replicate',
    of: 'batched',
    to: 'etcd',
    runs: 3,
    ratios: { rate: { median: 0.77, range: [0.61, 1.13] } },
    medians: { rate: 122, etcd: { rate: 200 } },
  });
  t.is(others.length, 1);
});
