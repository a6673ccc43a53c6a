/** The guarantees of the SDK as a program gets them: from `connect`, over TLS, with real receipts. Their rules have tests in ./core. */

import test, { type ExecutionContext } from 'ava';
import { connect, InterlockClosedError, type SdkError } from '#sdk/index.js';
import { NaiveTree } from '../../support/audit/naive-tree.js';
import { until } from '../../support/rpc/fake-node.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

async function permittedTsa(t: ExecutionContext) {
  const { cluster, options } = await startCluster(t);
  const client = connect(options);
  t.teardown(() => client.close());
  const errors: SdkError[] = [];
  client.on('error', (error) => errors.push(error));
  await client.permitted(60_000);
  return { cluster, client, errors };
}

test.serial('a TSA reports a log in which an earlier record was replaced', async (t) => {
  const { cluster, client, errors } = await permittedTsa(t);
  const conflicts = () => errors.filter(({ code }) => code === 'LOG_CONFLICT');
  await until(() => (client.lastCertificate()?.sequence ?? 0) >= 3, 'three certificates');
  t.deepEqual(conflicts(), []);

  const rewritten = new NaiveTree();
  for (const leaf of cluster.tree.leaves.with(1, Uint8Array.of(0))) rewritten.push(leaf);
  cluster.tree = rewritten;
  await until(() => conflicts().length > 0, 'the conflict');
  t.regex(conflicts()[0]?.message ?? '', /the log of the TAA was rewritten/);
});

test.serial('a TSA may not issue after its lease, even before any timer of the SDK has run', async (t) => {
  const { client } = await permittedTsa(t);
  const { until: end } = await client.permitted(60_000);
  // The thread sleeps, so no later audit and no tick can come in between.
  while (process.hrtime.bigint() <= end) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  t.throws(() => client.assertMayIssue(), { instanceOf: InterlockClosedError });
});
