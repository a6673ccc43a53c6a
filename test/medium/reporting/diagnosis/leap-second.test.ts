/**
 * Tests that the diagnosis of `taactl doctor` does not warn of a holdover that a leap second explains. A node's clock ignores the reference
 * around a leap second, so a clock with a short polling interval misses enough samples to enter holdover.
 */

import test from 'ava';
import { summarise } from '#operations/operator/doctor/summary.js';
import type { GetClockResponse } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import { names, seen } from '../../../support/console/surveyed.js';

const S = 1_000_000_000n;
const JULY_2027 = 1_814_400_000n;

interface Holdover {
  /** Since the midnight that follows the leap second. */
  readonly afterS: bigint;
  readonly ageS: bigint;
  readonly leap: 'LEAP_STATE_IN_PROGRESS' | 'LEAP_STATE_NONE';
}

function diagnosisOf({ afterS, ageS, leap }: Holdover) {
  const tai = String((JULY_2027 + 38n + afterS) * S);
  const clock: GetClockResponse = {
    state: 'CLOCK_STATE_HOLDOVER',
    now: { earliestTaiNs: tai, bestTaiNs: tai, latestTaiNs: tai, taiMinusUtcS: 38 },
    leap,
    holdoverAgeNs: String(ageS * S),
    sources: [{ name: 'nict', role: 'reference', address: '192.0.2.1', reach: 0, rejected: '20' }],
  };
  const nodes = names.map((name) => seen(name, {}, clock));
  const { verdict, findings } = summarise({
    statuses: nodes.map(({ node, status }) => ({ node, value: status })),
    clocks: nodes.map(({ node, clock: value }) => ({ node, value })),
    devices: [],
    expiry: [],
    interruptions: [],
  });
  return { verdict, hasProblem: findings.some(({ state }) => state === 'problem') };
}

const SOUND = { verdict: 'well', hasProblem: false };
const FAULTY = { verdict: 'holdover', hasProblem: true };

test('a holdover that a leap second explains raises no warning, up to the next sample', (t) => {
  t.deepEqual(diagnosisOf({ afterS: -3n, ageS: 1n, leap: 'LEAP_STATE_IN_PROGRESS' }), SOUND);
  t.deepEqual(diagnosisOf({ afterS: 5n, ageS: 9n, leap: 'LEAP_STATE_NONE' }), SOUND);
});

test('a leap second hides no holdover that began before it or outlasts it', (t) => {
  t.deepEqual(diagnosisOf({ afterS: -3n, ageS: 60n, leap: 'LEAP_STATE_IN_PROGRESS' }), FAULTY);
  t.deepEqual(diagnosisOf({ afterS: 10n, ageS: 14n, leap: 'LEAP_STATE_NONE' }), FAULTY);
});
