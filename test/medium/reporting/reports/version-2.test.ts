/** Tests format version 2 of the monthly report: when it applies, what it counts, and which reported months it corrects. */

import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { reportTasks } from '#node/core/report-schedule.js';
import { decodeReport, encodeReport } from '#reporting/reports/core/format.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { htmlOf } from '#reporting/reports/rendering/html.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { formatMonth } from '#base/time/month.js';
import { durNs, taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { keyOf, S } from '../../../support/state-machine/cluster.js';
import {
  closing,
  incident,
  putOnRecord,
  recover,
  releasing,
  unitStolen,
} from '../../../support/reporting/reports/concern-stories.js';
import { withoutNames, exampleReport } from '../../../support/reporting/reports/example.js';
import { at, MonthLog } from '../../../support/reporting/reports/month-log.js';

const HOUR = 3_600n * S;
const day = (number: number, time = '00:00'): string =>
  `2026-11-${String(number).padStart(2, '0')}T${time}:00Z`;

/** A device that is audited twice a day, with certificates that last a day. */
function november(version: number) {
  const log = new MonthLog('2026-10-01', version);
  const device = log.register('tsa', '2026-10-31');
  log.audit(device, 'tsa', '2026-10-31T18:00:00Z');
  const audits = (first: number, last: number): void => {
    for (let number = first; number <= last; number++)
      for (const time of ['06:00', '18:00']) log.audit(device, 'tsa', day(number, time));
  };
  return { log, device, audits };
}

/** The same, without any event, and reported. */
async function reported(version: number) {
  const story = november(version);
  story.audits(1, 30);
  story.log.synchronised('n1', '2026-12-20');
  await putOnRecord(story.log, '2026-11');
  return story;
}

/** The months that nodes will derive again because of what was recorded since their reports. */
function monthsToCorrect({ cluster: { stateMachine, now } }: MonthLog): readonly string[] {
  const { members } = stateMachine.membership().current;
  const situation = {
    reports: stateMachine.reports(),
    subscribers: [],
    members,
    reportDay: 20,
    taiMinusUtc: 37,
  };
  return reportTasks({ ...situation, born: taiNs(0n), now: taiNs(now + HOUR) }).map(({ month }) =>
    formatMonth(month),
  );
}

const hoursOf = (ns: bigint | undefined): number => Math.round(Number(ns) / Number(HOUR / 10n)) / 10;

test('a report of format 1 has the bytes that the release 49c8dd97 derived', async (t) => {
  const { hash, says, file, report } = (await exampleReport(6)).derived;
  t.is(hexOf(hash), 'f564872f47b27d90be7c705d1cc50609661a86aad713b15c776b539f41e44b5d');
  t.is(hexOf(says), '47cd8f514a709af1fc5e2556074ba39330a065642e7b0c4c5d2204025592cc53');
  t.deepEqual(decodeReport(file), report);
});

test('the format follows the version in force at the size of the report, whatever came after', async (t) => {
  const { log, device, audits } = november(6);
  audits(1, 9);
  log.order(day(10), { command: 'stopClient', device, reason: 'unpaid' });
  log.synchronised('n1', '2026-12-20');
  const before = await log.report('2026-11');
  const raised = log.raise('2026-12-21', 7);
  log.order('2026-12-22', unitStolen(device, day(1)));
  const versionAt = async (size: number) => (await log.report('2026-11', 's-1', size)).report.version;
  t.deepEqual([await versionAt(raised), await versionAt(raised + 1)], [1, 2]);
  t.deepEqual((await log.report('2026-11', 's-1', before.report.log.size)).file, before.file);
  const { file, report } = await log.report('2026-11');
  t.deepEqual(decodeReport(file), report);
  t.throws(() => decodeReport(encodeReport({ ...report, version: 5 as 2 })), { message: /version/i });
});

test('a device that was stopped for 5.6 days has a gap of that length', async (t) => {
  const gapsUnder = async (version: number) => {
    const { log, device, audits } = november(version);
    audits(1, 9);
    log.order(day(10, '15:36'), { command: 'stopClient', device, reason: 'unpaid' });
    log.order('2026-11-16T05:59:55Z', { command: 'releaseClient', device, reason: 'paid' });
    audits(16, 30);
    log.synchronised('n1', '2026-12-02');
    return (await log.report('2026-11')).report.content.devices[0];
  };
  const device = await gapsUnder(7);
  t.is(hoursOf(device?.uncovered), 134.4);
  t.like(device?.gaps, [{ from: at(day(10, '15:36')) }]);
  t.is(((await gapsUnder(6))?.uncovered ?? 0n) / S, 5n, 'format 1 stays as it was');
});

test('certificates in doubt are counted apart, cover no time, and stand in the table', async (t) => {
  const { log, device, audits } = november(7);
  audits(1, 14);
  log.order(day(15), unitStolen(device, day(10)));
  audits(15, 30);
  log.synchronised('n1', '2026-12-02');
  const { report, hash } = await log.report('2026-11');
  const [result] = report.content.devices;
  t.like(result?.audits, { certified: 50, inDoubt: 10 });
  t.like(result?.days[9], { day: 10, certified: 0, inDoubt: 2 });
  t.like(result?.gaps, [{ from: at(day(10)) }]);
  t.is(hoursOf(result?.uncovered), 5 * 24 + 6);
  const names = withoutNames(report);
  t.regex(htmlOf(reportPage(report, hash, names, 'en')), /60, of which 50 were certified/);
  const csv = csvOf(report, hash, names, 'en');
  t.regex(csv, /,report_sha256,in_doubt,kind,cause,number,reported_utc,withdrawn,node,ntp_responses\r\n/);
  t.regex(
    csv,
    /^concern,d-\w+,d-\w+,2026-11-10 00:00:00,2026-11-15 00:00:00,.*,doubt,unitKey,\d+,2026-11-15 00:00:00,false,,\r$/m,
  );
});

test('from version 8 on a stolen unit spares certificates, and an earlier report keeps its bytes', async (t) => {
  const { log, device, audits } = november(7);
  audits(1, 14);
  log.order(day(15), unitStolen(device, day(10)));
  log.synchronised('n1', '2026-12-02');
  const before = await log.report('2026-11');
  t.regex(
    htmlOf(reportPage(before.report, before.hash, withoutNames(before.report), 'en')),
    /is in doubt, whatever its date/,
  );
  log.raise('2026-12-03', 8);
  t.like((await log.report('2026-11')).report.content.devices, [{ audits: { certified: 28, inDoubt: 0 } }]);
  t.deepEqual((await log.report('2026-11', 's-1', before.report.log.size)).file, before.file);
});

test('the summary states the intervals by which the devices were audited', async (t) => {
  const summaryWith = async (others: readonly string[]): Promise<string> => {
    const { log, device } = november(8);
    log.order('2026-10-31T19:00:00Z', {
      command: 'setDevicePolicy',
      device,
      policy: { interval: durNs(3n * S) },
    });
    for (const name of others) log.register(name, day(2));
    log.synchronised('n1', '2026-12-02');
    const { report, hash } = await log.report('2026-11');
    const { blocks } = reportPage(report, hash, withoutNames(report), 'en');
    return (
      blocks
        .find((block) => block.kind === 'facts')
        ?.rows.filter(([, text]) => text.includes('every'))
        .join('\n') ?? ''
    );
  };
  t.regex(await summaryWith([]), /^Audit standard,.*every 3 s$/);
  t.regex(await summaryWith(['other']), /^Standard of .*every 3 s\nStandard of the others,.*every 1 m/);
});

test('the lost period and the hold of a recovery are a gap, and skipped audit numbers are not counted', async (t) => {
  const { log, device, audits } = november(7);
  audits(1, 9);
  log.synchronised('n1', day(10));
  recover(log, day(12));
  log.order(day(13), releasing(log, device));
  audits(13, 30);
  log.synchronised('n1', '2026-12-02');
  t.true((log.cluster.stateMachine.device(device)?.lastSequence ?? 0) > 10_000_000);
  const [result] = (await log.report('2026-11')).report.content.devices;
  t.like(result?.audits, { certified: 54, inDoubt: 0, waiting: 0 });
  t.is(hoursOf(result?.uncovered), 3 * 24 + 6);
});

for (const version of [6, 7]) {
  test(`a late doubt corrects a month that was reported under version ${version}, and so does its withdrawal`, async (t) => {
    const { log, device } = await reported(version);
    if (version === 6) log.raise('2026-12-21', 7);
    t.deepEqual(monthsToCorrect(log), []);
    const doubt = log.order('2026-12-22', unitStolen(device, day(26)));
    t.deepEqual(monthsToCorrect(log), ['2026-11']);
    const corrected = await log.report('2026-11');
    t.like(corrected, { saysNothingNew: false, report: { version: 2, number: 2 } });
    t.like(corrected.report.content.devices[0]?.audits, { certified: 50, inDoubt: 10 });
    await putOnRecord(log, '2026-11');
    t.deepEqual(monthsToCorrect(log), []);

    log.order('2026-12-23', { command: 'withdrawDoubt', doubt, reason: 'the HSM was only moved' });
    t.deepEqual(monthsToCorrect(log), ['2026-11']);
    const again = await log.report('2026-11');
    t.like(again, { saysNothingNew: false, report: { number: 3 } });
    t.like(again.report.content.devices[0]?.audits, { certified: 60, inDoubt: 0 });
    t.like(again.report.content.concerns, [{ kind: 'doubt', withdrawn: true }]);
  });
}

test('a doubt from before version 7 corrects its month once it is entered; until then reports say so', async (t) => {
  const { log, device, audits } = november(6);
  audits(1, 9);
  log.order(day(10), { command: 'revokeCredential', device, spki: keyOf('tsa'), reason: 'stolen' });
  log.synchronised('n1', '2026-12-20');
  await putOnRecord(log, '2026-11');
  log.raise('2026-12-21', 7);
  const { report, hash } = await log.report('2026-11');
  t.false(report.log.doubtsComplete);
  t.regex(
    htmlOf(reportPage(report, hash, withoutNames(report), 'en')),
    /not yet entered all earlier causes of doubt/,
  );

  const found = new DoubtsInLog();
  log.cluster.leaves.forEach((leaf, index) => found.inspect(index, recordOf(leaf) ?? new Map()));
  log.order('2026-12-22', {
    command: 'enterDoubts',
    doubts: found.missing(),
    logSize: log.cluster.leaves.length,
  });
  t.deepEqual(monthsToCorrect(log), ['2026-11']);
  const corrected = await log.report('2026-11');
  t.like(corrected, { saysNothingNew: false, report: { log: { doubtsComplete: true } } });
  t.like(corrected.report.content.devices[0]?.audits, { certified: 0, inDoubt: 18 });
});

test('the new report format alone causes no correction, even if a month is derived again', async (t) => {
  const { log, device, audits } = november(6);
  audits(1, 9);
  log.order(day(10), { command: 'stopClient', device, reason: 'unpaid' });
  log.synchronised('n1', '2026-12-20');
  await putOnRecord(log, '2026-11');
  log.raise('2026-12-21', 7);
  t.deepEqual(monthsToCorrect(log), []);
  log.order('2026-12-22', closing(log));
  log.order('2026-12-22', { command: 'releaseClient', device, reason: 'paid' });
  const doubt = log.order('2026-12-23', unitStolen(device, day(1)));
  log.order('2026-12-23', {
    command: 'correctDoubt',
    doubt,
    since: at('2026-12-01'),
    until: at('2026-12-23'),
    reason: 'typo',
  });
  t.deepEqual(monthsToCorrect(log), ['2026-11']);
  t.like(await log.report('2026-11'), { saysNothingNew: true, report: { version: 2 } });
});

test('an incident that is dated back corrects its month; that it ends later does not', async (t) => {
  const { log } = await reported(7);
  log.order('2026-12-21', incident({ subscribers: ['s-1'], since: at(day(28)) }));
  t.deepEqual(monthsToCorrect(log), ['2026-11']);
  t.false((await log.report('2026-11')).saysNothingNew);
  await putOnRecord(log, '2026-11');
  log.order('2026-12-22', closing(log));
  t.deepEqual(monthsToCorrect(log), []);
  t.true((await log.report('2026-11')).saysNothingNew);
});
