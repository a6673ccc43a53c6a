/** Tests that the SDK fetches a TSA's renewed TLS certificate from a node, stores the certificate, and then connects with it. */

import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { equalBytes } from '#base/bytes.js';
import { DAY_S } from '#base/time/types.js';
import { RENEWED_CERTIFICATE } from '#platform/files/renewed-certificate.js';
import type { Connections } from '#sdk/connections.js';
import type { Directory } from '#sdk/core/directory.js';
import { checkOptions, type ConnectOptions } from '#sdk/options.js';
import { CertificateRenewal } from '#sdk/renewal.js';
import { parsePrivateKey, spkiOf } from '#sdk/tls.js';
import { nowSeconds } from '../../support/platform/pki/material.js';
import { until } from '../../support/rpc/fake-node.js';
import { connectTsa, laterAudit } from '../../support/sdk/connected-tsa.js';
import { RealCluster, clientOptions, startCluster } from '../../support/sdk/real-cluster.js';
import { slowDisk } from '../../support/slow-disk.js';
import { mockTimers } from '../../support/mock-timers.js';

const HALF_HOUR_MS = 1_800_000;
const renewedEnd = nowSeconds() + (9 * 365 + 30) * DAY_S;

function renewalOf(cluster: RealCluster, { tls }: Pick<ConnectOptions, 'tls'>): Uint8Array {
  const spki = spkiOf(parsePrivateKey(tls.key, undefined));
  return cluster.material('client', 'tsa-1', { spki, notAfter: renewedEnd }).chain[0] as Uint8Array;
}

test.serial(
  'a client connects anew with its renewed certificate, and keeps it through a power cut',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    const renewed = renewalOf(cluster, options);
    cluster.newestCertificate = renewed;
    const disk = slowDisk(t, options.store);
    const { client } = connectTsa(t, options);
    await until(() => cluster.presented.some((der) => equalBytes(der, renewed)), 'the renewed certificate');
    t.is(checkOptions({ ...options, store: disk.afterPowerCut() }).credential.endMs(), renewedEnd * 1000);
    t.is(client.credentialEndMs(), renewedEnd * 1000);
    await laterAudit(cluster);
  },
);

/** The renewal alone, with a node that gives this answer. */
function renewalWith(
  t: ExecutionContext,
  answer: (cluster: RealCluster, options: ConnectOptions) => Uint8Array | null,
) {
  const cluster = new RealCluster();
  const given = clientOptions(t, cluster, [{ node: 'n1', address: '127.0.0.1:9' }]);
  const options = checkOptions(given);
  const events: string[] = [];
  const connections: Pick<Connections, 'fetchOwnCertificate' | 'reconnect'> = {
    fetchOwnCertificate: async () => {
      events.push('asked');
      await nextTurn();
      return answer(cluster, given);
    },
    reconnect: () => void events.push('reconnected'),
  };
  const directory = { remainingRoots: null } as Directory;
  const renewal = new CertificateRenewal(options, directory, connections as Connections, ({ code }) =>
    events.push(code),
  );
  const isRenewed = (): boolean => options.credential.endMs() === renewedEnd * 1000;
  return { renewal, events, isRenewed, store: options.store };
}

test.serial('a node without a renewal is asked twice an hour, until the client closes', async (t) => {
  mockTimers(t, { apis: ['setInterval'] });
  const { renewal, events } = renewalWith(t, () => null);
  renewal.start();
  renewal.start();
  mock.timers.tick(HALF_HOUR_MS);
  await renewal.close();
  mock.timers.tick(HALF_HOUR_MS);
  await renewal.close();
  t.deepEqual(events, ['asked', 'asked']);
});

test.serial('a certificate for another key is neither stored nor used', async (t) => {
  const { renewal, events, isRenewed, store } = renewalWith(
    t,
    (cluster) => cluster.material('client', 'tsa-1', { notAfter: renewedEnd }).chain[0] ?? null,
  );
  renewal.start();
  await renewal.close();
  t.deepEqual([events, isRenewed(), readdirSync(store)], [['asked'], false, []]);
});

test.serial(
  'a renewed certificate that cannot be stored is not used, and close waits for that error',
  async (t) => {
    const { renewal, events, isRenewed, store } = renewalWith(t, renewalOf);
    mkdirSync(join(store, RENEWED_CERTIFICATE));
    renewal.start();
    await renewal.close();
    t.deepEqual([events, isRenewed()], [['asked', 'STORE_UNUSABLE'], false]);
  },
);
