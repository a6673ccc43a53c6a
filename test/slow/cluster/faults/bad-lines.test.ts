/** Tests real nodes behind a firewall that drops the state of their connections, and behind a link of 1 Mbit/s. */

import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { LAB_SITES } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { append } from '../../../support/cluster/appender.js';
import { linkedCluster } from '../../../support/cluster/linked-cluster.js';
import { handLeadershipTo, statusOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

const [TOKYO, OSAKA, FUKUOKA] = LAB_SITES;
/** A node would have called a link broken by then. */
const VERDICT_MS = 14_000;

test('commits go on after a firewall forgets connections, nobody blames the MTU, and a slow line lets a node catch up', async (t) => {
  t.timeout(10 * 60_000);
  const { cluster, linksOf, close } = await linkedCluster({ directory: directoryFor(t), policy: LAB_POLICY });
  t.teardown(close);
  await Promise.all(LAB_SITES.map((name) => cluster.startNode(name)));
  const links = [...new Set(LAB_SITES.flatMap(linksOf))];
  const commits = (): Promise<void> =>
    until('a commit', () => append(cluster, OSAKA, 1, 1_000).then(() => true));
  const blamed = (): string[] =>
    LAB_SITES.filter((name) => readFileSync(cluster.logFile(name), 'utf8').includes('not large ones'));
  await handLeadershipTo(cluster, TOKYO);
  await commits();

  const forgotten = performance.now();
  for (const link of links) link.forget();
  await commits();
  t.log(`committed ${Math.round(performance.now() - forgotten)} ms after all connections were forgotten`);
  await delay(VERDICT_MS);
  t.deepEqual(blamed(), []);

  // The next probes stall the append lanes for ever, while the control lanes and new connections pass.
  for (const link of links) link.stallAbove(4_000);
  await delay(2_500);
  for (const link of links) link.stallAbove(Infinity);
  await delay(VERDICT_MS);
  await commits();
  t.deepEqual(blamed(), []);

  await handLeadershipTo(cluster, TOKYO);
  for (const link of linksOf(FUKUOKA)) link.cut();
  await append(cluster, TOKYO, 50, 8_000);
  const behind = Number((await statusOf(cluster, TOKYO)).logSize);
  const resumed = performance.now();
  for (const link of linksOf(FUKUOKA)) {
    link.throttle(1_000_000);
    link.forget();
  }
  await until('fukuoka catches up', async () => Number((await statusOf(cluster, FUKUOKA)).logSize) >= behind);
  t.log(`caught up on 3.2 MB in ${Math.round(performance.now() - resumed)} ms`);
});
