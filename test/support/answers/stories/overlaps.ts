/** Simulates events that begin together with the first fault of a simulation, and so overlap that fault. */

import { MS, S } from '../../simulation/units.js';
import type { Overlap } from '../description.js';
import type { Host } from '../host.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';

/** Waits until the fault has made a clock wrong, if it does so soon. @returns the host that it concerns */
function* affectedHost(world: World): Story<Host> {
  const { time, hosts, prng } = world;
  const end = time.now + world.intervals(1, 2);
  const wrong = (): Host | undefined => hosts.find(({ fault }) => fault !== null);
  const isPaused = (): boolean => hosts.some(({ installation }) => installation.clock.isPaused);
  yield () => wrong() !== undefined || (time.now > end && !isPaused());
  return wrong() ?? prng.pick(hosts);
}

/** Waits until that clock is right again, unless it stays wrong. */
function* correctedHost(world: World): Story<Host> {
  const host = yield* affectedHost(world);
  const end = host.fault?.to ?? Infinity;
  if (end < Infinity) yield end - world.time.now;
  return host;
}

function restart(world: World, host: Host): void {
  const { time } = world;
  if (!host.isRunning || host.installation.clock.isPaused) return;
  time.trace(`the program of ${host.device} is killed, and starts again`);
  host.start();
  world.disturb({ from: time.now, to: time.now });
}

/** It outlasts the operator's restart. */
function* oneSite(world: World): Story {
  const from = world.time.now;
  const hosts = [...world.hosts];
  const endObstacle = world.facts.obstruct('oneSite', null);
  for (const host of hosts) host.onlyNode = host.sdk?.node ?? 'n1';
  yield* correctedHost(world);
  yield 3 * S + world.intervals(0, 2);
  for (const host of hosts) host.onlyNode = null;
  endObstacle();
  world.disturb({ from, to: world.time.now });
}

function* noSite(world: World): Story {
  const { time, facts, prng, hosts } = world;
  const from = time.now;
  const ends = [...hosts.map((host) => host.cutOff()), facts.obstruct('disconnected', null)];
  yield* prng.pick([affectedHost, correctedHost])(world);
  yield prng.between(0, 4000) * MS;
  for (const end of ends) end();
  world.disturb({ from, to: time.now });
}

/** The gate stays closed although the clock has been corrected, so its operator restarts the program. */
function* operatorRestart(world: World): Story {
  const host = yield* correctedHost(world);
  yield world.prng.between(1100, 2500) * MS;
  restart(world, host);
}

function* kill(world: World): Story {
  const host = yield* affectedHost(world);
  yield world.prng.between(0, 4000) * MS;
  restart(world, host);
}

/** A follower falls behind, while the other nodes give no consistency proofs, so that the TSAs turn to it. */
function* laggingNode(world: World): Story {
  const { cluster, facts, time } = world;
  const from = time.now;
  const { follower, nodes } = cluster;
  const length = S + world.intervals(1, 2);
  for (const node of nodes) node.refusesProofs = node !== follower;
  const mend = cluster.isolate(follower);
  facts.obstruct('noQuorum', null, length);
  yield length;
  mend();
  yield () => cluster.hasQuorum;
  world.disturb({ from, to: time.now });
  yield world.intervals(1, 2);
  for (const node of nodes) node.refusesProofs = false;
}

export const overlaps: Readonly<Record<Overlap, (world: World) => Story>> = {
  oneSite,
  noSite,
  operatorRestart,
  kill,
  laggingNode: (world) => world.inTurn('nodes', laggingNode(world)),
};
