/** Simulates events in which a host joins or replaces another host with the same key, and people correct the period of a doubt about a wrong clock. */

import { taiNs } from '#base/time/types.js';
import { S } from '../../simulation/units.js';
import { reason } from '../cluster.js';
import type { Move } from '../description.js';
import { Host } from '../host.js';
import type { Story } from '../timeline.js';
import type { Unit } from '../tokens.js';
import type { World } from '../world.js';
import { setClock } from './clocks.js';

/** Registers a device of its own for a new host, and gives it the unit. The host is not started. */
export function* addHost(world: World, unit: Unit): Story<Host> {
  const name = `tsa${world.hosts.length + 1}`;
  const host = new Host(world, name, unit);
  world.facts.obstacles.push({ kind: 'hostDown', host, from: 0, to: world.time.now });
  yield* world.register([host], 'subscriber', name);
  yield* world.changeUnits(() => [unit], [host.device]);
  world.hosts.push(host);
  return host;
}

const suspectOf = ({ hosts, facts, prng }: World): Host =>
  hosts.find((host) => host === facts.clockFaults.at(-1)?.host) ?? prng.pick(hosts);

function switchOff({ time }: World, host: Host): void {
  time.trace(`${host.device} is switched off for good`);
  host.hasLeft = true;
  host.stop();
}

/** If nothing checks each token, the new host may be so far behind that it writes times from before it joined. */
function* joining(world: World): Story {
  const { prng, description } = world;
  const host = yield* addHost(world, prng.pick(world.hosts).unit);
  host.start();
  if (
    !['byToken', 'gateless'].includes(description.method) ||
    (description.clockStep === null && prng.chance(0.3))
  )
    return;
  // An agent whose clock is wrong from the start never opens.
  if (description.method === 'gateless') yield 2 * S + world.intervals(0, 1);
  const length = description.isEndless ? Infinity : 2 * S + world.intervals(1, 3);
  setClock(world, host, { scope: 'host', error: description.clockStep ?? -world.intervals(4, 7), length });
}

/** A sound host takes over the key. The old host loses its unit before, afterwards or never, and may go on issuing. */
function* replacement(world: World): Story {
  const { prng } = world;
  const old = suspectOf(world);
  const { key } = old.unit;
  const removal = prng.pick(['before', 'before', 'afterwards', 'never'] as const);
  const remove = (): Story =>
    world.changeUnits(
      (units) => [...units.filter((unit) => unit.key !== key), world.newUnit()],
      [old.device],
    );
  if (prng.chance(0.6)) switchOff(world, old);
  if (removal === 'before') yield* remove();
  yield world.intervals(0, 1);
  (yield* addHost(world, old.unit)).start();
  yield world.intervals(0, 2);
  if (removal === 'afterwards') yield* remove();
}

/** People switch the wrong host off, and later state that true time as the end of its doubts, as the guide says. */
function* correction(world: World): Story {
  const { cluster, time } = world;
  yield world.intervals(1.2, 2.5);
  const host = suspectOf(world);
  switchOff(world, host);
  const until = taiNs(time.tai());
  yield S + world.intervals(0, 2);
  const { doubts, proposed = [] } = cluster.stateMachine.doubts();
  const isOfHost = ({ source, devices }: (typeof doubts)[number]): boolean =>
    (source ?? devices[0]) === host.device;
  const later = [...doubts, ...proposed].filter((doubt) => isOfHost(doubt) && doubt.until > until);
  for (const { id, since } of new Map(later.map((doubt) => [doubt.id, doubt])).values())
    yield* cluster.order({ command: 'correctDoubt', doubt: id, since, until, reason });
}

/** People move keys and correct doubts before the backup or after the recovery, because no story repeats an order that was lost. */
const besideRecovery = (world: World, story: Story): Story =>
  world.description.faults.includes('recovery') ? world.inTurn('nodes', story) : story;

/** Until the hosts have been audited together, the tokens of all of them may lose their Yes. */
function* changingHosts(world: World, story: Story): Story {
  const from = world.time.now;
  yield* besideRecovery(world, world.inTurn('units', story));
  world.disturb({ from, to: world.time.now });
}

export const moves: Readonly<Record<Move, (world: World) => Story>> = {
  joining: (world) => changingHosts(world, joining(world)),
  replacement: (world) => changingHosts(world, replacement(world)),
  correction: (world) => besideRecovery(world, correction(world)),
};
