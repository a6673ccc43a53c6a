/** Tests that the error interval of a clock sample includes the error that the NTP server states for itself. */

import test from 'ava';
import { NS_PER_S, NS_PER_US } from '#base/time/types.js';
import { exactSample } from '../../../support/clock/exact-sample.js';
import { NOVEMBER_2026 } from '../../../support/clock/simulated-world.js';

/** 1/64 s, in the 16.16 format of a packet. */
const ON_WIRE = 1 << 10;
const IN_NS = NS_PER_S / 64n;

for (const [what, stated, errorNs] of [
  ['half of the root delay', { rootDelay: ON_WIRE }, IN_NS / 2n],
  ['the root dispersion', { rootDispersion: ON_WIRE }, IN_NS],
  ['the precision', { precision: -6 }, IN_NS],
] as const)
  test(`a sample is widened on both sides by ${what} of its server`, (t) => {
    const { lo, hi } = exactSample(0n, NOVEMBER_2026, stated);
    for (const margin of [NOVEMBER_2026 - lo, hi - NOVEMBER_2026])
      t.true(errorNs <= margin && margin < errorNs + NS_PER_US, `${margin} ns`);
  });
