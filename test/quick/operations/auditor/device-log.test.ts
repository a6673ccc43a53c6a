/**
 * Tests the cache of log positions at which searches for one device's records start. A cached position may lie before the exact position
 * for the requested time, but no record of the device may lie between the two.
 */

import test from 'ava';
import { deviceLog } from '#operations/auditor/evidence/device-log.js';
import { encode } from '#base/cbor.js';
import { MINUTE } from '#base/time/types.js';
import type { Log } from '#operations/cluster-client/log/log.js';

/** Two records a minute. The device has every fifth, except during three hours. */
const SIZE = 600;
const timeAt = (index: number): bigint => BigInt(index >> 1) * MINUTE;
const own = Array.from({ length: SIZE }, (_, index) => index).filter(
  (index) => index % 5 === 0 && (index < 100 || index > 460),
);
const trueFirstAt = (time: bigint): number => Math.min(SIZE, 2 * Number((time + MINUTE - 1n) / MINUTE));

test('a remembered start of a search has the same records of the device before it as the true start', async (t) => {
  let calls = 0;
  const node: Pick<Log, 'size' | 'firstAt' | 'findPage'> = {
    size: () => Promise.resolve(SIZE),
    firstAt: (time) => Promise.resolve((calls++, trueFirstAt(time))),
    findPage: ({ start, limit }) => {
      const found = own.filter((index) => index >= start);
      const entries = found
        .slice(0, limit)
        .map((index) => ({ index, leaf: encode({ v: 1, type: 'standing', time: timeAt(index) }) }));
      return Promise.resolve({ entries, next: found[limit] ?? null });
    },
  };
  const log = deviceLog(node as Log, 'd');
  const before = (leaf: number): number => own.filter((index) => index < leaf).length;
  const asked = 640;
  for (let i = 0; i < asked; i++) {
    const time = (BigInt((i * 277) % asked) * MINUTE) / 2n;
    const start = await log.firstAt(time, SIZE);
    t.is(before(start), before(trueFirstAt(time)), `at ${time}`);
    t.true(start <= trueFirstAt(time) && timeAt(trueFirstAt(time)) - timeAt(start) <= 61n * MINUTE);
    await log.findPage({ filter: { device: 'd' }, start, end: SIZE, limit: 4, newest: false });
  }
  t.true(calls < asked / 10, `${calls} calls`);
});
