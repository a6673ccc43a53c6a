/** Tests that `taaAlarm` and `taaStop` of the policy decide when a node's clock warns, and when it stops serving time. */

import test from 'ava';
import type { PolicyLimits } from '#clock/core/machine.js';
import { decodeMemory, encodeMemory, freshMemory } from '#clock/core/memory.js';
import { profiles } from '#clock/core/profile.js';
import { followPolicy } from '#node/runtime/timekeeping/policy-limits.js';
import { durNs, HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { SimulatedWorld, type WorldOptions } from '../../support/clock/simulated-world.js';

const limitsOf = (policyVersion: number, alarmMs: bigint, stopMs: bigint): PolicyLimits => ({
  policyVersion,
  syncNs: alarmMs * NS_PER_MS,
  holdNs: stopMs * NS_PER_MS,
});

function servingWorld(more: Partial<WorldOptions> = {}): SimulatedWorld {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  const world = new SimulatedWorld({ seed: 1, profile: profiles['public-nict'], addresses, ...more });
  world.run(2n * HOUR);
  return world;
}

/** Silences the reference. @returns the largest possible error, in whole ms, of the last reading in each state */
function lastBounds(world: SimulatedWorld): Readonly<Record<string, number>> {
  const bounds: Record<string, number> = {};
  world.server().up = false;
  const end = world.mono + 24n * HOUR;
  for (let reading = world.reading(); reading.state !== 'outOfTolerance'; reading = world.reading()) {
    if (world.mono > end) throw new Error('the clock still serves after a day without its reference');
    const sides = [reading.latest - reading.best, reading.best - reading.earliest];
    bounds[reading.state] = Math.round(Math.max(...sides.map(Number)) / 1e6);
    world.run(10n * NS_PER_S);
  }
  return bounds;
}

test('a clock warns at taaAlarm and stops at taaStop, below and above the defaults', (t) => {
  for (const [alarm, stop] of [
    [9n, 20n],
    [12n, 300n],
  ] as const) {
    const world = servingWorld();
    world.input({ kind: 'limits', limits: limitsOf(2, alarm, stop) });
    t.deepEqual(lastBounds(world), { synchronised: Number(alarm), holdover: Number(stop) });
  }
});

test('a taaAlarm below the present bound puts the clock into holdover at once', (t) => {
  const world = servingWorld();
  world.input({ kind: 'limits', limits: limitsOf(2, 1n, 100n) });
  t.like(world.events.at(-1), { kind: 'transition', to: 'holdover', reason: 'boundAboveSyncLimit' });
});

test('a taaStop below the present bound stops the clock at once, and a higher one lets it acquire time again', (t) => {
  const world = servingWorld();
  world.input({ kind: 'limits', limits: limitsOf(2, 1n, 2n) });
  t.like(world.events.at(-1), { kind: 'transition', to: 'outOfTolerance', reason: 'boundAboveHoldLimit' });
  world.run(HOUR);
  t.is(world.reading().state, 'acquiring');
  world.input({ kind: 'limits', limits: limitsOf(3, 30n, 100n) });
  world.run(MINUTE);
  t.is(world.reading().state, 'synchronised');
});

test('a clock starts with the limits that it had last, not with those of the genesis', (t) => {
  const first = servingWorld();
  first.input({ kind: 'limits', limits: limitsOf(2, 9n, 20n) });
  const memory = decodeMemory(encodeMemory(first.discipline.memory(true))) ?? freshMemory;
  t.is(lastBounds(servingWorld({ memory, start: first.truth }))['holdover'], 20);
});

test('stored limits that no policy can have count as damage', (t) => {
  for (const limits of [limitsOf(2, 0n, 5n), limitsOf(2, 6n, 5n), limitsOf(-1, 5n, 5n)])
    t.is(decodeMemory(encodeMemory({ ...freshMemory, limits })), null);
});

test('the clock takes a newer policy at once, and an older one only when the node has caught up', (t) => {
  const clock = {
    limits: { samplesNeeded: 8, addressesNeeded: 1, staleAfterNs: 1n, ...limitsOf(3, 30n, 100n) },
    setLimits: (limits: PolicyLimits) => void Object.assign(clock.limits, limits),
  };
  let policy = { version: 1, taaAlarm: durNs(1n), taaStop: durNs(1n) };
  let impairments = ['NO_QUORUM'];
  let grown = (): void => undefined;
  const onGrowth = (listener: () => void) => ((grown = listener), () => undefined);
  followPolicy(
    {
      stateMachine: { policy: () => policy, stateMachineVersion: () => 10 },
      impairments: () => impairments,
      onGrowth,
    },
    clock,
  );
  const stopAfter = (version: number, stopMs: bigint, ...now: string[]): bigint => {
    policy = { ...policy, version, taaStop: durNs(stopMs * NS_PER_MS) };
    impairments = now;
    grown();
    return clock.limits.holdNs / NS_PER_MS;
  };
  t.is(stopAfter(2, 5n, 'CATCHING_UP'), 100n, 'a replay');
  t.is(stopAfter(4, 80n, 'CATCHING_UP'), 80n);
  t.is(stopAfter(4, 70n, 'CLOCK_OUT_OF_TOLERANCE'), 70n, 'a recovery has given the number again');
  t.is(stopAfter(2, 60n), 60n, 'a recovery has lost the newer versions');
});

test('a frequency standard may carry the clock from version 10 on, and a replay of earlier versions does not take that back', (t) => {
  const clock = {
    limits: { samplesNeeded: 8, addressesNeeded: 1, staleAfterNs: 1n, ...limitsOf(1, 30n, 100n) },
    setLimits: (limits: PolicyLimits) => void Object.assign(clock.limits, limits),
  };
  const mayCarryAt = (machineVersion: number, version: number, ...impairments: string[]): boolean => {
    const policy = { version, taaAlarm: durNs(30n * NS_PER_MS), taaStop: durNs(100n * NS_PER_MS) };
    const stateMachine = { policy: () => policy, stateMachineVersion: () => machineVersion };
    followPolicy({ stateMachine, impairments: () => impairments, onGrowth: () => () => undefined }, clock);
    return clock.limits.mayCarry === true;
  };
  t.false(mayCarryAt(9, 1));
  t.true(mayCarryAt(10, 1));
  t.true(mayCarryAt(9, 1, 'CATCHING_UP'));
  t.true(mayCarryAt(9, 2, 'CATCHING_UP'));
  t.false(mayCarryAt(9, 2), 'a recovery has lost the upgrade');
});
