/** Tests that a Raft snapshot from a peer replaces a node's applied state, even if the node applies further entries while the snapshot arrives. */

import test from 'ava';
import { policyAfter } from '#evidence/members/member-history.js';
import {
  decodeSnapshotMessage,
  encodeSnapshotMessage,
  type SnapshotMessage,
} from '#node/core/catch-up/snapshot-messages.js';
import { SnapshotPull } from '#node/core/catch-up/snapshot-pull.js';
import { monoNs } from '#base/time/types.js';
import { newLife } from '../../../../support/simulation/scheduler.js';
import { simulatedVerifier } from '../../../../support/simulation/environment/signatures.js';
import { MS, S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

/** After so many entries a snapshot of the ledger is due at once. */
const MANY = 4200;

/** Asks the leader as a peer would. */
function ask(cluster: SmallCluster, question: SnapshotMessage): SnapshotMessage {
  const answers: (SnapshotMessage | null)[] = [];
  const peer = cluster.network.attach('asking', newLife());
  peer.onMessage((_from, _kind, bytes) => answers.push(decodeSnapshotMessage(bytes)));
  peer.send(cluster.leader?.id ?? '', 'bulk', 'snapshot', encodeSnapshotMessage(question));
  cluster.until(() => answers.length > 0, S, `an answer to ${question.kind}`);
  return answers[0] as SnapshotMessage;
}

/** The cluster goes on. @returns its first snapshot of that entry or a later one, for a node with so many leaves */
function snapshotFor(cluster: SmallCluster, least: number, have: number): readonly SnapshotMessage[] {
  for (;;) {
    cluster.append(20);
    cluster.run(S);
    const offer = ask(cluster, { kind: 'askSnapshot', least, have });
    if (offer.kind === 'snapshot')
      return [offer, ask(cluster, { kind: 'askPart', digest: offer.digest, at: 0 })];
  }
}

const appliedBy = ({ core }: SmallNode): number => core?.raft.status().appliedIndex ?? 0;

/** The entry up to which the ledger on its disk goes. */
function snapshotOf(cluster: SmallCluster, { disk, life }: SmallNode): number {
  let applied = 0;
  disk.ledger(life).loadSnapshot((_, snapshot) => (applied = snapshot?.appliedIndex ?? 0));
  cluster.run(0n);
  return applied;
}

for (const [what, records] of [
  ['records', [new Uint8Array(8)]],
  ['entries without records', []],
] as const) {
  test(`a snapshot that comes right after ${what}: nothing older is written over it, and no record is missing`, (t) => {
    const cluster = new SmallCluster(51);
    cluster.append(20);
    cluster.run(3n * S);
    const node = cluster.nodes.find((other) => other !== cluster.leader) as SmallNode;
    // Only what stood in its ledger at a start is not fetched again.
    cluster.kill(node);
    cluster.boot(node);
    cluster.run(3n * S);
    // Cosigned before the others come, which need no checkpoint yet: nothing of this node is on its way to the disk then.
    cluster.append(1);
    cluster.run(10n * MS);
    const last = appliedBy(node) + MANY;
    for (let i = 0; i < MANY; i += 1) cluster.leader?.core?.nodeCommands.labAppend(records, () => undefined);
    while (appliedBy(node) < last) cluster.scheduler.step(Infinity);

    // It stands still before it could write them; what it reads first when it goes on is the snapshot.
    node.life.pausedUntil = Infinity;
    const snapshot = snapshotFor(cluster, last + 1, node.head.size);
    const { catchUp, members } = node.core as NonNullable<SmallNode['core']>;
    catchUp.requestSnapshot(last + 2);
    for (const message of snapshot)
      catchUp.receive(members.peers()[0] as string, encodeSnapshotMessage(message));
    cluster.scheduler.goOn(node.life);
    cluster.run(20n * MS);
    t.true(snapshotOf(cluster, node) > last);

    const size = cluster.leader?.head.size ?? 0;
    const isWhole = (): boolean => node.head.size >= size && node.core?.catchUp.ledgerComplete === true;
    cluster.until(isWhole, 20n * S, 'it has caught up');
    let read: number | undefined;
    node.core?.ledger.leaves(0, size, (_error, leaves) => (read = leaves?.length));
    cluster.run(S);
    t.is(read, size);
  });
}

test('a node whose tree grows while a snapshot comes in does not take itself for diverged, and asks again', (t) => {
  const cluster = new SmallCluster(52);
  cluster.append(20);
  const before = (cluster.leader as SmallNode).head;
  cluster.append(20);
  const grown = (cluster.leader as SmallNode).head;
  const least = appliedBy(cluster.leader as SmallNode) + 1;
  const state = { own: before, installed: 0, diverged: [] as string[] };
  const pull = new SnapshotPull({
    peers: () => ['n1'],
    send: () => true,
    mono: () => monoNs(BigInt(cluster.scheduler.now)),
    timers: cluster.scheduler.timersFor(newLife(), 1),
    rate: 1e9,
    own: () => state.own,
    appliedIndex: () => least - 1,
    policyAfter: (steps) => policyAfter(cluster.genesis, steps, simulatedVerifier),
    verifier: simulatedVerifier,
    install: () => (state.installed += 1),
    diverged: (detail) => state.diverged.push(detail),
  });
  pull.start(least);
  const [offer, part] = snapshotFor(cluster, least, before.size) as [SnapshotMessage, SnapshotMessage];
  pull.receive('n1', offer);
  state.own = grown;
  pull.receive('n1', part);
  t.deepEqual(state, { own: grown, installed: 0, diverged: [] });
  for (const message of snapshotFor(cluster, least, grown.size)) pull.receive('n1', message);
  t.deepEqual(state, { own: grown, installed: 1, diverged: [] });
});
