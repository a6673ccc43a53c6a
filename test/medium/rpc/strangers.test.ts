/**
 * Tests that a node's real listeners refuse callers without a certificate of the cluster. The listener for peers cannot leave this check to
 * the TLS library, because it must admit members whose certificates have expired.
 */

import { createSecureContext } from 'node:tls';
import { credentials, type ChannelCredentials } from '@grpc/grpc-js';
import test from 'ava';
import { channelOptions, clientCredentials, identityCheck, secureContextOptions } from '#platform/pki/tls.js';
import { openClient } from '#platform/wire/clients.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { testCluster } from '../../support/platform/pki/material.js';
import { answerOf, cluster, serverIdentity, startFake } from '../../support/rpc/fake-node.js';

const callers = {
  peers: ['node', 'n2'],
  clients: ['client', 'tsa-1'],
  administration: ['admin', 'yamada'],
} as const;

for (const listener of ['peers', 'clients', 'administration'] as const)
  test.serial(
    `the listener for ${listener} serves nobody without a certificate of the cluster`,
    async (t) => {
      const { servers } = await startFake(t);
      const isServed = async (shown: ChannelCredentials): Promise<boolean> => {
        const address = `127.0.0.1:${servers.ports[listener]}`;
        const health = openClient('grpc.health.v1.Health', address, shown, channelOptions(serverIdentity));
        t.teardown(() => health.close());
        return !((await answerOf((done) => health.Check({ service: '' }, done))) instanceof RpcError);
      };
      const [role, name] = callers[listener];
      const genuine = cluster.material(role, name);
      const selfMade = { ...testCluster().material(role, name), trustAnchors: genuine.trustAnchors };
      const anonymous = credentials.createFromSecureContext(
        createSecureContext({ ca: secureContextOptions(genuine).ca }),
        { checkServerIdentity: identityCheck(serverIdentity) },
      );
      t.true(await isServed(clientCredentials(genuine, serverIdentity)));
      t.false(
        await isServed(clientCredentials(selfMade, serverIdentity)),
        'the same name under another root',
      );
      t.false(await isServed(anonymous), 'no certificate');
    },
  );
