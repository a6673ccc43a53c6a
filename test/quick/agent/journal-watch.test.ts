/** Tests that the agent notices when its on-disk queue of token hashes (the token journal) cannot be written, even while no client sends a request. */

import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { JournalWatch, tryJournalFolder } from '#agent/tokens/journal-watch.js';
import { directoryFor } from '../../support/directory-for.js';

const NOT_STORED = { accepted: 0, refusal: 'TOKEN_NOT_STORED' } as const;

function watchedDisk() {
  const due = new Set<() => void>();
  const disk = { isFull: true, trials: 0, published: [] as boolean[] };
  const watch: JournalWatch = new JournalWatch({
    timers: {
      nowMs: () => 0,
      after: (_, run) => {
        due.add(run);
        return () => due.delete(run);
      },
    },
    tryWrite: () => {
      disk.trials += 1;
      return disk.isFull ? Promise.reject(new Error('ENOSPC')) : Promise.resolve();
    },
    changed: () => disk.published.push(watch.isBroken),
  });
  const waitSeconds = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) {
      for (const run of [...due]) if (due.delete(run)) run();
      await nextTurn();
    }
  };
  return { watch, disk, waitSeconds };
}

test('the journal counts as broken from a failed write until the disk has room, with one trial a second', async (t) => {
  const { watch, disk, waitSeconds } = watchedDisk();
  watch.batchEnded(NOT_STORED);
  watch.batchEnded(NOT_STORED);
  await waitSeconds(5);
  t.deepEqual(disk, { isFull: true, trials: 5, published: [true] });
  disk.isFull = false;
  await waitSeconds(5);
  t.deepEqual(disk, { isFull: false, trials: 6, published: [true, false] });
});

test('a stored token shows that the journal works, and a used-up quota shows nothing', async (t) => {
  const { watch, waitSeconds } = watchedDisk();
  const overQuota = { accepted: 0, refusal: 'TOKEN_QUOTA_EXCEEDED' } as const;
  watch.batchEnded(overQuota);
  t.false(watch.isBroken);
  watch.batchEnded(NOT_STORED);
  watch.batchEnded(overQuota);
  t.true(watch.isBroken);
  watch.batchEnded({ accepted: 1, refusal: null });
  await waitSeconds(2);
  t.false(watch.isBroken);
});

test('a hung journal counts as broken until its write ends, and gets no trial', async (t) => {
  const { watch, disk, waitSeconds } = watchedDisk();
  watch.setStalled(true);
  await waitSeconds(2);
  watch.setStalled(false);
  t.like(disk, { trials: 0, published: [true, false] });
});

test('a trial of the journal fails where the journal would, and leaves no file behind', async (t) => {
  const store = directoryFor(t);
  writeFileSync(join(store, 'tokens'), '');
  await t.throwsAsync(tryJournalFolder(store));
  rmSync(join(store, 'tokens'));
  await tryJournalFolder(store);
  t.deepEqual(readdirSync(join(store, 'tokens')), []);
});
