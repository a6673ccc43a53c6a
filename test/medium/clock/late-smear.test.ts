/** Tests the detection of NTP servers that begin to smear a leap second only after the leap. Their only symptom is an offset of one second. */

import test from 'ava';
import { builtinLeapTable, withLeap } from '#base/time/leap-table.js';
import { NS_PER_S } from '#base/time/types.js';
import type { TaiNs } from '#base/time/types.js';
import { parseUtc } from '#base/time/utc-label.js';
import { SimulatedWorld } from '../../support/clock/simulated-world.js';

const MIDNIGHT = 1_814_400_000n;
const inserted = withLeap(builtinLeapTable, MIDNIGHT, 38, MIDNIGHT + 200n * 86_400n, 'test');

/** Coarse polls, so that days pass quickly. */
const profile = {
  pollNs: 20n * NS_PER_S,
  startPollNs: NS_PER_S,
  staleAfterNs: 120n * NS_PER_S,
  rhoFloorPpb: 15_000n,
  coldForNs: 600n * NS_PER_S,
};

function at(label: string): TaiNs {
  const tai = parseUtc(label, inserted);
  if (tai === null) throw new RangeError(label);
  return tai;
}

test('a smear that begins only at midnight is detected, and not followed', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  const midnight = at('2027-07-01T00:00:00Z');
  /** As chronyd smears with its manual's example: over 62,500 s, slowly first and last. */
  const smeared = (seconds: number): number => {
    if (seconds < 0 || seconds > 62_500) return 0;
    const [early, late] = [seconds, 62_500 - seconds].map((length) => 0.512e-9 * length ** 2);
    return seconds < 31_250 ? 1 - (early ?? 0) : (late ?? 0);
  };
  /** Hours for which a wrong time was served, and the state at the end. */
  const run = (smearing: readonly string[], hours: number): readonly [number, string] => {
    // Two hours before midnight, with the inserted second: the server's error changes every minute, and at midnight.
    const start = at('2027-06-30T22:00:01Z');
    const world = new SimulatedWorld({ seed: 5, table: inserted, profile, start, addresses });
    let wrong = 0;
    for (let minute = 0; minute < hours * 60; minute++) {
      const error = BigInt(Math.round(smeared(Number(world.truth - midnight) / 1e9) * 1e9));
      for (const address of smearing) world.server().errorAt.set(address, error);
      world.run(60n * NS_PER_S);
      const { state, earliest, latest } = world.reading();
      const serves = state === 'synchronised' || state === 'holdover';
      if (serves && (world.truth < earliest || world.truth > latest)) wrong++;
    }
    t.is(
      world.events.filter((e) => e.kind === 'anomaly' && e.code === 'smearSuspected').length,
      smearing.length,
    );
    return [wrong, world.reading().state];
  };
  t.deepEqual(run(addresses, 12), [0, 'outOfTolerance'], 'nobody is left who gives UTC');
  t.deepEqual(run(addresses, 28), [0, 'synchronised'], 'a day later the smear is over');
  t.deepEqual(run(addresses.slice(1), 6), [0, 'synchronised'], 'the other address goes on');
});

test('a host that stalls for a second on the day after a leap second does not blame a server', (t) => {
  const start = at('2027-06-30T23:00:00Z');
  const world = new SimulatedWorld({ seed: 6, table: inserted, profile, start });
  world.run(2n * 3_600n * NS_PER_S);
  t.is(world.reading().state, 'synchronised');
  const { epoch } = world.reading();
  world.pause(NS_PER_S);
  world.run(60n * NS_PER_S);
  const { epoch: next, state, earliest, latest } = world.reading();
  t.deepEqual([next, state], [epoch + 1, 'synchronised']);
  t.true(earliest <= world.truth && world.truth <= latest);
});
