/** Tests the files in which a TSA keeps the last state of the audit log that it has seen, and the evidence of conflicts in that log. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { LogConflict, LogView } from '#sdk/core/log-watch.js';
import { LogWatchStore } from '#sdk/store/log-watch-store.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { directoryFor } from '../../support/directory-for.js';

const view = (n: number): LogView => ({
  device: 'd1',
  sequence: n,
  serial: n,
  size: n,
  recoveries: [],
  measuredAt: taiNs((1_800_000_037n + BigInt(n)) * NS_PER_S),
  root: new Uint8Array(32).fill(n),
  receipt: Buffer.from(`receipt ${n}`),
});
const conflict = (n: number): LogConflict => ({ earlier: view(0), later: view(n), reason: '', proofs: [] });

test('the base stays until the conflict before it is saved', async (t) => {
  const files = new LogWatchStore(directoryFor(t));
  await files.storeBase(view(0));
  writeFileSync(files.conflictsDirectory, 'in the way');
  await t.throwsAsync(files.storeConflict(conflict(1)));
  await t.throwsAsync(files.storeBase(view(1)));
  t.deepEqual(await files.readBase(), view(0).receipt);
  rmSync(files.conflictsDirectory);
  await files.storeBase(view(2));
  const folder = join(files.conflictsDirectory, '20270115T080001Z-01010101');
  t.deepEqual([await files.conflicts(), await files.readBase()], [[folder], view(2).receipt]);
  t.is(readFileSync(join(folder, 'earlier.receipt'), 'utf8'), 'receipt 0');
});

test('the first 16 conflicts are kept, and other files are no conflict', async (t) => {
  const files = new LogWatchStore(directoryFor(t));
  for (let n = 1; n <= 17; n++) await files.storeConflict(conflict(n));
  writeFileSync(join(files.conflictsDirectory, 'Thumbs.db'), '');
  const folders = await files.conflicts();
  t.deepEqual([folders.length, folders.at(-1)?.slice(-8)], [16, '10101010']);
});
