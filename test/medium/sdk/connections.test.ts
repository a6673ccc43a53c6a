/** Tests the wiring of an SDK client: a node's messages reach the client's components, and the reports of the TSA's program reach the node. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { NS_PER_S } from '#base/time/types.js';
import { rootKeyHash } from '#evidence/roots.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { SdkError } from '#sdk/index.js';
import { nodeVerifier } from '#base/crypto.js';
import { Directory } from '#sdk/core/directory.js';
import { NodePool } from '#sdk/node-pool.js';
import { checkOptions } from '#sdk/options.js';
import { genesisFixture, signGenesis } from '../../support/evidence/genesis-fixture.js';
import { until } from '../../support/rpc/fake-node.js';
import {
  PERMISSION_TIMEOUT_MS,
  connectTsa,
  firstReport,
  startWithUnlistedNode,
} from '../../support/sdk/connected-tsa.js';
import { RealCluster, startCluster } from '../../support/sdk/real-cluster.js';

test.serial(
  'a client takes no certificate and no node under a distrusted root, also after a restart',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    const { genesis, admin, rootDer } = cluster.fixture;
    const trust = signGenesis({ ...genesis, trustAnchors: [rootDer, genesisFixture().rootDer] }, admin);
    const { client, errors } = connectTsa(t, { ...options, trust });
    await client.permitted(PERMISSION_TIMEOUT_MS);
    const proof = cluster.record(encode({ v: 1, type: 'rootDistrusted', key: rootKeyHash(rootDer) }));
    cluster.broadcast({ kind: 'rootDistrusted', proof });
    await until(() => errors.includes('VERIFICATION_FAILED'), 'the refusal of the next certificate');
    t.true(errors.includes('ROOT_DISTRUSTED'), 'the program learns that it needs a new TLS certificate');
    await client.close();

    const sessions = cluster.heardOf('hello').length;
    const refusals: SdkError[] = [];
    connectTsa(t, { ...options, trust }).client.on('error', (error) => {
      if (error.code === 'ROOT_DISTRUSTED') refusals.push(error);
    });
    await until(() => refusals.length >= 2, 'the warning of its own root, and the refusal of the node');
    t.is(cluster.heardOf('hello').length, sessions);
  },
);

test.serial('a client goes on at a node that it knows only from an announcement', async (t) => {
  const { options, announce, servers } = await startWithUnlistedNode(t);
  const { client } = connectTsa(t, options);
  await client.permitted(PERMISSION_TIMEOUT_MS);
  announce();
  await until(() => client.endpoints().length === 2, 'the announcement');
  await servers.get('n1')?.close(0);
  await until(() => client.lastCertificate()?.node === 'n2', 'a certificate of the other node');
  t.like(client.state().connection, { kind: 'connected', node: 'n2' });
});

test.serial('the units and the withheld tokens that a program reports reach its node', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  const { client } = connectTsa(t, options);
  await client.permitted(PERMISSION_TIMEOUT_MS);
  const at = client.lastCertificate()?.measuredAt ?? 0n;
  const withheld = { at, from: at - NS_PER_S, until: at, offset: NS_PER_S, count: 3 };
  client.reportWrongTokens(withheld);
  client.announceUnits([createUnit('TSU').certificate], 'unregistered');
  cluster.tellDeviceState({ takesWrongTokens: true });
  t.like((await firstReport(cluster, 'wrongTokens')).report, withheld);
  t.like((await firstReport(cluster, 'unitReport')).report, { signerProblem: 'unregistered' });
  t.like(client.deviceState(), { takesWrongTokens: true });
});

test.serial('a session that its node ends without an error is reported as lost', async (t) => {
  const cluster = new RealCluster();
  cluster.host = () => ({
    open: (_caller, _send, end) => ({ receive: () => end(null), closed: () => undefined }),
  });
  const options = checkOptions((await startCluster(t, ['n1'], cluster)).options);
  const directory = new Directory({ ...options, verifier: nodeVerifier, isAddress: () => true });
  const pool = new NodePool(options, directory, () => undefined);
  t.teardown(() => pool.close());
  // A whole client would hide the fault, because it also gives up a session that stays silent.
  const losses: unknown[] = [];
  const session = pool.openSession('n1', {
    received: () => undefined,
    lost: (failure) => losses.push(failure),
  });
  session.send({ kind: 'hello', session: new Uint8Array(16), software: 'test' });
  await until(() => losses.length > 0, 'the end of the session');
  t.deepEqual(losses, [null]);
});
