/**
 * Tests this checkout's SDK with the nodes of the last release, and with the files that the last release's SDK stored. A TSA may upgrade
 * before its TAA does.
 */

import { join } from 'node:path';
import test from 'ava';
import { NS_PER_S, durNs } from '#base/time/types.js';
import { connect, type TsaClient } from '#sdk/index.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { proxiedEndpoints } from '../../../support/sdk/tsa-network.js';

const closedBecause = (client: TsaClient): string | null => {
  const { interlock } = client.state();
  return interlock.open ? null : interlock.code;
};

test('the SDK is audited by nodes of the last release, leaves a slow path, and shares the lock with that release', async (t) => {
  t.timeout(600_000);
  const { lab, sdk } = await releasedProgram(LAST_RELEASE);
  const directory = directoryFor(t, 'taa-released-nodes-');
  const cluster = await lab.LabCluster.start({
    directory: join(directory, 'cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
  });
  t.teardown(() => cluster.close());
  const { pem: tls } = await cluster.register('tsa-1', { interval: durNs(5n * NS_PER_S) });
  const { endpoints, paths, close } = await proxiedEndpoints(cluster.clientEndpoints());
  t.teardown(close);
  const options = {
    cluster: cluster.files.plan.clusterId,
    trust: cluster.files.genesis,
    endpoints,
    discover: false,
    tls,
    store: join(directory, 'store'),
  };
  const start = (program: { connect: typeof connect }): TsaClient => {
    const client = program.connect(options);
    t.teardown(() => client.close());
    return client;
  };

  const client = start({ connect });
  const errors: string[] = [];
  client.on('error', ({ message }) => errors.push(message));
  await client.permitted(120_000);
  const released = start(sdk);
  await until('the released SDK to find the lock', () => closedBecause(released) === 'STORE_IN_USE');

  const first = client.lastCertificate()?.node ?? '';
  paths.get(first)?.delay(100);
  await until('a certificate of the other node', () => client.lastCertificate()?.node !== first);
  t.regex(errors.join('\n'), new RegExp(`the path to ${first} is too slow`));
  paths.get(first)?.delay(0);

  await client.close();
  await released.storeLocked();
  const next = start({ connect });
  await until('this SDK to find the released lock', () => closedBecause(next) === 'STORE_IN_USE');
  await released.close();
  await t.notThrowsAsync(next.permitted(120_000));
});
