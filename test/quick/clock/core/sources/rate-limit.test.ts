/** The clock beside a server that drops requests which come too fast. */
import test from 'ava';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import { fasterProfile, profiles } from '#clock/core/profile.js';
import { sourceNotes } from '#node/runtime/timekeeping/warnings.js';
import { SimulatedWorld } from '../../../../support/clock/simulated-world.js';

const polledEvery = (seconds: bigint): SimulatedWorld =>
  new SimulatedWorld({
    seed: 1,
    profile: profiles.leased,
    reference: { profile: fasterProfile(profiles.leased, seconds * NS_PER_S) },
  });

const LOCKED_OUT = 72;

/** ntpd 4.2.8 with `restrict … limited`: each answer adds to a debt of seconds, and a request near the limit renews the lockout. */
function limitRate(world: SimulatedWorld, debt = 0): void {
  let last = world.mono / NS_PER_S;
  world.send = () => {
    debt = Math.max(0, debt - Number(world.mono / NS_PER_S - last));
    last = world.mono / NS_PER_S;
    world.server().loss = debt < 56 ? 0 : 1;
    if (debt < 64) debt = debt < 56 ? debt + 6 : LOCKED_OUT;
    return true;
  };
}

const sourceOf = (world: SimulatedWorld) => world.discipline.sourceStatus()[0];

function samplesInAMinute(world: SimulatedWorld): number {
  const before = sourceOf(world)?.accepted ?? 0;
  world.run(MINUTE);
  return (sourceOf(world)?.accepted ?? 0) - before;
}

for (const seconds of [2n, 4n])
  test(`a poll of ${seconds} s slows down for a server that limits its rate, and the clock stays synchronised`, (t) => {
    const world = polledEvery(seconds);
    limitRate(world);
    world.run(MINUTE);
    const eventsOfStart = world.events.length;
    world.run(75n * MINUTE);
    t.is(world.reading().state, 'synchronised');
    t.false(world.events.slice(eventsOfStart).some(({ kind }) => kind === 'transition'));
    t.regex(
      sourceNotes({ sources: world.discipline.sourceStatus() }).join(),
      /^nict: .*limit its rate.*pollSeconds/,
    );
    t.true(samplesInAMinute(world) >= 7);
  });

test('a clock that starts while its server has locked it out gets its time', (t) => {
  const world = polledEvery(16n);
  limitRate(world, LOCKED_OUT);
  world.run(4n * MINUTE);
  t.is(world.reading().state, 'synchronised');
  t.false(sourceOf(world)?.isRateLimited, 'the configured poll is slow enough');
});

test('the configured poll returns within an hour after the rate limit is lifted', (t) => {
  const world = polledEvery(2n);
  limitRate(world);
  world.run(5n * MINUTE);
  world.send = () => true;
  world.run(60n * MINUTE);
  t.false(sourceOf(world)?.isRateLimited);
  t.true(samplesInAMinute(world) >= 25);
});

test('the configured poll returns at once after an outage of the server', (t) => {
  const world = polledEvery(2n);
  for (const seconds of [20n, 20n, 600n]) {
    world.run(MINUTE);
    world.server().loss = 1;
    world.run(seconds * NS_PER_S);
    world.server().loss = 0;
    world.run(20n * NS_PER_S);
    t.true(samplesInAMinute(world) >= 25);
  }
});
