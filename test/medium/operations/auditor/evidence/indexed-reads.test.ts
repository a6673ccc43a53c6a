/** Tests that reads through the history index return the same records as a scan of the log, in every state of the index. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { readClockHistory } from '#operations/auditor/clock-charts/history.js';
import { readLaterFacts } from '#operations/auditor/evidence/later-facts.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { queryRecords } from '#reporting/history/past-records.js';
import { lazySegment } from '#reporting/history/segment.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';

const tsa = new AuditedDevice();
const { leaves } = tsa.cluster;
const add = (type: string, time: bigint, more = {}): number =>
  leaves.push(encode({ v: 1, type, node: 'n1', time, ...more })) - 1;
tsa.audit();
tsa.voidedAudit();
tsa.audit();
const serial = leaves.findLastIndex((leaf) => recordOf(leaf, 'measurement') !== null);
const from = taiNs(tsa.cluster.now + HOUR);
const happened = { delayed: true, happened: { earliest: from + 1n, latest: from + 1n } };
const compared = add('clockComparison', from);
for (let n = 0; n < 1_000; n++) add('clockComparison', from + 2n * HOUR);
const delayed = add('clockAnomaly', from + 26n * HOUR, happened);
add('clockAnomaly', from + 27n * HOUR, happened);
const correction = add('commonView', from + 99n * HOUR, { of: 'n1', from: 0, to: 2 ** 40 });
const segments = [lazySegment(0, leaves)];

const states = ['is ready', 'is being built', 'is lost meanwhile', 'lags'] as const;

interface Request {
  readonly start: number;
  readonly end: number;
  readonly count: number;
  readonly device: string;
  readonly types?: string[];
}

function readerWhoseIndex(state: (typeof states)[number]) {
  const used = { records: 0, searches: 0 };
  const search = ({ start, end, count, device, types }: Request) => {
    if (state === 'is being built' || (state === 'is lost meanwhile' && used.searches++ % 2 === 1))
      throw new RpcError('CATCHING_UP');
    const size = state === 'lags' ? serial : leaves.length;
    const filter = { device: device || undefined, types: types };
    const found = queryRecords(segments, {
      filter,
      start,
      end: Math.min(end, size),
      limit: count,
      newest: false,
    });
    used.records += found.leaves.length;
    return {
      size,
      next: found.next,
      entries: found.leaves.map((index) => ({ index, leaf: leaves[index], path: [] })),
    };
  };
  const call = (method: string, request: Request) => {
    if (method === 'FindEntries') return Promise.resolve({ value: search(request) });
    used.records += request.count;
    return Promise.resolve({ value: { leaves: leaves.slice(request.start, request.start + request.count) } });
  };
  const { size, checkpoint, inclusionProof } = tsa.log();
  const reader = Object.assign(openLog({ call } as unknown as Connection), {
    size,
    checkpoint,
    inclusionProof,
  });
  return { reader, used };
}

for (const state of states)
  test(`an old receipt, its later facts and an hour of the clocks are found while the index ${state}`, async (t) => {
    const { reader, used } = readerWhoseIndex(state);
    const { device } = tsa;
    const receipt = Buffer.from(await receiptFromLog(reader, device, 3));
    t.true(receipt.includes(Buffer.from(leaves[serial] as Uint8Array)));
    await t.throwsAsync(receiptFromLog(reader, device, 2), { message: /no certificate of audit 2/ });
    const later = await readLaterFacts(reader, { serial, device, sequence: 3, node: 'n1', measuredAt: from });
    t.deepEqual([later.confirmedBy, later.corrections.map(({ leaf }) => leaf)], ['reference', [correction]]);
    const facts = await readClockHistory(reader, { from, to: taiNs(from + HOUR) }, () => true);
    t.deepEqual(
      facts.map(({ leaf }) => leaf),
      [compared, delayed],
    );
    if (state === 'is ready') t.true(used.records < 70, `${used.records} records`);
  });
