import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { auditorsInOrder, turnsToWait } from '#node/core/token-audits/schedule.js';
import { durNs } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { S, SmallCluster } from '../../../../support/node/core/small-cluster.js';
import { makeGenesis } from '../../../../support/simulation/genesis.js';
import { Prng } from '../../../../support/simulation/prng.js';
import { SimulatedTokenTsa } from '../../../../support/simulation/token-audits/tsa.js';
import { planted } from '../../../../support/node/core/contained-faults.js';

const auditors = ['osaka/o1', 'tokyo/t1', 'tokyo/t2', 'fukuoka/f1'].map((text) => {
  const [site = '', id = ''] = text.split('/');
  return { site, id };
});

test('sites take turns, and so do the nodes of one site', (t) => {
  const order = (lastSite: string | null, rotation: number): string =>
    auditorsInOrder(auditors, lastSite, rotation)
      .map(({ id }) => id)
      .join(' ');
  t.is(order('osaka', 0), 't1 t2 f1 o1');
  t.is(order('osaka', 3), 't2 t1 f1 o1');
  t.is(order('tokyo', 0), 'f1 o1 t1 t2');
  t.is(order('a site that is gone', 0), 'f1 o1 t1 t2');
  t.is(order(null, 1), 'o1 t1 t2 f1');
});

test('silent nodes are not waited for, but the last site always gives the others one turn', (t) => {
  const order = auditorsInOrder(auditors, 'osaka', 0);
  const turns = (isServing: boolean) =>
    ['t1', 'f1', 'o1', 'w1'].map((id) => turnsToWait(id, order, 'osaka', () => isServing));
  t.deepEqual(turns(true), [0, 2, 3, null]);
  t.deepEqual(turns(false), [0, 0, 1, null]);
});

const INTERVAL = 4n * S;

function audited({
  version = SUPPORTED_VERSION,
  units = 1,
  decimals = 0,
  interval = INTERVAL,
  configured = {},
} = {}) {
  const profile = { offsetMs: 10, driftPpm: 0, decimals, latencyMs: 2, units };
  /** The nodes that cannot reach the TSA hear nothing from it, not even a refusal. */
  const hanging = new Set<string>();
  const cluster = new SmallCluster(1, {}, makeGenesis(3, 'reference', version));
  const tsa = new SimulatedTokenTsa(cluster.scheduler, new Prng(1), profile, () => cluster.reference.now());
  for (const node of cluster.nodes) {
    cluster.kill(node);
    node.tsa = (life) => ({
      profileFor: () => configured,
      connect: (...call) => {
        if (!hanging.has(node.id)) tsa.transportFor(node.id, life, () => 0n).connect(...call);
      },
    });
    cluster.boot(node);
  }
  cluster.begin();
  for (const order of tsa.registration({ interval: durNs(interval) }))
    cluster.leader?.core?.submitSigned(order, () => undefined);
  const certificates = (count: number): readonly CborMap[] => {
    const device = () => cluster.leader?.core?.stateMachine.device(tsa.device);
    const last = (device()?.lastSequence ?? 0) + count;
    const isIssued = () =>
      cluster.leader?.core?.stateMachine.audit(tsa.device, last)?.outcome?.kind === 'certified';
    cluster.until(isIssued, BigInt(count) * 3n * interval, 'the TSA is certified');
    return cluster.records('certificate').slice(-count);
  };
  return { cluster, tsa, profile, hanging, certificates };
}

const nodesOf = (records: readonly CborMap[]): string =>
  records.map((record) => record.get('node') as string).join(' ');

test('consecutive audits come from different sites, an interval apart, and no token is wasted', (t) => {
  const { cluster, tsa, certificates } = audited();
  t.regex(nodesOf(certificates(4)), /^(n1 n2 n3 n1|n2 n3 n1 n2|n3 n1 n2 n3)$/);
  const times = cluster.records('measurement').map((record) => BigInt(record.get('time') as bigint));
  t.is(((times[3] ?? 0n) - (times[0] ?? 0n) + S / 2n) / S, (3n * INTERVAL) / S);
  t.deepEqual([tsa.requests, cluster.records('refused').length], [8, 0]);
  cluster.order({ command: 'stopClient', device: tsa.device, reason: 'the contract has ended' }, 1);
  cluster.run(2n * INTERVAL);
  t.is(tsa.requests, 8, 'a stopped device is not asked');
});

test('a stopped device is sampled while its clock is in doubt, and no longer once the clock is right', (t) => {
  const { cluster, tsa, profile, certificates } = audited({ version: 10, decimals: 3 });
  const requestsInThreeIntervals = (): number => {
    const before = tsa.requests;
    cluster.run(3n * INTERVAL);
    return tsa.requests - before;
  };
  certificates(1);
  profile.offsetMs = -20_000;
  cluster.run(2n * INTERVAL);
  cluster.order({ command: 'stopClient', device: tsa.device, reason: 'its clock is wrong' }, 1);
  t.true(requestsInThreeIntervals() >= 2);
  profile.offsetMs = 10;
  cluster.run(2n * INTERVAL);
  t.is(requestsInThreeIntervals(), 0);
});

test('the audits of a lost node are taken over, in the end by the last site', (t) => {
  const { cluster, hanging, certificates } = audited();
  const last = nodesOf(certificates(1));
  const [lost, stuck] = cluster.nodes.filter(({ id }) => id !== last);
  if (lost === undefined || stuck === undefined) return t.fail();
  cluster.kill(lost);
  t.is(nodesOf(certificates(2)), `${stuck.id} ${last}`);
  hanging.add(stuck.id);
  t.is(nodesOf(certificates(2)), `${last} ${last}`);
});

test('a TSA that is down is on record with every attempt, and logged once by each node', (t) => {
  const { cluster, tsa } = audited();
  tsa.fault = 'down';
  cluster.run(3n * INTERVAL);
  const reasons = cluster
    .records('measurement')
    .map((record) => (record.get('judgement') as CborMap).get('reason'));
  t.true(
    reasons.length > 3 && reasons.length < 10 && reasons.every((reason) => reason === 'TSA_UNREACHABLE'),
  );
  t.is(cluster.notices.filter((line) => line.includes('TSA_UNREACHABLE')).length, 3);
});

test('a wrong signer that is seen just before the quorum is lost is recorded when it is back', (t) => {
  const { cluster, tsa, hanging, certificates } = audited();
  certificates(1);
  // A leader would keep the entry in its own log, so a follower must be the one that asks.
  hanging.add(cluster.leader?.id ?? '');
  const { requests } = tsa;
  tsa.fault = 'otherKey';
  cluster.until(() => tsa.requests > requests, 3n * INTERVAL, 'a node asks');
  tsa.fault = null;
  const ids = cluster.nodes.map(({ id }) => id);
  cluster.network.cut(ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => `${from}>${to}`)));
  cluster.run(8n * S);
  cluster.network.heal();
  cluster.run(8n * S);
  const reasons = cluster
    .records('measurement')
    .map((record) => (record.get('judgement') as CborMap).get('reason'));
  t.is(reasons.filter((reason) => reason === 'TSA_WRONG_SIGNER').length, 1);
});

/** For each audit, its verdict or reason, and the number of the unit that it measured. */
const outcomesOf = ({ cluster, tsa }: ReturnType<typeof audited>): readonly string[] =>
  cluster.records('measurement').map((record) => {
    const { reason, verdict } = Object.fromEntries(record.get('judgement') as CborMap) as Record<
      'reason' | 'verdict',
      string
    >;
    const key = (record.get('tokenAudit') as CborMap).get('unitKey') as Uint8Array | undefined;
    return key === undefined
      ? reason
      : `${reason || verdict} ${tsa.keys.findIndex((one) => equalBytes(one, key))}`;
  });

for (const [units, decimals, balancing] of [
  [2, 0, 'in turn'],
  [2, 0, 'at random'],
  [3, 3, 'at random'],
] as const)
  test(`each of ${units} units that answer ${balancing} passes nearly every round, within one budget`, (t) => {
    const stage = audited({ version: 8, units, decimals, interval: 24n * S });
    const prng = new Prng(7);
    if (balancing === 'at random') stage.tsa.balancer = () => prng.between(0, units - 1);
    stage.cluster.run(4n * 24n * S);
    const outcomes = outcomesOf(stage);
    for (let unit = 0; unit < units; unit++)
      t.true(outcomes.filter((outcome) => outcome === `pass ${unit}`).length >= 3, outcomes.join());
    t.true(stage.tsa.requests <= 40, `${stage.tsa.requests} tokens`);
  });

test('a unit with a wrong clock fails every round, although another unit behind the URL is right', (t) => {
  const stage = audited({ version: 8, units: 2, decimals: 3 });
  stage.tsa.balancer = () => {
    const unit = stage.tsa.requests % 3 === 0 ? 1 : 0;
    stage.tsa.stepped = BigInt(unit) * 5n * S;
    return unit;
  };
  stage.cluster.run(5n * INTERVAL);
  t.regex(outcomesOf(stage).join(), /^pass 0(,fail 1){3,}$/);
});

test('a registered unit that never answers soon costs no tokens', (t) => {
  const { cluster, tsa, certificates } = audited({ version: 8, units: 2, decimals: 3 });
  tsa.balancer = () => 0;
  cluster.run(12n * INTERVAL);
  certificates(1);
  const before = tsa.requests;
  certificates(3);
  t.is(tsa.requests - before, 3);
});

const demands = { hash: 'sha512', policy: '2.999.1', spacing: 15n * S } as const;

test('a TSA that demands SHA-512, a policy and 15 s between requests is certified without a rejection', (t) => {
  const stage = audited({ version: 8, interval: 20n * S, configured: demands });
  stage.tsa.demands = demands;
  stage.certificates(2);
  t.deepEqual(outcomesOf(stage), ['pass 0', 'pass 0']);
});

test('at version 7 nodes keep to SHA-256, and the log names the setting and the version that help', (t) => {
  const stage = audited({ version: 7, configured: demands });
  stage.tsa.demands = demands;
  stage.cluster.run(INTERVAL);
  t.deepEqual(outcomesOf(stage), ['TSA_REJECTED']);
  t.regex(
    stage.cluster.notices.join(),
    /badAlg.*set "hash" for this URL in tsaAccess, which needs state machine version 8/,
  );
});

test('an audit by token that throws is abandoned, ends no node, and is repeated only after an interval', (t) => {
  const { cluster, tsa, certificates } = audited();
  certificates(1);
  cluster.hasPlantedBug = true;
  const authorities = cluster.nodes.flatMap(({ core }) => core?.stateMachine ?? []);
  for (const stateMachine of authorities) stateMachine.unitsInForce = planted;
  const before = tsa.requests;
  cluster.run(3n * INTERVAL);
  t.true(tsa.requests - before <= 3 * cluster.nodes.length);
  t.regex(cluster.notices.join('\n'), new RegExp(`INTERNAL_ERROR the audit by token of .*${tsa.device}`));
  for (const stateMachine of authorities) Reflect.deleteProperty(stateMachine, 'unitsInForce');
  t.is(certificates(2).length, 2);
});
