/** Tests that the inspection of a data directory shows each part that is intact, and names each part that is not. */

import { readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { inspectDirectory } from '#node/store/index.js';
import { directoryFor } from '../../../support/directory-for.js';
import { build } from '../../../support/node/store/known-directory.js';

test('an inspection shows the parts of a sound directory, and only the entries that were asked for', async (t) => {
  const path = directoryFor(t);
  await build(path, 'leveldb');
  const found = await inspectDirectory(path, { from: 6, to: 9 });
  t.like(found, {
    identity: { nodeId: 'n1' },
    hardState: { term: 3, vote: 'n1' },
    log: { firstIndex: 1, lastIndex: 240 },
    guard: { lastIndex: 240 },
    witness: { size: 513 },
    ledger: { appliedIndex: 240, size: 513, complete: true },
  });
  t.deepEqual(found.findings, []);
  t.deepEqual(
    found.entries.map(({ index }) => index),
    [6, 7, 8, 9],
  );
});

test('an inspection names each damaged part, and shows the others', async (t) => {
  const path = directoryFor(t);
  await build(path, 'leveldb');
  const at = (name: string): string => join(path, name);
  const codes = async (): Promise<readonly string[]> =>
    (await inspectDirectory(path, null)).findings.map((finding) => finding.replace(/:.*/s, ''));
  truncateSync(at('genesis'), 1);
  truncateSync(at('witness'));
  rmSync(join(at('raft'), readdirSync(at('raft')).sort().at(-1) ?? ''));
  t.deepEqual(await codes(), ['DIRECTORY_DAMAGED', 'WITNESS_DAMAGED', 'LOG_VOTE_LOST']);
  writeFileSync(at('identity'), '');
  t.deepEqual(await codes(), ['DIRECTORY_DAMAGED']);
});
