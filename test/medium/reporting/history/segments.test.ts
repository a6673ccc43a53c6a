import test from 'ava';
import { instantOf, resultOf, type AuditRow } from '#reporting/history/audit-row.js';
import { queryAudits, type AuditQuery } from '#reporting/history/past-audits.js';
import { readSegmentOutline, StoredSegment } from '#reporting/history/stored-segment.js';
import { SegmentBuilder, type Segment } from '#reporting/history/segment.js';
import { queryRecords } from '#reporting/history/past-records.js';
import { groupOf, type SegmentGroup } from '#reporting/history/segment-group.js';
import { queryTrend } from '#reporting/history/trend.js';
import { durNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { comparison } from '../../../support/state-machine/confirmation-story.js';
import { recover, releasing } from '../../../support/reporting/reports/concern-stories.js';
import { MonthLog } from '../../../support/reporting/reports/month-log.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { rowsFrom } from '../../../support/reporting/history/rows.js';

const ALL: Omit<AuditQuery, 'device'> = {
  period: { from: 0n, to: 1n << 62n },
  from: 0,
  failed: false,
  limit: 1000,
};

/** Audits that pass, fail and come to nothing, a stop, and a certificate that is late. */
function audited(): { readonly device: string; readonly leaves: readonly Uint8Array[] } {
  const story = new AuditedDevice();
  for (let round = 0; round < 4; round++) {
    story.audit();
    story.wait(60n * S);
    story.audit(700n * MS);
    story.wait(S);
    story.voidedAudit();
    story.audit(-3n * MS, 40n * S);
    story.wait(60n * S);
  }
  story.order({ command: 'stopClient', device: story.device, reason: 'maintenance' });
  story.audit();
  return { device: story.device, leaves: story.cluster.leaves };
}

const story = audited();
const rows = rowsFrom(story.leaves.map((leaf, index) => ({ index, leaf })));

/** The log in stretches of this length, as they are written and read. */
function stretchesOf(leaves: readonly Uint8Array[], length: number): readonly Segment[] {
  const stretches: Segment[] = [];
  for (let first = 0; first < leaves.length; first += length) {
    const growing = new SegmentBuilder(first);
    for (const leaf of leaves.slice(first, first + length)) growing.add(leaf);
    const parts = growing.encode();
    const read = (part: number): Uint8Array => parts[part] ?? new Uint8Array(0);
    // The last one is still growing.
    stretches.push(
      growing.end < first + length ? growing : new StoredSegment(readSegmentOutline(read), read),
    );
  }
  return stretches;
}

for (const length of [1, 2, 7, 1000]) {
  const stretches = stretchesOf(story.leaves, length);
  const ask = (question: Partial<AuditQuery>) =>
    queryAudits(stretches, { ...ALL, device: story.device, ...question });

  test(`stretches of ${length} leaves give the rows that the whole log gives`, (t) => {
    t.deepEqual(ask({}), { audits: rows, next: null });
    t.deepEqual(ask({ device: 'd-another' }), { audits: [], next: null });
  });

  test(`pages of stretches of ${length} leaves follow each other without a gap`, (t) => {
    const pages: AuditRow[] = [];
    let next: number | null = 0;
    while (next !== null) {
      const page = ask({ from: next, limit: 3 });
      pages.push(...page.audits);
      next = page.next;
    }
    t.deepEqual(pages, rows);
  });

  test(`stretches of ${length} leaves know which audits ended without a certificate, and when`, (t) => {
    const failed = rows.filter((row) => resultOf(row) !== 'passed');
    t.deepEqual(ask({ failed: true }).audits, failed);
    const { found } = failed[2] as AuditRow;
    const period = { from: found?.earliest ?? 0n, to: found?.latest ?? 0n };
    t.deepEqual(ask({ failed: true, period }).audits, failed.slice(2, 3));
  });

  test(`stretches of ${length} leaves find records by what they are about`, (t) => {
    const find = (filter: Parameters<Segment['leavesAbout']>[0]): readonly number[] =>
      stretches.flatMap((stretch) => stretch.leavesAbout(filter));
    const naive = (isMeant: (record: ReadonlyMap<string, unknown>) => boolean): readonly number[] =>
      story.leaves.flatMap((leaf, index) => (isMeant(recordOf(leaf) ?? new Map()) ? [index] : []));
    t.deepEqual(
      find({ type: 'voided' }),
      naive((record) => record.get('type') === 'voided'),
    );
    t.deepEqual(
      find({ device: story.device, node: 'n1' }),
      naive((record) => record.get('device') === story.device && record.get('node') === 'n1'),
    );
    t.deepEqual(
      find({ person: 'root-admin' }),
      naive((record) => record.get('signer') === 'root-admin'),
    );
    t.is(find({}).length, story.leaves.length);
    t.deepEqual(find({ person: 'nobody' }), []);
  });
}

test('a stored stretch is read only if it mentions the subject of the query', (t) => {
  const growing = new SegmentBuilder(0);
  for (const leaf of story.leaves) growing.add(leaf);
  const parts = growing.encode();
  const outline = readSegmentOutline((part) => parts[part] as Uint8Array);
  const isRead = (filter: Parameters<Segment['leavesAbout']>[0]): boolean => {
    let reads = 0;
    const stored = new StoredSegment(outline, (part) => ((reads += 1), parts[part] as Uint8Array));
    t.deepEqual(stored.leavesAbout(filter), growing.leavesAbout(filter));
    return reads > 0;
  };
  t.true(isRead({ type: 'measurement', node: 'n1' }));
  t.true(isRead({ types: ['notice', 'voided'] }));
  t.true(isRead({ person: 'root-admin' }));
  t.false(isRead({ type: 'measurement', node: 'n' }));
  t.false(isRead({ type: 'measurement', person: 'root-admin' }));
  t.false(isRead({ types: ['measure', 'forkEvidence'] }));
  t.false(isRead({ person: 'admin' }));
});

test('the audits of a device that has none there are not looked for among the subjects', (t) => {
  const growing = new SegmentBuilder(0);
  for (const leaf of story.leaves) growing.add(leaf);
  const parts = growing.encode();
  const asked = new Set<number>();
  const read = (part: number): Uint8Array => (asked.add(part), parts[part] ?? new Uint8Array(0));
  const stored = new StoredSegment(readSegmentOutline(read), read);
  t.deepEqual(stored.leavesAbout({ type: 'certificate', device: 'd-another' }), []);
  t.deepEqual([...asked], [0]);
  for (const type of ['measurement', 'certificate', 'voided', 'stopOrder']) {
    const filter = { type, device: story.device };
    t.notDeepEqual(growing.leavesAbout(filter), []);
    t.deepEqual(stored.leavesAbout(filter), growing.leavesAbout(filter));
  }
});

test('an audit that waits for its certificate has not failed', (t) => {
  const open = story.leaves.slice(0, rows[0]?.end?.leaf);
  const ask = (failed: boolean) =>
    queryAudits(stretchesOf(open, 2), { ...ALL, device: story.device, failed }).audits.map(resultOf);
  t.deepEqual(ask(false), ['waiting']);
  t.deepEqual(ask(true), []);
});

test('the trend of a device counts each audit once in its step, however the log is cut', (t) => {
  const step = 100n * S;
  const question = { of: { device: story.device }, period: ALL.period, step, start: 0, end: Infinity };
  const inStep = (from: bigint) => rows.filter((row) => instantOf(row) / step === from / step);
  const counted = (from: bigint, ...results: readonly string[]) =>
    inStep(from).filter((row) => results.includes(resultOf(row))).length;
  const expected = [...new Set(rows.map((row) => (instantOf(row) / step) * step))].map((from) => ({
    from,
    count: inStep(from).length,
    faults: counted(from, 'failed'),
    undecided: counted(from, 'voided', 'inconclusive'),
  }));
  for (const length of [1, 7, 1000])
    t.deepEqual(
      queryTrend(stretchesOf(story.leaves, length), question).steps.map(
        ({ range: _range, bound: _bound, ...counts }) => counts,
      ),
      expected,
    );
});

test('the trend of a clock has the same extremes by minutes and by days, from stored stretches', (t) => {
  const clock = new AuditedDevice();
  for (const offset of [5n, -7n, 3n, 9n]) {
    clock.cluster.propose('n1', { ...comparison, offset: durNs(offset) });
    clock.cluster.propose('n2', { ...comparison, offset: durNs(100n * offset) });
    clock.wait(300n * S);
  }
  const stretches = stretchesOf(clock.cluster.leaves, 3);
  const ranges = (step: bigint) =>
    queryTrend(stretches, {
      of: { node: 'n1' },
      period: ALL.period,
      step,
      start: 0,
      end: Infinity,
    }).steps.map(({ range }) => [range?.lowest, range?.highest]);
  t.deepEqual(ranges(300n * S), [
    [5n, 5n],
    [-7n, -7n],
    [3n, 3n],
    [9n, 9n],
  ]);
  t.deepEqual(ranges(1000n * 86_400n * S), [[-7n, 9n]]);
});

test('audits on both sides of the jump at a recovery are read with their ends', (t) => {
  const log = new MonthLog('2026-10-01', 7);
  const device = log.register('tsa', '2026-10-02');
  for (const day of ['03', '04']) log.audit(device, 'tsa', `2026-10-${day}`);
  recover(log, '2026-11-01');
  log.order('2026-11-02', releasing(log, device));
  for (const day of ['03', '04', '05']) log.audit(device, 'tsa', `2026-11-${day}`);
  const { leaves } = log.cluster;
  const stored = stretchesOf(leaves, leaves.length);
  // An end that is not matched with its row makes every later row of the stretch wait in memory.
  t.deepEqual(
    stored[0]?.auditsOf(device).map(({ kind }) => kind),
    Array(5).fill('measured'),
  );
  const { audits } = queryAudits(stored, { ...ALL, device });
  t.deepEqual(audits, rowsFrom(leaves.map((leaf, index) => ({ index, leaf }))));
  t.true((audits[2]?.sequence ?? 0) > 10_000_000);
});

function groupsOf(segments: readonly Segment[], length: number): readonly SegmentGroup[] {
  return Array.from({ length: Math.ceil(segments.length / length) }, (_, n) =>
    groupOf(segments.slice(n * length, (n + 1) * length) as StoredSegment[]),
  );
}

for (const length of [2, 5])
  test(`groups of ${length} segments answer as their segments do`, (t) => {
    const { device } = story;
    const end = story.leaves.length - 2;
    const single = stretchesOf(story.leaves, 1);
    const groups = groupsOf(single, length);
    const filters = [
      {},
      { device },
      { device, type: 'stopOrder' },
      { types: ['voided'] },
      { person: 'root-admin' },
    ];
    for (const row of rows) {
      const audits = { ...ALL, device, period: { from: instantOf(row), to: instantOf(row) } };
      t.deepEqual(queryAudits(groups, audits), queryAudits(single, audits));
      const trend = { of: { device }, period: ALL.period, step: 60n * S, start: row.leaf + 1, end };
      t.deepEqual(queryTrend(groups, trend), queryTrend(single, trend));
      for (const filter of filters)
        for (const newest of [false, true]) {
          const records = { filter, start: row.leaf, end, limit: 3, newest };
          t.deepEqual(queryRecords(groups, records), queryRecords(single, records));
        }
    }
  });

test('a query visits only the segments of groups that may hold its answer', (t) => {
  const groups = groupsOf(stretchesOf(story.leaves, 1), 4);
  const visits = (query: (isSpent: () => boolean) => unknown): number => {
    let count = 0;
    query(() => ++count < 0);
    return count;
  };
  const range = { start: 0, end: Infinity, limit: 9, newest: false };
  const { device } = story;
  t.is(
    visits((spent) => queryRecords(groups, { ...range, filter: { type: 'registration' } }, spent)),
    4,
  );
  t.is(
    visits((spent) =>
      queryRecords(groups, { ...range, filter: { device, type: 'tokenList' }, tokens: ALL.period }, spent),
    ),
    0,
  );
  t.is(
    visits((spent) => queryAudits(groups, { ...ALL, device, period: { from: 0n, to: 1n } }, spent)),
    0,
  );
  t.is(
    visits((spent) => queryAudits(groups, { ...ALL, device: 'd-another' }, spent)),
    0,
  );
});

test('a group covers the times of the tokens in all its lists', (t) => {
  const listing = (listed?: { from: bigint; to: bigint }) =>
    new StoredSegment({ first: 0, end: 1, measured: null, mentions: '', listed }, () => new Uint8Array(0));
  const { listed } = groupOf([listing({ from: 5n, to: 9n }), listing(), listing({ from: 2n, to: 6n })]);
  t.deepEqual(listed, { from: 2n, to: 9n });
});
