/**
 * Tests that a Yes which rests on a backup is marked as overdue for newer evidence after seven days, like a Yes from an archive. A backup
 * cannot show doubts that were recorded after it was made.
 */

import { join } from 'node:path';
import test from 'ava';
import { DAY, HOUR } from '#base/time/types.js';
import { directoryFor } from '../../../support/directory-for.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { writeBackupOf } from '../../../support/archive/written-backup.js';
import { taactl } from '../../../support/taactl/run.js';
import { onDate } from '../../../support/today.js';

test('a backup gives its Yes for seven days, and then check and cert get exit with 6', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit();
  log.audits(2);
  log.stamp(folder, 'invoice');
  log.audits(2);
  log.wait(3n * DAY);
  log.audits(1);
  await log.doubtsFile();
  const backup = join(folder, 'backup');
  await writeBackupOf(log, backup);
  const flags = ['--data-dir', backup, '--genesis', join(backup, 'genesis'), '-o', 'json'];
  const run = (...args: readonly string[]) => onDate(log.cluster.now, () => taactl([...args, ...flags]));
  const expectAnswer = async (code: number, expected: { answer: string; overdue: string | null }) => {
    const checked = await run('check', join(folder, 'invoice.txt'));
    t.like(checked.json(), { documents: [expected] });
    const out = join(folder, expected.answer);
    const fetched = await run('cert', 'get', '--token', join(folder, 'invoice.tsr'), '--out', out);
    t.like(fetched.json(), expected);
    t.deepEqual([checked.code, fetched.code], [code, code]);
  };

  log.wait(7n * DAY - HOUR);
  await expectAnswer(0, { answer: 'yes', overdue: null });
  log.wait(2n * HOUR);
  await expectAnswer(6, { answer: 'provisional', overdue: 'oldDoubts' });
});
