/** Demultiplexes the peer network, which several modules share: each message goes to the module that its kind names. */

import type { PeerTransport } from '#raft/transport.js';
import { nodeId } from '#raft/types.js';
import type { PeerNetwork } from '#platform/wire/peers/peer-network.js';

export interface OtherMessages {
  /** Cosignatures, for the cosigner. */
  readonly checkpoint: (from: string, bytes: Uint8Array) => void;
  /** Clock gossip, for cluster time. */
  readonly clock: (from: string, bytes: Uint8Array) => void;
  /** Requests and answers about snapshots and the records that they leave out. */
  readonly snapshot: (from: string, bytes: Uint8Array) => void;
  /** Called when a connection breaks. Raft is notified as well. */
  readonly lost: (peer: string) => void;
}

/** Raft's view of the network. All other messages go to `others`. */
export function raftTransport(network: PeerNetwork, others: OtherMessages): PeerTransport {
  return {
    send: (to, lane, bytes) => network.send(to, lane, 'raft', bytes),
    onMessage: (handler) =>
      network.onMessage((from, kind, bytes) => {
        switch (kind) {
          case 'raft':
            handler(nodeId(from), bytes);
            break;
          case 'checkpoint':
            others.checkpoint(from, bytes);
            break;
          case 'clock':
            others.clock(from, bytes);
            break;
          case 'clockKeys':
          case 'linkReport':
          case 'linkProbe':
            // The host consumes these messages before they arrive here.
            break;
          case 'snapshot':
            others.snapshot(from, bytes);
            break;
        }
      }),
    onPeerLost: (handler) =>
      network.onPeerLost((peer) => {
        others.lost(peer);
        handler(nodeId(peer));
      }),
  };
}
