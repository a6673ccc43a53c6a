/** Tests that the tables of `taactl` keep their essential columns, even on a terminal of 80 columns. */

import test from 'ava';
import { taiFromDate } from '#base/time/leap-table.js';
import { directoryFor } from '../../../support/directory-for.js';
import { optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { taactlOnScreen } from '../../../support/taactl/run.js';
import { twoNodes } from '../../../support/taactl/two-nodes.js';

const at = (label: string) => taiFromDate(Date.parse(label));

const screenOf = async (...args: readonly string[]): Promise<readonly string[]> =>
  (await taactlOnScreen(args)).out.split('\n');

test.serial('service list keeps the state and both dates of an interruption in its row', async (t) => {
  const { first, flags } = await twoNodes(t);
  const reason = 'planned maintenance of the network';
  first.backend.admin.interruptions = () => [
    {
      leaf: 84,
      scope: { of: 'subscriber', name: 's-0001' },
      isFinal: false,
      hasBegun: true,
      reason,
      from: at('2027-02-11T00:00Z'),
      until: at('2027-02-12T06:30Z'),
    },
  ];
  const [, row, below] = await screenOf('service', 'list', ...flags);
  t.regex(row ?? '', /s-0001 +interrupted +2027-02-11T00:00 +2027-02-12T06:30$/);
  t.is(below, `  reason: ${reason}`);
});

test.serial('check keeps each answer whole in Japanese, however long the name of the file is', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit();
  optIn(log);
  log.audits(2);
  const names = Array.from({ length: 12 }, (_, i) => 'a'.repeat(2 * i + 1));
  for (const name of names) log.stamp(`${folder}/in`, name);
  log.audits(2);
  await publishedEvidence(log);
  const { auditor } = await log.listen(t, folder);
  const lines = await screenOf('check', `${folder}/in`, '--language', 'ja', ...auditor);
  const rows = lines.filter((line) => /変更なし .*（日本時間）以降 +はい（監査による）$/.test(line));
  t.is(rows.length, names.length, lines.join('\n'));
});
