/** Tests that faults of other members which only the leader can see are logged once, and are shown in the status while they last. */

import test from 'ava';
import { ParticipantMonitor } from '#node/core/membership/participant-monitor.js';
import { logIndex, nodeId } from '#raft/types.js';
import type { AdminBackend } from '#rpc/backend.js';
import { durNs } from '#base/time/types.js';
import { doorsOf } from '../../../../support/node/core/served.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

const statusOf = (node: SmallNode): ReturnType<AdminBackend['status']> => doorsOf(node).admin.status();

test('a node that lost acknowledged entries is reported for replacement, once by its leader and once by itself', (t) => {
  // Its ledger begins anew from the log: one that knew more than the log would not let it start.
  const cluster = new SmallCluster(51, { ledgerSync: durNs(3600n * S) });
  cluster.append(60, 2);
  const leader = cluster.leader as SmallNode;
  const node = cluster.nodes.find((other) => other !== leader) as SmallNode;
  cluster.run(S);
  t.deepEqual(statusOf(leader).warnings, []);
  t.deepEqual(statusOf(leader).criticalSites, [], 'any one site may fail');
  cluster.kill(node);
  node.disk.loseLedger();
  node.disk.loseLogFrom(node.disk.durableEntries.length - 3);
  cluster.boot(node);
  cluster.append(60, 2);
  cluster.run(10n * S);
  t.is(cluster.leader, leader);
  const told = cluster.notices.filter((notice) => notice.includes('MEMBER_SUSPECT'));
  t.is(told.length, 2);
  const wanted = new RegExp(`${node.id} came back without entries .*taactl node replace`);
  for (const notice of told) t.regex(notice, wanted);
  const { warnings, criticalSites } = statusOf(leader);
  t.is(warnings.length, 1);
  t.regex(warnings[0] ?? '', wanted);
  t.is(criticalSites.length, 2, 'it is not counted any more: neither of the others may fail');
});

test('a node that comes back with an older copy of its directory is told what its log had lost', (t) => {
  const told: string[] = [];
  const watch = new ParticipantMonitor('n1', { notify: ({ message }) => told.push(message) });
  const acknowledged = logIndex(2552);
  const older = logIndex(2310);
  watch.onEvent({ kind: 'matchRegressed', peer: nodeId('n2'), from: acknowledged, to: older });
  watch.onEvent({ kind: 'tailLost', from: acknowledged, to: older });
  watch.onEvent({ kind: 'tailLost', from: acknowledged, to: acknowledged });
  t.regex(told[0] ?? '', /^n2 came back .*; it had acknowledged entry 2552, and its log ended at 2310$/);
  t.regex(told[1] ?? '', /^n1 came back .*; it had acknowledged entry 2552, and its log ends at 2310$/);
  t.regex(
    told[2] ?? '',
    /older copy .*; its leader saw its log end before entry 2552, which it had acknowledged; now the log reaches entry 2552$/,
  );
});

test('a lagging learner is reported only once', (t) => {
  const told: string[] = [];
  const watch = new ParticipantMonitor('n1', {
    notify: ({ severity, code, message }) => told.push(`${severity} ${code} ${message}`),
  });
  for (const [peer, match] of [
    ['n4', 10],
    ['n4', 11],
    ['n5', 0],
    ['n4', 12],
  ] as const) {
    const lastIndex = logIndex(900);
    watch.onEvent({
      kind: 'learnerBehind',
      peer: nodeId(peer),
      rounds: 0,
      match: logIndex(match),
      lastIndex,
    });
  }
  t.is(told.length, 2);
  t.regex(
    told[0] ?? '',
    /^warning LEARNER_BEHIND n4 has not caught up .* entry 10 of 900; .*taactl node list/,
  );
  t.regex(told[1] ?? '', /^warning LEARNER_BEHIND n5 /);
});
