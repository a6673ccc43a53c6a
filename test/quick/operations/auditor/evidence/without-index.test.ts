/** A scan that stands in for the index ends, and then never reports that nothing was found. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { DeviceSearch, type SearchedLog } from '#operations/auditor/evidence/device-search.js';
import { MAX_SCANNED_LEAVES, nextRecords } from '#operations/auditor/evidence/without-index.js';
import { RpcError } from '#platform/wire/rpc-error.js';

const SIZE = 1e9;
const refusal = new RpcError('CATCHING_UP', 'any words', {
  missingHistory: { kind: 'indexing', read: 0, size: SIZE },
});

/** A subscriber's view of a log whose only matching record is at `index`. */
function logWith(index: number, type: string): SearchedLog {
  const entry = { index, leaf: encode({ v: 1, type, device: 'd' }) };
  const refuse = () => Promise.reject(refusal);
  const scan: SearchedLog['scan'] = (_filter, start, end) =>
    Promise.resolve(start <= index && index < end ? [entry] : []);
  return { find: refuse, findPage: refuse, scan } as unknown as SearchedLog;
}

const searches = {
  'the next audit': async (index: number) => {
    const range = { start: 0, end: SIZE, isSatisfied: () => true };
    for await (const found of new DeviceSearch(logWith(index, 'measurement'), 'd').records(range))
      return found.index;
    return undefined;
  },
  'the next anchor': async (index: number) => {
    const search = { filter: { type: 'anchor' }, start: 0, end: SIZE, limit: 1 };
    return (await nextRecords(logWith(index, 'anchor'), search))[0]?.index;
  },
};

for (const [name, search] of Object.entries(searches))
  test(`without an index, ${name} is found nearby, and a longer search says how far the index is`, async (t) => {
    t.is(await search(MAX_SCANNED_LEAVES / 2), MAX_SCANNED_LEAVES / 2);
    await t.throwsAsync(search(MAX_SCANNED_LEAVES + 1), { is: refusal });
  });
