/** Tests how a monthly report shows the periods in which a device was not served. The logs come from the real state machine. */

import test from 'ava';
import { clusterReportSource } from '#operations/auditor/reports/log.js';
import { hexOf } from '#base/bytes.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { deriveReport } from '#reporting/reports/derive.js';
import { decodeReport, type CausedSpan, type MonthlyReport } from '#reporting/reports/core/format.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { durNs } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { keyOf, S } from '../../../support/state-machine/cluster.js';
import {
  putOnRecord,
  recover,
  releasing,
  unitStolen,
} from '../../../support/reporting/reports/concern-stories.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';
import { LastHours, minute, withOutage } from '../../../support/reporting/reports/last-hours.js';
import { at, MonthLog } from '../../../support/reporting/reports/month-log.js';
import { namesIn, pagesOf } from '../../../support/reporting/reports/pages.js';

const minuteOf = (time: bigint): number => Math.round(Number(time - at(minute(0))) / 60e9);
const inMinutes = (spans: readonly CausedSpan[] = []): readonly string[] =>
  spans.map(({ from, to, cause }) => `${minuteOf(from)}-${minuteOf(to)} ${cause}`);

/** Without the time before the first audit. */
const unservedIn = ({ content }: MonthlyReport) =>
  inMinutes(content.devices[0]?.availability.periods.slice(1));

const november = withOutage().november();

test('a report lists 32 minutes without the cluster as an outage, and blames the TAA for no other period', async (t) => {
  const { report, file } = await november;
  t.is(report.version, 4);
  t.deepEqual(decodeReport(file), report);
  t.deepEqual(inMinutes(report.content.outages), ['60-92 outage']);
  const [device] = report.content.devices;
  t.deepEqual(inMinutes(device?.availability.periods), ['0-1 notStarted', '63-93 outage', '153-170 noAudit']);
});

test('the pages and the table show an outage and the availability, in both languages', async (t) => {
  const { report, hash } = await november;
  const names = withoutNames(report);
  const english = textOf(reportPage(report, hash, names, 'en'));
  // Of the 239 minutes since the first audit, 47 were without a lease.
  t.regex(english, /The TAA was out of service for 31 min 59 s.*Availability\n80\.3\d\d %/s);
  t.regex(english, /2026-11-30 21:00:01\n2026-11-30 21:32:00\n31 min 59 s\noutage of the TAA/);
  t.regex(english, /22:50:01\n17 min 1 s\nno audit on record/);
  t.regex(
    textOf(reportPage(report, hash, names, 'ja')),
    /TAAが31分59秒停止しました.*稼働率\n80\.3.*監査の記録なし/s,
  );
  const csv = csvOf(report, hash, names, 'en');
  t.regex(csv, /,withheld_tokens,length_s,periods,bound_ms\r\n/);
  t.regex(csv, /^outage,,,2026-11-30 21:00:01,2026-11-30 21:32:00,.*,outage,.*,1919\.000,,\r$/m);
  t.regex(csv, /^unserved,d-.*,2026-11-30 22:50:01,.*,noAudit,.*,1021\.\d{3},,\r$/m);
  t.regex(csv, /^unserved-total,d-.*,outage,.*,1801\.\d{3},1,\r$/m);
  t.regex(csvOf(report, hash, names, 'ja'), /,長さ \[s\],回数,保証限界 \[ms\]\r\n/);
});

test('a month with an outage does not say "None" under incidents, and explains its two lengths of time', async (t) => {
  const { report, hash } = await november;
  const page = (language: 'en' | 'ja'): string =>
    textOf(reportPage(report, hash, withoutNames(report), language));
  t.regex(page('en'), /Restrictions, stolen keys and incidents\nOutages of the TAA\n2026-11-30 21:00:01/);
  t.regex(page('ja'), /制限・鍵の危殆化・障害\nTAAの停止\n2026-11-30 21:00:01/);
  t.regex(page('en'), /Without service\nEach passed audit .*\nWithout certificate\n.*short outage leaves no/);
  t.regex(page('ja'), /非稼働時間\nTSAは、時刻監査に合格する.*\n空白期間\n有効な時刻差証明書のない時間です/);
});

/** What happens between the audit of minute 10 and that of minute 31, and the periods that the report lists for it. */
const stories: Record<string, readonly [(log: LastHours) => void, ...string[]]> = {
  'two missed audits, which the lease bridges': [(log) => log.audits(12, 30)],
  'failed audits, which end the lease at once': [(log) => log.audits(11, 30, 800n), '11-31 failed'],
  'audits too close to the limit': [(log) => log.audits(11, 30, 500n), '13-31 inconclusive'],
  'a failure, after which the device is switched off': [
    (log) => {
      log.audits(11, 11, 800n);
      log.idle(12, 30);
    },
    '11-14 failed',
    '14-31 noAudit',
  ],
  'passes that the TAA does not certify': [
    (log) => {
      for (let number = 11; number <= 30; number++) log.audit(log.device, 'tsa', minute(number), 0n, false);
    },
    '13-31 notCertified',
  ],
  'a stop, which ends the lease at once': [
    (log) => {
      log.order(minute(11), { command: 'stopClient', device: log.device, reason: 'unpaid' });
      log.idle(12, 28);
      log.order(minute(29), { command: 'releaseClient', device: log.device, reason: 'paid' });
    },
    '11-31 stop',
  ],
  'an emergency stop during which the cluster is off': [
    (log) => {
      const scope = { of: 'all', name: '' } as const;
      const service = log.order(minute(11), {
        command: 'suspendService',
        scope,
        from: null,
        until: null,
        reason: 'x',
      });
      log.order(minute(30), { command: 'resumeService', service, reason: 'over' });
    },
    '11-31 interruption',
  ],
  'the suspension of its only key': [
    (log) => {
      const key = { device: log.device, spki: keyOf('tsa'), reason: 'mislaid' };
      log.order(minute(11), { command: 'suspendCredential', ...key });
      log.idle(12, 28);
      log.order(minute(30), { command: 'restoreCredential', ...key });
    },
    '13-31 keySuspended',
  ],
  'the suspension of a spare key, while the device is switched off': [
    (log) => {
      const key = { device: log.device, spki: keyOf('spare') };
      log.order(minute(11), { command: 'addCredential', ...key });
      log.order(minute(11), { command: 'suspendCredential', ...key, reason: 'not needed' });
      log.idle(12, 30);
    },
    '13-31 noAudit',
  ],
};

for (const [title, [story, ...expected]] of Object.entries(stories))
  test(`a report gives the period and the cause for ${title}`, async (t) => {
    const log = new LastHours();
    log.audits(9, 10);
    story(log);
    log.audits(31, 36);
    log.idle(37, 240);
    t.deepEqual(unservedIn((await log.november()).report), [...expected, '39-240 noAudit']);
  });

test('the time before a recovery is an outage with loss of records, and the hold follows it', async (t) => {
  const log = new LastHours();
  log.idle(4, 8);
  log.audits(9, 10);
  recover(log, minute(200));
  for (let number = 200; number < 230; number += 4) log.compared('n1', minute(number), 0n);
  log.order(minute(230), releasing(log, log.device));
  log.audits(231, 239);
  const { report } = await log.november();
  t.deepEqual(inMinutes(report.content.outages), ['10-200 recordsLost']);
  t.deepEqual(unservedIn(report), ['13-200 recordsLost', '200-231 hold']);
});

test('a device without a lease is unserved from its first missed audit, if the next pass is too late', async (t) => {
  const log = new LastHours();
  log.order(minute(0), { command: 'setDevicePolicy', device: log.device, policy: { lease: durNs(0n) } });
  log.audits(220, 221);
  log.audits(223, 224);
  log.audits(228, 238);
  t.deepEqual(unservedIn((await log.november()).report), ['225-228 noAudit']);
});

test('a month without any interruption keeps format 2, and shows 100 % only if the log shows its rules', async (t) => {
  const log = new MonthLog('2026-10-30', 10);
  const device = log.register('tsa', '2026-10-30');
  const lease = durNs(20n * 86_400n * S);
  const certificateLife = durNs(20n * 86_400n * S);
  log.order('2026-10-30', { command: 'setDevicePolicy', device, policy: { lease, certificateLife } });
  const first = -30 * 1_440;
  for (let number = first; number <= 240; number += 4)
    if ((number - first) % (15 * 1_440) === 0) log.audit(device, 'tsa', minute(number));
    else log.compared('n2', minute(number), 0n);
  log.synchronised('n1', minute(241));
  const { report } = await log.report('2026-11');
  t.is(report.version, 2);
  const names = await namesIn(log, report);
  t.like(pagesOf(report, names), { tone: 'good', rows: [{ Availability: '100.000 %' }] });
  t.like(pagesOf(report, { ...names, background: undefined }), { rows: [{ Availability: 'not recorded' }] });
});

test('under state machine version 9 a month with an outage has the bytes that the release 95081616 derived', async (t) => {
  const { report, hash } = await withOutage(9).november();
  t.deepEqual(
    [report.version, hexOf(hash)],
    [2, 'ebbf64b38d4cd3861bde0c3979f82ae35e66128b1f57b3fbdad6e6f4ddb81174'],
  );
});

test('a report of format 4 keeps its bytes', async (t) => {
  t.is(hexOf((await november).says), '71847a1dd6e541a90230af49fdbb603bf55769236dc79c8eb2f81d7835d8e7f6');
});

test('raising the version corrects no report, and a correction for another reason states the availability', async (t) => {
  const log = new LastHours(9);
  log.audits(220, 222);
  const doubt = log.order(minute(230), unitStolen(log.device, minute(200)));
  const before = await log.november();
  log.synchronised('n1', '2026-12-20');
  await putOnRecord(log, '2026-11');
  log.raise('2026-12-21', 10);
  t.like(await log.report('2026-11'), { saysNothingNew: true, report: { version: 4 } });
  t.deepEqual((await log.report('2026-11', 's-1', before.report.log.size)).file, before.file);
  log.order('2026-12-22', {
    command: 'correctDoubt',
    doubt,
    since: at(minute(100)),
    until: at(minute(230)),
    reason: 'earlier',
  });
  t.like(await log.report('2026-11'), { saysNothingNew: false, report: { version: 4, number: 2 } });
});

test('the availability of a month is the same whatever happens after its end', async (t) => {
  const log = new LastHours();
  log.audits(220, 230);
  const soon = await log.november();
  log.audits(242, 243);
  log.order(minute(250), { command: 'stopClient', device: log.device, reason: 'unpaid' });
  t.deepEqual((await log.report('2026-11')).says, soon.says);
  t.deepEqual(unservedIn(soon.report), ['233-240 outage']);
});

test('an auditor derives the same report from a node that limits the rate of its calls', async (t) => {
  const log = new LastHours();
  log.audits(220, 222);
  const { report, file } = await log.november();
  const { leaves } = log.cluster;
  let reads = 0;
  const call = (method: string, { start = 0, count = 0 }): Promise<unknown> => {
    if (method === 'GetStatus') return Promise.resolve({ value: { logSize: leaves.length } });
    if (method !== 'GetEntries') return Promise.reject(new RpcError('CATCHING_UP'));
    if (++reads === 20) return Promise.reject(new RpcError('RATE_LIMITED'));
    return Promise.resolve({ value: { leaves: leaves.slice(start, start + count) } });
  };
  const source = await clusterReportSource({ call } as unknown as Connection);
  t.like(await deriveReport(source.upTo(source.size), report), { file });
  t.true(reads > 20);
});
