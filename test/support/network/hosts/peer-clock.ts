/** Starts a node's clock that compares its time with one peer. Both hosts of ./listeners.ts run such a clock. */

import { taiNs } from '#base/time/types.js';
import { PeerSocket } from '#clock/peer-socket.js';
import type { HostPort } from '#platform/wire/host-port.js';

/** Resolves with the first answer of the peer. The clock goes on answering until the process ends. */
export function hearPeer(own: HostPort, peer: HostPort): Promise<void> {
  return new Promise((resolve) => {
    const socket = new PeerSocket({
      ...own,
      peers: [{ name: 'peer', ...peer }],
      stampAt: (mono) => ({ mono, earliest: taiNs(mono), latest: taiNs(mono) }),
      ownState: () => ({ state: 'synchronised', disputed: false, epoch: 1, ratePpb: 0n, rhoPpb: 1n }),
      onAsked: () => undefined,
      onAnswer: () => resolve(),
      onFailure: () => undefined,
    });
    const key = new Uint8Array(16);
    socket.setKeys('peer', [{ id: 1, outgoing: key, incoming: key, shared: true }]);
    let round = 0;
    setInterval(() => socket.ask(++round, ['peer']), 100);
  });
}
