/**
 * Tests that, when the reference returns after an outage, one packet or one server address is not enough to conclude that the node's clock
 * was wrong. That conclusion would put the whole outage in doubt.
 */

import test from 'ava';
import { boundFromSample } from '#clock/core/bound.js';
import { CarriedTime } from '#clock/core/continuity/carried-time.js';
import { OutageMonitor } from '#clock/core/continuity/outage-monitor.js';
import { profiles } from '#clock/core/profile.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { HOUR, MINUTE, monoNs, NS_PER_S } from '#base/time/types.js';
import { exactSample } from '../../../../support/clock/exact-sample.js';
import { NOVEMBER_2026 } from '../../../../support/clock/simulated-world.js';

type Answer = readonly [address: string, secondsOff: number];

/** After an outage of an hour, these answers come a minute apart. @returns the number of the answer that contradicts the outage */
function contradictingAnswer(answers: readonly Answer[], isReceiver = false): number | null {
  const start = monoNs(0n);
  const last = exactSample(start, NOVEMBER_2026);
  const carried = new CarriedTime(undefined, { mono: start, wallNs: 0n });
  carried.onAccepted(last, builtinLeapTable);
  carried.onServed(boundFromSample(last, start, 0n, 15_000n), true);
  const monitor = new OutageMonitor(profiles['public-nict'], carried, true, start);
  const at = answers.findIndex(([address, secondsOff], i) => {
    const sample = exactSample(HOUR + BigInt(i) * MINUTE, NOVEMBER_2026 + BigInt(secondsOff) * NS_PER_S);
    return monitor.onAnswer({ source: 'nict', address, sample, isReceiver })?.contradicted === true;
  });
  return at === -1 ? null : at + 1;
}

const oneSecondOff = (...addresses: readonly string[]): readonly Answer[] =>
  addresses.map((address) => [address, 1]);

test('an outage is contradicted by three answers from two addresses, and never by one address alone', (t) => {
  t.is(contradictingAnswer(oneSecondOff('a', 'b', 'a')), 3);
  t.is(contradictingAnswer(oneSecondOff('a', 'a', 'a', 'a', 'a')), null);
});

test('a receiver on the host contradicts an outage with three answers of its only address', (t) => {
  t.is(contradictingAnswer(oneSecondOff('a', 'a', 'a'), true), 3);
});

test('only answers that agree with each other count together against an outage', (t) => {
  t.is(contradictingAnswer([['a', 2], ['b', 3], ...oneSecondOff('c', 'a', 'b')]), 5);
});
