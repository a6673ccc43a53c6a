/** Simulates an outage of all the TAA's clocks, or only of the leader's. Cluster time is frozen, while TSAs, people and key thieves go on acting. */

import type { Order } from '#state-machine/orders/index.js';
import { coveringSince, type EntryTime } from '#operations/procedures/theft-start.js';
import type { TaiNs } from '#base/time/types.js';
import { MS, S } from '../../simulation/units.js';
import { reason } from '../cluster.js';
import type { OutageAct } from '../description.js';
import type { Host } from '../host.js';
import type { ClockOutage, Fact } from '../oracle/facts.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';
import { forge, newTheft, report } from './thefts.js';

/** A leader without time hands over after ten seconds. */
const HANDOVER = 10.5 * S;
const REQUEST_EVERY = 400 * MS;

/** The outage as an act sees it. */
interface Stage {
  readonly world: World;
  readonly host: Host;
  /** Waits until the outage has lasted for a part of a lease. */
  readonly during: () => Story<ClockOutage>;
  /** Waits until cluster time runs again. */
  readonly after: () => Story;
}

export function* clockOutage(world: World): Story {
  const { cluster, facts, time, prng, description } = world;
  const host = prng.pick(world.hosts);
  let outage: ClockOutage | null = null;
  const stage: Stage = {
    world,
    host,
    *during() {
      yield () => outage !== null;
      yield prng.chance(0.1) ? 0 : S + world.intervals(0.2, 1.2);
      return outage as unknown as ClockOutage;
    },
    *after() {
      yield () => outage !== null && outage.to < time.now;
    },
  };
  if (description.isSignerFast) cluster.signerError = 3 * S;
  const act = time.start(acts[description.outageAct](stage));
  const requests = time.start(keepAsking(stage));
  yield S + world.intervals(0.3, 1);

  const isOfAll = description.outageOf === 'allClocks';
  const failed = isOfAll ? cluster.nodes : [cluster.leader];
  const length = isOfAll ? 3 * S + world.intervals(2, 4) : HANDOVER;
  for (const node of failed) node.hasTime = false;
  const from = time.now;
  const endObstacle = facts.obstruct('noClock', null);
  // Entries that were stamped just before are still being committed.
  yield 100 * MS;
  const frozen = cluster.clusterTime;
  const begun: ClockOutage = { from, to: Infinity, frozenAt: time.instantOf(frozen), preparedBefore: [] };
  facts.clockOutages.push(begun);
  outage = begun;
  yield length;
  for (const node of failed) node.hasTime = true;
  begun.to = time.now;
  endObstacle();
  yield () => act() && requests();
  // The lists that have waited get the time to be sent again.
  yield 8 * S;
  world.disturb({ from: begun.frozenAt, to: time.now });
}

function* keepAsking({ world, after }: Stage): Story {
  const hasEnded = world.time.start(after());
  while (!hasEnded()) {
    world.time.start(world.request());
    yield REQUEST_EVERY;
  }
}

/** Gives an order, and notes its true time for each of these devices. @returns the facts */
function* give(
  { cluster, facts }: World,
  order: Order,
  kind: 'stopped' | 'released' | 'keySuspended',
  devices: readonly string[],
  prepared?: ReturnType<typeof cluster.sign>,
): Story<readonly Fact[]> {
  const noted: Fact[] = [];
  const accepted = (at: number): void => {
    noted.push(...devices.map((device) => ({ kind, at, device })));
    for (const fact of noted) facts.add(fact);
  };
  yield* cluster.order(order, { accepted, prepared });
  return noted;
}

const stopOf = ({ device }: Host): Order => ({ command: 'stopClient', device, reason });

const release = ({ world, host: { device } }: Stage): Story<unknown> =>
  give(world, { command: 'releaseClient', device, reason }, 'released', [device]);

/** People lift a restriction in the outage or after it. */
function* later({ world, after }: Stage): Story {
  if (world.prng.chance(0.5)) yield world.intervals(0.2, 0.8);
  else yield* after();
}

/** The last record that is not after the theft, and the first one with its time, as `taactl key compromise` finds them. */
function reportedSince({ cluster }: World, stolenAt: TaiNs): TaiNs | null {
  const entries = cluster.nodes[0].disk.durableEntries
    .map(({ index, time }): EntryTime => ({ entry: index, time }))
    .filter(({ time }) => time <= stolenAt);
  const last = entries.at(-1) as EntryTime;
  return coveringSince(stolenAt, entries.find(({ time }) => time === last.time) ?? last, last);
}

/**
 * A thief takes both keys of the host, and lists backdated tokens. Each of two safeguards is left to work alone.
 * @param isNodeCareless a node proposes the list although its leader has no time, as it may in a race. Otherwise the report is not moved back
 */
function* steal({ world, host, during, after }: Stage, isNodeCareless: boolean): Story {
  const { time, facts, cluster, description } = world;
  const { frozenAt } = yield* during();
  yield S;
  const stolenAt = time.tai();
  const unitTheft = newTheft(world, host.unit);
  const theft = newTheft(world);
  yield 1200 * MS;
  const tokens = forge(world, host, host.unit, unitTheft, frozenAt);
  facts.tokens.push(...tokens.map((token) => ({ ...token, listed: { at: time.now, theft } })));
  const list = [host.device, tokens, description.seed % 4 < 2] as const;
  if (!isNodeCareless) host.sdk?.sendList(...list);
  else if (host.sdk !== null)
    cluster.follower.core.nodeCommands.deviceReport(host.device, host.sdk.signList(...list), () => undefined);
  yield* after();
  yield world.intervals(1, 2);
  const since = isNodeCareless ? reportedSince(world, stolenAt) : stolenAt;
  const { spki } = host.installation.key;
  world.disturb({ from: frozenAt, to: Infinity });
  const order = {
    command: 'revokeCredential',
    device: host.device,
    spki,
    since: since ?? undefined,
    reason,
  } as const;
  yield* report(world, theft, order);
}

const acts: Readonly<Record<OutageAct, (stage: Stage) => Story>> = {
  *nothing() {
    yield 0;
  },

  *stop(stage) {
    const { world, host, during } = stage;
    yield* during();
    yield* give(world, stopOf(host), 'stopped', [host.device]);
    yield* later(stage);
    yield* release(stage);
  },

  *preparedStop(stage) {
    const { world, host, during } = stage;
    const prepared = world.cluster.sign(stopOf(host));
    const outage = yield* during();
    outage.preparedBefore.push(...(yield* give(world, stopOf(host), 'stopped', [host.device], prepared)));
    yield* later(stage);
    yield* release(stage);
  },

  /** The TSA has ignored an earlier stop, and is audited again as soon as that stop is lifted. */
  *release(stage) {
    const { world, host, during, after } = stage;
    yield* give(world, stopOf(host), 'stopped', [host.device]);
    host.isBypassed = true;
    yield* during();
    yield 2 * S;
    yield* release(stage);
    yield* after();
    host.isBypassed = false;
  },

  *suspendService(stage) {
    const { world, during } = stage;
    yield* during();
    const scope = { of: 'all', name: '' } as const;
    yield* give(
      world,
      { command: 'suspendService', scope, from: null, until: null, reason },
      'stopped',
      world.devices,
    );
    yield* later(stage);
    const service = world.cluster.stateMachine.interruptions()[0]?.leaf ?? 0;
    yield* give(world, { command: 'resumeService', service, reason }, 'released', world.devices);
  },

  *suspendKey(stage) {
    const { world, host, during } = stage;
    const key = { device: host.device, spki: host.installation.key.spki, reason };
    yield* during();
    yield* give(world, { command: 'suspendCredential', ...key }, 'keySuspended', [host.device]);
    const endObstacle = world.facts.obstruct('disconnected', host);
    yield* later(stage);
    yield* world.cluster.order({ command: 'restoreCredential', ...key });
    yield* stage.after();
    host.start();
    endObstacle();
  },

  /** The TSA signs with a new key, which people register only afterwards. */
  *addUnit({ world, host, during }) {
    const next = world.newUnit();
    yield* during();
    world.switchUnit(host.unit, next);
    yield world.reach + S;
    yield* world.changeUnits((units) => [...units, next]);
  },

  /** People remove the unit with which the TSA has signed until then. */
  *replaceUnit({ world, host, during }) {
    const { unit } = host;
    const next = world.newUnit();
    yield* during();
    yield* world.changeUnits((units) => [...units.filter(({ key }) => key !== unit.key), next]);
    world.switchUnit(unit, next);
  },

  theft: (stage) => steal(stage, false),
  theftInRace: (stage) => steal(stage, true),
};
