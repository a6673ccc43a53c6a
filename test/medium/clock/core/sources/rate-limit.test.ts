/** Tests a node's clock against an NTP server that drops requests which come too fast. */
import test from 'ava';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import { isServing } from '#clock/core/peer-relation.js';
import { fasterProfile, profiles } from '#clock/core/profile.js';
import { sourceNotes } from '#node/runtime/timekeeping/warnings.js';
import { SimulatedWorld } from '../../../../support/clock/simulated-world.js';

const polledEvery = (seconds: bigint): SimulatedWorld =>
  new SimulatedWorld({
    seed: 1,
    profile: profiles.leased,
    reference: { profile: fasterProfile(profiles.leased, seconds * NS_PER_S) },
  });

/**
 * ntpd 4.2.8 with `restrict … limited`: each answer adds to a debt of seconds, and a request near the limit renews the lockout.
 * @param average as in `discard average`: the server allows one request in 2^average seconds
 */
function limitRate(world: SimulatedWorld, average = 3, isLockedOut = false): void {
  const head = 2 ** average;
  let debt = isLockedOut ? 9 * head : 0;
  let last = world.mono / NS_PER_S;
  world.send = () => {
    debt = Math.max(0, debt - Number(world.mono / NS_PER_S - last));
    last = world.mono / NS_PER_S;
    world.server().loss = debt < 7 * head ? 0 : 1;
    if (debt < 8 * head) debt = debt < 7 * head ? debt + head - 2 : 9 * head;
    return true;
  };
}

const sourceOf = (world: SimulatedWorld) => world.discipline.sourceStatus()[0];

function samplesInAMinute(world: SimulatedWorld): number {
  const before = sourceOf(world)?.accepted ?? 0;
  world.run(MINUTE);
  return (sourceOf(world)?.accepted ?? 0) - before;
}

for (const [seconds, average, remedy] of [
  [2n, 3, /every 8 s; .* pollSeconds to 8$/],
  [4n, 3, /every 8 s; .* pollSeconds to 8$/],
  [2n, 4, /every 16 s; .* pollSeconds to 16$/],
] as const)
  test(`a poll of ${seconds} s slows down for "discard average ${average}", and the clock stays synchronised`, (t) => {
    const world = polledEvery(seconds);
    limitRate(world, average);
    world.run(10n * MINUTE);
    const eventsOfStart = world.events.length;
    world.run(75n * MINUTE);
    t.is(world.reading().state, 'synchronised');
    t.false(world.events.slice(eventsOfStart).some(({ kind }) => kind === 'transition'));
    t.regex(sourceNotes({ sources: world.discipline.sourceStatus() }).join(), remedy);
    t.true(samplesInAMinute(world) >= Math.floor(60 / 2 ** average));
  });

for (const [seconds, average, remedy] of [
  [8n, 4, /every 16 s; .* pollSeconds to 16$/],
  [16n, 5, /every 32 s; .*"limited"\)$/],
] as const)
  test(`with a poll of ${seconds} s and "discard average ${average}", the clock serves all the time`, (t) => {
    const world = polledEvery(seconds);
    limitRate(world, average);
    world.run(10n * MINUTE);
    for (let minute = 0; minute < 90; minute++) {
      world.run(MINUTE);
      t.true(isServing(world.reading().state));
    }
    t.regex(sourceNotes({ sources: world.discipline.sourceStatus() }).join(), remedy);
  });

for (const average of [3, 4])
  test(`a clock that starts while "discard average ${average}" has locked it out gets its time`, (t) => {
    const world = polledEvery(16n);
    limitRate(world, average, true);
    world.run(6n * MINUTE);
    t.is(world.reading().state, 'synchronised');
    t.is(sourceOf(world)?.rateLimitedPollNs, undefined, 'the configured poll is slow enough');
  });

test('the configured poll returns within an hour after the rate limit is lifted', (t) => {
  const world = polledEvery(2n);
  limitRate(world);
  world.run(5n * MINUTE);
  world.send = () => true;
  world.run(60n * MINUTE);
  t.is(sourceOf(world)?.rateLimitedPollNs, undefined);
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
