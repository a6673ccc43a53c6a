/** Tests which files of earlier runs the daily backup or export reads again to check for damage. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { decodeLastRun, encodeLastRun, Recheck } from '#node/store/backup/recheck.js';
import { onDay } from '../../../../support/node/runtime/backed-up.js';
import { directoryFor } from '../../../../support/directory-for.js';

test('each file is rechecked once in 30 days, and at most a twentieth on one day', (t) => {
  const directory = directoryFor(t);
  writeFileSync(join(directory, 'file'), 'contents');
  const all = Array.from({ length: 1_000 }, (_, index) => index);
  const due = (from: number, to: number): readonly number[] => {
    const recheck = new Recheck(directory, { timeMs: onDay(from).nowMs, size: 0 }, onDay(to).nowMs);
    return all.filter((index) => !recheck.skips('file', index));
  };
  const irregular = [due(3, 3.1), due(3.1, 10), due(10, 32.5), due(32.5, 33)];
  t.deepEqual(
    irregular.flat().sort((a, b) => a - b),
    all,
  );
  // The timer may leave 27 hours between two runs.
  for (let day = 0; day < 30; day++) t.true(due(day, day + 27 / 24).length <= 50);
  t.deepEqual(due(5, 4), all, 'a clock that was set back');
});

test('a file is read if it is new, empty or missing, or if the note of the last run is damaged or a month old', (t) => {
  const directory = directoryFor(t);
  writeFileSync(join(directory, 'file'), 'contents');
  writeFileSync(join(directory, 'empty'), '');
  const last = { timeMs: onDay(0).nowMs, size: 512 };
  const recheck = new Recheck(directory, last, last.timeMs);
  t.deepEqual(
    ['file', 'empty', 'missing'].map((file) => recheck.skips(file, 1, 512)),
    [true, false, false],
  );
  t.false(recheck.skips('file', 1, 513));
  t.true(new Recheck(directory, last, onDay(30).nowMs).isFull);
  const note = encodeLastRun(last);
  t.deepEqual(
    decodeLastRun(note, () => ({})),
    last,
  );
  for (const [at, byte] of note.entries())
    t.is(
      decodeLastRun(note.with(at, byte ^ 1), () => ({})),
      null,
    );
});
