/**
 * Tests how long a node's clock serves time under the supplied policy, while NICT responds and in holdover. The cases are the best and the
 * worst conditions that the README states.
 */

import test from 'ava';
import { HOUR, MINUTE } from '#base/time/types.js';
import { alertDelay, distantSite } from '../../support/clock/distant-site.js';
import { runs } from '../../support/runs.js';

const MINUTES_PER_DAY = 1_440;
const OUTAGES = runs(24, 4);

/** The minutes of service in outages that begin at different times of the second day. The oscillator swings once a day. */
const minutesServed = (roundTripMs: number, swingPpb: number): readonly number[] =>
  Array.from({ length: OUTAGES }, (_, seed) => {
    const world = distantSite({ seed, roundTripMs });
    const outage = MINUTES_PER_DAY + Math.floor((MINUTES_PER_DAY * seed) / OUTAGES);
    for (let minute = 0; minute < outage + MINUTES_PER_DAY; minute++) {
      const isServing = ['synchronised', 'holdover'].includes(world.reading().state);
      if (minute >= outage && !isServing) return minute - outage;
      world.server().up = minute < outage;
      world.ratePpb = BigInt(Math.round(swingPpb * Math.sin((2 * Math.PI * minute) / MINUTES_PER_DAY)));
      world.run(MINUTE);
    }
    return Infinity;
  });

test('3 ms from NICT, a site with a steady oscillator serves for about 105 minutes, and then stops', (t) => {
  for (const minutes of minutesServed(3, 0)) t.true(Math.abs(minutes - 105) <= 5, `${minutes} minutes`);
});

test('40 ms from NICT, a site whose oscillator swings by 3 ppm serves for 50 minutes or more, and then stops', (t) => {
  for (const minutes of minutesServed(40, 3_000))
    t.true(minutes >= 50 && minutes <= 105, `${minutes} minutes`);
});

test('40 ms from NICT, the supplied policy raises no alert about holdover in a day', (t) => {
  const world = distantSite({ seed: 0, roundTripMs: 40 });
  world.run(3n * HOUR);
  let unsynchronised = 0n;
  let longest = 0n;
  for (let minute = 0; minute < MINUTES_PER_DAY; minute++) {
    world.run(MINUTE);
    unsynchronised = world.reading().state === 'synchronised' ? 0n : unsynchronised + MINUTE;
    if (unsynchronised > longest) longest = unsynchronised;
  }
  t.true(longest < alertDelay('TaaClockInHoldover'), `${longest / MINUTE} minutes`);
});
