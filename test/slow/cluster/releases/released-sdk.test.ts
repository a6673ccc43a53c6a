/** Tests that the SDK of the last release works with the servers of this checkout. */

import test from 'ava';
import { until } from '../../../support/rpc/fake-node.js';
import { RealCluster, startCluster } from '../../../support/sdk/real-cluster.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';

test.serial(
  'the SDK of the last release waits out busy nodes, and goes on when a node is lost',
  async (t) => {
    const { sdk } = await releasedProgram(LAST_RELEASE);
    const { cluster, servers, options } = await startCluster(t, ['n1', 'n2', 'n3'], new CrowdedCluster(4));
    const client = sdk.connect(options);
    t.teardown(() => client.close());
    const errors: string[] = [];
    client.on('error', ({ code }) => errors.push(code));
    await client.permitted(30_000);
    t.is(cluster.sentAway, 4);
    t.deepEqual(errors, []);

    // After a certificate the TSA may be moving to another node.
    let serving = '';
    await until(() => {
      const { connection } = client.state();
      if (connection.kind === 'connected') serving = connection.node;
      return serving !== '';
    }, 'a session');
    await servers.get(serving)?.close(0);
    await until(() => {
      const node = client.lastCertificate()?.node;
      return node !== undefined && node !== serving;
    }, 'a certificate of another node');
    // If the lease ran out meanwhile, the new certificate covers tokens only from the next full second on.
    await client.permitted(30_000);
    t.notThrows(() => client.assertMayIssue());
  },
);

/** Sends the first sessions away until later. */
class CrowdedCluster extends RealCluster {
  readonly #crowd: number;
  sentAway = 0;

  constructor(crowd: number) {
    super();
    this.#crowd = crowd;
  }

  override host(node: string): ReturnType<RealCluster['host']> {
    const host = super.host(node);
    return {
      ...host,
      open: (caller, send, end) => {
        if (this.sentAway === this.#crowd) return host.open(caller, send, end);
        this.sentAway += 1;
        const refusal = { reason: 'OVERLOADED', detail: 'many clients connect', retryAfterMs: 300 } as const;
        return { receive: () => end(refusal), closed: () => undefined };
      },
    };
  }
}
