/** Tests that an SDK client reports to its program each stored file that cannot be read or written, and keeps running. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { connect } from '#sdk/index.js';
import { until } from '../../../support/rpc/fake-node.js';
import {
  PERMISSION_TIMEOUT_MS,
  connectTsa,
  startWithUnlistedNode,
} from '../../../support/sdk/connected-tsa.js';
import { startCluster } from '../../../support/sdk/real-cluster.js';

test.serial(
  'a client names each file that it cannot use, and acknowledges nothing that is not stored',
  async (t) => {
    const { cluster, options, announce } = await startWithUnlistedNode(t);
    const obstruct = (name: string) =>
      mkdirSync(join(options.store, name, 'in the way'), { recursive: true });
    for (const name of ['FAULTS', 'MEMBERS', 'LOG-BASE']) obstruct(name);
    for (const name of ['failures', 'tokens']) writeFileSync(join(options.store, name), 'in the way');
    const { client } = connectTsa(t, options);
    const errors: string[] = [];
    client.on('error', ({ message }) => errors.push(message)).on('notice', () => undefined);
    const told = (pattern: RegExp): Promise<void> =>
      until(() => errors.some((message) => pattern.test(message)), String(pattern));

    await told(/MEMBERS .* begins with its configured endpoints/);
    await told(/FAULTS cannot be read/);
    await told(/tokens cannot be read in full/);
    await client.permitted(PERMISSION_TIMEOUT_MS);
    await told(/seen of the log could not be stored/);
    announce();
    await told(/MEMBERS could not be written/);
    client.reportTokenFault({ at: 2n, from: 1n, until: 2n, offset: 1n });
    await told(/FAULTS could not be written/);
    obstruct('NOTICES');
    cluster.broadcast({ kind: 'notice', notice: 5, topic: 'a topic', subject: '', text: '', values: {} });
    await told(/NOTICES could not be written/);
    cluster.auditsUpTo = cluster.sequence;
    await told(/a failed audit could not be noted/);
    obstruct('STOP');
    cluster.order('a drill');
    await told(/STOP_NOT_STORED/);
    t.throws(() => client.assertMayIssue(), { code: 'STOPPED' });
    t.deepEqual([cluster.acknowledged, cluster.heardOf('noticeAcknowledgement')], [[], []]);
    cluster.release();
    await told(/STOP could not be removed/);
  },
);

test.serial('an error does not end a program that has no listener for errors', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  writeFileSync(join(options.store, 'FAULTS'), 'damaged');
  const client = connect(options);
  t.teardown(() => client.close());
  await t.notThrowsAsync(client.permitted(PERMISSION_TIMEOUT_MS));
});
