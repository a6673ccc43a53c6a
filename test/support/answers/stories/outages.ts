/** Simulates events that keep a TSA from being audited: failures of its network, its hosts or the nodes, and people's orders. */

import { bytesOf } from '#base/bytes.js';
import { MS, S } from '../../simulation/units.js';
import { reason } from '../cluster.js';
import { Host } from '../host.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';

export function* heldConnection(world: World): Story {
  const { prng, time } = world;
  const host = prng.pick(world.hosts);
  const { sdk } = host;
  const length = world.intervals(0.2, 4);
  world.facts.obstruct(
    world.facts.hasObstacle('hostDown', host, { from: time.now - S, to: time.now })
      ? 'uncertainTime'
      : 'disconnected',
    host,
    length,
  );
  for (const direction of prng.pick([['toNode'], ['toTsa'], ['toNode', 'toTsa']] as const))
    if (sdk !== null) sdk.heldUntil[direction] = time.now + length;
  yield length;
}

/** The first time that the SDK learns is then uncertain by seconds. */
export function* heldAfterWelcome(world: World): Story {
  const { prng, time } = world;
  const host = prng.pick(world.hosts);
  const direction = prng.pick(['toNode', 'toNode', 'toTsa'] as const);
  const length = prng.between(1200, 2900) * MS;
  host.start();
  world.facts.obstruct('uncertainTime', host, length);
  const { sdk } = host;
  sdk?.listeners.push((notice) => {
    if (notice.kind === 'connection' && notice.connection.kind === 'connected')
      sdk.heldUntil[direction] ||= time.now + length;
  });
  yield length;
}

export function* outage(world: World): Story {
  const host = world.prng.pick(world.hosts);
  host.stop();
  yield world.intervals(2, 5);
  host.start();
}

function* release({ cluster, facts, time }: World, device: string): Story {
  const accepted = (): void => facts.add({ kind: 'released', at: time.now, device });
  yield* cluster.tryOrder({ command: 'releaseClient', device, reason }, { accepted });
}

export function* stop(world: World): Story {
  const { cluster, facts, time, prng } = world;
  const { device } = prng.pick(world.hosts);
  const accepted = (at: number): void => facts.add({ kind: 'stopped', at, device });
  yield* cluster.tryOrder({ command: 'stopClient', device, reason }, { accepted });
  yield S + world.intervals(0, 3);
  if (prng.chance(world.description.isEndless ? 0.3 : 0.85)) yield* release(world, device);
  else world.disturb({ from: time.now, to: Infinity });
}

/** A node carries the stop out at once, and records it when the sites are connected again. */
export function* stopWithoutQuorum(world: World): Story {
  const { cluster, facts, time, prng } = world;
  const { device } = prng.pick(world.hosts);

  const { core } = prng.pick(cluster.nodes);
  const mend = cluster.partition();
  const endObstacle = facts.obstruct('noQuorum', null);
  yield () => !core.certified();
  facts.add({ kind: 'stopped', at: time.now, device });
  core.submitSigned(cluster.sign({ command: 'stopClient', device, reason }), () => undefined);
  yield world.intervals(0, 2);
  mend();
  endObstacle();
  yield* time.expect('the stop is recorded', () => cluster.stateMachine.device(device)?.stop != null);
  yield S;
  yield* release(world, device);
}

export function* pastGate(world: World): Story {
  const host = world.prng.pick(world.hosts);
  host.isBypassed = true;
  yield world.intervals(3, 8);
  host.isBypassed = false;
}

/** The TSA wants a password from auditors and probes, but not from its clients. */
export function* refusal(world: World): Story {
  const { prng, facts } = world;
  const length = prng.chance(0.25) ? Infinity : world.intervals(1, 5);
  facts.obstruct('refusal', null, length);
  if (length < Infinity) yield length;
}

export function* slowSignatures(world: World): Story {
  const length = world.intervals(2, 6);
  world.facts.obstruct('slowSignatures', null, length);
  yield length;
}

/** The new URL leads to the same hosts, or to a new one with the same unit. Clients go on using the old URL. */
export function* newUrl(world: World): Story {
  const { prng, time, facts, hosts } = world;
  const { device, unit } = prng.pick(hosts);
  const url = `http://moved.invalid/${time.now}`;
  const { detached, details } = world.detach(bytesOf(url));
  const accepted = (): void => {
    if (prng.chance(0.3)) for (const host of hosts) host.url = url;
    else {
      const successor = Object.assign(new Host(world, 'successor', unit), { device, url });
      world.otherHosts.push(successor);
      successor.start();
      for (const host of hosts) facts.obstruct('refusal', host);
    }
    // A pass at another URL ends no doubt.
    if (facts.clockFaults.length + facts.lies.length > 0) world.disturb({ from: time.now, to: Infinity });
  };
  yield* world.cluster.order({ command: 'setTokenUrl', device, details }, { detached, accepted });
}

export function* partition(world: World): Story {
  const mend = world.cluster.partition();
  const length = S + world.intervals(0, 3);
  world.facts.obstruct('noQuorum', null, length);
  yield length;
  mend();
  yield () => world.cluster.hasQuorum;
}

/** The sites may be cut off first, so that what a node has found is only on its own disk. */
export function* nodeRestart(world: World): Story {
  const { cluster, facts, prng } = world;
  if (prng.chance(0.5)) {
    const mend = cluster.partition();
    facts.obstruct('noQuorum', null, 3 * S);
    yield 3 * S;
    mend();
  }
  const length = prng.between(100, 2000) * MS;
  for (const node of prng.pick([cluster.nodes, [prng.pick(cluster.nodes)]])) cluster.kill(node);
  facts.obstruct('nodeDown', null, length);
  yield length;
  cluster.restartKilled();
  yield* world.time.expect('the nodes are back', () => cluster.hasQuorum);
}

/** The disk of a host is replaced by its backup. */
export function* restoredHost(world: World): Story {
  const host = world.prng.pick(world.hosts);
  const backup = structuredClone(host.installation.disk);
  yield world.intervals(0.5, 3);
  host.stop();
  host.installation.disk = backup;
  world.facts.losses.push({ of: host, from: world.time.now, to: world.time.now });
  host.start();
}

/** The nodes take lists of tokens, and neither record nor answer them. */
export function* withheldLists(world: World): Story {
  const { nodes } = world.cluster;
  const length = world.intervals(1, 4);
  world.facts.obstruct('withheldLists', null, length);
  for (const node of nodes) node.withholdsLists = true;
  yield length;
  for (const node of nodes) node.withholdsLists = false;
  // The world goes on until they have been sent again.
  yield 20 * S;
}
