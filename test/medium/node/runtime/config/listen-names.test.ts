/** Tests that a node listens on every address of a host name that is given under `listen` in its configuration. */
import { promises as dns } from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { openDatagramPort } from '#clock/datagram-port.js';
import { startNtpServer } from '#clock/ntp-server/server.js';
import { probeListeners } from '#node/runtime/config/port-check.js';
import { secureContextOptions } from '#platform/pki/tls.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { listenOn, TlsListener } from '#rpc/connections.js';
import { startOperationsListener } from '#rpc/http.js';
import { cluster } from '../../../../support/rpc/fake-node.js';

/** Only Linux has a second loopback address of IPv4. */
const SECOND = process.platform === 'linux' ? '127.0.0.2' : '::1';
const OF_ANOTHER_MACHINE = '192.0.2.1';
const host = 'node.example';

function nameHas(t: ExecutionContext, ...addresses: readonly string[]): void {
  const found = (name: string) =>
    Promise.resolve((name === host ? addresses : [name]).map((address) => ({ address })));
  const mocked = mock.method(dns, 'lookup', found as unknown as typeof dns.lookup);
  t.teardown(() => mocked.mock.restore());
}

async function takeTcp(address: HostPort) {
  const server = createServer();
  return {
    port: await listenOn(server, address),
    close: () => once(server.close(), 'close').then(() => undefined),
  };
}

async function listenForGrpc(address: HostPort) {
  const listener = new TlsListener({
    context: secureContextOptions(cluster.material('node', 'n1')),
    maxTotal: 1,
    maxPerCertificate: 1,
    verifyPeer: null,
    accept: () => undefined,
  });
  return { port: await listener.listen(address, () => undefined), close: () => listener.close() };
}

const metrics = { contentType: 'text/plain', render: () => Promise.resolve('') };

for (const [listener, take, open] of [
  ['gRPC', takeTcp, listenForGrpc],
  ['metrics', takeTcp, (listen: HostPort) => startOperationsListener({ listen, metrics, unready: () => [] })],
  [
    'NTP',
    openDatagramPort,
    (at: HostPort) => startNtpServer({ ...at, stratum: 1, refid: 0, now: () => null }),
  ],
] as const) {
  test.serial(
    `the listener for ${listener} opens each address of its name that this machine has`,
    async (t) => {
      nameHas(t, OF_ANOTHER_MACHINE, '127.0.0.1', SECOND);
      const opened = await open({ host, port: 0 });
      t.teardown(() => opened.close());
      for (const address of ['127.0.0.1', SECOND])
        await t.throwsAsync(take({ host: address, port: opened.port }), { code: 'EADDRINUSE' });
    },
  );

  test.serial(
    `the listener for ${listener} fails if its port is taken on one address, and leaves none open`,
    async (t) => {
      nameHas(t, SECOND, '127.0.0.1');
      const other = await take({ host: '127.0.0.1', port: 0 });
      t.teardown(() => other.close());
      await t.throwsAsync(open({ host, port: other.port }), { message: /in use|EADDRINUSE/ });
      await (await take({ host: SECOND, port: other.port })).close();
    },
  );
}

test.serial('a starting node names the address of its host name on which the port is taken', async (t) => {
  nameHas(t, SECOND, '127.0.0.1');
  const { port, close } = await takeTcp({ host: '127.0.0.1', port: 0 });
  t.teardown(() => close());
  const free = { host, port: 0 };
  const listen = {
    peers: free,
    peerClock: free,
    clients: { host, port },
    administration: free,
    metrics: null,
    ntp: null,
  };
  await t.throwsAsync(probeListeners(listen), {
    message: `cannot listen on ${host}:${port} (127.0.0.1) for clients: the port is in use; stop the other program or choose another port (listen.clients)`,
  });
});
