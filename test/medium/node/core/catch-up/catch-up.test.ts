/** Tests how a node catches up after its peers have trimmed their Raft logs: the node fetches a snapshot of the state, then every record with its proof. */

import test, { type ExecutionContext } from 'ava';
import { decodeSnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { doorsOf } from '../../../../support/node/core/served.js';
import { MS, S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';
import { runs } from '../../../../support/runs.js';

const firstIndex = (node: SmallNode): number => node.core?.raft.status().firstIndex ?? 0;
const applied = (node: SmallNode): number => node.core?.raft.status().appliedIndex ?? 0;

/** One node is killed, the others go on and trim their logs beyond it. */
function leaveBehind(cluster: SmallCluster, records: number, perEntry: number): SmallNode {
  cluster.append(40);
  cluster.run(2n * S);
  const away = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  const reached = applied(away);
  cluster.kill(away);
  cluster.append(records, perEntry);
  const others = cluster.nodes.filter((node) => node !== away);
  cluster.until(
    () => {
      cluster.append(5, 1);
      return others.every((node) => firstIndex(node) > reached + 50);
    },
    60n * S,
    'the others trim their logs',
  );
  return away;
}

/** All three have the same tree, every record of it, and cosign. */
function expectWhole(cluster: SmallCluster, node: SmallNode): void {
  cluster.until(() => node.ready, 10n * S, 'it starts');
  cluster.append(30);
  const goal = cluster.leader?.head.size ?? 0;
  cluster.until(() => cluster.nodes.every(({ head }) => head.size >= goal), 60n * S, 'all apply');
  cluster.until(() => node.core?.catchUp.ledgerComplete === true, 60n * S, 'the ledger is complete');
  const level = (): boolean => new Set(cluster.nodes.map(({ head }) => head.size)).size === 1;
  cluster.until(level, 10n * S, 'all are at one size');
  const roots = new Set(cluster.nodes.map(({ head }) => Buffer.from(head.root).toString('hex')));
  if (roots.size !== 1) throw new Error('the roots differ');
  const before = node.core?.publication.cosignedSize(node.id) ?? 0;
  cluster.until(
    () => {
      cluster.append(1, 1);
      return (node.core?.publication.cosignedSize(node.id) ?? 0) > before;
    },
    20n * S,
    'it cosigns again',
  );
}

/** Every leaf of one node, read through its tiles, equals that of another. More may be appended meanwhile. */
function expectSameLeaves(t: ExecutionContext, cluster: SmallCluster, a: SmallNode, b: SmallNode): void {
  const size = Math.min(a.head.size, b.head.size);
  const read = (node: SmallNode): string[] => {
    let leaves: readonly Uint8Array[] | undefined;
    node.core?.ledger.leaves(0, size, (error, found) => {
      if (error !== null) throw error;
      leaves = found;
    });
    cluster.until(() => leaves !== undefined, 30n * S, 'the leaves are read');
    return (leaves ?? []).map((leaf) => Buffer.from(leaf).toString('hex'));
  };
  const ours = read(a);
  t.is(ours.length, size);
  t.deepEqual(ours, read(b));
}

test('a follower beyond the trimmed logs catches up by snapshot and tiles, and cosigns again', (t) => {
  const cluster = new SmallCluster(1);
  const away = leaveBehind(cluster, 1200, 40);
  cluster.boot(away);
  expectWhole(cluster, away);
  const leader = cluster.leader as SmallNode;
  expectSameLeaves(t, cluster, away, leader);
  t.true(firstIndex(away) > 40, 'its log begins behind the snapshot');
  t.deepEqual(cluster.fatal, []);
  t.deepEqual(
    cluster.notices.filter((notice) => notice.includes('DIVERGED')),
    [],
  );
});

test('a node whose ledger was lost after its log was trimmed pulls all of it', (t) => {
  const cluster = new SmallCluster(2);
  cluster.append(600, 20);
  cluster.until(
    () => {
      cluster.append(5, 1);
      return cluster.nodes.every((node) => firstIndex(node) > 40);
    },
    60n * S,
    'logs are trimmed',
  );
  const victim = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.kill(victim);
  victim.disk.loseLedger();
  cluster.boot(victim);
  cluster.run(2n * S);
  expectWhole(cluster, victim);
  const leader = cluster.leader as SmallNode;
  expectSameLeaves(t, cluster, victim, leader);
  t.deepEqual(cluster.fatal, []);
});

test('a crash at any moment of catching up resumes or begins again', (t) => {
  // Few bytes a second, so that there is a moment between any two steps.
  for (let seed = 10; seed < runs(16, 12); seed++) {
    const cluster = new SmallCluster(seed, { pullRate: 400_000 });
    const away = leaveBehind(cluster, 1200, 100);
    for (let crash = 0; crash < 4; crash++) {
      cluster.boot(away);
      cluster.run((BigInt((seed * 7919 + crash * 104_729) % 1200) * S) / 1000n);
      cluster.kill(away);
    }
    cluster.boot(away);
    expectWhole(cluster, away);
    const leader = cluster.leader as SmallNode;
    expectSameLeaves(t, cluster, away, leader);
    t.deepEqual(cluster.fatal, []);
  }
});

test('a node that loses its power again and again while it fetches what it lacks is whole in the end', (t) => {
  // So slow that no life is long enough for all of it.
  const cluster = new SmallCluster(3, { pullRate: 20_000 });
  const away = leaveBehind(cluster, 1200, 100);
  for (let life = 0; life < 8; life++) {
    cluster.boot(away);
    cluster.run(4n * S);
    cluster.kill(away);
  }
  cluster.boot(away);
  cluster.until(() => away.ready, 10n * S, 'it starts');
  t.true(away.core?.catchUp.ledgerComplete);
  expectSameLeaves(t, cluster, away, cluster.leader as SmallNode);
});

test('a node that is still fetching old records answers CATCHING_UP when asked for one', async (t) => {
  const cluster = new SmallCluster(6, { pullRate: 20_000 });
  const away = leaveBehind(cluster, 1200, 100);
  away.losesMessage = (kind, bytes) =>
    kind === 'snapshot' && decodeSnapshotMessage(bytes)?.kind === 'askBodies';
  cluster.boot(away);
  cluster.until(() => away.ready && away.head.size > 1000, 60n * S, 'it has the snapshot');
  t.false(away.core?.catchUp.ledgerComplete);
  const { log } = doorsOf(away);
  const questions = [log.entries(0, 1), log.inclusionProof(0, log.size()), log.body(new Uint8Array(32))];
  const answers = Promise.allSettled(questions);
  cluster.run(20n * MS);
  for (const answer of await answers) {
    const reason = answer.status === 'rejected' ? RpcError.from(answer.reason) : null;
    t.is(reason?.reason, 'CATCHING_UP');
    t.regex(reason?.message ?? '', /still fetching old records/);
  }
  away.losesMessage = () => false;
  cluster.until(() => away.core?.catchUp.ledgerComplete === true, 600n * S, 'it has them');
  const body = log.body(new Uint8Array(32));
  cluster.run(S);
  await t.throwsAsync(body, { code: 'NOT_FOUND' });
});

test('an operator’s release among the entries that a snapshot stands for reaches the node that was away', (t) => {
  const cluster = new SmallCluster(4);
  cluster.append(40);
  cluster.begin();
  const away = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.run(2n * S);
  cluster.kill(away);
  const act = { command: 'releaseClock', clock: away.id, what: 'highWater', reason: 'a jump' } as const;
  const leaf = cluster.order(act, 9);
  const others = cluster.nodes.filter((node) => node !== away);
  t.true(
    others.every(({ releases }) => releases.length === 0),
    'it is of another node',
  );
  const reached = applied(cluster.leader as SmallNode);
  cluster.append(1200, 40);
  cluster.until(
    () => {
      cluster.append(5, 1);
      return others.every((node) => firstIndex(node) > reached);
    },
    60n * S,
    'the others trim their logs beyond it',
  );
  cluster.boot(away);
  expectWhole(cluster, away);
  t.deepEqual(away.releases, [{ what: 'highWater', number: leaf, how: 'new' }]);
  // At every later start it is told again; the clock knows by its number that it was carried out.
  cluster.kill(away);
  cluster.boot(away);
  cluster.until(() => away.ready, 10n * S, 'it starts');
  t.deepEqual(away.releases[1], { what: 'highWater', number: leaf, how: 'onRecord' });
});

test('a release that a node finds again in its own log is none that came since: the clock may have been latched after it', (t) => {
  const cluster = new SmallCluster(5);
  cluster.append(40);
  cluster.begin();
  const node = cluster.nodes.find((one) => one !== cluster.leader) as SmallNode;
  const act = { command: 'releaseClock', clock: node.id, what: 'latch', reason: 'looked at' } as const;
  const first = cluster.order(act, 9);
  cluster.until(() => node.releases.length === 1, 5n * S, 'it is carried out');
  cluster.kill(node);
  node.disk.loseLedger();
  cluster.boot(node);
  cluster.until(() => node.releases.length === 2, 10n * S, 'its entry is applied again');
  const second = cluster.order(act, 10);
  cluster.until(() => node.releases.length === 3, 5n * S, 'the next one is carried out');
  t.deepEqual(
    node.releases.map(({ number, how }) => ({ number, how })),
    [
      { number: first, how: 'new' },
      { number: first, how: 'onRecord' },
      { number: second, how: 'new' },
    ],
  );
});

test('who was away is brought up by the only other node left, which has started anew meanwhile', (t) => {
  for (const restarts of [false, true]) {
    const cluster = new SmallCluster(5);
    const away = leaveBehind(cluster, 1200, 40);
    const [lost, left] = cluster.nodes.filter((node) => node !== away) as [SmallNode, SmallNode];
    cluster.kill(lost);
    if (restarts) {
      cluster.kill(left);
      cluster.boot(left);
    }
    cluster.run(2n * S);
    // A majority is needed to publish; what proves the snapshot was published before.
    t.is(cluster.leader, undefined);
    cluster.boot(away);
    cluster.until(() => away.ready, 10n * S, 'it starts');
    cluster.append(30);
    const whole = (): boolean => away.core?.catchUp.ledgerComplete === true;
    cluster.until(whole, 60n * S, 'its ledger is complete');
    const goal = left.head.size;
    cluster.until(() => away.published >= goal && left.published >= goal, 60n * S, 'both publish');
    t.deepEqual(cluster.fatal, []);
  }
});
