/** Tests that a node writes nothing after a fatal error, in the seconds that remain until its databases are closed. */

import test from 'ava';
import { durNs } from '#base/time/types.js';
import { diskFiles } from '../../../support/simulation/environment/disk.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';

/** What is on the disk of a node, or on its way there. */
function written({ disk, life }: SmallNode): unknown {
  const found: unknown[] = [disk.durableEntries.length, disk.hardState, disk.ledgerReached];
  disk.witnessStore(life).load((_, state) => found.push(state?.size));
  disk.ledger(life).loadSnapshot((_, snapshot) => found.push(snapshot?.appliedIndex));
  disk.ledger(life).newestCheckpoint((_, note) => found.push(note));
  return found;
}

for (const found of [...diskFiles, 'program'] as const) {
  test(`after an error of its ${found} a node writes nothing more, and its stop does not pass for a clean one`, (t) => {
    const cluster = new SmallCluster(41);
    cluster.append(20, 5);
    const node = cluster.nodes.find((other) => other !== cluster.leader) as SmallNode;
    let hasStopped = false;
    if (found === 'program') node.core?.fail(new Error('EIO: nobody caught it'));
    else node.disk.faults.fails = found;
    for (let i = 0; i < 100 && cluster.fatal.length === 0; i += 1) {
      cluster.leader?.core?.nodeCommands.labAppend([new Uint8Array([i])], () => undefined);
      cluster.run(S / 20n);
    }
    // The cluster of this test goes on only as long as nobody complains.
    const reasons = cluster.fatal.splice(0);
    t.is(reasons.length, 1);
    t.regex(reasons.join(), /EIO/);
    // What was under way comes to its end.
    cluster.run(S / 100n);
    const before = written(node);
    node.core?.stop(() => (hasStopped = true));
    cluster.append(40, 5);
    cluster.run(5n * S);
    const after = written(node);
    cluster.run(S / 100n);
    t.deepEqual(after, before);
    t.false(hasStopped);
    t.deepEqual(cluster.fatal, [], 'one reason is told, the first');
  });
}

test('a stop whose last sync fails does not pass for a clean one', (t) => {
  // After the first one, the sync of the stop is the next.
  const cluster = new SmallCluster(43, { ledgerSync: durNs(3600n * S) });
  cluster.append(20, 5);
  cluster.run(3n * S);
  const node = cluster.nodes.find((other) => other !== cluster.leader) as SmallNode;
  node.disk.faults.ledgerSyncFails = true;
  cluster.run(2n * S);
  t.deepEqual(cluster.fatal, []);
  let hasStopped = false;
  node.core?.stop(() => (hasStopped = true));
  cluster.run(2n * S);
  t.false(hasStopped);
  t.is(cluster.fatal.length, 1);
  t.regex(cluster.fatal.join(), /EIO/);
});
