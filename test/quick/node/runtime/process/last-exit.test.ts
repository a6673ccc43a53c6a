/** Tests how a starting node learns whether its previous process stopped cleanly, failed or was killed. */

import fs, { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LastExitFile } from '#node/runtime/process/last-exit.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-last-end-'));
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

test('each process records how it ended, and a missing record means that it was killed', async (t) => {
  const first = new LastExitFile(directory);
  await first.recordExit('before it had the directory: nothing is said');
  t.is(first.begin(), null, 'nobody knows of one before');
  const second = new LastExitFile(directory);
  t.regex(second.begin() ?? '', /killed or ran out of memory, or the machine went down/);
  await second.recordCleanStop();
  const third = new LastExitFile(directory);
  t.is(third.begin(), 'by a clean stop');
  await third.recordExit(`with STORAGE_FAILED:\n${'長'.repeat(1000)}`);
  t.is(readFileSync(join(directory, 'last-end')).length, 1024, 'overwritten in place, whatever is said');
  t.regex(new LastExitFile(directory).begin() ?? '', /^with STORAGE_FAILED: 長{300,}$/);
});

test.serial(
  'a start syncs its exit note, so that a power cut does not pass for the clean stop before it',
  async (t) => {
    const place = mkdtempSync(join(directory, 'power-'));
    const first = new LastExitFile(place);
    first.begin();
    await first.recordCleanStop();
    const { fdatasyncSync } = fs;
    const synced: string[] = [];
    fs.fdatasyncSync = (file) => {
      fdatasyncSync(file);
      synced.push(readFileSync(join(place, 'last-end'), 'utf8'));
    };
    syncBuiltinESMExports();
    try {
      new LastExitFile(place).begin();
    } finally {
      fs.fdatasyncSync = fdatasyncSync;
      syncBuiltinESMExports();
    }
    t.is(synced.length, 1);
    t.regex(synced[0] ?? '', /the machine went down/);
  },
);

test('the process continues if its exit note cannot be written', async (t) => {
  mkdirSync(join(directory, 'odd/last-end'), { recursive: true });
  const odd = new LastExitFile(join(directory, 'odd'));
  t.is(odd.begin(), null);
  await t.notThrowsAsync(odd.recordCleanStop());
});
