/** The memory of a catch-up does not depend on the length of the log. `npm run bench -- catch-up` measures it. */

import test from 'ava';
import { TransferCollection } from '../../../../src/host/process/gc-flags.js';
import { MAX_BUNDLES } from '../../../../src/node/catch-up/snapshot-messages.js';
import type { NodeCore } from '../../../../src/node/node.js';
import { durNs } from '../../../../src/time/types.js';
import { MS, S, SmallCluster, type SmallNode } from '../../../support/node/small-cluster.js';

test('however slow the disk of a node that catches up, only one answer is between the two ledgers', (t) => {
  const cluster = new SmallCluster(3);
  cluster.begin();
  const away = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.kill(away);
  cluster.append(3 * MAX_BUNDLES * 256, 128);
  cluster.run(10n * S);
  cluster.boot(away);
  const bundles = { read: 0, stored: 0, mostInMemory: 0 };
  for (const node of cluster.nodes) {
    const { storage, timers } = (node.core as NodeCore).options.environment;
    const [read, write] = [
      storage.ledger.readBundle.bind(storage.ledger),
      storage.ledger.write.bind(storage.ledger),
    ];
    storage.ledger.readBundle = (index, done) => {
      bundles.mostInMemory = Math.max(bundles.mostInMemory, ++bundles.read - bundles.stored);
      read(index, done);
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
  cluster.until(() => bundles.stored >= 3 * MAX_BUNDLES, 60n * S, 'the bundles are fetched');
  t.true(bundles.mostInMemory > 0 && bundles.mostInMemory <= MAX_BUNDLES, `${bundles.mostInMemory} bundles`);
  t.true(
    (away.core as NodeCore).ledger.cachedLeaves().length < 3 * 256,
    'only the newest bundles are cached',
  );
});

test('garbage is collected early from the first second of a transfer until it has ended', (t) => {
  let bytes = 0;
  const flags: string[] = [];
  const collection = new TransferCollection(
    () => bytes,
    (flag) => flags.push(flag.startsWith('--no-') ? 'early' : 'usual'),
  );
  t.teardown(() => collection.close());
  const flagsAfter = (seconds: number, bytesPerSecond: number): readonly string[] => {
    for (let second = 0; second < seconds; second++) {
      bytes += bytesPerSecond;
      collection.check();
    }
    return flags.splice(0);
  };
  t.deepEqual(
    [flagsAfter(500, 1_000), flagsAfter(1, 1e6), flagsAfter(100, 1e6), flagsAfter(10, 0), flagsAfter(100, 0)],
    [[], ['early'], [], [], ['usual']],
  );
});
