/** Tests what nodes propose and tell while cluster time is frozen because the leader's clock serves no time. */

import test from 'ava';
import { sha256 } from '#base/crypto.js';
import { TICK } from '#node/core/environment.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import type { Order } from '#state-machine/orders/index.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';
import { makeGenesis, orderCommand, registrationOf } from '../../../../support/simulation/genesis.js';
import { OutageCluster, secondOf } from '../../../../support/simulation/outage-cluster.js';

const { command: registration, device } = registrationOf('tsa');
const unitChange: Order = { command: 'registerUnits', device, replaces: null, details: null };

function stage(hasDeputy = false) {
  const cluster = new SmallCluster(5, {}, makeGenesis(3, 'reference', SUPPORTED_VERSION, hasDeputy));
  let nonce = 0;
  const submit = (node: SmallNode, command: ReturnType<typeof orderCommand>): CommandResult['status'] => {
    const results: CommandResult[] = [];
    node.core?.submitSigned(command, (result) => results.push(result));
    cluster.until(() => results.length > 0, 10n * S, 'an answer');
    return (results[0] as CommandResult).status;
  };
  const sign = (order: Order, signer?: 'deputy') =>
    orderCommand(order, new Uint8Array(16).fill(++nonce), signer);
  const roles = () => {
    const leader = cluster.leader as SmallNode;
    const [follower, other] = cluster.nodes.filter((node) => node !== leader) as [SmallNode, SmallNode];
    return { leader, follower, other };
  };
  const clocksOut = (...nodes: readonly SmallNode[]): void => {
    for (const node of cluster.nodes) node.isClockOut = nodes.includes(node);
    cluster.run(S);
  };
  return { cluster, submit, sign, roles, clocksOut };
}

function running(hasDeputy = false) {
  const made = stage(hasDeputy);
  made.cluster.begin();
  made.submit(made.roles().leader, registration);
  return made;
}

for (const whose of ['all clocks are', 'only the leader’s clock is'] as const)
  test(`while ${whose} out, every node refuses a change of units, and commits a stop`, (t) => {
    const { cluster, submit, sign, roles, clocksOut } = running();
    const { leader, follower } = roles();
    clocksOut(...(whose === 'all clocks are' ? cluster.nodes : [leader]));
    const change = sign(unitChange);
    t.deepEqual([submit(leader, change), submit(follower, change)], ['noClusterTime', 'noClusterTime']);
    t.is(submit(follower, sign({ command: 'stopClient', device, reason: 'precaution' })), 'accepted');
    clocksOut();
    t.is(submit(follower, change), 'accepted');
  });

test('a follower whose own clock is out takes a change of units, because the leader dates it', (t) => {
  const { submit, sign, roles, clocksOut } = running();
  clocksOut(roles().follower);
  t.is(submit(roles().follower, sign(unitChange)), 'accepted');
});

test('a leader whose clock no peer confirms has no time, although that clock serves', (t) => {
  const { cluster, submit, sign, roles } = stage();
  // No node hears a clock, until the leader is known and can be heard.
  for (const node of cluster.nodes) node.losesMessage = (kind) => kind === 'clock' && node !== cluster.leader;
  cluster.begin();
  const { leader, follower } = roles();
  submit(leader, registration);
  t.is(leader.core?.clusterTimeNow, 0n);
  t.is(submit(follower, sign(unitChange)), 'noClusterTime');
});

test('a change of units waits for the end of an election', (t) => {
  const { cluster, submit, sign, roles } = running();
  const { leader, follower } = roles();
  cluster.kill(leader);
  while (follower.core?.raft.status().leader === leader.id) cluster.scheduler.step(Infinity);
  t.is(submit(follower, sign(unitChange)), 'accepted');
});

test('no node calls a frozen time of a notice exact before the failure of the clock is recorded', (t) => {
  const { cluster, submit, sign, roles } = running();
  const { leader, follower } = roles();
  const timesOfNotice = (order: Order): readonly unknown[] => {
    submit(follower, sign(order));
    const leaf = follower.core?.stateMachine.mailbox('subscriber').devices.at(-1)?.leaf ?? 0;
    const times: unknown[] = [];
    for (const { core } of [leader, follower])
      core?.noticeRenderer.write(leaf, null, (notice) => times.push(notice?.recordedTime));
    cluster.until(() => times.length === 2, S, 'the notices');
    return times;
  };
  cluster.run(S);
  t.deepEqual(timesOfNotice({ command: 'stopClient', device, reason: 'first' }), ['exact', 'exact']);
  leader.isClockOut = true;
  cluster.run(3n * TICK);
  const times = timesOfNotice({ command: 'stopClient', device, reason: 'second' });
  t.deepEqual(times, ['mayBeLater', 'mayBeLater']);
});

function withWaitingChange() {
  const made = running(true);
  const { submit, sign, roles } = made;
  const routine = { signatures: 2, roles: ['admin'] } as const;
  const policy = sign({
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: {}, approvals: { routine } },
  });
  submit(roles().leader, policy);
  submit(roles().leader, sign({ command: 'approveOrder', waiting: sha256(policy.statement) }, 'deputy'));
  const change = sign(unitChange);
  const approval = sign({ command: 'approveOrder', waiting: sha256(change.statement) }, 'deputy');
  const waiting = () =>
    roles()
      .leader.core?.stateMachine.waitingOrders()
      .map(({ command }) => command);
  return { ...made, change, approval, waiting };
}

test('the approval of a change of units is refused in an outage, and the order goes on waiting', (t) => {
  const { cluster, submit, roles, clocksOut, change, approval, waiting } = withWaitingChange();
  submit(roles().leader, change);
  clocksOut(...cluster.nodes);
  t.is(submit(roles().follower, approval), 'noClusterTime');
  t.deepEqual(waiting(), ['registerUnits']);
  clocksOut();
  t.is(submit(roles().follower, approval), 'accepted');
  t.deepEqual(waiting(), []);
});

test('a node that has not applied the waiting change of units yet refuses its approval too', (t) => {
  const { cluster, submit, roles, change, approval, waiting } = withWaitingChange();
  const { leader, follower } = roles();
  const links = [`${leader.id}>${follower.id}`];
  cluster.network.cut(links);
  submit(leader, change);
  for (const node of cluster.nodes) node.isClockOut = true;
  // Only the gossip gets through for a tick.
  cluster.network.mend(links);
  leader.losesMessage = (kind) => kind === 'raft';
  cluster.run(S / 6n);
  leader.losesMessage = () => false;
  t.deepEqual(follower.core?.stateMachine.waitingOrders(), []);
  t.is(submit(follower, approval), 'noClusterTime');
  t.deepEqual(waiting(), ['registerUnits']);
});

test('any other waiting order is approved in an outage', (t) => {
  const { cluster, submit, sign, roles, clocksOut } = running(true);
  submit(roles().leader, sign({ command: 'stopClient', device, reason: 'precaution' }));
  const release = sign({ command: 'releaseClient', device, reason: 'over' });
  submit(roles().leader, release);
  clocksOut(...cluster.nodes);
  const approval = sign({ command: 'approveOrder', waiting: sha256(release.statement) }, 'deputy');
  t.is(submit(roles().follower, approval), 'accepted');
  t.is(roles().follower.core?.stateMachine.device(device)?.stop, null);
});

test('if only the leader loses its reference, no certificate is dated before its measurement, and certifying goes on', (t) => {
  const cluster = new OutageCluster({ seed: 1, taaStopMs: 2, hasStandards: false, interval: 2 });
  cluster.run(20);
  const leader = cluster.nodes.find(({ core, id }) => core?.raft.status().leader === id);
  if (leader === undefined) throw new Error('no node leads');
  leader.host.reachable = false;
  cluster.run(90);
  const measuredAt = new Map(
    cluster.certificates.map(({ statement }) => [statement.sequence, statement.measuredAt.earliest]),
  );
  const lags = cluster.records('certificate').flatMap((record) => {
    const measured = measuredAt.get(record.get('sequence') as number);
    return measured === undefined ? [] : [secondOf(measured) - secondOf(record.get('time'))];
  });
  t.not(leader.role, 'leader');
  t.true(lags.length > 40);
  t.true(Math.max(...lags) < 0.1, `${Math.max(...lags)} s`);
});
