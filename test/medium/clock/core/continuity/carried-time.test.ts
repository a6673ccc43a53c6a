/** Tests when a node's clock may still trust the time and error bound that it last served, which it uses to detect a jump of the reference. */

import test from 'ava';
import { boundFromSample } from '#clock/core/bound.js';
import { CarriedTime } from '#clock/core/continuity/carried-time.js';
import { builtinLeapTable, withLeap, type LeapTable } from '#base/time/leap-table.js';
import { monoNs } from '#base/time/types.js';
import { exactSample } from '../../../../support/clock/exact-sample.js';
import { NOVEMBER_2026 } from '../../../../support/clock/simulated-world.js';

const sample = exactSample(0n, NOVEMBER_2026);
const bound = boundFromSample(sample, sample.m4, 0n, 15_000n);

function servedWithMajority(): CarriedTime {
  const carried = new CarriedTime(undefined, { mono: monoNs(0n), wallNs: 0n });
  carried.onAccepted(sample, builtinLeapTable);
  carried.onServed(bound, true);
  return carried;
}

const withLeapBefore = (day: string): LeapTable =>
  withLeap(builtinLeapTable, BigInt(Date.parse(day) / 1000), 38, builtinLeapTable.expiresPosix, 'a test');

test('the carried bound is not trusted once a leap second before its last sample becomes known', (t) => {
  const carried = servedWithMajority();
  t.deepEqual(carried.trustedBound(withLeapBefore('2027-01-01')), bound);
  t.is(carried.trustedBound(withLeapBefore('2026-07-01')), null);
});

test('after a doubt about the oscillator, the carried bound is trusted again only when a majority agrees with it', (t) => {
  const carried = servedWithMajority();
  carried.distrust();
  carried.onServed(bound, false);
  t.is(carried.trustedBound(builtinLeapTable), null);
  carried.onServed(bound, true);
  t.deepEqual(carried.trustedBound(builtinLeapTable), bound);
  carried.onServed(bound, false);
  t.deepEqual(carried.trustedBound(builtinLeapTable), bound, 'silent peers are no new doubt');
});
