/** Tests that the SDK sends no call in a JavaScript runtime that never calls `checkServerIdentity`, such as Bun 1.3. */

import tls, { type ConnectionOptions } from 'node:tls';
import test from 'ava';
import type { SdkError } from '#sdk/index.js';
import { until } from '../../support/rpc/fake-node.js';
import { connectTsa } from '../../support/sdk/connected-tsa.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

test.serial(
  'a client sends no call if its runtime skips the check of the node, and says to use Node.js',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    const { connect } = tls;
    t.teardown(() => Object.assign(tls, { connect }));
    Object.assign(tls, {
      connect: (given: ConnectionOptions, connected: () => void) =>
        connect({ ...given, checkServerIdentity: () => undefined }, connected),
    });

    const errors: SdkError[] = [];
    connectTsa(t, options).client.on('error', (error) => errors.push(error));
    await until(() => errors.length > 0 || cluster.heard.length > 0, 'an error or a call');
    t.deepEqual(cluster.heard, []);
    t.like(errors[0], { code: 'RUNTIME_UNSUPPORTED', retryable: false });
    t.regex(errors[0]?.remedy ?? '', /with Node\.js/);
  },
);
