/** Tests that the memory which a lagging node needs to catch up does not grow with the log. `npm run bench -- catch-up` measures that memory. */

import test from 'ava';
import { MAX_IN_FLIGHT } from '#node/core/catch-up/read-ahead.js';
import { decodeSnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import type { NodeCore } from '#node/core/node.js';
import { durNs } from '#base/time/types.js';
import { MS, S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

test('however slow the disk of a node that catches up, at most 16 bundles are between the two ledgers', (t) => {
  const cluster = new SmallCluster(3);
  cluster.begin();
  const away = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.kill(away);
  cluster.append(3 * MAX_IN_FLIGHT * 256, 128);
  cluster.run(10n * S);
  cluster.boot(away);
  const bundles = { sent: 0, stored: 0, mostInMemory: 0 };
  for (const node of cluster.nodes) {
    const { storage, timers, transport } = (node.core as NodeCore).options.environment;
    const send = transport.send.bind(transport);
    const write = storage.ledger.write.bind(storage.ledger);
    transport.send = (to, lane, kind, bytes) => {
      const sent = lane === 'bulk' ? decodeSnapshotMessage(bytes)?.kind : undefined;
      if (sent === 'bundles' || sent === 'compressedBundle')
        bundles.mostInMemory = Math.max(bundles.mostInMemory, ++bundles.sent - bundles.stored);
      return send(to, lane, kind, bytes);
    };
    if (node !== away) continue;
    storage.ledger.write = (writes, done) =>
      write(writes, (error) =>
        timers.after(durNs(300n * MS), () => {
          bundles.stored += writes.bundles.length;
          done(error);
        }),
      );
  }
  cluster.until(() => bundles.stored >= 3 * MAX_IN_FLIGHT, 60n * S, 'the bundles are fetched');
  t.true(
    bundles.mostInMemory > 1 && bundles.mostInMemory <= MAX_IN_FLIGHT,
    `${bundles.mostInMemory} bundles`,
  );
  t.true(
    (away.core as NodeCore).ledger.cachedLeaves().length < 3 * 256,
    'only the newest bundles are cached',
  );
});
