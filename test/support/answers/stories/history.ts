/** Holds the main script of every simulation: the TSA joins and issues while changes and faults happen, and evidence is fetched days later. */

import { S } from '../../simulation/units.js';
import { changes } from './changes.js';
import { useUpDoubts } from './clocks.js';
import { faults } from './faults.js';
import { moves } from './moves.js';
import { overlaps } from './overlaps.js';
import type { LogCopy } from '../log-copy.js';
import { SLOW_AUDIT } from '../oracle/ideal-auditor.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';

/** Some are refused, which leaves a little more than 100 tokens in the average world. */
const REQUESTS = 120;
/** The others follow after it, while the last stories end. */
const REQUESTS_IN_DURATION = 115;
/** They last about as long as a lease. */
const REQUESTS_IN_OUTAGE = 12;

export function* history(world: World): Story<LogCopy> {
  const { time, description, prng, facts } = world;
  if (description.isSlow) facts.obstruct('slowSignatures', null);
  if (description.hasLeapSecond) {
    const period = { from: time.leapAt - 6 * S, to: time.leapAt + 7 * S };
    facts.obstacles.push({ kind: 'leapSecond', host: null, ...period });
    world.disturb(period);
  }
  yield* join(world);
  if (description.faults.includes('manyFailures')) yield* useUpDoubts(world);
  const stories = { ...changes, ...faults, ...moves };
  const overlapping: (() => boolean)[] = [];
  function* tell(name: keyof typeof stories, isReaction: boolean): Story {
    if (isReaction) yield () => facts.clockFaults.length > 0;
    yield isReaction ? world.intervals(0, 2.5) : (0.1 + 0.45 * prng.float()) * description.duration;
    time.trace(`${name} begins`);
    if (name === description.faults[0])
      overlapping.push(...description.overlaps.map((overlap) => time.start(overlaps[overlap](world))));
    yield* stories[name](world);
  }
  const hasWrongClock = description.faults.some((name) => name === 'hostClock' || name === 'tsaClock');
  const running = [
    ...[...description.changes, ...description.faults].map((name) => time.start(tell(name, false))),
    ...description.reactions.map((name) => time.start(tell(name, true))),
    ...description.moves.map((name) =>
      time.start(tell(name, hasWrongClock && (name !== 'joining' || prng.chance(0.5)))),
    ),
  ];
  for (let left = REQUESTS; left > 0; left--) {
    time.start(world.request());
    yield (2 * prng.float() * description.duration) / REQUESTS_IN_DURATION;
  }
  yield* time.expect(
    'every story ends',
    () => [...running, ...overlapping].every((hasEnded) => hasEnded()),
    20 * description.duration + SLOW_AUDIT,
  );
  yield world.reach + world.intervals(1.2, 1.2) * (description.method === 'byToken' ? description.hosts : 1);
  for (const story of world.laterStories) yield* story;
  if (description.hasLongOutage) yield* longOutage(world);
  yield* beginLastDay(world);
  for (const story of world.lastDayStories) yield* story;
  world.end();
  return yield* world.cluster.copyLog();
}

export function* join(world: World): Story {
  const { hosts, description, facts, time } = world;
  const byDevice = description.method === 'byToken' ? [hosts] : hosts.map((host) => [host]);
  for (const group of byDevice) yield* world.register(group, 'subscriber');
  yield* world.changeUnits(() => [...new Set(hosts.map(({ unit }) => unit))]);
  for (const host of hosts) host.start();
  const certificates = (): number => facts.events.filter(({ kind }) => kind === 'certified').length;
  yield* time.expect('the TSA is certified', () => certificates() >= hosts.length);
  yield world.reach;
}

/** Every node stops. The TSA serves until its lease ends, and the nodes come back shortly before the last day. */
function* longOutage(world: World): Story {
  const { cluster, time, facts, description } = world;
  for (const node of cluster.nodes) cluster.kill(node);
  const endObstacle = facts.obstruct('nodeDown', null);
  for (let left = REQUESTS_IN_OUTAGE; left > 0; left--) {
    time.start(world.request());
    yield world.intervals(0, 0.5);
  }
  yield* world.pauseUntil(description.lastDay - 60 * S);
  cluster.restartKilled();
  yield* time.expect('the nodes are back', () => cluster.hasQuorum, 50 * S);
  endObstacle();
}

function* beginLastDay(world: World): Story {
  const { time, allHosts: hosts, description } = world;
  yield* world.pauseUntil(description.lastDay);
  for (const host of hosts) host.start();
  const since = time.now;
  const end = time.now + 8 * S + world.intervals(1, 1);
  const isCertified = (device: string): boolean =>
    world.facts.events.some((fact) => fact.device === device && fact.at > since);
  yield () => time.now > end || hosts.every(({ device, hasLeft }) => hasLeft || isCertified(device));
  for (const host of world.hosts) yield* world.expectService(host);
  // What was found about a clock gets the time to reach the log.
  yield Math.max(2 * S, world.facts.clockFaults.length > 0 ? since + 11 * S - time.now : 0);
  // So do the tokens of a long outage. The oracle demands no record for which the world leaves no time.
  if (description.hasLongOutage) yield Math.max(0, since + 11 * S + description.interval - time.now);
}
