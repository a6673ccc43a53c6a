/**
 * Binds the listen ports briefly before anything else runs. A failing start is restarted endlessly, and each time the clock would poll its
 * references and spool records that are never committed, until the spool is full.
 */

import { createServer, isIP } from 'node:net';
import { startNtpServer } from '#clock/ntp-server/server.js';
import { ListenError } from '#rpc/listen-error.js';
import type { HostPort } from '#platform/wire/host-port.js';
import type { NodeConfig } from './index.js';

/** @throws ListenError */
export async function probeListeners(listen: NodeConfig['listen']): Promise<void> {
  const { peers, clients, administration, metrics } = listen;
  for (const [name, address] of Object.entries({ peers, clients, administration, metrics })) {
    // Host names are left to the real listener: a name may have several addresses, and one usable address is enough.
    if (address !== null && isIP(address.host) !== 0) await probeListener(name, address);
  }
  if (listen.ntp !== null) await probeNtp(listen.ntp);
}

async function probeNtp(address: HostPort): Promise<void> {
  try {
    await (await startNtpServer({ ...address, stratum: 0, refid: 0, now: () => null })).close();
  } catch (error) {
    throw new ListenError('ntp', address, error as Error);
  }
}

function probeListener(name: string, address: HostPort): Promise<void> {
  return new Promise((resolve, reject) => {
    // A peer may be dialling just now.
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => reject(new ListenError(name, address, error)));
    server.listen(address.port, address.host, () => server.close(() => resolve()));
  });
}
