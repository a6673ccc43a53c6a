/** Tests the bound on the rate error of a frequency standard that measurements against the reference prove. */

import test from 'ava';
import {
  assumedPpb,
  firstLink,
  withMeasurement,
  type Link,
  type Measurement,
} from '#clock/core/standard/link.js';
import { DAY, HOUR, NS_PER_MS } from '#base/time/types.js';

const DECLARED_PPB = 10n;

/** Over a round trip of 20 ms. */
const measured = (at: bigint, offMs = 0): Measurement => ({
  at,
  lo: BigInt(offMs - 10) * NS_PER_MS,
  hi: BigInt(offMs + 10) * NS_PER_MS,
});

/** Null if the measurements disprove the declared rate. */
const linkAfter = (measurements: readonly Measurement[]): Link | null =>
  measurements.reduce<Link | null>(
    (link, next) => link && withMeasurement(link, next, DECLARED_PPB),
    firstLink(measured(0n)),
  );

test('only three contradictions in a row disprove the declared rate of a standard', (t) => {
  const hourly = (...offMs: readonly number[]): Link | null =>
    linkAfter(offMs.map((off, i) => measured(BigInt(i + 1) * HOUR, off)));
  t.is(hourly(50, 50, 50), null);
  t.not(hourly(50, 50, 0, 50, 50, 0, 50), null);
});

test('the proof of the rate of a standard rests on the last eight days, because a standard ages', (t) => {
  const link = linkAfter(Array.from({ length: 60 }, (_, day) => measured(BigInt(day + 1) * DAY)));
  const assumed = link === null ? 0n : assumedPpb(link, DECLARED_PPB);
  // 20 ms prove 29 ppb in eight days, and 39 ppb in six.
  t.true(assumed >= 29n && assumed <= 39n, `${assumed} ppb`);
});
