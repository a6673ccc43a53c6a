/** Tests the trimming of a large Raft log. test/medium/node/store/raft-log/trim.test.ts checks the log's contents after a trim and after a crash. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { logIndex, term } from '#raft/types.js';
import { FILE_BYTES, journalEngine } from '#node/store/journal/journal.js';
import {
  diskEngines,
  entry,
  hardState,
  loaded,
  openNode,
  persist,
  temporaryDirectory,
} from '../../../support/node/store/harness.js';
import { bench, compact } from '../../../support/node/store/log-bench.js';

test('journal: a leader that remains after thousands of elections reuses its files as usual', async (t) => {
  const path = join(temporaryDirectory(), 'raft');
  const logs = await bench(() => Promise.resolve(journalEngine(path)));
  let { log, close } = await logs.open();
  // As many as entries stay in the log by default, and each began a term.
  const elections = 10_240;
  const began = Array.from({ length: elections }, (_, at) => entry(at + 1, at + 1));
  await persist(log, { hardState: hardState(elections), entries: began });
  const payload = new Uint8Array(1 << 20);
  const last = elections + (2 * FILE_BYTES) / payload.length + 1;
  for (let index = elections + 1; index < last; index++)
    await persist(log, { entries: [entry(index, elections, payload)] });
  await persist(log, { entries: [entry(last, elections)] });
  await compact(log, last - 1);
  t.is(readdirSync(path).filter((name) => name.endsWith('.log')).length, 1);
  await close();
  ({ log, close } = await logs.open());
  t.deepEqual((await loaded(log)).termRuns, [{ firstIndex: logIndex(last), term: term(elections) }]);
  await close();
});

for (const engine of diskEngines) {
  test(`${engine}: a compaction beside 400 appends delays none of them for its duration`, async (t) => {
    const node = await openNode(temporaryDirectory(), engine);
    const payload = new Uint8Array(2000);
    for (let i = 1; i <= 2000; i += 50) {
      await persist(node.log, {
        hardState: hardState(1),
        entries: Array.from({ length: 50 }, (_, at) => entry(i + at, 1, payload)),
      });
    }
    const seen = { trimmed: false };
    const compaction = compact(node.log, 1900).then(() => {
      seen.trimmed = true;
    });
    let beside = 0;
    for (let i = 2001; i <= 2400; i++) {
      await persist(node.log, { entries: [entry(i)] });
      if (!seen.trimmed) beside += 1;
    }
    await compaction;
    t.true(beside > 0, 'appends were acknowledged while it ran');
    t.is((await loaded(node.log)).lastIndex, logIndex(2400));
    await node.close();
  });
}
