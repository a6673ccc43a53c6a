/** Simulates events in which a device uses or claims a time-stamping unit that is not valid for that device. */

import { S } from '../../simulation/units.js';
import { Host } from '../host.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';
import { replaceUnit } from './changes.js';

export function* unregisteredUnit(world: World): Story {
  const next = world.newUnit();
  world.switchUnit(world.prng.pick(world.hosts).unit, next);
  yield S + world.intervals(0, 3);
  yield* world.changeUnits((units) => [...units, next]);
}

export function* expiredUnit(world: World): Story {
  const { time, prng } = world;
  const expiring = world.newUnit(undefined, time.now + world.reach + world.intervals(1, 3));
  yield* replaceUnit(world, prng.pick(world.hosts).unit, expiring);
  yield expiring.expiresAt - time.now + world.intervals(0, 1);
  yield* replaceUnit(world, expiring, world.newUnit(prng.chance(0.5) ? expiring : undefined));
}

/** Another subscriber, whose clock is right, claims the TSA's unit. */
export function* foreignDevice(world: World): Story {
  const stranger = new Host(world, 'stranger', world.newUnit());
  world.otherHosts.push(stranger);
  yield* world.register([stranger], 'stranger');
  yield* world.changeUnits(() => [stranger.unit], [stranger.device]);
  const claimed = world.unitsOf(world.prng.pick(world.devices));
  yield* world.changeUnits((units) => [...units, ...claimed], [stranger.device]);
  stranger.start();
}

/** People remove the unit in use. The TSA goes on with it for a while, or until it is registered again. */
export function* removedUnit(world: World): Story {
  const { unit } = world.hosts.find(({ fault }) => fault !== null) ?? world.prng.pick(world.hosts);
  const next = world.newUnit();
  yield* world.changeUnits((units) => [...units.filter(({ key }) => key !== unit.key), next]);
  yield world.intervals(0, 6);
  if (world.prng.chance(0.7)) world.switchUnit(unit, next);
  else yield* world.changeUnits((units) => [...units, unit]);
}
