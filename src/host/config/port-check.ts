/**
 * Opens the listeners for a moment, before anything runs. A start that fails is repeated for ever: each time the clock would ask its
 * references, and leave records behind that nobody commits, until there is no room for those that matter.
 */

import { createServer, isIP } from 'node:net';
import { ListenError } from '../../rpc/listen-error.js';
import type { HostPort } from '../../wire/host-port.js';
import type { NodeConfig } from './index.js';

/** @throws ListenError */
export async function tryListeners(listen: NodeConfig['listen']): Promise<void> {
  const { peers, clients, administration, metrics } = listen;
  for (const [name, address] of Object.entries({ peers, clients, administration, metrics })) {
    // A host name may have several addresses, and one is enough: whether it has, the listener itself will tell.
    if (address !== null && isIP(address.host) !== 0) await tryListener(name, address);
  }
}

function tryListener(name: string, address: HostPort): Promise<void> {
  return new Promise((resolve, reject) => {
    // A peer may be dialling just now.
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => reject(new ListenError(name, address, error)));
    server.listen(address.port, address.host, () => server.close(() => resolve()));
  });
}
