/** Tests that a copy of the log gives the same compliance table whether its history index is present, missing, damaged or from another log. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { CopiedHistory } from '#operations/auditor/offline/copied-history.js';
import { jsonOf } from '#reporting/compliance/core/table-json.js';
import { gatherTable } from '#reporting/compliance/gather.js';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { SegmentBuilder } from '#reporting/history/segment.js';
import { historyDirectoryOf, SegmentFiles } from '#node/store/index.js';
import { Story } from '../../../support/reporting/compliance/story.js';
import { memoryLog } from '../../../support/operations/memory-log.js';

const LENGTH = 16;

function storyOf(days: number): Story {
  const story = new Story();
  story.passDays(days);
  story.report();
  story.close(story.open('incident'));
  while (story.cluster.leaves.length < 5 * LENGTH + 3) story.passDays(0);
  return story;
}

function keepHistory(directory: string, leaves: readonly Uint8Array[]): void {
  const files = new SegmentFiles(historyDirectoryOf(directory), LENGTH);
  for (let first = 0; first + LENGTH <= leaves.length; first += LENGTH) {
    const stretch = new SegmentBuilder(first);
    for (const leaf of leaves.slice(first, first + LENGTH)) stretch.add(leaf);
    files.write(stretch);
  }
}

test('a copy gives the same table with any history index, and reads only the records beyond that index', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'taa-copied-history-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const story = storyOf(0);
  const { leaves } = story.cluster;
  const leavesRead = async (): Promise<number> => {
    let read = 0;
    const log = memoryLog(leaves, {
      leaves: async function* (start: number, end: number) {
        read += end - start;
        for (const [place, leaf] of (await Promise.resolve(leaves.slice(start, end))).entries())
          yield { index: start + place, leaf };
      },
    });
    const history = new CopiedHistory(directory, log, leaves.length, LENGTH);
    const table = await gatherTable(schemes['japan-taa'], (await story.look()).facts, (question) =>
      history.newest(question),
    );
    const first = { filter: { type: 'nodeStarted' }, limit: 2, start: 1, oldest: true } as const;
    const oldest = await history.newest(first);
    history.close();
    const { find } = await story.look();
    t.deepEqual(jsonOf(table), jsonOf(await story.table()));
    t.deepEqual(
      oldest.map(({ index }) => index),
      (await find(first)).map(({ index }) => index),
    );
    return read;
  };
  t.is(await leavesRead(), leaves.length);
  keepHistory(directory, storyOf(1).cluster.leaves);
  t.is(await leavesRead(), leaves.length);
  keepHistory(directory, leaves);
  t.is(await leavesRead(), 3);
  const file = join(historyDirectoryOf(directory), '00000000');
  const whole = readFileSync(file);
  writeFileSync(file, whole.fill(0, Math.floor(whole.length / 2)));
  t.is(await leavesRead(), 3 + LENGTH);
});
