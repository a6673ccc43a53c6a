/** Lists each network listener of a node and an agent. A test starts the listener on a host name, and expects to reach it at the host's real address. */

import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { listen } from '#agent/network.js';
import { startNtpServer } from '#clock/ntp-server/server.js';
import { probeListeners } from '#node/runtime/config/port-check.js';
import { createPeerNetwork } from '#rpc/peers/peers.js';
import { startServers } from '#rpc/server.js';
import { cluster, clusterId, fakeNode, unobserved } from '../../rpc/fake-node.js';
import { ip } from './host.js';
import { hearPeer } from './peer-clock.js';
import { CLOCK_PORT, FAR, REAL } from './situations.js';

async function node(host: string): Promise<void> {
  const at = (port: number) => ({ host, port });
  const ports = { peers: at(7401), clients: at(7402), administration: at(7403), metrics: at(7404) };
  await probeListeners({ ...ports, peerClock: ports.peers, ntp: at(7405) });
  const tls = cluster.material('node', 'n1');
  const ids = { clusterId, genesisHash: new Uint8Array(32), incarnation: new Uint8Array(16) };
  await startServers({
    ...unobserved,
    listen: ports,
    clusterId,
    tls,
    peers: createPeerNetwork({ ...ids, node: 'n1', peers: [], tls }),
    backend: fakeNode().backend,
    unready: () => [],
  });
  for (const { port } of Object.values(ports)) await once(connect(port, REAL), 'connect');
}

async function ntpServer(host: string): Promise<void> {
  const now = () => ({ posixNs: 1_800_000_000_000_000_000n, boundNs: 1n, leap: 0 }) as const;
  const { port } = await startNtpServer({ host, port: 0, stratum: 1, refid: 0, now });
  const client = createSocket('udp4');
  const VERSION_4_CLIENT = 0x23;
  client.send(Buffer.alloc(48, 1).fill(VERSION_4_CLIENT, 0, 1), port, REAL);
  await once(client, 'message');
}

/** The gate and the status page are both opened by `listen`. */
async function agent(host: string): Promise<void> {
  await listen(
    createServer((_request, response) => response.end()),
    'gate.listen',
    { host, port: 3180 },
  );
  const [response] = (await once(get({ host: REAL, port: 3180, agent: false }), 'response')) as [
    IncomingMessage,
  ];
  response.resume();
}

/** Between two hosts, because within one host a datagram arrives from any address. */
async function clocks(host: string): Promise<void> {
  const far = spawn('unshare', ['--net', process.execPath, join(import.meta.dirname, 'far-host.js')], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  await once(far, 'message');
  ip(`link set far netns ${far.pid ?? 0}`);
  far.send('linked');
  await Promise.all([
    once(far, 'message'),
    hearPeer({ host, port: CLOCK_PORT }, { host: FAR, port: CLOCK_PORT }),
  ]);
}

export const listeners: Readonly<Record<string, (host: string) => Promise<void>>> = {
  'the listeners of a node': node,
  'the NTP server of a node or an agent': ntpServer,
  'the HTTP servers of an agent': agent,
  'the clocks of two nodes': clocks,
};
