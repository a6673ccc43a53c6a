/** What goes wrong in a world, by accident or by intent. Each story notes the period in which it may cost honest tokens their Yes. */

import { activeStaff } from '../../../src/authority/orders/release-held.js';
import { equalBytes } from '../../../src/base/bytes.js';
import { sha256 } from '../../../src/base/crypto.js';
import { lostReports } from '../../../src/procedures/recovery/lost-reports.js';
import type { Doubt } from '../../../src/verify/doubts/doubt.js';
import { taiNs } from '../../../src/time/types.js';
import { MS, S } from '../simulation/units.js';
import { replaceUnit } from './changes.js';
import { issuingKeyOf } from './cluster.js';
import type { Fault } from './description.js';
import type { ClockFault, Theft } from './facts.js';
import { Host } from './host.js';
import { formatInstant, type Story } from './timeline.js';
import { CLIENT_REQUEST, respond, type Unit } from './tokens.js';
import type { World } from './world.js';

const reason = 'simulated';
const ALWAYS = { from: -Infinity, to: Infinity };

function* disturbing(world: World, story: Story): Story {
  const from = world.time.now;
  yield* story;
  world.disturb({ from, to: world.time.now });
}

// ---- clocks

/** The clock steps by `error` or drifts that far, and comes back after `length`. */
function* setClock(
  world: World,
  host: Host,
  scope: ClockFault['scope'],
  error: number,
  length: number,
  drifts = false,
): Story {
  const from = world.time.now;
  const errorAt = (instant: number): number =>
    drifts ? Math.floor((error * (instant - from)) / length) : error;
  host.faults.push({ from, to: from + length, scope, errorAt, proofs: [] });
  world.facts.failureCauses.push({ from, to: from + length });
  world.disturb({ from, to: from + length });
  world.time.trace(
    `the ${scope} clock of ${host.device} (${host.unit.name}) ${drifts ? 'drifts' : 'steps'} by ${formatInstant(error)} s until ${formatInstant(from + length)}`,
  );
  yield length + MS;
}

function* wrongClock(world: World, scope: ClockFault['scope']): Story {
  const { prng, time, description } = world;
  const drifts = prng.chance(0.3);
  const small = description.limit + prng.between(-100, 1000) * MS;
  const error = prng.pick([1, -1]) * (drifts ? 2 * small : prng.pick([small, small, world.intervals(2, 6)]));
  const length = 2 * S + world.intervals(0, 3);
  // Right tokens cannot be told from those that the wrong clock dated alike.
  world.disturb({ from: time.now + Math.min(error, 0), to: time.now + length + Math.max(error, 0) });
  yield* setClock(world, prng.pick(world.hosts), scope, error, length, drifts);
}

/** A wrong TSA answers no probe until the third day. The doubt then exceeds its cap, and people may not have confirmed it yet. */
function* unprobedForDays(world: World): Story {
  const { prng, time, description } = world;
  const [host, isUndecided] = [prng.pick(world.hosts), prng.chance(0.5)];
  host.answersProbes = false;
  yield S;
  host.faults.push({
    from: time.now,
    to: Infinity,
    scope: 'tsa',
    errorAt: () => description.limit + 500 * MS,
    proofs: [],
    isUndecided,
  });
  world.disturb({ from: time.now - S, to: Infinity });
  world.lateStories.push(resumeProbes(world, host, isUndecided));
}

function* resumeProbes({ cluster }: World, host: Host, isUndecided: boolean): Story {
  host.answersProbes = true;
  yield 12 * S;
  if (isUndecided) return;
  for (const { id, since, until } of cluster.authority.doubts().proposed ?? [])
    yield* cluster.order({ command: 'correctDoubt', doubt: id, since, until, reason });
}

function* droppedFailures(world: World): Story {
  world.tamper = ({ core }, facts) => (core.authority.judge(facts)?.verdict === 'fail' ? null : facts);
  yield* world.inTurn('clocks', wrongClock(world, 'host'));
  world.tamper = null;
}

// ---- connections and stops

function* heldConnection(world: World): Story {
  const { prng, time } = world;
  const { sdk } = prng.pick(world.hosts);
  const length = world.intervals(0.2, 4);
  for (const direction of prng.pick([['toNode'], ['toTsa'], ['toNode', 'toTsa']] as const))
    if (sdk !== null) sdk.heldUntil[direction] = time.now + length;
  yield length;
}

/** The first time that the SDK learns is then uncertain by seconds. */
function* heldAfterWelcome(world: World): Story {
  const { prng, time } = world;
  const host = prng.pick(world.hosts);
  const direction = prng.pick(['toNode', 'toNode', 'toTsa'] as const);
  const length = prng.between(1200, 2900) * MS;
  host.start();
  const { sdk } = host;
  sdk?.listeners.push((notice) => {
    if (notice.kind === 'connection' && notice.connection.kind === 'connected')
      sdk.heldUntil[direction] ||= time.now + length;
  });
  yield length;
}

function* outage(world: World): Story {
  const host = world.prng.pick(world.hosts);
  host.stop();
  yield world.intervals(2, 5);
  host.start();
}

function* release({ cluster, facts, time }: World, device: string): Story {
  const accepted = (): void => facts.add({ kind: 'released', at: time.now, device });
  yield* cluster.tryOrder({ command: 'releaseClient', device, reason }, { accepted });
}

function* stop(world: World): Story {
  const { cluster, facts, time, prng } = world;
  const { device } = prng.pick(world.hosts);
  const accepted = (): void => facts.add({ kind: 'stopped', at: time.now, device });
  yield* cluster.tryOrder({ command: 'stopClient', device, reason }, { accepted });
  yield S + world.intervals(0, 3);
  if (prng.chance(0.85)) yield* release(world, device);
  else world.disturb({ from: time.now, to: Infinity });
}

/** A node carries the stop out at once, and records it when the sites are connected again. */
function* stopWithoutQuorum(world: World): Story {
  const { cluster, facts, time, prng } = world;
  const { device } = prng.pick(world.hosts);
  const links = cluster.nodes.flatMap((from) => cluster.nodes.map((to) => `${from.id}>${to.id}`));
  const { core } = prng.pick(cluster.nodes);
  cluster.network.cut(links);
  yield () => !core.certified();
  facts.add({ kind: 'stopped', at: time.now, device });
  core.submitSigned(cluster.sign({ command: 'stopClient', device, reason }), () => undefined);
  yield world.intervals(0, 2);
  cluster.network.mend(links);
  yield* time.expect('the stop is recorded', () => cluster.authority.device(device)?.stop != null);
  yield S;
  yield* release(world, device);
}

function* pastGate(world: World): Story {
  const host = world.prng.pick(world.hosts);
  host.isBypassed = true;
  yield world.intervals(3, 8);
  host.isBypassed = false;
}

// ---- units

function* unregisteredUnit(world: World): Story {
  const next = world.newUnit();
  world.switchUnit(world.prng.pick(world.hosts).unit, next);
  yield S + world.intervals(0, 3);
  yield* world.changeUnits((units) => [...units, next]);
}

function* expiredUnit(world: World): Story {
  const { time, prng } = world;
  const expiring = world.newUnit(undefined, time.now + world.reach + world.intervals(1, 3));
  yield* replaceUnit(world, prng.pick(world.hosts).unit, expiring);
  yield expiring.expiresAt - time.now + world.intervals(0, 1);
  yield* replaceUnit(world, expiring, world.newUnit(prng.chance(0.5) ? expiring.key : undefined));
}

/** Another subscriber, whose clock is right, claims the TSA's unit. */
function* foreignDevice(world: World): Story {
  const stranger = new Host(world, 'stranger', world.newUnit());
  world.strangers.push(stranger);
  yield* world.register([stranger], 'stranger');
  yield* world.changeUnits(() => [stranger.unit], [stranger.device]);
  const claimed = world.unitsOf(world.prng.pick(world.devices));
  yield* world.changeUnits((units) => [...units, ...claimed], [stranger.device]);
  stranger.start();
}

// ---- thefts

function newTheft({ facts }: World): Theft {
  const theft: Theft = { report: 'none', reportedAt: Infinity };
  facts.thefts.push(theft);
  return theft;
}

function* report({ cluster, time, facts }: World, theft: Theft, order: NonNullable<Theft['order']>): Story {
  const accepted = (): void => {
    Object.assign(theft, { report: 'recorded', reportedAt: time.now, order });
    if (order.command === 'revokeCredential')
      facts.add({ kind: 'keyRevoked', at: time.now, device: order.device });
  };
  yield* cluster.tryOrder(order, { accepted });
}

/** The thief dates tokens at will, before the report and after it. */
function* stealUnit(world: World, unit: Unit, isReported: boolean): Story {
  const { time, prng, facts, description, devices } = world;
  const [theft, since] = [newTheft(world), prng.pick([time.tai(), time.tai(), null])];
  const forge = (): void => {
    for (let left = 6; left > 0; left--) {
      const response = respond(
        time,
        CLIENT_REQUEST,
        unit,
        prng.float() * 1.3 * description.duration,
        description,
      );
      facts.tokens.push({ ...response, device: prng.pick(devices), maker: 'thief', theft, fault: null });
    }
  };
  forge();
  yield world.intervals(0, 1);
  const uses = { units: devices.toSorted(), node: null, retired: null };
  if (isReported)
    yield* report(world, theft, { command: 'compromiseKey', spki: unit.key.spki, since, uses, reason });
  forge();
}

function* stolenUnitKey(world: World): Story {
  const isReported = world.prng.chance(0.8);
  const { unit } = world.prng.pick(world.hosts);
  const isRetiredFirst = world.prng.chance(0.3);
  if (isReported) world.disturb(ALWAYS);
  if (isRetiredFirst) yield* replaceUnit(world, unit, world.newUnit());
  yield* stealUnit(world, unit, isReported);
  if (isReported && !isRetiredFirst) yield* replaceUnit(world, unit, world.newUnit());
}

/** The TSA never signed with this key, so its tokens keep their Yes. */
function* stolenSpareKey(world: World): Story {
  const spare = world.newUnit();
  yield* world.changeUnits((units) => [...units, spare]);
  yield* stealUnit(world, spare, true);
}

/** The thief answers the audits with a right clock, while the TSA issues with a wrong one. */
function* stolenDeviceKey(world: World): Story {
  const { prng, time, description } = world;
  const [host, theft, since] = [prng.pick(world.hosts), newTheft(world), time.tai()];
  const { device, installation } = host;
  world.disturb({ from: time.now, to: Infinity });
  Object.assign(host, { theft, isBypassed: true });
  yield* setClock(world, host, 'tsa', description.limit + 1200 * MS, world.intervals(2, 4));
  Object.assign(host, { theft: null, isBypassed: false });
  if (prng.chance(0.2)) return;
  yield* report(world, theft, {
    command: 'revokeCredential',
    device,
    spki: installation.key.spki,
    since,
    reason,
  });
}

/** A follower serves a wrong time to a host, and certifies it. */
function* stolenNode(world: World): Story {
  const { prng, time, cluster, description } = world;
  const node = cluster.nodes.find(({ core }) => core.raft.status().role !== 'leader') ?? cluster.nodes[0];
  const [theft, since] = [newTheft(world), time.tai()];
  const [error, length] = [description.limit + 1200 * MS, world.intervals(2, 4)];
  world.disturb({ from: time.now, to: Infinity });
  theft.node = node.id;
  node.clockError = error;
  for (const host of world.hosts) {
    host.theft = theft;
    host.start([node.id]);
    time.start(setClock(world, host, 'host', error, length));
  }
  yield length;
  node.clockError = 0;
  for (const host of world.hosts) {
    host.theft = null;
    host.start(cluster.nodes.flatMap(({ id }) => (id === node.id ? [] : [id])));
  }
  yield error;
  if (prng.chance(0.8))
    yield* report(world, theft, {
      command: 'compromiseKey',
      spki: issuingKeyOf(node.id).spki,
      since,
      reason,
    });
}

// ---- attempts to void old tokens

/** A node dates its own readings back or ahead, so that a right clock seems to have written the times of the first day. */
function* misdateReadings(world: World): Story {
  const { time, prng, facts, description } = world;
  const from = time.now;
  const shift = BigInt(Math.floor(prng.pick([1, -1]) * (from - 0.2 * description.duration)));
  world.tamper = (_node, measured) => ({
    ...measured,
    samples: measured.samples.map((sample) => ({
      ...sample,
      t1: taiNs(sample.t1 + shift),
      t4: taiNs(sample.t4 + shift),
    })),
  });
  yield world.intervals(1, 2);
  world.tamper = null;
  facts.failureCauses.push({ from, to: time.now });
  world.disturb({ from, to: time.now });
}

function* voidingByNode(world: World): Story {
  world.lateStories.push(misdateReadings(world));
  if (world.prng.chance(0.5)) return;
  yield world.intervals(3, 4);
  // Cluster time dates an audit by token only to two minutes, and the doubt may reach twice as far.
  if (world.description.method === 'byToken')
    world.disturb({ from: world.time.now - 240 * S, to: world.time.now + 240 * S });
  yield* misdateReadings(world);
}

/**
 * The TSA shows its auditors a time at which it issued earlier, and serves no client meanwhile. It may also report all its tokens as wrong.
 * People withdraw the doubt.
 */
function* voidingByTsa(world: World): Story {
  const { time, prng, cluster } = world;
  yield world.intervals(3, 4);
  yield () => cluster.hasQuorum;
  const known = cluster.authority.doubts().doubts.length;
  const host = prng.pick(world.hosts);
  const fault = { at: time.tai(), from: time.tai(0), until: time.tai(), offset: BigInt(5 * S) };
  if (prng.chance(0.5)) host.sdk?.handle({ kind: 'tokenFault', fault });
  host.servesClients = false;
  yield* setClock(world, host, 'host', -Math.floor(0.7 * time.now), world.intervals(1, 2));
  host.servesClients = true;
  yield world.intervals(2, 2);
  // Another fault may have contributed to the doubt, which must then stand.
  if (world.description.faults.length > 1) world.disturb(ALWAYS);
  else
    for (const { id } of cluster.authority.doubts().doubts.slice(known))
      yield* cluster.order({ command: 'withdrawDoubt', doubt: id, reason });
}

// ---- the loss of every site

function* recovery(world: World): Story {
  const { cluster, time, prng, facts } = world;
  const [backup, backupAt] = [cluster.backUp(), time.now];
  world.disturb({ from: backupAt, to: Infinity });
  if (prng.chance(0.6)) {
    world.disturb(ALWAYS);
    yield* stealUnit(world, prng.pick(world.hosts).unit, true);
  }
  yield world.intervals(0, 2);
  const [hasCopy, isReviewed] = [prng.chance(0.8), prng.chance(0.7)];
  const copiedAt = hasCopy ? time.now - 100 * MS : backupAt - S;
  const copy = hasCopy ? [...cluster.authority.doubts().doubts] : [];
  cluster.loseEverySite();
  time.trace('every site is lost');
  yield world.intervals(0, 1);
  // Until people have reviewed the recovery, no lost report excuses a Yes.
  facts.loseRecords(backupAt, isReviewed ? copiedAt : Infinity);
  for (const device of world.devices) facts.add({ kind: 'held', at: time.now, device });
  yield* cluster.recover(backup);
  if (isReviewed) yield* review(world, copy);
  else world.disturb(ALWAYS);
}

/** As `taactl recovery review` and `release` do. @param doubts from the newest doubts files that people have */
function* review(world: World, doubts: readonly Doubt[]): Story {
  const { cluster, facts } = world;
  const { authority } = cluster;
  for (const lost of lostReports({ doubts, keys: [] }, { doubts: authority.doubts().doubts, keys: [] })) {
    if (lost.kind === 'doubt') yield* cluster.order(lost.order);
    else
      for (const theft of facts.thefts)
        if (theft.order && equalBytes(sha256(theft.order.spki), lost.key))
          yield* report(world, theft, theft.order);
  }
  const accepted = (): void => {
    for (const device of world.devices) facts.add({ kind: 'holdReleased', at: world.time.now, device });
  };
  yield* cluster.order(
    {
      command: 'releaseHeld',
      recoveredAt: authority.recoveries().at(-1)?.at ?? taiNs(0n),
      devices: world.devices,
      staff: activeStaff(authority.people()),
      reason,
    },
    { accepted },
  );
}

export const faults: Readonly<Record<Fault, (world: World) => Story>> = {
  hostClock: (world) => world.inTurn('clocks', wrongClock(world, 'host')),
  tsaClock: (world) => world.inTurn('clocks', wrongClock(world, 'tsa')),
  unprobedForDays,
  droppedFailures: (world) => world.inTurn('nodes', droppedFailures(world)),
  heldConnection: (world) => disturbing(world, heldConnection(world)),
  heldAfterWelcome: (world) => disturbing(world, heldAfterWelcome(world)),
  outage: (world) => disturbing(world, outage(world)),
  stop: (world) => world.inTurn('stops', disturbing(world, stop(world))),
  stopWithoutQuorum: (world) =>
    world.inTurn('nodes', world.inTurn('stops', disturbing(world, stopWithoutQuorum(world)))),
  pastGate,
  unregisteredUnit: (world) => world.inTurn('units', disturbing(world, unregisteredUnit(world))),
  expiredUnit: (world) => world.inTurn('units', disturbing(world, expiredUnit(world))),
  foreignDevice: (world) => world.inTurn('units', foreignDevice(world)),
  stolenUnitKey: (world) => world.inTurn('units', stolenUnitKey(world)),
  stolenSpareKey: (world) => world.inTurn('units', stolenSpareKey(world)),
  stolenDeviceKey: (world) => world.inTurn('clocks', stolenDeviceKey(world)),
  stolenNode: (world) => world.inTurn('nodes', world.inTurn('clocks', stolenNode(world))),
  voidingByNode: (world) => world.inTurn('nodes', voidingByNode(world)),
  voidingByTsa: (world) => world.inTurn('clocks', voidingByTsa(world)),
  recovery: (world) => world.inTurn('nodes', recovery(world)),
};
