/** Tests that each option of `connect` takes effect: nodes or programs can observe a difference between a default client and a configured one. */

import { createPrivateKey } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { extname } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { HostClock, type ConnectOptions, type TsaClient } from '#sdk/index.js';
import { HOUR, NS_PER_MS, durNs } from '#base/time/types.js';
import { until } from '../../support/rpc/fake-node.js';
import {
  PERMISSION_TIMEOUT_MS,
  connectTsa,
  laterTimeQueries,
  signedChecks,
  startWithUnlistedNode,
} from '../../support/sdk/connected-tsa.js';
import { startCluster, type RealCluster } from '../../support/sdk/real-cluster.js';

/** The effects of the options, after a first audit, an announcement of another node, and a stop order. */
async function effectsOf(t: ExecutionContext, settings: Partial<ConnectOptions>) {
  const { cluster, options, announce } = await startWithUnlistedNode(t);
  const { store } = options;
  cluster.takesInterlock = true;
  const { client } = connectTsa(t, { ...options, ...settings });
  await client.permitted(PERMISSION_TIMEOUT_MS);
  announce();
  cluster.order('a drill');
  await until(() => readdirSync(store).includes('STOP'), 'the stored stop');
  if (settings.acknowledgesStops === false) await laterTimeQueries(cluster);
  else await until(() => cluster.acknowledged.length > 0, 'the acknowledgement');
  await client.close();
  const files = readdirSync(`${store}/certificates`, { recursive: true, encoding: 'utf8' });
  return {
    software: cluster.heardOf('hello')[0]?.software,
    timescale: cluster.heardOf('probeReply')[0]?.timescale,
    checks: await signedChecks(cluster),
    nodes: client.endpoints().map(({ node }) => node),
    firstAuditFiles: files
      .filter((name) => name.includes('0000000001'))
      .map(extname)
      .sort(),
    isStopAcknowledged: cluster.acknowledged.length > 0,
  };
}

test.serial(
  'by default a client has distributed time audited, discovers nodes, and acknowledges stops',
  async (t) => {
    t.deepEqual(await effectsOf(t, {}), {
      software: 'taa/sdk',
      timescale: 'tai',
      checks: { checks: 'clock', probed: false, records: false },
      nodes: ['n1', 'n2'],
      firstAuditFiles: ['.receipt'],
      isStopAcknowledged: true,
    });
  },
);

test.serial(
  'software, clock, recordsTokens, discover, opensslFiles and acknowledgesStops each have their effect',
  async (t) => {
    const settings = {
      software: 'Example TSA 2.1',
      clock: new HostClock(),
      recordsTokens: true,
      discover: false,
      opensslFiles: true,
      acknowledgesStops: false,
    };
    t.deepEqual(await effectsOf(t, settings), {
      software: 'Example TSA 2.1',
      timescale: 'utc',
      checks: { checks: 'clock', probed: false, records: true },
      nodes: ['n1'],
      firstAuditFiles: ['.p7m', '.pem', '.receipt'],
      isStopAcknowledged: false,
    });
  },
);

test.serial('a client signs its interlockReport with the key that tls.passphrase opens', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  cluster.takesInterlock = true;
  const passphrase = 'correct horse';
  const key = createPrivateKey(options.tls.key).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase,
  });
  const report = { checks: 'token', probed: true, records: false } as const;
  const tls = { ...options.tls, key: key.toString(), passphrase };
  const { client } = connectTsa(t, { ...options, tls, interlockReport: () => report });
  await client.permitted(PERMISSION_TIMEOUT_MS);
  t.deepEqual(await signedChecks(cluster), report);
});

test.serial(
  'recordToken needs recordsTokens, because the audits must state that tokens are recorded',
  async (t) => {
    const { options } = await startCluster(t, ['n1']);
    await t.throwsAsync(connectTsa(t, options).client.recordToken(Uint8Array.of(1)), {
      code: 'OPTIONS_INVALID',
    });
  },
);

function auditRarely(cluster: RealCluster): void {
  cluster.policy = { ...cluster.policy, interval: durNs(HOUR), lease: durNs(3n * HOUR) };
}

test.serial('auditEveryNs makes a client ask for audits more often than its policy does', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  auditRarely(cluster);
  connectTsa(t, { ...options, auditEveryNs: 100n * NS_PER_MS });
  await t.notThrowsAsync(until(() => cluster.sequence >= 4, 'four audits'));
});

test.serial('auditNow gets an audit before the policy would', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  auditRarely(cluster);
  const { client } = connectTsa(t, options);
  await client.permitted(PERMISSION_TIMEOUT_MS);
  const { sequence } = cluster;
  client.auditNow();
  await t.notThrowsAsync(until(() => cluster.sequence > sequence, 'another audit'));
});

/** The width of distributed time, between two readings of the monotonic clock. */
function widthNow(client: TsaClient) {
  const before = process.hrtime.bigint();
  const time = client.now();
  if (time.state === 'unsynchronised') throw new Error(time.reason);
  return { before, width: time.latest - time.earliest, after: process.hrtime.bigint() };
}

test.serial('distributed time widens at both ends by rateErrorPpb', async (t) => {
  const onePercent = 10_000_000;
  const { options } = await startCluster(t, ['n1']);
  const { client } = connectTsa(t, { ...options, rateErrorPpb: onePercent });
  await client.permitted(PERMISSION_TIMEOUT_MS);
  const first = widthNow(client);
  // The thread sleeps, so that no answer of a node narrows the interval.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  const second = widthNow(client);
  t.true(second.width - first.width > (second.before - first.after) / 100n);
});
