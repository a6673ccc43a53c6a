/** Tests how a monthly report shows outages of the reference. The logs come from the real state machine. */

import test from 'ava';
import type { Command } from '#state-machine/commands/commands.js';
import { decodeReport, type ReportedOutage } from '#reporting/reports/core/format.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { MS } from '../../../support/state-machine/cluster.js';
import { holdoverCommand, outageCommand } from '../../../support/state-machine/outage-story.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { at } from '../../../support/reporting/reports/month-log.js';

const time = (number: number): bigint => at(minute(number));
const minuteOf = (instant: bigint | null): number | null =>
  instant === null ? null : Math.round(Number(instant - time(0)) / 60e9);

const holds = (last: number, now: number, ms: bigint, standardPpb?: number): Command =>
  holdoverCommand(time(last), time(now), time(9_000), {
    halfWidth: ms * MS,
    ...(standardPpb && { standardPpb }),
  });
const ends = (last: number, now: number, ms: bigint | null): Command =>
  outageCommand(time(last), time(now), ms && ms * MS);

/** The node n1 audits every minute, while n2 proposes each command at its minute. */
function novemberWith(...story: readonly (readonly [number, Command])[]) {
  const log = new LastHours();
  let audited = 0;
  for (const [number, command] of story) {
    log.audits(audited + 1, number);
    audited = number;
    log.cluster.propose('n2', command);
  }
  log.audits(audited + 1, 239);
  return log.november();
}

const briefly = ({ since, until, bound, standardPpb, comparison, contradicted }: ReportedOutage) => [
  ...[minuteOf(since), minuteOf(until), bound && bound / MS, standardPpb],
  ...[comparison && comparison.offset / MS, contradicted],
];

const november = novemberWith(
  [22, holds(10, 22, 12n)],
  [26, holds(10, 26, 17n, 100)],
  // The node has restarted, and counts the largest bound anew.
  [30, holds(10, 30, 9n, 100)],
  [40, ends(10, 40, 7n)],
  [72, holds(60, 72, 12n)],
  [80, ends(60, 80, -300n)],
  [81, holds(60, 79, 21n)],
  [120, ends(100, 120, null)],
  [150, holds(138, 150, 12n)],
  // The end of that outage was lost.
  [232, holds(220, 232, 13n)],
);

test('a report lists each outage of the reference with its largest bound and its comparison', async (t) => {
  const { report, file } = await november;
  t.is(report.version, 4);
  t.deepEqual(decodeReport(file), report);
  t.deepEqual(report.content.referenceOutages.map(briefly), [
    [10, 40, 17n, 100, 7n, false],
    [60, 80, 21n, null, -300n, true],
    [100, 120, null, null, null, false],
    [138, 150, 12n, null, null, false],
    [220, null, 13n, null, null, false],
  ]);
});

test('the pages and the table show the outages of the reference, in both languages', async (t) => {
  const { report, hash } = await november;
  const names = withoutNames(report);
  const english = textOf(reportPage(report, hash, names, 'en'));
  t.regex(
    english,
    /osaka \/ n2\n2026-11-30 20:10:00\n2026-11-30 20:40:00\nfrequency standard, ±100 ppb\n±17\.000\n\+7\.000 ±2\.000\nno contradiction/,
  );
  t.regex(english, /oscillator of the host\n±21\.000\n-300\.000 ±2\.000\ncontradiction.*not ended yet/s);
  t.regex(
    textOf(reportPage(report, hash, names, 'ja')),
    /基準時刻源の途絶.*周波数標準器 ±100 ppb.*矛盾あり.*継続中/s,
  );
  const rows = csvOf(report, hash, names, 'en').split('\r\n');
  const [first, second] = rows.filter((row) => row.startsWith('reference-outage,n2,osaka,'));
  t.regex(
    first ?? '',
    /20:10:00,2026-11-30 20:40:00,.*\+5\.000,\+7\.000,\+9\.000,.*,standard,.*,1800\.000,,\+17\.000$/,
  );
  t.regex(second ?? '', /,contradicted,.*,oscillator,/);
});

test('an outage of the reference belongs only to the months that it touches', async (t) => {
  const log = new LastHours();
  const october = (day: number): bigint => at(`2026-10-${day}`);
  log.cluster.propose('n2', outageCommand(october(30), october(31), 0n));
  log.audits(1, 239);
  t.deepEqual((await log.november()).report.content.referenceOutages, []);
});
