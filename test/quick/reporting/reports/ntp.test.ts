/** Tests the daily summaries of NTP service: which ones the state machine accepts, and how a monthly report adds them up. */

import test from 'ava';
import type { NtpSummary } from '#state-machine/ntp.js';
import { decodeReport } from '#reporting/reports/core/format.js';
import { ReportDeriver } from '#reporting/reports/derive.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { htmlOf } from '#reporting/reports/rendering/html.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { parseMonth } from '#base/time/month.js';
import { durNs } from '#base/time/types.js';
import { MS, typesOf, type Step } from '../../../support/state-machine/cluster.js';
import { at, MonthLog } from '../../../support/reporting/reports/month-log.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';

const summary = (device: string, day: string, responses: number, boundMs = 2n): NtpSummary => ({
  device,
  first: at(`${day}T00:00:01Z`),
  last: at(`${day}T23:59:59Z`),
  responses,
  bound: durNs(boundMs * MS),
});

function served(log: MonthLog, node: string, label: string, ...summaries: NtpSummary[]): Step {
  log.cluster.now = at(label);
  return log.cluster.propose(node, { kind: 'ntpServed', summaries });
}

test('NTP records need version 7, a registered device for a key, and a day that has passed', (t) => {
  for (const version of [6, 7]) {
    const log = new MonthLog('2026-10-01', version);
    const device = log.register('tsa', '2026-10-02');
    const issue = { kind: 'ntpKeyIssued', device, keyId: 1234, identity: 'ada', fresh: true } as const;
    const day = summary(device, '2026-10-03', 5);
    t.is(log.cluster.propose('n1', issue).accepted, version === 7);
    t.is(served(log, 'n1', '2026-10-04', day).accepted, version === 7);
    if (version === 6) continue;
    t.is(log.cluster.propose('n1', { ...issue, device: 'd-unknown' }).reason, 'DEVICE_UNKNOWN');
    const impossible = [
      summary(device, '2026-10-04', 1),
      { ...day, responses: 0 },
      { ...day, first: at('2026-10-02') },
      { ...day, first: day.last, last: day.first },
    ];
    for (const wrong of impossible)
      t.deepEqual(typesOf(served(log, 'n1', '2026-10-04', day, wrong)), ['refused']);
  }
});

test('a report adds up the NTP days of its month by node, counts a repeated one once, and takes a late one', async (t) => {
  const log = new MonthLog('2026-10-01', 7);
  const device = log.register('tsa', '2026-10-02');
  const other = log.register('other', '2026-10-02', 's-2');
  const days = [summary(device, '2026-11-01', 100), summary(device, '2026-11-02', 20, 7n)];
  served(log, 'n2', '2026-11-03', summary(device, '2026-10-31', 1), ...days, summary(other, '2026-11-02', 9));
  served(log, 'n2', '2026-11-03', ...days);
  log.synchronised('n1', '2026-12-01T00:05:00Z');
  const deriver = new ReportDeriver();
  const derive = async (size?: number) => {
    const derived = await deriver.derive(log.upTo(size), {
      subscriber: 's-1',
      month: parseMonth('2026-11') ?? 0,
    });
    return typeof derived === 'string'
      ? derived
      : decodeReport(derived.file).content.devices.map(({ ntp }) => ntp);
  };
  const fromN2 = {
    node: 'n2',
    days: 2,
    responses: 120,
    bound: 7n * MS,
    first: at('2026-11-01T00:00:01Z'),
    last: at('2026-11-02T23:59:59Z'),
  };
  t.deepEqual(await derive(), [[fromN2]]);
  const { report, hash } = await log.report('2026-11');
  const names = withoutNames(report);
  t.regex(htmlOf(reportPage(report, hash, names, 'en')), /120 responses from n2 on 2 days, .* ±7 ms/);
  t.regex(csvOf(report, hash, names, 'en'), /^ntp,d-.*,2026-11-02 23:59:59,.*,n2,120\r$/m);
  const size = log.cluster.leaves.length;
  const late = summary(device, '2026-11-30', 3);
  served(log, 'n1', '2026-12-05', late, summary(device, '2026-12-01', 4));
  const { first, last, bound } = late;
  t.deepEqual(await derive(), [[{ node: 'n1', days: 1, responses: 3, first, last, bound }, fromN2]]);
  t.is(log.cluster.stateMachine.reports().later.get('2026-11/s-1')?.leaf !== undefined, true);
  t.deepEqual(await derive(size), [[fromN2]], 'a confirming node derives the earlier report again');
});
