/**
 * Tests that the generated clock configuration raises no alert at any distance from NICT within Japan. The limits and the alerts' delays
 * are read from `deploy`.
 */

import test from 'ava';
import { budgetWarning } from '#node/runtime/timekeeping/warnings.js';
import { DAY, HOUR, MINUTE, NS_PER_S, type ClockReading } from '#base/time/types.js';
import { alertDelay, distantSite } from '../../support/clock/distant-site.js';
import type { SimulatedWorld } from '../../support/clock/simulated-world.js';
import { runs } from '../../support/runs.js';

/** The conditions of the alerts, by the reading and its largest possible error. */
const alertsOf = ({ discipline: { limits } }: SimulatedWorld) =>
  Object.entries<(reading: ClockReading, error: bigint) => boolean>({
    TaaClockDoesNotServe: ({ state }) => state !== 'synchronised' && state !== 'holdover',
    TaaClockInHoldover: ({ state }) => state === 'holdover',
    TaaClockBeyondAlarmLimit: (_, error) => error >= limits.syncNs,
    TaaClockNearStopLimit: (_, error) => 10n * error >= 8n * limits.holdNs,
  }).map(([name, holds]) => ({ name, holds, delay: alertDelay(name), since: null as bigint | null }));

/** Looks at the clock as often as Prometheus does by default. @returns what went wrong */
function faultsWithin(world: SimulatedWorld, duration: bigint): readonly string[] {
  const alerts = alertsOf(world);
  const faults = new Set<string>();
  /** The minutes of the last three hours in which the clock was in holdover or beyond the alarm limit. */
  let unsynchronised: readonly bigint[] = [];
  const properRate = world.ratePpb;
  for (let passed = 0n; passed < duration; passed += MINUTE) {
    // chronyd slews now and then, and the temperature changes.
    if (passed % HOUR === 0n) world.ratePpb = properRate + world.random.ns(-2_000n, 2_000n);
    world.run(60n * NS_PER_S);
    const reading = world.reading();
    const { earliest, best, latest } = reading;
    if (world.truth < earliest || world.truth > latest) faults.add('a wrong interval');
    if (passed % (5n * MINUTE) === 0n && budgetWarning(world.discipline.status(), true) !== null)
      faults.add('a warning about the polling budget');
    const error = latest - best > best - earliest ? latest - best : best - earliest;
    if (reading.state !== 'synchronised')
      unsynchronised = [...unsynchronised.filter((minute) => passed - minute < 3n * HOUR), passed];
    // Such a clock has up to ten short holdovers in three hours, which that alert excuses while they add up to less than an hour.
    if (unsynchronised.length >= 60) faults.add('TaaFaultRecurs');
    for (const alert of alerts) {
      alert.since = alert.holds(reading, error) ? (alert.since ?? passed) : null;
      if (alert.since !== null && passed - alert.since >= alert.delay) faults.add(alert.name);
    }
  }
  return [...faults];
}

const ROUND_TRIPS_MS = [3, 11, 22, 40];
/** A month costs several seconds, so the sites share the seeds. */
const SEEDS = runs(20, ROUND_TRIPS_MS.length);

for (const [site, roundTripMs] of ROUND_TRIPS_MS.entries())
  test(`${roundTripMs} ms from NICT, with or without IPv6, no clock alert fires in 30 days`, (t) => {
    for (let seed = site; seed < SEEDS; seed += ROUND_TRIPS_MS.length) {
      const world = distantSite({ seed, roundTripMs, hasIpv6: seed % 8 >= 4 });
      world.run(3n * HOUR);
      t.deepEqual(faultsWithin(world, 30n * DAY), [], `seed ${seed}`);
      const asked = world.discipline
        .sourceStatus()
        .reduce((sum, { accepted, rejected, unanswered }) => sum + accepted + rejected + unanswered, 0);
      t.true(asked <= 16 * (30 * 24 + 3) + 54, `seed ${seed}`);
    }
  });

test('the alerts do fire when NICT falls silent', (t) => {
  const world = distantSite({ seed: 1, roundTripMs: 11 });
  world.run(3n * HOUR);
  world.server().up = false;
  const faults = faultsWithin(world, 3n * HOUR).filter((name) => name !== 'TaaFaultRecurs');
  t.deepEqual(faults, [
    'TaaClockInHoldover',
    'TaaClockBeyondAlarmLimit',
    'TaaClockNearStopLimit',
    'TaaClockDoesNotServe',
  ]);
});
