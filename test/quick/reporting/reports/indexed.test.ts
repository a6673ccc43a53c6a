/** Tests that a node's history index gives the same monthly report as reading the whole log, wherever the index's files begin and end. */

import test from 'ava';
import { queryAudits } from '#reporting/history/past-audits.js';
import { queryClocks } from '#reporting/history/past-clocks.js';
import { queryRecords } from '#reporting/history/past-records.js';
import { readSegmentOutline, StoredSegment } from '#reporting/history/stored-segment.js';
import { SegmentBuilder } from '#reporting/history/segment.js';
import { equalBytes } from '#base/bytes.js';
import { deriveReport } from '#reporting/reports/derive.js';
import { indexedLog } from '#reporting/reports/indexed.js';
import { parseMonth } from '#base/time/month.js';
import { MonthLog } from '../../../support/reporting/reports/month-log.js';

for (const version of [6, 10])
  test(`a report derived through the history index has the same bytes, even after the log has grown, at version ${version}`, async (t) => {
    const log = new MonthLog('2026-10-30', version);
    const device = log.register('tsa', '2026-10-30');
    log.audit(device, 'tsa', '2026-10-31T12:00:00Z');
    log.compared('n2', '2026-10-31T23:59:59Z', 1n);
    for (let day = 1; day <= 30; day += 2) {
      const date = `2026-11-${day.toString().padStart(2, '0')}`;
      log.compared('n2', `${date}T01:00:00Z`, 5_000n);
      log.audit(device, 'tsa', `${date}T12:00:00Z`, day === 7 ? 800n : 2n, day !== 9);
    }
    log.audit(device, 'tsa', '2026-11-30T23:59:59Z', 0n, false);
    log.synchronised('n1', '2026-12-02');
    const size = log.cluster.leaves.length;
    log.compared('n2', '2026-12-02T01:00:00Z', 1n);
    log.audit(device, 'tsa', '2026-12-03');
    const { leaves } = log.cluster;
    const stretches = [0, 40, 41].map((first, i, all) => {
      const stretch = new SegmentBuilder(first);
      for (const leaf of leaves.slice(first, all[i + 1])) stretch.add(leaf);
      const parts = stretch.encode();
      const part = (number: number): Uint8Array => parts[number] ?? new Uint8Array(0);
      return first === 41 ? stretch : new StoredSegment(readSegmentOutline(part), part);
    });
    const found = {
      rows: (question: Parameters<typeof queryAudits>[1]) =>
        Promise.resolve(queryAudits(stretches, { ...question, limit: 4 })),
      records: (question: Parameters<typeof queryRecords>[1]) =>
        Promise.resolve(queryRecords(stretches, { ...question, limit: 3 })),
      clocks: (question: Parameters<typeof queryClocks>[1]) =>
        Promise.resolve(queryClocks(stretches, question)),
    };
    const read = (start: number, count: number) => Promise.resolve(leaves.slice(start, start + count));
    const month = parseMonth('2026-11') ?? 0;
    for (const upTo of [size, leaves.length]) {
      const derived = await deriveReport(indexedLog(read, found, upTo), { subscriber: 's-1', month });
      const scanned = await log.report('2026-11', 's-1', upTo);
      t.true(typeof derived !== 'string' && equalBytes(derived.file, scanned.file), `up to ${upTo}`);
    }
  });

test('a comparison of a clock counts for its day in UTC, although days of TAI begin earlier', async (t) => {
  const log = new MonthLog('2026-10-30');
  log.register('tsa', '2026-10-30');
  const compared = {
    '10-31T23:59:59': 900n,
    '11-01T00:00:00': -3_000_000_001n,
    '11-01T00:03:00': 4n,
    '11-01T23:59:59': 1_500_000_000n,
    '11-02T00:00:00': 7n,
    '11-30T23:59:59': 8n,
    '12-01T00:00:00': 900n,
  };
  for (const [time, offset] of Object.entries(compared)) log.compared('n2', `2026-${time}Z`, offset);
  log.synchronised('n1', '2026-12-02');
  const [clock] = (await log.report('2026-11')).report.content.clocks;
  t.deepEqual(
    clock?.days.map(({ day, comparisons, offset }) => [day, comparisons, ...Object.values(offset)]),
    [
      [1, 3, -3_000_000_001n, -499_999_999n, 1_500_000_000n],
      [2, 1, 7n, 7n, 7n],
      [30, 1, 8n, 8n, 8n],
    ],
  );
});
