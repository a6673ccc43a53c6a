/** Tests how a monthly report shows a TSA's tokens: those with a wrong time, and those that are recorded in the log. */

import test from 'ava';
import { withIndexedRecords } from '#operations/auditor/reports/found-records.js';
import { decodeReport } from '#reporting/reports/core/format.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { htmlOf } from '#reporting/reports/rendering/html.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { S } from '../../../support/state-machine/cluster.js';
import { FULL_LIST, ListingDevice } from '../../../support/state-machine/recording.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';
import { at, MonthLog } from '../../../support/reporting/reports/month-log.js';
import { memoryLog, withIndex } from '../../../support/operations/memory-log.js';

async function november(log: MonthLog) {
  log.synchronised('n1', '2026-12-20');
  const { file, hash } = await log.report('2026-11');
  const report = decodeReport(file);
  const names = withoutNames(report);
  const rows = reportPage(report, hash, names, 'en').blocks.flatMap((block) =>
    block.kind === 'facts' ? block.rows : [],
  );
  /** In the summary, and then for each device. */
  const facts = (title: string) => rows.flatMap(([name, value]) => (name === title ? [value] : []));
  return {
    report,
    facts,
    csv: csvOf(report, hash, names, 'en'),
    japanese: htmlOf(reportPage(report, hash, names, 'ja')),
  };
}

function faultOn({ cluster }: MonthLog, day: string) {
  const now = (cluster.now = at(day));
  return { at: now, from: now - 60n * S, until: now, offset: 2n * S };
}

for (const version of [8, 9])
  test(`a wrong probe is a time anomaly of its device, at state machine version ${version}`, async (t) => {
    const log = new MonthLog('2026-10-01', version);
    const device = new ListingDevice(log.cluster);
    log.register('other', '2026-10-02');
    device.propose(device.signed({ report: 'tokenFault', ...faultOn(log, '2026-11-05') }));
    const { report, facts } = await november(log);
    const said = 'periods in doubt because the TSA wrote wrong times: 1';
    t.deepEqual(facts('Time anomalies'), [said, said, 'none']);
    t.deepEqual([report.version, facts('Tokens recorded')], [2, []]);
    const doubt = report.content.concerns.find(({ kind }) => kind === 'doubt')?.number ?? 0;
    log.order('2026-12-20', { command: 'withdrawDoubt', doubt, reason: 'the probe was wrong' });
    t.deepEqual((await november(log)).facts('Time anomalies'), ['none', 'none', 'none']);
  });

test('a proposed doubt is named among the time anomalies, beside the audit that caused it', async (t) => {
  const log = new MonthLog('2026-10-01', 9);
  const device = log.register('tsa', '2026-10-02');
  log.audit(device, 'tsa', '2026-11-05T10:00:00Z');
  log.audit(device, 'tsa', '2026-11-05T10:01:00Z', -60_000n);
  const { facts } = await november(log);
  t.is(facts('Time anomalies')[0], 'found by audits: 1\ndoubts about a clock that await a decision: 1');
});

test('a report counts the withheld and the recorded tokens of its own month, for each device', async (t) => {
  const log = new MonthLog('2026-10-01', 9);
  const first = ListingDevice.recording(log.cluster);
  const second = ListingDevice.recording(log.cluster, 'tsa2');
  for (const day of ['2026-10-31', '2026-11-02', '2026-11-30', '2026-12-02']) {
    t.true(first.propose(first.signed({ report: 'wrongTokens', count: 53, ...faultOn(log, day) })).accepted);
    t.true(first.list({ hashes: FULL_LIST }).accepted && second.list().accepted);
  }
  const { report, facts, csv, japanese } = await november(log);
  const said = 'tokens that the gate withheld for a wrong time: 106';
  t.deepEqual(facts('Time anomalies'), [said, said, 'none']);
  t.deepEqual(
    facts('Tokens recorded').map((text) => parseInt(text, 10)),
    [514, 512, 2],
  );
  t.is(report.version, 3);
  t.regex(csv, /,ntp_responses,recorded_tokens,withheld_tokens\r\ndevice,.*,512,106\r/);
  t.regex(japanese, /差し止めたトークン：106件.*記録したトークン.*514件/s);
});

test('token lists are fetched from a node in pages, each of them once', async (t) => {
  const all = Array.from({ length: 2_500 }, (_, index) => ({ index, leaf: new Uint8Array(0) }));
  const node = withIndex(memoryLog([]), ({ start, end, limit }) => {
    t.true(limit < all.length);
    const next = start + limit < end ? start + limit : null;
    return Promise.resolve({ entries: all.slice(start, start + limit), next });
  });
  const log = withIndexedRecords(new MonthLog().upTo(all.length), node);
  let next = 0;
  for await (const { index } of log.records(['tokenList'], { leaf: 0 }))
    next += index === next ? 1 : Infinity;
  t.is(next, all.length);
});
