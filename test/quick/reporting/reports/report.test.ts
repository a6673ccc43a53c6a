/** Tests the contents of a monthly report, derived from real records of the log. */

import test from 'ava';
import { decodeReport, encodeReport } from '#reporting/reports/core/format.js';
import { equalBytes } from '#base/bytes.js';
import type { CborValue } from '#base/cbor.js';
import { DevicesOnRecord } from '#reporting/reports/core/devices-on-record.js';
import { UtcBoundary } from '#reporting/reports/core/utc-boundary.js';
import { MonthLog, at } from '../../../support/reporting/reports/month-log.js';

const HOUR = 3_600_000_000_000n;

test('the report of an uneventful month shows everything certified, no gap, and the clocks of each site', async (t) => {
  const log = new MonthLog();
  const device = log.register('tsa', '2026-10-05');
  for (let day = 10; day <= 31; day++) log.audit(device, 'tsa', `2026-10-${day}T12:00:00Z`);
  for (let day = 1; day <= 30; day++) {
    const date = `2026-11-${day.toString().padStart(2, '0')}`;
    log.compared('n1', `${date}T06:00:00Z`, BigInt(day) * 1_000n);
    log.audit(device, 'tsa', `${date}T11:59:00Z`, 3n);
  }
  log.audit(device, 'tsa', '2026-12-01T12:00:00Z');
  t.is(await log.derive('2026-11'), 'NO_TIME', 'no clock has said yet when the month ended');
  log.synchronised('n1', '2026-12-02');
  const { report, file } = await log.report('2026-11');
  const { content } = report;
  t.is(report.number, 1);
  t.is(content.period.from, at('2026-11-01'));
  t.is(content.period.to, at('2026-12-01'));
  t.is(content.anomalies, 0);
  const [result] = content.devices;
  t.deepEqual(result?.audits, {
    certified: 30,
    inDoubt: 0,
    failed: 0,
    inconclusive: 0,
    voided: 0,
    waiting: 0,
  });
  t.deepEqual(result?.gaps, []);
  t.deepEqual(result?.failures, []);
  t.is(result?.days.length, 30);
  t.deepEqual(
    content.clocks.map(({ node, site, comparisons, offset }) => [node, site, comparisons, offset]),
    [['n1', 'tokyo', 30, { lowest: 1_000n, mean: 15_500n, highest: 30_000n }]] as never,
  );
  t.deepEqual(decodeReport(file), report);
  t.true(equalBytes(encodeReport(decodeReport(file)), file));
});

test('at version 6, a clock that leaves its limit gives one anomaly, its failures, and a gap after the last certificate', async (t) => {
  const log = new MonthLog(undefined, 6);
  const device = log.register('tsa', '2026-10-30');
  log.audit(device, 'tsa', '2026-10-31T12:00:00Z');
  log.audit(device, 'tsa', '2026-11-01T10:00:00Z');
  for (const hour of ['11', '12', '13']) log.audit(device, 'tsa', `2026-11-01T${hour}:00:00Z`, 700n);
  log.audit(device, 'tsa', '2026-11-02T16:00:00Z', 1n);
  log.synchronised('n2', '2026-12-02');
  const { content } = (await log.report('2026-11')).report;
  const result = content.devices[0];
  t.is(content.anomalies, 1);
  t.deepEqual(
    result?.failures.map(({ result, count, first, last }) => ({ result, count, first, last })),
    [{ result: 'failed', count: 3, first: 3, last: 5 }],
  );
  // Certificates live for a day: until 10:00 of the 2nd, and from 16:00 on until 16:00 of the 3rd.
  const gaps = result?.gaps.map(({ from, to }) => [
    Number((from - at('2026-11-01')) / HOUR),
    Number((to - at('2026-11-01')) / HOUR),
  ]);
  t.deepEqual(gaps, [
    [34, 40],
    [64, 720],
  ]);
});

test('a month without audits is one gap; one before the device existed has no report', async (t) => {
  const log = new MonthLog();
  log.register('tsa', '2026-10-20');
  log.synchronised('n1', '2026-12-02');
  const { devices } = (await log.report('2026-11')).report.content;
  t.deepEqual(devices[0]?.gaps, [{ from: at('2026-11-01'), to: at('2026-12-01') }]);
  t.deepEqual(devices[0]?.days, []);
  t.is(await log.derive('2026-09'), 'NO_DEVICES');
  t.is(await log.derive('2026-11', 's-2'), 'NO_DEVICES');
});

test('a device counts from its registration until it is taken back', async (t) => {
  const log = new MonthLog();
  const device = log.register('late', '2026-11-10');
  const gone = log.register('gone', '2026-11-11');
  log.audit(device, 'late', '2026-11-12');
  log.cluster.now = at('2026-11-20');
  log.cluster.order('ada', { command: 'deregisterClient', device: gone, reason: 'mistake' });
  log.synchronised('n1', '2026-12-02');
  const { devices } = (await log.report('2026-11')).report.content;
  t.is(devices[0]?.gaps[0]?.from, devices[0]?.registered);
  t.is(devices[1]?.removed, at('2026-11-20'));
  t.deepEqual(devices[1]?.gaps, [{ from: at('2026-11-11'), to: at('2026-11-20') }]);
  // It was gone before December began.
  log.synchronised('n1', '2027-01-02');
  t.is((await log.report('2026-12')).report.content.devices.length, 1);
});

test('each subscriber sees its own devices only, also when one was registered anew for another', async (t) => {
  const log = new MonthLog();
  const before = log.register('tsa-a', '2026-11-02', 's-1');
  log.audit(before, 'tsa-a', '2026-11-03');
  log.cluster.now = at('2026-11-10');
  log.cluster.order('ada', { command: 'stopClient', device: before, reason: 'sold' });
  const after = log.register('tsa-b', '2026-11-10', 's-2');
  log.audit(after, 'tsa-b', '2026-11-11');
  log.synchronised('n1', '2026-12-02');
  const of = async (subscriber: string) => (await log.report('2026-11', subscriber)).report.content.devices;
  t.deepEqual(
    (await of('s-1')).map(({ device, audits, stops }) => [device, audits.certified, stops.length]),
    [[before, 1, 1]],
  );
  t.deepEqual(
    (await of('s-2')).map(({ device, audits, stops }) => [device, audits.certified, stops.length]),
    [[after, 1, 0]],
  );
});

test('at version 6, while a device is ordered to stop there is no gap; after its release a new audit must come first', async (t) => {
  const log = new MonthLog(undefined, 6);
  const device = log.register('tsa', '2026-10-31');
  log.audit(device, 'tsa', '2026-10-31T12:00:00Z');
  log.audit(device, 'tsa', '2026-11-01T06:00:00Z');
  log.cluster.now = at('2026-11-01T12:00:00Z');
  log.cluster.order('ada', { command: 'stopClient', device, reason: 'maintenance' });
  log.cluster.now = at('2026-11-01T18:00:00Z');
  log.cluster.order('ada', { command: 'releaseClient', device, reason: 'done' });
  log.audit(device, 'tsa', '2026-11-01T20:00:00Z');
  for (let day = 2; day <= 30; day++)
    log.audit(device, 'tsa', `2026-11-${day.toString().padStart(2, '0')}T12:00:00Z`);
  log.synchronised('n1', '2026-12-02');
  const [result] = (await log.report('2026-11')).report.content.devices;
  t.is(result?.gaps.length, 1);
  t.is(result?.gaps[0]?.from, at('2026-11-01T18:00:00Z'));
  t.deepEqual(
    result?.stops.map(({ from, to, reason }) => [from, to, reason]),
    [[at('2026-11-01T12:00:00Z'), at('2026-11-01T18:00:00Z'), 'maintenance']] as never,
  );
});

test('an inserted second belongs to the month that it ends', async (t) => {
  const log = new MonthLog('2016-11-20');
  log.synchronised('n1', '2016-12-01T00:00:05Z', 36);
  const device = log.register('tsa', '2016-12-31');
  log.audit(device, 'tsa', '2016-12-31T23:59:60Z');
  log.audit(device, 'tsa', '2017-01-01T00:00:02Z');
  log.synchronised('n1', '2017-01-01T08:00:00Z', 37);
  log.synchronised('n1', '2017-02-01T08:00:00Z', 37);
  const { content } = (await log.report('2016-12')).report;
  t.deepEqual([content.period.offsetFrom, content.period.offsetTo], [36, 37]);
  t.is(content.period.to - content.period.from, (31n * 86_400n + 1n) * 1_000_000_000n);
  t.deepEqual(
    content.devices[0]?.days.map(({ day, certified }) => [day, certified]),
    [[31, 1]],
  );
  const next = (await log.report('2017-01')).report.content;
  t.is(next.period.from, content.period.to);
  t.is(next.devices[0]?.audits.certified, 1);
});

test('a report states the standard in force, its changes, and the exceptions of a device', async (t) => {
  const log = new MonthLog();
  const usual = log.register('usual', '2026-10-02');
  const strict = log.register('strict', '2026-10-02');
  const MS = 1_000_000n;
  log.cluster.now = at('2026-11-10');
  const changed = log.cluster.order('ada', {
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: { limit: (400n * MS) as never } },
  });
  t.true(changed.accepted, changed.reason);
  log.cluster.now = at('2026-11-20');
  log.cluster.order('ada', {
    command: 'setDevicePolicy',
    device: strict,
    policy: { limit: (100n * MS) as never },
  });
  log.synchronised('n1', '2026-12-02');
  const { standards, devices } = (await log.report('2026-11')).report.content;
  const limits = (list: typeof standards) => list.map(({ since, limit }) => [since, limit / MS]);
  t.deepEqual(limits(standards), [
    [at('2026-11-01'), 500n],
    [at('2026-11-10'), 400n],
  ]);
  t.deepEqual(devices.find(({ device }) => device === usual)?.standards, []);
  t.deepEqual(limits(devices.find(({ device }) => device === strict)?.standards ?? []), [
    [at('2026-11-01'), 500n],
    [at('2026-11-10'), 400n],
    [at('2026-11-20'), 100n],
  ]);
});

test('a report covers the log up to a named leaf, and later records do not change it', async (t) => {
  const log = new MonthLog();
  const device = log.register('tsa', '2026-11-02');
  log.audit(device, 'tsa', '2026-11-03');
  log.audit(device, 'tsa', '2026-11-30T23:59:58Z', 0n, false);
  log.synchronised('n1', '2026-12-02');
  const size = log.cluster.leaves.length;
  const then = await log.report('2026-11', 's-1', size);
  t.is(then.report.content.devices[0]?.audits.voided, 1, 'its deadline had passed');
  log.audit(device, 'tsa', '2026-12-03');
  t.true(equalBytes((await log.report('2026-11', 's-1', size)).file, then.file));
  const later = await log.report('2026-11');
  t.false(equalBytes(later.file, then.file));
  t.true(equalBytes(later.says, then.says));
});

test('a release ends every stop of its device, whichever it names', (t) => {
  const devices = new DevicesOnRecord();
  const add = (leaf: number, type: string, more: Readonly<Record<string, string | number>>): void =>
    devices.add(
      leaf,
      new Map<string, CborValue>(Object.entries({ type, time: leaf * 10, device: 'd-1', ...more })),
    );
  devices.add(
    1,
    new Map<string, CborValue>([
      ...Object.entries({ type: 'registration', time: 1, device: 'd-1', subscriber: 's-1' }),
      ['policy', new Map()],
    ]),
  );
  add(2, 'stopOrder', { reason: 'service suspended' });
  add(3, 'stopOrder', { reason: 'its own fault' });
  add(4, 'stopRelease', { order: 3 });
  t.deepEqual(
    devices.of('s-1')[0]?.stops.map(({ from, to }) => [from, to]),
    [
      [20n, 40n],
      [30n, 40n],
    ] as never,
  );
});

test('clock records in the first second of a month count for it, and those in a leap second before it do not', (t) => {
  const midnight = 1_483_228_800n;
  const offsetBy = (...said: readonly (readonly [taiS: bigint, taiMinusUtc: number, leap: string])[]) => {
    const boundary = new UtcBoundary(midnight);
    said.forEach(([taiS, taiMinusUtc, leap], i) => {
      const best = taiS * 1_000_000_000n + 200_000_000n;
      const clock = { earliest: best, best, latest: best, taiMinusUtc, leap };
      const record = { node: `n${i}`, time: best, clock: new Map<string, CborValue>(Object.entries(clock)) };
      boundary.add(new Map<string, CborValue>(Object.entries(record)));
    });
    return boundary.offset;
  };
  t.is(offsetBy([midnight + 37n, 37, 'none']), 37);
  // 23:59:60, with the offset that ends with it; then a second after midnight.
  t.is(offsetBy([midnight + 36n, 36, 'inProgress'], [midnight + 38n, 37, 'inProgress']), 37);
});
