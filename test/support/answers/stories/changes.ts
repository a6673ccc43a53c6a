/** Simulates changes that an honest TSA makes by the guides, such as replacing its unit. No such change should cost a token its Yes. */

import { S } from '../../simulation/units.js';
import type { Change } from '../description.js';
import type { Story } from '../timeline.js';
import type { Unit } from '../tokens.js';
import type { World } from '../world.js';

/** Registers the next unit, uses it as soon as the guide allows, and may remove the old one later. */
export function* replaceUnit(world: World, old: Unit, next: Unit): Story {
  yield* world.changeUnits((units) => [...units, next]);
  yield world.reach + world.prng.pick([0, world.intervals(0, 2)]);
  world.switchUnit(old, next);
  if (world.prng.chance(0.5)) return;
  yield world.reach + world.intervals(0, 2);
  yield* world.changeUnits((units) => units.filter((unit) => unit !== old));
}

function* rollOver(world: World): Story {
  yield* replaceUnit(world, world.prng.pick(world.hosts).unit, world.newUnit());
}

/** A unit is its key, so the TSA may use the new certificate before it is registered. */
function* renewal(world: World): Story {
  const old = world.prng.pick(world.hosts).unit;
  const renewed = world.newUnit(old);
  if (world.prng.chance(0.5)) world.switchUnit(old, renewed);
  else yield* replaceUnit(world, old, renewed);
}

function* spareUnit(world: World): Story {
  const spare = world.newUnit();
  yield* world.changeUnits((units) => [...units, spare]);
  yield world.intervals(0, 3);
  yield* world.changeUnits((units) => units.filter((unit) => unit !== spare));
}

export const changes: Readonly<Record<Change, (world: World) => Story>> = {
  rollOver: (world) => world.inTurn('units', rollOver(world)),
  renewal: (world) => world.inTurn('units', renewal(world)),
  spareUnit: (world) => world.inTurn('units', spareUnit(world)),
  *restart(world) {
    const host = world.prng.pick(world.hosts);
    host.stop();
    yield world.intervals(0, 0.5);
    host.start();
  },
  *leaving(world) {
    yield world.intervals(2, 4);
    const host = world.prng.pick(world.hosts);
    // Its last tokens reach the log first.
    if (world.description.records) {
      host.servesClients = false;
      yield 2 * S + world.intervals(1, 1);
    }
    world.time.trace(`${host.device} is switched off for good`);
    host.hasLeft = true;
    host.stop();
  },
};
