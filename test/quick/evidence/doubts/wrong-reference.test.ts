/** Tests when a GNSS common-view comparison with NICT proves that the reference of a site is wrong. */

import test from 'ava';
import { parseCggtts, type CggttsFile } from '#base/time/cggtts.js';
import { NS_PER_MS } from '#base/time/types.js';
import { wrongPeriods } from '#evidence/doubts/wrong-reference.js';
import { cggtts } from '../../../support/base/time/transfer-files.js';

const TRACK_UNITS_PER_MS = 10_000_000;

/** One epoch, with one track for each offset. */
function epochOf(laboratory: string, offsetsMs: readonly number[]): CggttsFile {
  const tracks = offsetsMs.map((offset, i) => ({
    satellite: i + 1,
    mjd: 61_350,
    start: '001000',
    refSys: offset * TRACK_UNITS_PER_MS,
  }));
  return parseCggtts(cggtts('2E', laboratory, tracks), 'practice');
}

function errorsFoundMs(...offsetsMs: readonly number[]): readonly bigint[] {
  const exact = offsetsMs.map(() => 0);
  const periods = wrongPeriods(epochOf('OWN', offsetsMs), epochOf('NICT', exact), 30n * NS_PER_MS);
  return periods.map(({ offset }) => offset / NS_PER_MS);
}

test('a common view proves the reference wrong only if more than half of the satellites show the error', (t) => {
  t.deepEqual(errorsFoundMs(0, 50), []);
  t.deepEqual(errorsFoundMs(0, 50, 0, 60), []);
  t.deepEqual(errorsFoundMs(0, 50, 70, 60), [50n]);
  t.deepEqual(errorsFoundMs(-60, 0, -50), [-50n]);
});

test('a satellite that only one receiver has tracked does not count in a common view', (t) => {
  const periods = wrongPeriods(epochOf('OWN', [0, 50, 60]), epochOf('NICT', [0]), 30n * NS_PER_MS);
  t.deepEqual(periods, []);
});
