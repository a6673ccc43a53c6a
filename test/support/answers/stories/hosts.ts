/** Simulates accidents of a TSA's host: the host is paused, boots or joins with a wrong clock, is on a slow link, or serves a cached token. */

import { MS, S } from '../../simulation/units.js';
import type { Host } from '../host.js';
import { SLOW_AUDIT } from '../oracle/ideal-auditor.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';
import { setClock } from './clocks.js';
import { addHost } from './moves.js';

/** One way. The round trip is more than three times what a pass allows. */
const SLOW_LATENCY = 160 * MS;

/** Long enough for the programs to connect, and for two audits. */
const timeToBeFound = (world: World): number => 6 * S + world.intervals(3, 4);

/** So far behind, a clock writes times for which audits have already vouched. */
const farBehind = (world: World): number => world.description.clockStep ?? -2 * S - world.intervals(2, 4);

/** A client who keeps asking for a while. */
function* requests(world: World, host: Host, length: number): Story {
  for (const end = world.time.now + length; world.time.now < end;) {
    world.time.start(world.request(host));
    yield 150 * MS;
  }
}

/** The virtual machine stands still, and resumes with all its clocks behind until NTP steps the host's clock. */
function* pauseMachine(world: World, host: Host, outlasts = 0): Story {
  const { prng, time, facts, description } = world;
  const period = host.pause(description.limit + prng.pick([1200 * MS, 2 * S + world.intervals(1, 3)]));
  facts.obstacles.push({ kind: 'hostDown', host, ...period });
  yield period.to - time.now;
  // The machine was restarted meanwhile.
  if (period.to < time.now) return;
  // NTP does not correct distributed time.
  const isSteppedAtOnce = description.method !== 'sdk' && prng.chance(0.25);
  const length = outlasts + (isSteppedAtOnce ? prng.between(50, 900) * MS : timeToBeFound(world));
  const fault = setClock(world, host, { scope: 'host', error: period.from - period.to, length });
  fault.pausedAt = period.from;
  time.start(requests(world, host, S));
}

function* untilClockIsRight({ time }: World, host: Host): Story {
  yield Math.max(0, (host.fault?.to ?? 0) - time.now) + MS;
}

export function* pause(world: World): Story {
  const host = world.prng.pick(world.hosts);
  yield* pauseMachine(world, host);
  yield* untilClockIsRight(world, host);
  yield* world.expectService(host);
}

/** No node can tell the host that it is behind, until the network is back. */
export function* pauseInOutage(world: World): Story {
  const { prng, time, facts } = world;
  const host = prng.pick(world.hosts);
  const from = time.now;
  const afterPause = world.intervals(0.5, 3);
  const mend = host.cutOff();
  const endObstacle = facts.obstruct('disconnected', host);
  yield world.intervals(0, 0.7);
  yield* pauseMachine(world, host, afterPause);
  yield afterPause;
  mend();
  endObstacle();
  world.disturb({ from, to: time.now });
  yield* untilClockIsRight(world, host);
}

/** systemd-timesyncd slews an offset below 0.4 s, and the kernel then makes up an eighth of the rest each second. */
const slewedPauses = {
  timesyncd: { length: 390 * MS, gainOf: (behind: number) => behind / 8 },
  vmwareTools: { length: 900 * MS, gainOf: (behind: number) => Math.min(behind, 100 * MS) },
} as const;

/** A host that reaches no node is paused, and issues while its clocks are slewed. They are right again when a node answers. */
export function* slewedPause(world: World): Story {
  const { prng, time, facts, description } = world;
  if (description.timeDaemon === 'chrony') throw new Error('chrony is kept from slewing so fast');
  const { length, gainOf } = slewedPauses[description.timeDaemon];
  const host = prng.pick(world.hosts);
  const { clock } = host.installation;
  const from = time.now;
  const mend = host.cutOff();
  const endObstacle = facts.obstruct('disconnected', host);
  yield world.intervals(0, 0.3);
  const period = host.pause(length);
  facts.obstacles.push({ kind: 'hostDown', host, ...period });
  yield length;
  time.start(requests(world, host, 2 * S));
  for (let behind = length; behind > 20 * MS; behind -= gainOf(behind)) {
    clock.slew(gainOf(behind) / S, S);
    const error = -Math.round(behind - gainOf(behind) / 2);
    setClock(world, host, { scope: 'host', error, length: S }).pausedAt = period.from;
    yield S;
  }
  mend();
  endObstacle();
  world.disturb({ from, to: time.now });
  yield* world.expectService(host);
}

/** Longer than the SDK trusts its own clocks without a tick. */
const STALL = 11 * S;

/** A host that reaches no node is paused, and issues. Its clock is corrected while its program does not run, so no clock shows the error. */
function* pauseUnseen(world: World, whileCorrected: (host: Host, correct: () => void) => Story): Story {
  const { prng, time, facts } = world;
  const host = prng.pick(world.hosts);
  const from = time.now;
  const afterPause = prng.between(1100, 1600) * MS;
  const mend = host.cutOff();
  const endObstacle = facts.obstruct('disconnected', host);
  yield world.intervals(0, 0.3);
  yield* pauseMachine(world, host, afterPause + STALL);
  yield afterPause;
  yield* whileCorrected(host, () => {
    const { fault } = host;
    if (fault !== null) fault.to = time.now;
  });
  yield 2 * S;
  mend();
  endObstacle();
  world.disturb({ from, to: time.now });
  yield* world.expectService(host);
}

export const pauseBeforeReboot = (world: World): Story =>
  pauseUnseen(world, function* (host, correct) {
    host.stop();
    correct();
    yield S;
    host.boot();
  });

/** As under a debugger, or on a host that swaps. The clocks of the machine run on. */
export const pauseBeforeStall = (world: World): Story =>
  pauseUnseen(world, function* (host, correct) {
    world.facts.obstruct('hostDown', host, STALL);
    if (host.sdk !== null) host.sdk.life.pausedUntil = world.time.now + STALL;
    host.servesClients = false;
    yield STALL / 2;
    correct();
    yield STALL / 2;
    host.servesClients = true;
  });

/** The program is killed before it has compared its time, and so forgets what it wrote. */
export function* pauseBeforeKill(world: World): Story {
  const { prng, time, facts } = world;
  const host = prng.pick(world.hosts);
  yield* pauseMachine(world, host);
  yield prng.between(20, 600) * MS;
  host.start();
  facts.losses.push({ of: host, from: time.now - S, to: time.now });
  yield* untilClockIsRight(world, host);
}

/** The clock is wrong from the boot until NTP has set it. Some hardware clocks keep Japanese time. */
function* bootWrong(world: World, host: Host): Story {
  const { prng, description } = world;
  const scope = description.method === 'agent' && prng.chance(0.4) ? 'tsa' : 'host';
  const error = description.clockStep ?? prng.pick([-3 * S, -3 * S, 3 * S, 9 * 3600 * S]);
  setClock(world, host, { scope, error, length: timeToBeFound(world) }).isSinceBoot = true;
  host.boot();
  yield* untilClockIsRight(world, host);
  yield* world.expectService(host);
  // An audit after the one that opened the host may be needed to end the doubt.
  yield 2 * S + world.intervals(1, 1);
}

/** The host may be back within its lease. */
export function* wrongBoot(world: World): Story {
  const host = world.prng.pick(world.hosts);
  host.stop();
  yield world.intervals(0.2, 5);
  yield* bootWrong(world, host);
}

/** One host of a pair is off for days, while its partner issues. */
export function* standby(world: World): Story {
  const host = world.prng.pick(world.hosts);
  // Its last tokens reach the log first.
  host.servesClients = false;
  yield 4 * S + world.intervals(1, 1);
  host.hasLeft = true;
  host.stop();
  world.lastDayStories.push(
    (function* () {
      Object.assign(host, { hasLeft: false, servesClients: true });
      yield* bootWrong(world, host);
    })(),
  );
}

/** A further host gets the key, and fails its first audit. Clients reach its TSA directly. */
export function* wrongJoin(world: World): Story {
  const from = world.time.now;
  const host = yield* addHost(world, world.prng.pick(world.hosts).unit);
  setClock(world, host, {
    scope: 'host',
    error: farBehind(world),
    length: timeToBeFound(world),
  }).isSinceBoot = true;
  host.isBypassed = true;
  host.boot();
  yield* untilClockIsRight(world, host);
  host.isBypassed = false;
  yield* world.expectService(host);
  world.disturb({ from, to: world.time.now });
}

/** The link becomes too slow for a pass, and the clock steps back meanwhile. Clients reach the TSA directly. */
export function* slowLink(world: World): Story {
  const { prng, time, facts } = world;
  const host = prng.pick(world.hosts);
  const from = time.now;
  const { latency } = host.installation;
  const endObstacle = facts.obstruct('slowLink', host);
  host.installation.latency = SLOW_LATENCY;
  host.isBypassed = true;
  yield world.intervals(0, 1);
  setClock(world, host, {
    scope: 'host',
    error: farBehind(world),
    length: SLOW_AUDIT + timeToBeFound(world),
  });
  yield* untilClockIsRight(world, host);
  host.isBypassed = false;
  host.installation.latency = latency;
  endObstacle();
  world.disturb({ from, to: time.now });
  yield* world.expectService(host);
}

/** The TSA refuses probes, and a cache in front of it answers a client's retry with the first token. */
export function* cachedToken(world: World): Story {
  const { prng, facts, description } = world;
  const host = prng.pick(world.hosts);
  facts.obstruct('refusal', host);
  const { sdk } = host;
  const token = yield* world.request(host);
  yield description.limit + 2 * S + world.intervals(0, 2);
  // A gate that was restarted has forgotten the token.
  if (token === null || host.sdk !== sdk) return;
  host.cached = token;
  yield* host.request();
  host.cached = null;
}

/** Somebody saves the doubts file just before a clock steps back, and offers it with the tokens of that clock. */
export function* earlyDoubts(world: World): Story {
  const host = world.prng.pick(world.hosts);
  yield world.intervals(2, 2);
  world.earlyLog = yield* world.cluster.copyLog();
  setClock(world, host, { scope: 'host', error: farBehind(world), length: timeToBeFound(world) });
  yield* untilClockIsRight(world, host);
}
