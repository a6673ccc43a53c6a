/** Tests real nodes whose network links work in one direction only. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { LinkProxy } from '#lab/link-proxy.js';
import { append } from '../../../support/cluster/appender.js';
import { handLeadershipTo } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';

const TOKYO = 'tokyo';
const OSAKA = 'osaka';
const FUKUOKA = 'fukuoka';

test('a node whose inbound port is closed is not ready until the port opens', async (t) => {
  t.timeout(10 * 60_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-one-way-'));
  const targets = new Map<string, number>();
  let isClosed = false;
  // Everybody who dials this node passes here; what it dials itself does not.
  const inbound = await LinkProxy.start(() => (isClosed ? null : (targets.get(FUKUOKA) ?? null)));
  const cluster = await LabCluster.start({
    directory,
    policy: LAB_POLICY,
    peerAddress: (_from, to, ports) => {
      for (const [name, { peers }] of ports) targets.set(name, peers);
      return `127.0.0.1:${to === FUKUOKA ? inbound.port : (targets.get(to) ?? 0)}`;
    },
  });
  t.teardown(async () => {
    await cluster.close();
    await inbound.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const readiness = async (): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${cluster.ports.get(FUKUOKA)?.metrics ?? 0}/readyz`);
    return response.text();
  };
  await handLeadershipTo(cluster, TOKYO);

  // A port that refuses.
  isClosed = true;
  inbound.cut();
  inbound.heal();
  await append(cluster, OSAKA, 20, 100);
  await until('it says that it is not heard', async () =>
    /NO_QUORUM.*connect to port/s.test(await readiness()),
  );
  isClosed = false;
  await until('it is ready again', async () => (await readiness()) === 'ok\n');

  // A firewall that drops, also what belongs to open connections.
  inbound.cut();
  await append(cluster, OSAKA, 20, 100);
  await until('it says that it does not get what is committed', async () => (await readiness()) !== 'ok\n');
  inbound.heal();
  await t.notThrowsAsync(until('it is ready again', async () => (await readiness()) === 'ok\n'));
});
