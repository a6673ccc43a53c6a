/** Simulates thefts of the keys of units, devices and nodes. */

import { MS, S } from '../../simulation/units.js';
import { issuingKeyOf, reason } from '../cluster.js';
import { Host } from '../host.js';
import { ALWAYS, type Theft, type Token } from '../oracle/facts.js';
import { Sdk } from '../sdk.js';
import { CLIENT_REQUEST, respond, type Unit } from '../tokens.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';
import { replaceUnit } from './changes.js';
import { setClock } from './clocks.js';

const MINUTE = 60 * S;

export function newTheft({ facts }: World, unit?: Unit): Theft {
  const theft: Theft = { report: 'none', reportedAt: Infinity, ...(unit && { unit }) };
  facts.thefts.push(theft);
  return theft;
}

export function* report(
  { cluster, time, facts, hosts }: World,
  theft: Theft,
  order: NonNullable<Theft['order']>,
): Story {
  const accepted = (at: number): void => {
    Object.assign(theft, { report: 'recorded', reportedAt: time.now, order });
    if (order.command !== 'revokeCredential') return;
    facts.add({ kind: 'keyRevoked', at, device: order.device });
    for (const host of hosts) if (host.device === order.device) facts.obstruct('disconnected', host);
  };
  yield* cluster.tryOrder(order, { accepted });
}

/** @param until the latest time that a token claims */
export function forge(
  { time, prng, description }: World,
  host: Host,
  unit: Unit,
  theft: Theft,
  until = 1.3 * description.duration,
): readonly Token[] {
  return Array.from({ length: 6 }, () => ({
    ...respond(time, CLIENT_REQUEST, unit, prng.float() * until, description),
    host,
    maker: 'thief',
    theft,
    fault: null,
  }));
}

/** The thief dates tokens at will, before the report and after it. */
export function* stealUnit(world: World, unit: Unit, isReported: boolean): Story {
  const { time, prng, facts, hosts, devices } = world;
  const theft = newTheft(world, unit);
  const since = prng.pick([time.tai(), time.tai(), null]);
  facts.tokens.push(...forge(world, prng.pick(hosts), unit, theft));
  yield world.intervals(0, 1);
  const uses = { units: devices.toSorted(), node: null, retired: null };
  if (isReported)
    yield* report(world, theft, { command: 'compromiseKey', spki: unit.key.spki, since, uses, reason });
  facts.tokens.push(...forge(world, prng.pick(hosts), unit, theft));
}

export function* stolenUnitKey(world: World): Story {
  const isReported = world.prng.chance(0.8);
  const { unit } = world.prng.pick(world.hosts);
  const isRetiredFirst = world.prng.chance(0.3);
  if (isReported && !unit.records) world.disturb(ALWAYS);
  if (isRetiredFirst) yield* replaceUnit(world, unit, world.newUnit());
  yield* stealUnit(world, unit, isReported);
  if (!isReported || isRetiredFirst) return;
  // The stolen unit is removed while the TSA still signs with it.
  world.disturb({ from: world.time.now, to: world.time.now });
  yield* replaceUnit(world, unit, world.newUnit());
}

/** The TSA never signed with this key, so its tokens keep their Yes. */
export function* stolenSpareKey(world: World): Story {
  const spare = world.newUnit();
  yield* world.changeUnits((units) => [...units, spare]);
  yield* stealUnit(world, spare, true);
}

/** The thief answers the audits with a right clock, while the TSA issues with a wrong one. */
export function* stolenDeviceKey(world: World): Story {
  const { prng, time, description } = world;
  const host = prng.pick(world.hosts);
  const theft = newTheft(world);
  const since = time.tai();
  const { device, installation } = host;
  world.disturb({ from: time.now, to: Infinity });
  Object.assign(host, { theft, isBypassed: true });
  const length = world.intervals(2, 4);
  setClock(world, host, { scope: 'tsa', error: description.limit + 1200 * MS, length });
  yield length + MS;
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

/** A follower serves a wrong time to hosts that can reach no other site, and certifies it. Two other sites may then outvote it. */
export function* stolenNode(world: World): Story {
  const { prng, time, cluster, description } = world;
  const node = cluster.follower;
  const theft = newTheft(world);
  const since = time.tai();
  const error = description.limit + 1200 * MS;
  const length = world.intervals(2, 4);
  world.disturb({ from: time.now, to: Infinity });
  const outvoted = cluster.nodes.length > 2 ? 4 * S + world.intervals(2, 2) : 0;
  theft.node = node.id;
  node.clockError = error;
  world.facts.obstruct('falseTime', null, length);
  world.facts.lies.push({ from: time.now, to: time.now + length + outvoted });
  for (const host of world.hosts) {
    host.theft = theft;
    host.onlyNode = node.id;
    host.start();
    setClock(world, host, { scope: 'host', error, length: length + outvoted });
  }
  yield length;
  for (const host of world.hosts) Object.assign(host, { onlyNode: null, servesClients: false });
  world.facts.obstruct('lyingNode', null, outvoted);
  yield outvoted + MS;
  node.clockError = 0;
  for (const host of world.hosts) {
    host.theft = null;
    host.servesClients = true;
    host.start(cluster.nodes.find((other) => other !== node)?.id);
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

/** Keeps the TAA in service while the TSA is off: the device of another subscriber is audited once within each hour. */
function* certifyBystander(world: World, until: number): Story {
  const { time, facts } = world;
  const bystander = new Host(world, 'bystander', world.newUnit());
  world.otherHosts.push(bystander);
  yield* world.register([bystander], 'bystander');
  while (time.now + 60 * MINUTE < until) {
    yield* world.pauseUntil(time.now + 58 * MINUTE);
    bystander.start();
    const since = time.now;
    yield () =>
      time.now > since + 20 * S || facts.events.some(({ kind, at }) => kind === 'certified' && at > since);
  }
}

/** After the TSA's last token, a thief has the keys of both unit and device. He records his own tokens, with or without a new audit. */
export function* stolenHost(world: World): Story {
  const { prng, time, facts, cluster } = world;
  const host = prng.pick(world.hosts);
  const pause = prng.pick([10, 17, 45 * 60, 49 * 60]) * MINUTE;
  const theftAt = time.now + pause;
  if (pause > 48 * 60 * MINUTE && prng.chance(0.5)) yield* certifyBystander(world, theftAt);
  yield* world.pauseUntil(theftAt);
  const unitTheft = newTheft(world, host.unit);
  const theft = newTheft(world);
  const since = time.tai();
  yield 7 * S;
  const installation = { ...host.installation, disk: structuredClone(host.installation.disk) };
  const sdk = new Sdk(
    time,
    prng.fork(),
    cluster,
    installation,
    cluster.nodes.map(({ id }) => id),
  );
  sdk.requestsAudits = prng.chance(0.5);
  yield 2 * S;
  const tokens = forge(world, host, host.unit, unitTheft);
  facts.tokens.push(...tokens.map((token) => ({ ...token, listed: { at: time.now, theft } })));
  sdk.sendList(host.device, tokens, world.description.seed % 2 === 0);
  yield S;
  sdk.kill();
  if (prng.chance(0.3))
    yield* report(world, theft, {
      command: 'revokeCredential',
      device: host.device,
      spki: installation.key.spki,
      since,
      reason,
    });
}
