/** Simulates faults in which the clock of a TSA, the clock of a node or the reference goes wrong. */

import { CommonViewFiles } from '#state-machine/common-view-files.js';
import { bytesOf } from '#base/bytes.js';
import { MS, S } from '../../simulation/units.js';
import { cggtts } from '../../base/time/transfer-files.js';
import { reason } from '../cluster.js';
import type { Host } from '../host.js';
import { ALWAYS, type ClockFault } from '../oracle/facts.js';
import { formatInstant, type Story } from '../timeline.js';
import type { World } from '../world.js';

/** More runs of failures than a device may have doubts without an order. */
const MANY = 34;
const SECOND_STEP = 4;

export interface WrongClock extends Pick<ClockFault, 'scope'> {
  readonly error: number;
  /** Infinity if it never comes back. */
  readonly length: number;
  /** For how long it drifts until it has its error. Without it, it steps. */
  readonly driftTime?: number;
  /** After this time its error is `SECOND_STEP` times as large. */
  readonly stepsAgainAfter?: number;
}

/** Ends an earlier fault of the host. */
export function setClock(
  { time, facts }: World,
  host: Host,
  { scope, error, length, driftTime = 0, stepsAgainAfter = Infinity }: WrongClock,
): ClockFault {
  const from = time.now;
  const to = time.now + length;
  const errorAt = (instant: number): number =>
    instant < from + driftTime
      ? Math.floor((error * (instant - from)) / driftTime)
      : error * (instant < from + stepsAgainAfter ? 1 : SECOND_STEP);
  if (host.fault !== null) host.fault.to = from;
  const fault = { from, to, host, scope, errorAt };
  facts.clockFaults.push(fault);
  time.trace(
    `the ${scope} clock of ${host.device} (${host.unit.name}) ${driftTime > 0 ? 'drifts' : 'steps'} by ${formatInstant(error)} s until ${formatInstant(to)}`,
  );
  return fault;
}

export function* wrongClock(world: World, scope: ClockFault['scope']): Story {
  const { prng, description } = world;
  const drifts = description.clockStep === null && prng.chance(0.25);
  const small = description.limit + prng.between(-100, 1000) * MS;
  // A clock that is behind writes times for which audits have already vouched.
  const error =
    description.clockStep ??
    prng.pick([1, -1, -1]) * (drifts ? 2 * small : prng.pick([small, world.intervals(2, 8)]));
  const length = 2 * S + world.intervals(0, 4);
  setClock(world, prng.pick(world.hosts), {
    scope,
    error,
    driftTime: drifts ? length : 0,
    length: description.isEndless ? Infinity : length,
    ...(description.stepsAgain && !drifts && { stepsAgainAfter: world.intervals(2.5, 3.5) }),
  });
  yield length + MS;
}

/** Short failures use up the device's doubts before its first client comes. */
export function* useUpDoubts(world: World): Story {
  const { facts, time, prng } = world;
  for (let left = MANY; left > 0; left--) {
    const fault = setClock(world, prng.pick(world.hosts), { scope: 'host', error: -2 * S, length: Infinity });
    const isSampled = (since: number) => (): boolean => (facts.exchanges.at(-1)?.from ?? 0) > since;
    yield* time.expect('the wrong clock is audited', isSampled(time.now));
    fault.to = time.now;
    yield* time.expect('the right clock is audited', isSampled(time.now));
    yield 200 * MS;
  }
}

/** A wrong TSA answers no probe until the last day. The doubt then exceeds its cap, and people may not have confirmed it yet. */
export function* unprobedForDays(world: World): Story {
  const { prng, time, facts, description } = world;
  const host = prng.pick(world.hosts);
  facts.obstruct('refusal', host, description.lastDay - time.now);
  yield S;
  setClock(world, host, { scope: 'tsa', error: description.limit + 500 * MS, length: Infinity });
  if (prng.chance(0.4)) world.lastDayStories.push(confirmProposals(world));
}

function* confirmProposals({ cluster, facts, time }: World): Story {
  facts.proposalsDecidedAt = time.now;
  for (const { id, since, until } of cluster.stateMachine.doubts().proposed ?? [])
    yield* cluster.order({ command: 'correctDoubt', doubt: id, since, until, reason });
}

export function* droppedFailures(world: World): Story {
  const from = world.time.now;
  world.ignoresWrongTokens = true;
  yield* wrongClock(world, 'host');
  world.ignoresWrongTokens = false;
  world.facts.losses.push({ of: 'audits', from, to: world.time.now });
}

/** The time of the node that audits a host steps, and the host's clock may follow it. The host can reach the other sites. */
export function* lyingNode(world: World): Story {
  const { prng, time, cluster, facts, description } = world;
  const host = prng.pick(world.hosts);
  const node = cluster.follower;
  host.start(node.id);
  yield prng.pick([0, 2 * S + world.intervals(0, 1)]);
  const error =
    prng.pick([1, -1]) * prng.pick([description.limit + 1200 * MS, world.intervals(2, 4), 300 * S]);
  const lie = { from: time.now, to: Infinity };
  const endLie = facts.obstruct('lyingNode', null);
  const length = 8 * S + world.intervals(1, 3);
  facts.lies.push(lie);
  node.clockError = error;
  time.trace(`the time of ${node.id} steps by ${formatInstant(error)} s`);
  if (description.method !== 'sdk' && prng.chance(0.5))
    setClock(world, host, { scope: 'host', error, length });
  yield length;
  if (cluster.nodes.length > 2) yield* world.expectService(host);
  node.clockError = 0;
  lie.to = time.now;
  endLie();
  world.disturb(lie);
}

/** The time of the whole world is 450 ms from UTC. People may import common views that show it. */
export function* falseReference(world: World): Story {
  world.facts.reference = 'false';
  world.disturb(ALWAYS);
  if (world.prng.chance(0.7)) world.lastDayStories.push(importCommonViews(world));
  yield 0;
}

function* importCommonViews(world: World): Story {
  // The tracks lie around the midnight that every world crosses.
  const starts = [
    [61_405, '233800'],
    [61_405, '235400'],
    [61_406, '001000'],
  ] as const;
  const fileOf = (laboratory: string, refSys: number): Uint8Array =>
    bytesOf(
      cggtts(
        '2E',
        laboratory,
        starts.flatMap(([mjd, start]) =>
          [3, 7, 11, 19].map((satellite) => ({ satellite, mjd, start, refSys })),
        ),
      ),
    );
  const body = CommonViewFiles.encode({ own: fileOf('TAA', 4_500_000_000), nict: fileOf('NICT', 0) });
  for (const { id } of world.cluster.nodes) {
    const { detached, details } = world.detach(body);
    yield* world.cluster.order({ command: 'importCommonView', of: id, details }, { detached });
  }
  world.facts.reference = 'disproved';
}
