/** Tests that a node backs off when it keeps failing to connect to a peer, and closes the socket of each abandoned attempt. */

import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { mock } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Metadata } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { channelOptions, clientCredentials } from '#platform/pki/tls.js';
import { PeerLocation } from '#rpc/peers/location.js';
import { PeerSubscription, defaultTiming, type SubscriptionOptions } from '#rpc/peers/subscription.js';
import { socketsTo } from '../../../support/network/open-sockets.js';
import { cluster, clusterId, serverIdentity, until } from '../../../support/rpc/fake-node.js';
import { mockTimers } from '../../../support/mock-timers.js';

function subscribe(
  t: ExecutionContext,
  port: number,
  change: Partial<SubscriptionOptions>,
): PeerSubscription {
  const peer = { node: 'n1', host: '127.0.0.1', port };
  const tls = cluster.material('node', 'n2');
  const subscription = new PeerSubscription({
    peer,
    location: new PeerLocation(peer),
    metadata: () => new Metadata(),
    lane: 'control',
    request: { cluster: clusterId, genesisHash: new Uint8Array(32), incarnation: new Uint8Array(16) },
    credentials: () => clientCredentials(tls, serverIdentity),
    channel: channelOptions(serverIdentity),
    timing: defaultTiming,
    jitter: () => 0,
    history: () => new Uint8Array(0),
    isExpected: () => true,
    onMessage: () => t.fail('nobody sends a message'),
    onHistory: () => t.fail('nobody sends a history'),
    onOpen: () => t.fail('nobody accepts the subscription'),
    onLost: () => undefined,
    ...change,
  });
  t.teardown(() => subscription.close());
  subscription.start();
  return subscription;
}

test.serial(
  'each dial of a peer that accepts and stays silent times out, and closes its socket',
  async (t) => {
    const accepted: Socket[] = [];
    const silent = createServer((socket) => accepted.push(socket.on('error', () => undefined)));
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => {
      for (const socket of accepted) socket.destroy();
      silent.close();
    });
    const { port } = silent.address() as AddressInfo;
    const reasons = new Set<string>();
    const subscription = subscribe(t, port, {
      timing: { backoffMinMs: 1, backoffMaxMs: 1, dialTimeoutMs: 50 },
      onLost: ({ reason }) => reasons.add(reason),
    });
    await until(() => accepted.length >= 4, 'four dials');
    t.deepEqual([...reasons], ['DEADLINE_EXCEEDED']);
    t.true(socketsTo(port).length <= 1, 'only the attempt under way has a socket');
    subscription.close();
    await until(() => socketsTo(port).length === 0, 'the end of the last socket');
  },
);

test.serial(
  'the pauses before the dials of a peer that is never found double up to a limit, and end with close',
  async (t) => {
    mockTimers(t, { apis: ['setTimeout'] });
    let nowMs = 0;
    const dialledAtMs: number[] = [];
    const location = new PeerLocation({ host: '127.0.0.1', port: 0 });
    location.find = () => {
      dialledAtMs.push(nowMs);
      return Promise.reject(new Error('no address'));
    };
    const pass = async (ms: number): Promise<void> => {
      for (const endMs = nowMs + ms; nowMs < endMs;) {
        await nextTurn();
        nowMs += 25;
        mock.timers.tick(25);
      }
    };
    const subscription = subscribe(t, 0, { location });
    await pass(2_000);
    subscription.close();
    await pass(2_000);
    const pauses = dialledAtMs.slice(1).map((atMs, index) => atMs - (dialledAtMs[index] ?? 0));
    // Without jitter, each pause is half of its nominal length.
    t.deepEqual(pauses, [25, 50, 100, 200, 400, 500, 500]);
  },
);
