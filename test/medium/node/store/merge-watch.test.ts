import test from 'ava';
import { watchMerges } from '#node/store/engines/merge-watch.js';

const BAD_BLOCK = 'Corruption: block checksum mismatch: expected 1, got 2  in /a/000012.sst offset 0 size 9';
const logLineOf = (cause: string): string =>
  `2027/01/02-12:00:00.0 7f [ERROR] Waiting after background compaction error: ${cause}, Accumulated background error counts: 5\n`;

/** Each state is that before one write: new tables, failures so far, and free megabytes beside a database of 100 MB. */
function writeThrough(cause: string, ...states: readonly (readonly [number, number, number])[]) {
  let tables = 0;
  let failures = 0;
  let bavail = 0;
  const check = watchMerges(
    (name) =>
      ({ 'num-files-at-level0': tables, 'background-errors': failures, 'total-sst-files-size': 100e6 })[name],
    () => ({ bavail, bsize: 1e6 }),
    () => ['IO error: No space left on device', cause].map(logLineOf).join(''),
  );
  for ([tables, failures, bavail] of states) check();
}

for (const [cause, isDamage] of [
  [BAD_BLOCK, true],
  ['IO error: While pread offset 0 len 9: /a/000012.sst: Input/output error', true],
  [
    'IO error: No such file or directory: While open a file for random read: /a/000012.sst: No such file or directory',
    true,
  ],
  ['IO error: While appending to file: /a/000020.sst: Disk quota exceeded', false],
  ['IO error: While open a file for random read: /a/000012.sst: Too many open files', false],
] as const)
  test(`merges that go on failing fail a write, ${isDamage ? 'as' : 'but are no'} damage, after "${cause}"`, (t) => {
    const { message } = t.throws(() => writeThrough(cause, [12, 5, 1000], [12, 6, 1000]));
    t.true(message.endsWith(cause));
    t.is(message.includes('Corruption'), isDamage);
  });

test('merges that fail on a nearly full volume are no damage, also after space is freed', (t) => {
  t.notThrows(() =>
    writeThrough(BAD_BLOCK, [12, 0, 1000], [12, 5, 50], [13, 6, 50], [13, 7, 1000], [14, 7, 1000]),
  );
});

test('tables that pile up under load are no damage, also after an earlier failure', (t) => {
  t.notThrows(() => writeThrough(BAD_BLOCK, [12, 0, 1000], [4, 1, 1000], [12, 2, 1000], [30, 2, 1000]));
});
