/**
 * Binds the listen ports briefly before anything else runs, so that a port in use fails the start before the clock is started. A node whose
 * start fails is restarted endlessly. Each time, its clock would otherwise poll the references and add records to the spool, until the spool
 * is full.
 */

import { createServer } from 'node:net';
import { openDatagramPort } from '#clock/datagram-port.js';
import { listenOn } from '#rpc/connections.js';
import { ListenError } from '#rpc/listen-error.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { closeAll, openEachAddress, type OpenPort } from '#platform/wire/listen-addresses.js';
import type { NodeConfig } from './index.js';

/** @throws ListenError */
export async function probeListeners(listen: NodeConfig['listen']): Promise<void> {
  const { peers, clients, administration, metrics, ntp } = listen;
  for (const [name, address] of Object.entries({ peers, clients, administration, metrics, ntp })) {
    if (address === null) continue;
    try {
      await closeAll(await openEachAddress(address, name === 'ntp' ? openDatagramPort : openTcpPort));
    } catch (error) {
      throw new ListenError(name, address, error as Error);
    }
  }
}

async function openTcpPort(address: HostPort): Promise<OpenPort> {
  // A peer may be dialling just now.
  const server = createServer((socket) => socket.destroy());
  const port = await listenOn(server, address);
  return { port, close: () => new Promise((resolve) => server.close(resolve)) };
}
