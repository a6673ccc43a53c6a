import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { encode, type CborObject } from '#base/cbor.js';
import { SubscriberIndex } from '#node/runtime/backends/subscriber-index.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { fakeHistory } from '../../../../support/reporting/history/fake-history.js';

const hash = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);
const report = (number: number) => ({
  type: 'report',
  subscriber: 's-1',
  month: '2026-11',
  number,
  hash: hash(number),
  document: hash(0),
});

function logOf() {
  const leaves: Uint8Array[] = [];
  const log = {
    read: 0,
    /** The leaf that cannot be read. */
    missing: -1,
    size: () => leaves.length,
    body: () => Promise.reject(new RpcError('NOT_FOUND')),
    entries: (start: number, count: number) => {
      log.read += count;
      return start === log.missing
        ? Promise.reject(new RpcError('CATCHING_UP'))
        : Promise.resolve(leaves.slice(start, start + count));
    },
  };
  const record = (fields: CborObject, node = 'n1'): number =>
    leaves.push(encode({ v: 1, node, time: 0, ...fields })) - 1;
  return { log, record, subscriberIndex: new SubscriberIndex(log, fakeHistory(leaves)) };
}

test('reports are held once they are confirmed, and no record is read twice', async (t) => {
  const { log, record, subscriberIndex } = logOf();
  const held = async () =>
    (await subscriberIndex.reports('s-1')).map(({ number, confirmedBy }) => [number, confirmedBy]);
  record({ type: 'reportDisputed', report: record(report(1)) }, 'n2');
  const second = record(report(2));
  t.deepEqual(await held(), []);
  log.read = 0;
  record({ type: 'reportConfirmed', report: second }, 'n3');
  t.deepEqual(await Promise.all([held(), held()]), [[[2, 'n3']], [[2, 'n3']]]);
  t.is(log.read, 1);
  record({ type: 'notice', kind: 'reportMade', about: record(report(3)) });
  t.deepEqual((await held()).at(-1), [3, 'n1'], 'of a cluster with one node');
  t.deepEqual(await subscriberIndex.reports('s-2'), []);
});

test('a refused notice counts as undelivered until a contact has it, whatever the contacts are by then', async (t) => {
  const { record, subscriberIndex } = logOf();
  const sent = (details: number, contact: number, notice: number, outcome: string) =>
    record({
      type: 'noticesSent',
      results: [{ subscriber: 's-1', details: hash(details), contact, notice, outcome, reply: '' }],
    });
  const state = async (details: number) => {
    const { latest, undelivered } = await subscriberIndex.deliveries('s-1', hexOf(hash(details)));
    return [latest, undelivered].map((results) =>
      results.map(({ notice, outcome }) => `${notice} ${outcome}`),
    );
  };
  sent(1, 0, 5, 'delivered');
  sent(1, 1, 5, 'refused');
  sent(1, 1, 7, 'refused');
  t.deepEqual(await state(1), [['5 delivered', '7 refused'], ['7 refused']]);
  t.deepEqual(await state(2), [[], ['7 refused']]);
  sent(2, 0, 7, 'deferred');
  t.deepEqual(await state(2), [['7 deferred'], ['7 refused']]);
  sent(2, 0, 7, 'delivered');
  sent(2, 0, 9, 'lapsed');
  t.deepEqual(await state(2), [['9 lapsed'], ['9 lapsed']]);
  t.deepEqual(await subscriberIndex.deliveries('s-2', ''), { latest: [], undelivered: [] });
});

test('a subscriber holds the notes for it and for all, and a search that failed goes on where it was', async (t) => {
  const { log, record, subscriberIndex } = logOf();
  record({ type: 'reportNote', subscriber: '', details: hash(1) });
  log.missing = record({ type: 'reportNote', subscriber: 's-1', details: hash(2) });
  record({ type: 'reportNote', subscriber: 's-2', details: hash(3) });
  record({ type: 'units', device: 'd-1', details: hash(4) });
  record({ type: 'units', device: 'd-2', details: hash(5) });
  await t.throwsAsync(subscriberIndex.bodies('s-1', ['d-1']), { message: /CATCHING_UP/ });
  log.missing = -1;
  t.deepEqual(await subscriberIndex.bodies('s-1', ['d-1']), [hash(1), hash(2), hash(4)]);
});
