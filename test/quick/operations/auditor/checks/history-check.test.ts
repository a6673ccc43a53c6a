import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { HistoryCheck } from '#operations/auditor/checks/history-check.js';
import { encode } from '#base/cbor.js';
import { SegmentBuilder } from '#reporting/history/segment.js';
import { historyDirectoryOf, SegmentFiles } from '#node/store/index.js';
import { temporaryDirectory } from '../../../../support/node/store/harness.js';

const LENGTH = 4;

test('the auditor finds a history index that contradicts the records, and ignores a missing one', (t) => {
  const directory = temporaryDirectory();
  const leaves = Array.from({ length: 3 * LENGTH }, (_, i) =>
    encode({ v: 1, type: 'refused', node: `n${i % 2}` }),
  );
  const files = new SegmentFiles(historyDirectoryOf(directory), LENGTH);
  const findings = (): readonly string[] => {
    const check = new HistoryCheck(directory, LENGTH);
    const found = leaves.map((leaf, index) => check.take(index, leaf));
    return found.flatMap((finding) => (finding === null ? [] : [`${finding.code} ${finding.where}`]));
  };
  t.deepEqual(findings(), []);
  for (const first of [0, LENGTH]) {
    const stretch = new SegmentBuilder(first);
    for (const leaf of leaves.slice(first, first + LENGTH)) stretch.add(leaf);
    files.write(stretch);
  }
  t.deepEqual(findings(), []);
  const forged = new SegmentBuilder(LENGTH);
  for (const leaf of leaves.slice(0, LENGTH - 1)) forged.add(leaf);
  forged.add(encode({ v: 1, type: 'refused', node: 'n7' }));
  files.write(forged);
  t.deepEqual(findings(), [
    `historyMismatch ${join('history', readdirSync(historyDirectoryOf(directory)).sort()[1] ?? '')}`,
  ]);
});
