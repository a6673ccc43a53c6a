/** Tests that the time at which a device gave up a unit's key decides whether the device inherits a doubt about that key. */

import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { taiNs } from '#base/time/types.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { holdersAfter, withHeirs, type KeyHolder } from '#evidence/doubts/key-holders.js';
import { doubtOf } from '../../../support/evidence/stories/plain-doubts.js';

const keyOf = (number: number): Uint8Array => new Uint8Array(32).fill(number);

/** For each key of a device that held one key after the other, the time of its removal. */
function removalsAfter(...records: readonly (readonly [time: number, key: number])[]) {
  const holders = records.reduce<readonly KeyHolder[]>((before, [time, key]) => {
    const record = encode({ type: 'heldKeys', time, device: 'a', subscriber: 's', keys: [keyOf(key)] });
    return holdersAfter(before, decode(record) as CborMap);
  }, []);
  const removals = new Map(holders[0]?.keys.map(({ key, removed }) => [key, removed]));
  return (key: number): bigint | undefined => removals.get(hexOf(keyOf(key)));
}

test('the time at which a key was removed stays the same when the device changes its keys again', (t) => {
  t.deepEqual([1, 2, 3].map(removalsAfter([100, 1], [200, 2], [300, 3])), [200n, 300n, undefined]);
});

test('a key that a device held twice counts as removed since the second removal', (t) => {
  t.deepEqual([1, 2].map(removalsAfter([100, 1], [200, 2], [300, 1], [400, 2])), [400n, undefined]);
});

test('a doubt about a wrong clock goes to the devices that held its key in or after the period', (t) => {
  const holder = (device: string, subscriber: string, key: number, removed?: bigint): KeyHolder => ({
    device,
    subscriber,
    keys: [{ key: hexOf(keyOf(key)), removed: removed === undefined ? undefined : taiNs(removed) }],
  });
  const holders = [
    holder('source', 's', 1),
    holder('partner', 's', 1),
    holder('left before', 's', 1, 99n),
    holder('left during', 's', 1, 100n),
    holder('other key', 's', 2),
    holder('stranger', 'other', 1),
  ];
  const devicesOf = (fields: Partial<Doubt>) =>
    withHeirs(doubtOf({ cause: 'wrongTime', devices: ['source'], ...fields }), holders).devices;
  t.deepEqual(devicesOf({}), ['left during', 'partner', 'source']);
  t.deepEqual(devicesOf({ since: null }), ['left before', 'left during', 'partner', 'source']);
  t.deepEqual(devicesOf({ unit: keyOf(1) }), ['left during', 'partner', 'source', 'stranger']);
  t.deepEqual(devicesOf({ cause: 'deviceKey' }), ['source']);
});
