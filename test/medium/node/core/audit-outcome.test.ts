/** Tests that every audit gets an outcome, also when the node that measured it is gone and nothing else happens in the cluster. */

import test from 'ava';
import { makeGenesis } from '../../../support/simulation/genesis.js';
import type { Audit } from '#state-machine/model.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';
import { device, tsaOf } from '../../../support/node/core/small-tsa.js';

/** Runs until the node's first measurement is committed; then that process is no more, and its client is gone. */
function measureAndDie(cluster: SmallCluster, node: SmallNode): Audit {
  const tsa = tsaOf(cluster, node);
  tsa.start();
  const pending = (): Audit | undefined => node.core?.stateMachine.pending(node.id)[0];
  cluster.until(() => pending()?.stage === 'measured', 10n * S, 'a measurement is committed');
  const audit = pending() as Audit;
  tsa.stop();
  cluster.kill(node);
  return audit;
}

for (const role of ['follower', 'leader'] as const) {
  test(`if the measuring node, a ${role}, dies and the log is idle, the deadline voids the audit`, (t) => {
    const cluster = new SmallCluster(11);
    cluster.until(() => cluster.leader !== undefined, 10n * S, 'a leader');
    const { leader } = cluster;
    const victim = cluster.nodes.find((node) => (node === leader) === (role === 'leader')) as SmallNode;
    const { sequence } = measureAndDie(cluster, victim);
    const others = cluster.nodes.filter((node) => node !== victim);
    const outcomes = (): unknown[] =>
      others.map(({ core }) => core?.stateMachine.audit(device, sequence)?.outcome ?? null);
    cluster.until(() => !outcomes().includes(null), 8n * S, 'the audit has an outcome');
    for (const outcome of outcomes()) t.like(outcome, { kind: 'voided', reason: 'NOT_CONFIRMED' });
    t.deepEqual(
      others.map(({ core }) => core?.stateMachine.nextDeadline()),
      [null, null],
    );
    // A digest of the state may follow the entry that voided the audit.
    cluster.run(S);
    const applied = (): unknown[] => others.map(({ core }) => core?.raft.status().appliedIndex);
    const settled = applied();
    cluster.run(5n * S);
    t.deepEqual(applied(), settled, 'nothing more is owed');
  });
}

test('at version 5, a node that crashes between confirming and signing still certifies the audit after its restart', (t) => {
  let end = (): void => undefined;
  const cluster = new SmallCluster(
    11,
    {
      hooks: {
        step: (kind) => {
          if (kind === 'sign') end();
        },
        fatal: (error) => t.fail(error.stack),
      },
    },
    makeGenesis(3, 'reference', 5),
  );
  cluster.until(() => cluster.leader !== undefined, 10n * S, 'a leader');
  const node = cluster.nodes.find((one) => one !== cluster.leader) as SmallNode;
  const tsa = tsaOf(cluster, node);
  let hasEnded = false;
  end = () => {
    if (hasEnded) return;
    hasEnded = true;
    tsa.stop();
    cluster.kill(node);
  };
  tsa.start();
  cluster.until(() => hasEnded, 10n * S, 'a measurement is confirmed');
  cluster.boot(node);
  const outcome = (): unknown => node.core?.stateMachine.audit(device, 1)?.outcome ?? null;
  cluster.until(() => node.ready && outcome() !== null, 10n * S, 'the audit has an outcome');
  t.like(outcome(), { kind: 'certified' });
});
