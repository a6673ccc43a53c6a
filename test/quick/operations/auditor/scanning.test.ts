/** Tests that scanning a log finds the same records as the history index, and that an aborted scan never reports "nothing found". */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { DeviceSearch } from '#operations/auditor/evidence/device-search.js';
import { NEARBY_LEAVES, scanning, WHOLE_LOG } from '#operations/auditor/scanning.js';
import { findRecords, type Log, type RecordSearch } from '#operations/cluster-client/log/log.js';
import { SCAN_LEAVES } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { memoryLog, withIndex } from '../../../support/operations/memory-log.js';

const refusal = new RpcError('CATCHING_UP', 'any words', {
  missingHistory: { kind: 'indexing', read: 0, size: 1e9 },
});
const refuse = () => Promise.reject(refusal);

const SIZE = 10_000;
const anchors = [0, 1, 2, 255, 256, 4_095, 4_096, 5_903, 5_904, 9_999];
const anchor = encode({ v: 1, type: 'anchor' });
const other = encode({ v: 1, type: 'other' });
const stored = memoryLog(Array.from({ length: SIZE }, (_, at) => (anchors.includes(at) ? anchor : other)));
const cluster: Log = { ...withIndex(stored, refuse), audits: refuse };

/** A subscriber's log. Without its index, a node searches only short ranges for a subscriber. */
const subscriberLogWith = (indexes: readonly number[], leaf: Uint8Array): Log => ({
  ...withIndex(memoryLog([]), ({ start, end }) => {
    const entries = indexes
      .filter((index) => start <= index && index < end)
      .map((index) => ({ index, leaf }));
    return end - start > SCAN_LEAVES ? refuse() : Promise.resolve({ entries, next: null });
  }),
  isPartial: true,
});

async function anchorsIn(log: Log, range: Partial<RecordSearch>): Promise<readonly number[]> {
  const all = { filter: { type: 'anchor' }, start: 0, end: SIZE, limit: Infinity, newest: false };
  return (await findRecords(log, { ...all, ...range })).map(({ index }) => index);
}

const logs = {
  'a stored log': () => stored,
  'a cluster without an index': () => scanning(cluster, WHOLE_LOG),
  'a subscriber’s log without an index': () => scanning(subscriberLogWith(anchors, anchor), SIZE),
};

for (const [name, open] of Object.entries(logs))
  test(`a scan of ${name} finds the first and the last records of a range`, async (t) => {
    for (const { start, end } of [
      { start: 0, end: SIZE },
      { start: 2, end: 5_904 },
    ])
      for (const limit of [1, 2, 5, Infinity]) {
        const inRange = anchors.filter((index) => start <= index && index < end);
        t.deepEqual(await anchorsIn(open(), { start, end, limit }), inRange.slice(0, limit));
        t.deepEqual(await anchorsIn(open(), { start, end, limit, newest: true }), inRange.slice(-limit));
      }
  });

test('the searches of one scanning log share its budget, and then throw the refusal of the nodes', async (t) => {
  const log = scanning(cluster, 300);
  t.deepEqual(await anchorsIn(log, { start: 3, limit: 2 }), [255, 256]);
  await t.throwsAsync(anchorsIn(log, { start: 300, end: 400 }), { is: refusal });
  await t.throwsAsync(anchorsIn(scanning(cluster, 3_000), { end: 9_999, limit: 1, newest: true }), {
    is: refusal,
  });
  const query = { device: 'd', period: { from: 0n, to: 1n }, failed: false };
  await t.throwsAsync(scanning(cluster, 300).audits(query), { is: refusal });
});

test('a stored log is scanned beyond any budget, and the caller hears of the scan once', async (t) => {
  let scans = 0;
  const log = scanning(stored, 0, () => (scans += 1));
  t.deepEqual(await anchorsIn(log, { newest: true }), anchors);
  t.is(scans, 1);
});

test('a subscriber gets the refusal instead of a scan of the whole log', async (t) => {
  const log = scanning(subscriberLogWith(anchors, anchor), WHOLE_LOG, () => t.fail());
  await t.throwsAsync(anchorsIn(log, {}), { is: refusal });
});

test('a scan fails if the log ends before its range does', async (t) => {
  await t.throwsAsync(anchorsIn(scanning(cluster, WHOLE_LOG), { start: 9_000, end: SIZE + 1 }), {
    message: /^BEYOND_LOG/,
  });
});

test('without an index, the next audit is found nearby, and a longer search says how far the index is', async (t) => {
  const measurement = encode({ v: 1, type: 'measurement', device: 'd' });
  const search = async (index: number) => {
    const range = { start: 0, end: 1e9, isSatisfied: () => true };
    for await (const found of new DeviceSearch(subscriberLogWith([index], measurement), 'd').records(range))
      return found.index;
    return undefined;
  };
  t.is(await search(NEARBY_LEAVES / 2), NEARBY_LEAVES / 2);
  await t.throwsAsync(search(NEARBY_LEAVES + 1), { is: refusal });
});
