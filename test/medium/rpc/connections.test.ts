/** Tests that a listener limits its connections, so that they cannot use up the node's file descriptors, and closes them all when it stops. */

import { promises as dns } from 'node:dns';
import { once } from 'node:events';
import { Server as NetServer, connect } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import test from 'ava';
import { secureContextOptions } from '#platform/pki/tls.js';
import { paced, TlsListener } from '#rpc/connections.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { HandshakePacer } from '#rpc/handshake-pace.js';
import { cluster, endOf, startFake, until } from '../../support/rpc/fake-node.js';

test('connections beyond the limit are closed at once, and existing ones continue', async (t) => {
  const connections = { peers: 4, clients: 4, administration: 4 };
  const { servers } = await startFake(t, { limits: { connections } });
  for (const name of ['peers', 'clients', 'administration'] as const) {
    const sockets = Array.from({ length: 5 }, () => connect(servers.ports[name], '127.0.0.1'));
    t.teardown(() => sockets.forEach((socket) => socket.destroy()));
    const closed = await Promise.race(
      sockets.map(async (socket) => once(socket, 'close').then(() => socket)),
    );
    const open = sockets.filter((socket) => socket !== closed);
    t.true(
      open.every(({ destroyed }) => !destroyed),
      name,
    );
  }
});

test('whoever holds one certificate cannot take the connections of all others', async (t) => {
  const { servers } = await startFake(t, { limits: { connectionsPerCertificate: 2 } });
  const greedy = cluster.material('client', 'greedy');
  const modest = cluster.material('client', 'modest');
  const connected = async (material: typeof greedy) => {
    const socket = connectTls({
      ...secureContextOptions(material),
      host: '127.0.0.1',
      port: servers.ports.clients,
      ALPNProtocols: ['h2'],
      checkServerIdentity: () => undefined,
    });
    t.teardown(() => socket.destroy());
    socket.on('error', () => undefined);
    socket.resume();
    await once(socket, 'secureConnect');
    return socket;
  };
  const first = await connected(greedy);
  await connected(greedy);
  await once(await connected(greedy), 'close');
  const other = await connected(modest);
  first.destroy();
  await until(() => first.closed, 'the first one to end');
  const again = await connected(greedy);
  await new Promise((resolve) => setTimeout(resolve, 100));
  t.false(other.destroyed || again.destroyed, 'room for others, and for it again');
});

test('a connection that cannot be accepted is reported once, and the node goes on', async (t) => {
  const told: string[] = [];
  const { servers } = await startFake(t, {
    onAcceptError: (listener, { message }) => told.push(`${listener}: ${message}`),
  });
  const listening = (process as unknown as { _getActiveHandles(): unknown[] })
    ._getActiveHandles()
    .filter((handle) => handle instanceof NetServer);
  for (const [name, port] of Object.entries(servers.ports)) {
    const server = listening.find((one) => (one.address() as AddressInfo | null)?.port === port);
    // As Node does it. While the host is short of files, this happens thousands of times a second.
    for (let i = 0; i < 3; i += 1) server?.emit('error', new Error('accept ENFILE'));
    t.is(told.pop(), `${name}: accept ENFILE`);
    t.deepEqual(told, [], 'once');
  }
});

test('a closing listener ends connections that do not close by themselves', async (t) => {
  const { servers, client } = await startFake(t);
  const tail = client('taa.v1.LogService', 'administration', ['auditor', 'a']).Tail({ start: 0 });
  await once(tail, 'data');
  const ended = endOf(tail);
  await servers.close(100);
  t.true((await ended) instanceof RpcError);
});

test('no handshake is begun for a client that has given up', async (t) => {
  const listener = new NetServer({ allowHalfOpen: true });
  const begun: number[] = [];
  const begin = (socket: Socket): void => {
    begun.push(socket.remotePort ?? 0);
    socket.resume();
    // As a handshake does, so that those behind it wait.
    const until = performance.now() + 20;
    while (performance.now() < until);
  };
  // No quiet time, however long the machine does something else: what comes after the first sixteen has to wait.
  const clock = {
    now: () => 0,
    afterTurn: (task: () => void) => void setImmediate(task),
    after: (_ms: number, task: () => void) => void setTimeout(task, 20),
  };
  listener.on('connection', paced(new HandshakePacer(clock), begin));
  listener.listen(0, '127.0.0.1');
  await once(listener, 'listening');
  t.teardown(() => listener.close());
  const { port } = listener.address() as AddressInfo;
  const sockets = Array.from({ length: 30 }, () => connect(port, '127.0.0.1'));
  t.teardown(() => sockets.forEach((socket) => socket.destroy()));
  const gone = sockets.slice(25);
  const patient = sockets.slice(0, 25);
  const ports = new Map<Socket, number | undefined>();
  await Promise.all(
    sockets.map(async (socket) => {
      await once(socket, 'connect');
      ports.set(socket, socket.localPort);
      socket.resume();
      socket.write('the first message');
      if (gone.includes(socket)) socket.end();
    }),
  );
  await until(() => begun.length >= patient.length && gone.every(({ closed }) => closed), 'all to be done');
  t.deepEqual([...begun].sort(), patient.map((socket) => ports.get(socket) ?? 0).sort());
});

test.serial(
  'a listener opens every address of its host name on one port, and closes connections that made no handshake',
  async (t) => {
    const { lookup } = dns;
    t.teardown(() => void Object.assign(dns, { lookup }));
    // /etc/hosts may list an address twice. Only Linux has a second loopback address of IPv4.
    const addresses = ['127.0.0.1', '127.0.0.1', process.platform === 'linux' ? '127.0.0.2' : '::1'];
    Object.assign(dns, { lookup: () => Promise.resolve(addresses.map((address) => ({ address }))) });
    const listener = new TlsListener({
      context: secureContextOptions(cluster.material('node', 'n1')),
      maxTotal: 10,
      maxPerCertificate: 10,
      verifyPeer: null,
      accept: () => t.fail('nobody has made a handshake'),
    });
    const port = await listener.listen({ host: 'localhost', port: 0 }, () => undefined);
    const sockets = addresses.map((address) =>
      connect(port, address)
        .on('error', () => undefined)
        .resume(),
    );
    await t.notThrowsAsync(Promise.all(sockets.map((socket) => once(socket, 'connect'))));
    const closed = listener.close();
    listener.destroyConnections();
    await closed;
    await until(() => sockets.every(({ destroyed }) => destroyed), 'the end of every connection');
  },
);
