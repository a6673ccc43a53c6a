/**
 * Tests that one wrong NTP server among several interrupts a clock's service only once, after which the clock uses the other servers. Here
 * no peer can confirm that the clock's own oscillator is sound.
 */

import test from 'ava';
import type { TransitionEvent } from '#clock/core/events.js';
import { profiles } from '#clock/core/profile.js';
import { NS_PER_MS } from '#base/time/types.js';
import { SimulatedWorld, symmetricPath } from '../../support/clock/simulated-world.js';
import { runs } from '../../support/runs.js';

const HOUR = 3_600_000_000_000n;
const addresses = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `192.0.2.${i + 1}`);

function warmWorld(count: number): SimulatedWorld {
  const world = new SimulatedWorld({
    seed: 5,
    profile: profiles['public-nict'],
    addresses: addresses(count),
  });
  world.server().path = symmetricPath(4n * NS_PER_MS, NS_PER_MS / 20n);
  world.run(2n * HOUR);
  return world;
}

const disruptions = (world: SimulatedWorld): readonly TransitionEvent[] =>
  world.events.filter(
    (e): e is TransitionEvent => e.kind === 'transition' && (e.to === 'disrupted' || e.to === 'quarantined'),
  );
const leftAlone = (world: SimulatedWorld): readonly string[] =>
  world.discipline.sourceStatus()[0]?.refusals.map(({ address }) => address) ?? [];

for (const count of [3, 4, 6]) {
  test(`one of ${count} addresses that is 20 ms off is named, and disrupts the clock only once`, (t) => {
    const world = warmWorld(count);
    world.server().errorAt.set('192.0.2.2', 20n * NS_PER_MS);
    world.run(20n * HOUR);
    t.is(disruptions(world).length, 1);
    t.regex(
      disruptions(world)[0]?.detail ?? '',
      /^nict \(192\.0\.2\.2\) is at least \d+ ns (ahead of|behind) what this clock knows/,
    );
    t.deepEqual(leftAlone(world), ['192.0.2.2']);
    t.true(
      world.events.some(
        (e) => e.kind === 'anomaly' && /192\.0\.2\.2 is contradicted by 192.*, 192/.test(e.detail),
      ),
    );
    world.run(8n * HOUR);
    t.is(disruptions(world).length, 1, 'the next day it is only tested');
    t.deepEqual(leftAlone(world), ['192.0.2.2']);
    world.server().errorAt.clear();
    const before = world.events.length;
    world.run(30n * HOUR);
    t.deepEqual(leftAlone(world), []);
    t.true(
      world.events.slice(before).some((e) => e.kind === 'comparison' && e.address === '192.0.2.2'),
      'once it is right it is used again',
    );
  });
}

test('a wrong server that a cold clock hears first is found out as well', (t) => {
  const profile = profiles['public-nict'];
  const world = new SimulatedWorld({ seed: 5, profile, addresses: addresses(4) });
  world.server().errorAt.set('192.0.2.1', 20n * NS_PER_MS);
  world.run(HOUR);
  t.deepEqual(leftAlone(world), ['192.0.2.1']);
  t.true(disruptions(world).every(({ to }) => to === 'disrupted'));
  t.is(world.reading().state, 'synchronised');
});

test('a server that is wrong when the line is back after an outage is found out, whoever answers first', (t) => {
  for (let seed = 1; seed <= runs(24); seed++) {
    const profile = profiles['public-nict'];
    const world = new SimulatedWorld({ seed, profile, addresses: addresses(4) });
    world.server().path = symmetricPath(4n * NS_PER_MS, NS_PER_MS / 2n);
    // At every second one the outage begins with the clock, and has used up the budget.
    if (seed % 2 === 0) world.run(2n * HOUR);
    world.server().up = false;
    world.server().errorAt.set('192.0.2.2', 100n * NS_PER_MS);
    world.run(3n * HOUR + (BigInt(seed) * HOUR) / 60n);
    world.server().up = true;
    world.run(3n * HOUR);
    t.regex(world.reading().state, /synchronised|holdover/, `seed ${seed}`);
    t.deepEqual(leftAlone(world), ['192.0.2.2'], `seed ${seed}`);
  }
});

test('no address is excluded if the host jumped, or if only two addresses contradict each other', (t) => {
  const jumped = warmWorld(4);
  jumped.pause(50n * NS_PER_MS);
  jumped.run(HOUR);
  t.is(disruptions(jumped).length, 1);
  t.deepEqual(leftAlone(jumped), []);
  const two = warmWorld(2);
  two.server().errorAt.set('192.0.2.2', 20n * NS_PER_MS);
  two.run(HOUR);
  t.is(two.reading().state, 'quarantined');
  t.deepEqual(leftAlone(two), []);
});
